"""The errors of bots and portfolios."""

from outcry.client.faults import ClientFault


class InvalidBotFile(ClientFault, code="E960"):
    """A bot's file is unreadable, or does not fit its market or the bot's earlier trades."""

    advice = "correct it as docs/trading/bots.md shows"


class LossLimitReached(ClientFault, code="E961"):
    """The bot has stopped because its trades reached the configured loss limit."""

    advice = "raise loss_max, or count from zero with --reset"


class InvalidWeights(ClientFault, code="E962"):
    """The target weights of a portfolio are malformed, or do not add up to 100%."""

    advice = "name each token once with its percentage, as in ETH=60 USD=40"


class HedgeFailed(ClientFault, code="E963"):
    """The arbitrage bot has stopped because its swap failed with a permanent error."""

    advice = "remove the cause that outcry swap status shows, and start the bot again"


class WeightsMissed(ClientFault, code="E964"):
    """A portfolio is beyond its threshold, because some of its swaps cannot be made."""

    advice = "see with --dry-run why swaps are left out"
