"""The emergency exit of a wallet's fund shares from the vault, for `outcry exit`."""

from collections import Counter
from collections.abc import Iterator
from typing import Any

from outcry.cli.exits.holdings import ExitRequest, Outcomes, PoolHoldings
from outcry.cli.exits.vault import UNSENT, money_text
from outcry.settlement.exits import Payment
from outcry.settlement.fund_exit import FundExit


class FundHoldings(PoolHoldings):
    """A wallet's part of one fund. Its notes give the shares, and this makes tokens of them."""

    command = "outcry fund redeem"

    def __init__(self, request: ExitRequest, fund: FundExit, in_notes: int) -> None:
        super().__init__(request)
        self.name = fund.source
        self._fund, self._recipient, self._account = fund, request.recipient, request.wallet.account
        self._outcomes = dict.fromkeys(self._collections(in_notes), UNSENT)
        self._refused = Outcomes()
        self._shortfalls = self._shortfall_texts() if self._outcomes else []

    def payments(self) -> list[tuple[Payment, dict[str, Any]]]:
        return list(self._outcomes.items())

    def planned(self) -> list[Payment]:
        return [*self._fund.preparations(), *self._outcomes] if self._outcomes else []

    def prepare(self) -> None:
        if self._outcomes and (calls := list(self._fund.preparations())):
            done = self._request.pay(self.name, calls)
            self._refused = {call: done.get(call, UNSENT) for call in self._fund.preparations()}
            self._shortfalls = self._shortfall_texts()

    def take_out(self) -> None:
        if self._outcomes and (owed := self._collections()):
            self._outcomes = self._request.pay(self.name, owed)

    def offered(self, _ppm: int, /) -> list[Payment]:
        """Nothing: the sender of the notes prepares the fund, and collects for their owner."""
        return []

    def for_people(self) -> Iterator[str]:
        for call, outcome in self._refused.items():
            yield f"{call.source} is not ready: {outcome['refused'] or 'a call was not sent'}"
        for money in self._shortfalls:
            yield f"{self.name} bears {money} of the vault's loss, which lowers your part of it"

    def _shortfall_texts(self) -> list[str]:
        missing = self._fund.shortfalls()
        tokens = self._request.exits.tokens(missing)
        return [money_text(units, tokens[token]) for token, units in missing.items()]

    def _collections(self, coming: int = 0) -> list[Payment]:
        holders = {self._account: 0, self._recipient: coming}
        return [one for holder in holders.items() for one in self._fund.collections(*holder)]


def find_shares(request: ExitRequest) -> Iterator[PoolHoldings]:
    """The wallet's part of each fund."""
    in_notes = Counter[int]()
    for holdings in request.holdings:
        for payment, _ in holdings.payments():
            in_notes[payment.token] += payment.units
    for token, fund in FundExit.all_of(request.pool).items() if request.pool else ():
        yield FundHoldings(request, fund, in_notes[token])
