"""The errors with which the exchange refuses loan actions.

ActionFault
  NoLoans            E133
  DeedMalformed      E134
  PricesMoved        E135
  LendersShort       E136
  LendersWait        E137
  NotWatched         E138
  NoWatcher          E139
  RoundMalformed     E143
  BidRefused         E144
"""

from outcry.exchange.types.faults.orders import ActionFault


class NoLoans(ActionFault, code="E133"):
    """Loans need a pool of private notes, a dollar token, and BTC or ETH."""

    advice = "use a network that has them: see docs/trading/loans.md"

    def __init__(self) -> None:
        super().__init__(f"this network has no loans; {self.advice}")


class DeedMalformed(ActionFault, code="E134"):
    """The token or amounts do not match the loan operation in the proof."""

    advice = "make it with outcry loan or outcry lend, or see docs/internals/formats.md"


class PricesMoved(ActionFault, code="E135"):
    """The proof uses outdated prices or an outdated interest index."""

    advice = "repeat it, which makes a new proof"


class LendersShort(ActionFault, code="E136"):
    """The lending pool does not have enough available liquidity."""

    advice = "ask for less, or wait until loans are repaid: outcry lend status"


class LendersWait(ActionFault, code="E137"):
    """Lending and redeeming are suspended during and just after a collateral sale, pause or
    price outage.
    """

    advice = "repeat it once outcry lend status no longer says that lenders wait"


class NotWatched(ActionFault, code="E138"):
    """Validators currently have no watch key, or the new position uses a different one."""

    advice = "wait until outcry lend status shows a watch key, and repeat it"


class NoWatcher(ActionFault, code="E139"):
    """Only validator nodes can hand over the watch key, vouch for positions, or expose them."""

    advice = "leave that to a validator's node, which does it by itself"


class RoundMalformed(ActionFault, code="E143"):
    """The totals of a liquidation round are impossible, or do not match its proofs."""

    advice = "make it with outcry loan liquidate, or see docs/internals/formats.md"


class BidRefused(ActionFault, code="E144"):
    """The bid is below ten dollars, is not for a collateral token, or its class is full."""

    advice = "bid more or at another discount, for a token that outcry lend status lists"
