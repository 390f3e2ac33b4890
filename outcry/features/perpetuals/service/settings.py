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
    """An asset's entry under `[oracle.chainlink]`; see docs/feeds/chain-prices.md."""

    address: Address
    """The feed's proxy contract."""
    heartbeat_s: Seconds
    """The feed's heartbeat: the longest time between two of its updates."""
    quote: Asset = USD
    """The asset in which it gives the price."""


class UniswapPool(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An asset's entry under `[oracle.uniswap]`: a pool of its `token` and the `quote`."""

    address: Address
    """The pool's contract."""
    token: Address
    """The asset's token. A wrapped token counts as the asset."""
    quote: Asset
    """The asset that the other token of the pool stands for."""
    window_s: Annotated[int, msgspec.Meta(ge=60, le=3_600)] = 600
    """The time over which the price is averaged."""
    depth_usd: Annotated[int, msgspec.Meta(ge=1)] = 100_000
    """A pool with less depth, in dollars, gives no price. Its depth is the purchase that would
    raise its price by 2%, at the harmonic mean of its liquidity."""
    deviation_ppm: Annotated[int, msgspec.Meta(ge=1_000, le=100_000)] = 15_000
    """A pool gives no price while its present one is further from the average."""
    idle_s: Seconds = 21_600
    """A pool gives no price if its newest observation is older."""


class OracleSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Where a validator gets the prices of perpetual markets; see docs/operations/oracle.md."""

    source: str | Annotated[list[str], msgspec.Meta(max_length=SOURCES_MAX)] = AUTO
    """One source, or a list of up to 16 sources. `"auto"` is all exchanges and the network's own
    book, and a random walk on a development chain. With `[]` only sources on the chain remain. See
    docs/operations/oracle.md."""
    lag_ms: Annotated[int, msgspec.Meta(ge=0, le=LAG_MS_MAX)] = 0
    """The delay of a simulated source's prices."""
    noise_ppm: Annotated[int, msgspec.Meta(ge=0, le=NOISE_PPM_MAX)] = 0
    """Each simulated price is wrong by a random part within this bound, in millionths."""
    seed: Annotated[int, msgspec.Meta(ge=0, le=2**_SEED_MAX_BITS - 1)] = 0
    """With the node's name, it decides the noise."""
    fault: SourceFault = ""
    """A fault of the simulated source. See docs/operations/oracle.md."""
    steering: str = ""
    """The steering file. If empty, it is `steering.json` beside the genesis. See
    docs/operations/oracle.md."""
    stablecoin: Literal["auto", "none", "USDC", "USDT", "DAI"] = AUTO
    """The stablecoin into which exchanges' prices are converted: `"USDC"`, `"USDT"`, `"DAI"` or
    `"none"`. `"auto"` goes by the name of the margin's token. See docs/operations/oracle.md."""
    licensed: Annotated[list[str], msgspec.Meta(max_length=SOURCES_MAX)] = []
    """The exchanges whose terms allow your use, such as `["bitstamp"]`. It only ends the warning.
    See docs/operations/oracle.md."""
    chainlink: Annotated[
        dict[str, ChainlinkFeed], msgspec.Meta(max_length=CONTRACTS_ITEMS_MAX)
    ] = {}
    """Chainlink's feeds, by asset. See docs/feeds/chain-prices.md."""
    uniswap: Annotated[dict[str, UniswapPool], msgspec.Meta(max_length=CONTRACTS_ITEMS_MAX)] = {}
    """Uniswap v3's pools, by asset. See docs/feeds/chain-prices.md."""
    sequencer: AddressOrEmpty = ""
    """On an L2, the address of Chainlink's uptime feed for its sequencer."""
    sequencer_grace_s: Seconds = 3_600
    """For so long after the sequencer has come back, feeds and pools give no price."""
    chain_poll_s: Annotated[int, msgspec.Meta(ge=1, le=30)] = 6
    """The pause between two readings of feeds and pools."""

    def __post_init__(self) -> None:
        for asset in (*self.chainlink, *self.uniswap):
            if not asset.isalnum() or asset != asset.upper():
                raise ValueError(f"{asset!r} is not an asset; write it in capitals, such as BTC")
