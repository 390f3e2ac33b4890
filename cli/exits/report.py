"""The result of `outcry exit`: what was paid, what is left, and what to do about it."""

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

import typer

from outcry.cli.exits.holdings import REPEAT
from outcry.cli.exits.run import ExitRun
from outcry.cli.output import instant, print_json, print_table
from outcry.primitives.text.human_text import harmless


class _Left(NamedTuple):
    what: str
    next: str


class ExitReport:
    """The report on a run. If it `is_dry`, nothing was sent."""

    def __init__(self, run: ExitRun, *, is_dry: bool) -> None:
        self._run, self._request, self._is_dry = run, run.request, is_dry
        self._parts = [*run.in_vault, *run.ledgers]
        self._dust = [row for part in self._parts for row in part.dust()]
        self._left = [*self._unpaid(), *self._failures()]
        standing = run.standing
        self._stoppable = None if standing.stopped else instant(1_000 * standing.stoppable_s)

    def print_json(self) -> None:
        run = self._run
        result: dict[str, Any] = {
            "stopped": run.standing.stopped,
            "stoppable": self._stoppable,
            "cost": run.estimate.for_programs() if run.estimate else None,
            "payments": [row for part in run.in_vault for row in part.rows()],
            "proven": [row for part in run.ledgers for row in part.rows()],
            "dust": self._dust,
            "unchecked": run.unchecked,
            "left": [item._asdict() for item in self._left],
        }
        for holdings in self._request.holdings:
            result |= holdings.for_programs()
        print_json(result)

    def print_text(self) -> None:
        if self._run.has_stopped_it:
            typer.echo("no rollup block came in time: the exchange is stopped now, for all users")
        cells = [
            [row["amount"], row["token"], row["from"], row["tx"] or row["refused"] or "not yet"]
            for part in self._parts
            for row in part.rows()
        ]
        if cells:
            print_table(self._request.wallet.address, ["amount>", "token", "from", "paid"], cells)
        lines = list(self._lines())
        ending = "nothing is left to take out" if cells else "the vault owes nothing to this wallet"
        for line in lines or [ending]:
            typer.echo(harmless(line))
        if self._is_dry and self._run.standing.is_due:
            typer.echo("without --dry-run, this stops the exchange permanently, for all users")

    def _lines(self) -> Iterator[str]:
        for holdings in self._request.holdings:
            yield from holdings.for_people()
        if self._left and not self._request.has_ended:
            yield (
                "the exchange is not stopped. If no rollup block comes, this command can stop it "
                f"from {self._stoppable} on"
            )
        if self._dust:
            skipped = payments_text(len(self._dust))
            yield f"skipped {skipped} of dust. To take dust out too, add --dust"
        for item in self._left:
            yield f"left: {item.what}"
            yield f"  next: {item.next}"

    def _unpaid(self) -> Iterator[_Left]:
        for part in self._parts:
            if part.name in self._request.failures:
                continue
            reasons = Counter(row["refused"] for row in part.rows() if not row["tx"])
            if not reasons and part.has_pending_money():
                yield _Left(f"money that is not final yet in {part.name}", part.advice())
            for reason, count in reasons.items():
                what, advice = f"{payments_text(count)} from {part.name}", part.advice()
                if reason:
                    what, advice = f"{what}: {reason}", f"{REPEAT} later"
                elif advice == REPEAT and self._is_dry:
                    advice += " without --dry-run"
                yield _Left(what, advice)

    def _failures(self) -> Iterator[_Left]:
        for name, fault in self._request.failures.items():
            sentence, advice = fault.told()
            yield _Left(f"{name}: {sentence} ({fault.code})", advice or REPEAT)


def payments_text(count: int) -> str:
    """A number of payments, with the noun."""
    return "1 payment" if count == 1 else f"{count:,} payments"
