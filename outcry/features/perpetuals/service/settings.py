"""`[oracle]` in node.toml: where a validator gets prices from (docs/operations/oracle.md).

[oracle]
source = ["coinbase", "kraken", "bitstamp:https://mirror.example.org", "own-book"]
"""

from typing import Annotated, Final, Literal

import msgspec

AUTO: Final = "auto"
OWN_BOOK: Final = "own-book"
WALK: Final = "walk"
REPLAY: Final = "replay"
USD: Final = "USD"
SOURCES_MAX: Final = 16  # a file with more is refused with E430
LAG_MS_MAX: Final = 600_000  # so is a longer lag
NOISE_PPM_MAX: Final = 500_000  # and more noise
CONTRACTS_ITEMS_MAX: Final = 256  # and more feeds, or more pools
_SEED_MAX_BITS: Final = 63

SourceFault = Literal["", "silent", "stuck", "frozen", "zero", "x1000"]
_ADDRESS: Final = "an address of 40 hex digits after 0x"
Address = Annotated[str, msgspec.Meta(pattern=r"^0x[0-9a-fA-F]{40}\Z", description=_ADDRESS)]
AddressOrEmpty = Annotated[
    str, msgspec.Meta(pattern=r"^(0x[0-9a-fA-F]{40})?\Z", description=_ADDRESS)
]
Asset = Annotated[
    str, msgspec.Meta(pattern=r"^[A-Z0-9]{1,12}\Z", description='a symbol such as "BTC"')
]
Seconds = Annotated[int, msgspec.Meta(ge=1, le=7 * 86_400)]


class ChainlinkFeed(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An asset's entry under `[oracle.chainlink]`; see docs/feeds/chain-prices.md.

    address      the feed's proxy
    heartbeat_s  the longest time between its updates
    quote        the asset in which it states the price
    """

    address: Address
    heartbeat_s: Seconds
    quote: Asset = USD


class UniswapPool(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An asset's entry under `[oracle.uniswap]`: a pool of its `token` and the `quote`.

    address        the pool
    token          the asset's contract; a wrapped token counts as the asset
    quote          the pool's other token
    window_s       the time over which price and liquidity are averaged
    depth_usd      the least purchase that raises its price by 2%, at its harmonic mean liquidity
    deviation_ppm  how far the present price may be from the mean
    idle_s         the greatest age of its newest observation
    """

    address: Address
    token: Address
    quote: Asset
    window_s: Annotated[int, msgspec.Meta(ge=60, le=3_600)] = 600
    depth_usd: Annotated[int, msgspec.Meta(ge=1)] = 100_000
    deviation_ppm: Annotated[int, msgspec.Meta(ge=1_000, le=100_000)] = 15_000
    idle_s: Seconds = 21_600


class OracleSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section `[oracle]` of node.toml.

    Exchanges' prices are converted into the `stablecoin`, by default the margin's token. `licensed`
    are the exchanges whose terms the operator has settled. The settings from `chainlink` on are
    about sources on the EVM chain.

    Simulated sources say the price of `lag_ms` ago, wrong by up to `noise_ppm`, for which `seed` is
    mixed with the node's name, and they have the `fault`. They obey the file `steering`; unless it
    is named, that is steering.json beside the genesis.
    """

    source: str | Annotated[list[str], msgspec.Meta(max_length=SOURCES_MAX)] = AUTO
    lag_ms: Annotated[int, msgspec.Meta(ge=0, le=LAG_MS_MAX)] = 0
    noise_ppm: Annotated[int, msgspec.Meta(ge=0, le=NOISE_PPM_MAX)] = 0
    seed: Annotated[int, msgspec.Meta(ge=0, le=2**_SEED_MAX_BITS - 1)] = 0
    fault: SourceFault = ""
    steering: str = ""
    stablecoin: Literal["auto", "none", "USDC", "USDT", "DAI"] = AUTO
    licensed: Annotated[list[str], msgspec.Meta(max_length=SOURCES_MAX)] = []
    chainlink: Annotated[
        dict[str, ChainlinkFeed], msgspec.Meta(max_length=CONTRACTS_ITEMS_MAX)
    ] = {}
    uniswap: Annotated[dict[str, UniswapPool], msgspec.Meta(max_length=CONTRACTS_ITEMS_MAX)] = {}
    sequencer: AddressOrEmpty = ""
    sequencer_grace_s: Seconds = 3_600
    chain_poll_s: Annotated[int, msgspec.Meta(ge=1, le=30)] = 6

    def __post_init__(self) -> None:
        for asset in (*self.chainlink, *self.uniswap):
            if not asset.isalnum() or asset != asset.upper():
                raise ValueError(f"{asset!r} is not an asset; write it in capitals, such as BTC")
