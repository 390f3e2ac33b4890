"""The report of a crash, in decimal numbers: prices and money in `token`, sizes in the asset."""

import msgspec

from outcry.devnet.check import Finding


class Moved(msgspec.Struct, frozen=True):
    """The mark of a market `before` and `after`. `resting` accounts are still being liquidated:
    their orders are in the book, and nobody takes them."""

    market: str
    before: str
    after: str
    state: str
    resting: int


class Liquidated(msgspec.Struct, frozen=True):
    """A liquidation: `size` of a position closed for lack of margin, `seconds` after the beginning.

    `name` is that of the account, or its address. `price` is the mean of a number of `trades` in
    one block. If nobody wanted the lots, they were `deleveraged`: closed against the other side.
    """

    seconds: float
    market: str
    name: str
    account: str
    side: str
    size: str
    price: str
    trades: int
    deleveraged: bool


class Fate(msgspec.Struct, frozen=True):
    """The positions of an account, by market, and the value of its margin, before and after.

    `given_up` is what was closed against somebody who was deleveraged, by market. `debt` is what
    it has lost beyond its margin, and `shared` what it has paid of the debts of others.
    """

    name: str
    account: str
    positions_before: dict[str, str]
    positions_after: dict[str, str]
    value_before: str
    value_after: str
    given_up: dict[str, str]
    debt: str
    shared: str


class HeldRound(msgspec.Struct, frozen=True):
    """A round in which the liquidator `finder` has liquidated a number of private `positions`.

    `took_ms` is from its log: from the block with the price until it began, then for the proofs,
    then until it had executed the round.
    """

    number: int
    finder: str
    positions: int
    debt: str
    seized: dict[str, str]
    health_percent: int
    took_ms: tuple[int, int, int] | None


class LoanReport(msgspec.Struct, frozen=True):
    """The outcome of a number of private `loans`, while the validator `killed` was down."""

    loans: int
    rounds: list[HeldRound]
    killed: str | None
    checks: list[Finding]


class CrashReport(msgspec.Struct, frozen=True):
    """The report of a crash. `waited` has each reason for which liquidations had to wait.

    The `insurance` has so much at the end, and has paid `insurance_paid` of this crash's debts;
    traders have `shared` the rest. `checks` count the money, and compare the nodes.
    """

    seconds: float
    token: str
    markets: list[Moved]
    waited: list[str]
    liquidations: list[Liquidated]
    accounts: list[Fate]
    insurance: str
    insurance_paid: str
    shared: str
    checks: list[Finding]
    loans: LoanReport | None = None
