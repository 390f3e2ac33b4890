"""The errors of swaps. Venues, contracts and wallets have further ones."""

from outcry.client.faults import AlreadyRunning as AlreadyRunning
from outcry.client.faults import (
    ChainRefused,
    ChainUnreachable,
    ClientFault,
    NodeMisbehaved,
    NodeUnreachable,
    Reverted,
)
from outcry.client.faults import RecordUnusable as RecordUnusable


class InvalidIntent(ClientFault, code="E560"):
    """A swap names an impossible amount, time or option."""

    advice = "correct it as outcry swap --help shows"


class InvalidRoutingSettings(ClientFault, code="E561"):
    """The settings for swaps are missing, unreadable or wrong."""

    advice = "correct routing.toml as docs/programming/routing.md shows"


class NoLiquidity(ClientFault, code="E562"):
    """The venues do not have enough liquidity for the whole amount."""

    advice = "swap less, or allow more venues"


class LimitExceeded(ClientFault, code="E563"):
    """A swap is beyond the limits or the allowlist of your settings."""

    advice = "change the swap, or the section [limits] of routing.toml"


class PriceBeyondLimit(ClientFault, code="E564"):
    """The price is worse than the swap's slippage or limit price allows."""

    advice = "ask for a new quote, or allow a worse price"


class GasBeyondLimit(ClientFault, code="E565"):
    """Gas costs more than your settings allow."""

    advice = "wait, choose a lower urgency, or raise limits.fee_gwei_max"


class SwapsPaused(ClientFault, code="E566"):
    """You or the circuit breaker have paused this wallet's swaps."""

    advice = "look at outcry swap status, then run outcry swap resume"


class SimulationFailed(ClientFault, code="E567"):
    """The simulated swap did not deliver the quoted amount, so it was not signed."""

    advice = "choose other venues, or tokens that take no fee and do not rebase"


class TradePending(ClientFault, code="E568"):
    """A transaction or order was signed, and may still take effect."""

    advice = "run outcry swap resume, which sends nothing twice"


class UnknownSwap(ClientFault, code="E569"):
    """This wallet has no swap with that id on this chain."""

    advice = "list the swaps with outcry swap status"


class BalanceTooLow(ClientFault, code="E572"):
    """The wallet lacks the tokens for a swap, or the coin for its gas."""

    advice = "send some to the wallet, or swap less"


class SwapEnding(ClientFault, code="E573"):
    """The swap was stopped or has expired, so it will sign no more trades."""

    advice = "begin a new swap for the rest"


class TradeFailed(ClientFault, code="E574"):
    """A transaction or order was sent, has not traded, and never will."""

    advice = "allow more slippage, or choose a higher urgency"


# After these a swap tries again, until its deadline.
TEMPORARY = (
    ChainRefused,
    ChainUnreachable,
    GasBeyondLimit,
    NodeMisbehaved,
    NodeUnreachable,
    NoLiquidity,
    PriceBeyondLimit,
    Reverted,
    SwapEnding,
    TradeFailed,
)
# After these it stays open, and can be resumed. After any other it has failed.
INTERRUPTIONS = (AlreadyRunning, TradePending, RecordUnusable, SwapsPaused)
