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
    """Loans need a pool of private notes, a dollar token, BTC or ETH, and a newer protocol."""

    advice = "use a network that has them: see docs/trading/loans.md"

    def __init__(self) -> None:
        super().__init__(f"this network has no loans; {self.advice}")


class DeedMalformed(ActionFault, code="E134"):
    """The token or the amounts do not fit what a proof does with a position or with lenders."""

    advice = "make it with outcry loan or outcry lend, or see docs/internals/formats.md"


class PricesMoved(ActionFault, code="E135"):
    """The proof was made for prices or an interest index that do not hold any more."""

    advice = "repeat it, which makes a new proof"


class LendersShort(ActionFault, code="E136"):
    """The lenders do not have so much money that is not lent out."""

    advice = "ask for less, or wait until loans are repaid: outcry lend status"


class LendersWait(ActionFault, code="E137"):
    """Nobody lends or redeems during or just after a sale, a pause, or a missing price."""

    advice = "repeat it once outcry lend status no longer says that lenders wait"


class NotWatched(ActionFault, code="E138"):
    """Validators have no watch key at present, or another one than the new position names."""

    advice = "wait until outcry lend status shows a watch key, and repeat it"


class NoWatcher(ActionFault, code="E139"):
    """Only the nodes of validators hand the watch key on, vouch, and expose positions."""

    advice = "leave that to a validator's node, which does it by itself"


class RoundMalformed(ActionFault, code="E143"):
    """The sums of a liquidation round are not those of its proofs, or cannot be true."""

    advice = "make it with outcry loan liquidate, or see docs/internals/formats.md"


class BidRefused(ActionFault, code="E144"):
    """A bid is below ten dollars, is for no collateral token, or finds its class full."""

    advice = "bid more or at another discount, for a token that outcry lend status lists"
