"""Why the exchange refuses something about loans.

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


class NoLoans(ActionFault):
    """Loans need a pool of private notes, a dollar token, BTC or ETH, and a newer protocol."""

    code = "E133"
    advice = "use a network that has them: see docs/loans.md"

    def __init__(self) -> None:
        super().__init__(f"this network has no loans; {self.advice}")


class DeedMalformed(ActionFault):
    """The token or the amounts do not fit what a proof does with a position or with lenders."""

    code = "E134"
    advice = "make it with outcry loan or outcry lend, or see docs/formats.md"


class PricesMoved(ActionFault):
    """The proof was made for prices or an interest index that do not hold any more."""

    code = "E135"
    advice = "repeat it, which makes a new proof"


class LendersShort(ActionFault):
    """The lenders do not have so much money that is not lent out."""

    code = "E136"
    advice = "ask for less, or wait until loans are repaid: outcry lend status"


class LendersWait(ActionFault):
    """Nobody lends or redeems during a sale, while debts have no good price, or just after."""

    code = "E137"
    advice = "repeat it once outcry lend status no longer says that lenders wait"


class NotWatched(ActionFault):
    """Validators have no watch key at present, or another one than the new position names."""

    code = "E138"
    advice = "wait until outcry lend status shows a watch key, and repeat it"


class NoWatcher(ActionFault):
    """Only the nodes of validators hand the watch key on, vouch, and expose positions."""

    code = "E139"
    advice = "leave that to a validator's node, which does it by itself"


class RoundMalformed(ActionFault):
    """The sums of a liquidation round are not those of its proofs, or cannot be true."""

    code = "E143"
    advice = "make it with outcry loan liquidate, or see docs/formats.md"


class BidRefused(ActionFault):
    """A bid is below ten dollars, is for no pledge, or is the worst of very many."""

    code = "E144"
    advice = "bid more or at a smaller discount, for a token that outcry lend status lists"
