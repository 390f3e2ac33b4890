"""The sections of `routing.toml`."""

from typing import Annotated, Literal

import msgspec
from msgspec import Meta, field

from outcry.primitives.evm.gas import EXECUTION_GAS_MAX

ROTATING_ITEMS_MAX = 200  # addresses of a wallet; a search looks at all of them

Percent = Annotated[float, Meta(ge=0, le=100)]


class Section(msgspec.Struct, frozen=True, forbid_unknown_fields=True, kw_only=True):
    """A table of the file. Addresses are in hex."""


class VenueSettings(Section, frozen=True):
    """Settings for an on-chain exchange, used only if its factory's code matches `code_hash`."""

    name: str
    kind: str
    factory: str
    code_hash: str
    fee_ppm: int = 3_000  # of a fork of Uniswap v2
    first_block: int = 0  # of a search for Balancer's pools by events; 0: by the factory's nonces
    code_gaps: tuple[Annotated[int, Meta(ge=0)], ...] = ()  # offsets of words hashed as zeros
    tiers: tuple[tuple[int, int], ...] = ()  # (fee_ppm, tick spacing), besides the usual ones


class SwapLimits(Section, frozen=True):
    """Limits that apply to every swap. An empty allowlist allows everything."""

    slippage_percent_max: Percent = 3.0
    impact_percent_max: Percent = 10.0
    fee_gwei_max: Annotated[float, Meta(gt=0, le=1e6)] = 200.0
    gas_max: Annotated[int, Meta(ge=1_000_000, le=EXECUTION_GAS_MAX)] = 8_000_000
    failures_max: Annotated[int, Meta(ge=1)] = 3  # in a row; then the circuit breaker pauses
    tokens: tuple[str, ...] = ()
    receivers: tuple[str, ...] = ()


class SafeSettings(Section, frozen=True):
    """A Safe that pays for swaps which are worth more than `above` of `token`."""

    address: str
    above: str
    token: str
    multi_send: str = ""


class WalletSettings(Section, frozen=True):
    """Settings for the trading addresses, and for the signer of the main address."""

    addresses: Annotated[int, Meta(ge=1, le=ROTATING_ITEMS_MAX)] = 5
    rotation: Literal["trade", "day", "strategy"] = "trade"
    signer: str = ""
    signer_address: str = ""


class RoutingSettings(Section, frozen=True):
    """Settings for routing swaps on one chain, including its venues and your limits."""

    chain_id: int
    endpoints: tuple[str, ...]
    private_endpoints: tuple[str, ...] = ()
    confirmations: Annotated[int, Meta(ge=1, le=120)] = 3  # 1 trusts the newest block
    retry_s: Annotated[float, Meta(gt=0, le=600)] = 30.0  # without a block: a higher fee
    coin: str = "ETH"
    wrapped_coin: str = ""
    aggregator: str = ""
    limit_orders: str = ""
    announcer: str = ""
    token_lists: tuple[str, ...] = ()
    via: tuple[str, ...] = ()  # the tokens that routes may pass
    venues: tuple[VenueSettings, ...] = ()
    limits: SwapLimits = field(default_factory=SwapLimits)
    wallets: WalletSettings = field(default_factory=WalletSettings)
    safe: SafeSettings | None = None
    simulation_endpoints: tuple[str, ...] = ()  # for protected swaps; by default the private ones
