"""The emergency exit of a wallet's balances, deposits and withdrawals from the vault."""

from collections.abc import Sequence
from typing import Any

from outcry.cli.exits.holdings import REPEAT, ExitRequest, VaultHoldings
from outcry.cli.exits.vault import UNSENT
from outcry.settlement import Payment

CLAIMS_ITEMS_MAX = 32  # paid by one command, the largest of each token; others are "not yet"


class AccountHoldings(VaultHoldings):
    """The payments that the vault itself owes, in the order of `Exits.payments`."""

    name = "the vault's accounts"
    command = "outcry withdraw all; if no node accepts that, outcry settlement close"

    def __init__(self, request: ExitRequest, owed: Sequence[Payment]) -> None:
        super().__init__(request)
        self._dust = list(filter(request.skips, owed))
        self._outcomes = {one: UNSENT for one in owed if not request.skips(one)}
        self._claims = [one for one in self._outcomes if one.way == "claim"]
        self._balances = [one for one in self._outcomes if one.way != "claim"]

    def payments(self) -> list[tuple[Payment, dict[str, Any]]]:
        return list(self._outcomes.items())

    def planned(self) -> list[Payment]:
        return (self._balances if self._request.has_ended else []) + self._claims[:CLAIMS_ITEMS_MAX]

    def take_out(self) -> None:
        """Send the balances and deposits, and the largest withdrawal of each token."""
        smaller = set(self._smaller_claims())
        first = [one for one in self.planned() if one not in smaller]
        self._outcomes |= self._request.pay(self.name, first)

    def take_out_rest(self) -> None:
        """Send the other withdrawals, which a stranger may have made to use up the wallet's gas."""
        self._outcomes |= self._request.pay(self.name, self._smaller_claims())

    def advice(self) -> str:
        return super().advice() if self._balances else REPEAT

    def _smaller_claims(self) -> list[Payment]:
        return self._claims[len({one.token for one in self._claims}) : CLAIMS_ITEMS_MAX]
