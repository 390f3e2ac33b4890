"""The result of `outcry exit`: what was paid, what is left, and what to do about it."""

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

import typer

from outcry.cli.exits.holdings import REPEAT, Row
from outcry.cli.exits.run import ExitRun
from outcry.cli.output import instant, print_json, print_table
from outcry.primitives.text.human_text import harmless

_NET_FIELDS = "received", "deducted", "loss"


class _Left(NamedTuple):
    what: str
    next: str


class ExitReport:
    """The report on a run. If it `is_dry`, nothing was sent."""

    def __init__(self, run: ExitRun, *, is_dry: bool) -> None:
        self._run, self._request, self._is_dry = run, run.request, is_dry
        self._parts = [*run.in_vault, *run.ledgers]
        self._dust = [row for part in self._parts for row in part.dust()]
        standing = run.standing
        is_waiting = standing.payable_s > standing.now_s
        self._payable = instant(1_000 * standing.payable_s) if is_waiting else None
        self._stoppable = None if standing.stopped else instant(1_000 * standing.stoppable_s)
        self._left = [*self._unpaid(), *self._failures()]

    def print_json(self) -> None:
        run = self._run
        result: dict[str, Any] = {
            "stopped": run.standing.stopped,
            "stoppable": self._stoppable,
            "announced": run.standing.is_announced,
            "payable": self._payable,
            "dropped": run.standing.dropped or None,
            "losses": run.losses.summary,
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
        if rows := [row for part in self._parts for row in part.rows()]:
            print_payments(self._request.wallet.address, ["amount>", "token", "from"], rows)
        lines = list(self._lines())
        ending = "nothing is left to take out" if rows else "the vault owes nothing to this wallet"
        for line in [*self._run.losses.for_people(), *(lines or [ending])]:
            typer.echo(harmless(line))
        if self._is_dry and self._run.standing.is_due:
            typer.echo("without --dry-run, this stops the exchange permanently, for all users")

    def _lines(self) -> Iterator[str]:
        for holdings in self._request.holdings:
            yield from holdings.for_people()
        yield from self._next_steps()
        if self._dust:
            skipped = payments_text(len(self._dust))
            yield f"skipped {skipped} of dust. To take dust out too, add --dust"
        for item in self._left:
            yield f"left: {item.what}"
            yield f"  next: {item.next}"

    def _next_steps(self) -> Iterator[str]:
        standing = self._run.standing
        if self._request.has_ended:
            if self._left and self._payable:
                yield f"the vault holds payments back until {self._payable}: {REPEAT} then"
        elif standing.is_announced:
            blocks = ", once the chain has made enough blocks" * standing.is_due
            yield (
                "a missed deadline is announced. Unless validators catch up, this command can stop "
                f"the exchange after {self._stoppable}{blocks}"
            )
        elif self._left and standing.announceable_s is not None:
            yield (
                "the exchange is not stopped. If no rollup block comes, this command can announce "
                f"that from {instant(1_000 * standing.announceable_s)} on, and stop it after a "
                f"grace period, at {self._stoppable} at the earliest"
            )
        elif self._left:
            yield (
                "the exchange is not stopped. If no rollup block comes, this command can stop it "
                f"from {self._stoppable} on"
            )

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
                    is_early = self._payable and "not final yet" in reason
                    when = f"after {self._payable}" if is_early else "later"
                    what, advice = f"{what}: {reason}", f"{REPEAT} {when}"
                elif self._run.standing.is_announced and not self._request.has_ended:
                    advice = f"{REPEAT} after {self._stoppable}"
                elif advice == REPEAT and self._is_dry:
                    advice += " without --dry-run"
                yield _Left(what, advice)

    def _failures(self) -> Iterator[_Left]:
        for name, fault in self._request.failures.items():
            sentence, advice = fault.told()
            yield _Left(f"{name}: {sentence} ({fault.code})", advice or REPEAT)


def print_payments(title: str, columns: list[str], rows: list[Row]) -> None:
    """Print these fields of payments, their net amounts after a loss, and their outcomes."""
    columns = columns + [f"{name}>" for name in _NET_FIELDS if any(name in row for row in rows)]
    cells = [
        [row.get(name.rstrip(">"), "") for name in columns]
        + [row["tx"] or row["refused"] or "not yet"]
        for row in rows
    ]
    print_table(title, [*columns, "paid"], cells)


def payments_text(count: int) -> str:
    """A number of payments, with the noun."""
    return "1 payment" if count == 1 else f"{count:,} payments"
