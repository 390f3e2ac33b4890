"""A wallet's part in the losses that dropped rollup blocks have caused."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from outcry.cli.exits.holdings import ExitRequest, Outcomes, Row, VaultHoldings
from outcry.cli.exits.vault import UNSENT, amount_text
from outcry.settlement import Payment, TokenDeployment
from outcry.settlement.ending.losses import Losses, NetPayment
from outcry.settlement.exits import RECOVERED


class LossHoldings(VaultHoldings):
    """The wallet's part of all that was deducted from others after its own payments.

    After `assess`, `summary` has a row for each token with a loss.
    """

    name = RECOVERED
    command = "outcry exit"

    def __init__(self, request: ExitRequest) -> None:
        super().__init__(request)
        self._outcomes = Outcomes()
        self.summary: list[Row] = []

    def payments(self) -> list[tuple[Payment, dict[str, Any]]]:
        return list(self._outcomes.items())

    def find(self) -> None:
        """Ask the vault what there is to collect. Errors: `ChainFault`."""
        request = self._request
        owed = list(request.exits.recoveries([request.wallet.account, request.recipient]))
        self._dust = list(filter(request.skips, owed))
        self._outcomes = {one: UNSENT for one in owed if not request.skips(one)}

    def take_out(self) -> None:
        self.find()  # any other payment of this run has included what was due
        self._outcomes = self._request.pay(self.name, list(self._outcomes))

    def assess(self, holdings: Iterable[VaultHoldings]) -> None:
        """Add the real amounts to the outcomes of sent payments, and forecast the others."""
        request, unpaid = self._request, Counter[tuple[bytes, int]]()
        if (losses := request.exits.losses()) is None:
            return
        for payment, outcome in (one for part in holdings for one in part.payments()):
            if not losses.overpaid(payment.token):
                continue
            if outcome["tx"]:
                if settled := losses.settled(outcome["tx"]):
                    outcome.update(net_amounts(settled, request.token_of(payment)))
            elif payee := self._payee(payment):
                unpaid[payee, payment.token] += payment.units
        self.summary = list(self._summary(losses, unpaid))

    def for_people(self) -> Iterator[str]:
        """The `summary` in sentences."""
        for row in self.summary:
            yield (
                f"dropped rollup blocks have paid {row['overpaid']} {row['token']}. All holders "
                "share the part that is not deducted from its receivers"
            )
            if (unpaid := row["unpaid"]) is not None:
                yield (
                    f"  for what is unpaid you would now get {unpaid['received']}, after a "
                    f"deduction of {unpaid['deducted']} and a share of {unpaid['loss']} in the loss"
                )
        if self.summary:
            yield "each later deduction raises your part: repeat this command to collect it"

    def _payee(self, payment: Payment) -> bytes | None:
        """The address that bears a payment's loss; None if its amount is net of that already."""
        request = self._request
        if payment.way in ("claim", "exit", "refund"):
            return request.wallet.account
        is_from_pool = payment.way == "notes" or payment.to == request.exits.pool.address
        return request.recipient if is_from_pool else None

    def _summary(self, losses: Losses, unpaid: Counter[tuple[bytes, int]]) -> Iterator[Row]:
        for number, token in self._request.exits.all_tokens().items():
            if overpaid := losses.overpaid(number):
                nets = [losses.forecast(*key, unpaid[key]) for key in unpaid if key[1] == number]
                yield {
                    "token": token.symbol,
                    "overpaid": amount_text(overpaid, token),
                    "unpaid": net_amounts(nets, token) if nets else None,
                }


def net_amounts(payments: Sequence[NetPayment], token: TokenDeployment) -> dict[str, str]:
    """The sums of some payments in a token with a loss, as fields of a report."""
    return {
        "received": amount_text(sum(one.paid for one in payments), token),
        "deducted": amount_text(sum(one.deducted for one in payments), token),
        "loss": amount_text(sum(one.loss for one in payments), token),
    }
