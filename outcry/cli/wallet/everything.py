"""`outcry withdraw all`, and its plan in `outcry account close` and `outcry move`."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from time import monotonic
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import SAFE_TO_REPEAT, as_trader, money_may_be_left, sending_may_end
from outcry.cli.output import LINE_S, confirm, instant, print_json, progress, say
from outcry.cli.wallet.transfer_options import TransferOptions
from outcry.primitives.amounts import COIN_DECIMALS, format_units
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.client.unwinding.plans import (
        FailedStep,
        PlannedStep,
        WaitingMoney,
        WithdrawalPlan,
        WithdrawalReport,
    )

RECEIVE_S_MAX = 1_800  # then --receive names what is still on its way

UnwindOption = Annotated[
    bool,
    typer.Option(
        "--all", help="First free all that outcry withdraw all would, such as positions and notes."
    ),
]


def withdraw_everything(options: TransferOptions, evm: str, *, receive: bool) -> None:
    """Show the plan, ask, carry it out, and name what is left. Errors: `WithdrawalIncomplete`."""

    async def work(trader: "Trader") -> "tuple[WithdrawalPlan, WithdrawalReport | None]":
        plan = await _read_plan(trader)
        if options.dry_run:
            return plan, None
        _agree(plan, "Withdraw everything?", yes=options.yes)
        receive_s = RECEIVE_S_MAX if receive else 0
        return plan, await trader.withdraw_all(plan, receive_s=receive_s, on_step=say_step)

    with money_may_be_left(), sending_may_end(SAFE_TO_REPEAT):
        plan, report = as_trader(options, work, evm)
    if not options.as_json:
        typer.echo(_joined(_plan_lines(plan) if report is None else _report_lines(report)))
    elif report is None:
        print_json({"plan": _fields(plan)})
    else:
        outcome = {"done": report.done, "failed": report.failed, "left": _fields(report.left)}
        verdict = {"is_complete": report.is_complete, "has_ended": report.has_ended}
        print_json({"plan": _fields(plan), **outcome, **verdict})
    if report is not None:
        _check(report.failed)


async def free_everything(trader: "Trader", *, yes: bool) -> None:
    """Show the plan, ask, and bring all to the main account. Errors: `WithdrawalIncomplete`."""
    from outcry.client.unwinding.running import Unwinding

    plan = await _read_plan(trader)
    _agree(plan, "Carry out these steps?", yes=yes)
    _check(await Unwinding(trader, say_step).carry_out(plan))


def say_step(line: str) -> None:
    """Print a step, which may contain a node's words."""
    say(harmless(line))


async def _read_plan(trader: "Trader") -> "WithdrawalPlan":
    with progress("reading your holdings"):
        return await trader.plan_withdraw_all(progress=_slow_stages())


def _slow_stages() -> Callable[[str, int, int], None]:
    """A callback that now and then says what a long step is doing."""
    printed_s = monotonic()

    def show(stage: str, done: int, total: int) -> None:
        nonlocal printed_s
        if monotonic() - printed_s >= LINE_S:
            printed_s = monotonic()
            say(f"  {stage}: {done} of {total}" if total else f"  {stage}")

    return show


def _agree(plan: "WithdrawalPlan", question: str, *, yes: bool) -> None:
    if plan.steps:
        for line in _plan_lines(plan):
            say_step(line)
        if not yes:
            confirm(question)


def _check(failed: "list[FailedStep]") -> None:
    from outcry.client.unwinding.plans import VAULT_STOPPED, WithdrawalIncomplete

    if failed:
        fault = WithdrawalIncomplete(f"{len(failed)} of the steps failed")
        for one in failed:
            fault.add_note(f"{_title(one.step)}: {one.code}, {one.message}; {one.advice}")
            if one.code == VAULT_STOPPED:  # repeating the command does not help
                fault.advice = one.advice
        raise fault


def _fields(plan: "WithdrawalPlan") -> dict[str, Any]:
    return {name: value for name, value in vars(plan).items() if not name.startswith("_")}


def _plan_lines(plan: "WithdrawalPlan") -> Iterator[str]:
    yield "plan, with estimated amounts:" if plan.steps else "nothing can be withdrawn now"
    for number, step in enumerate(plan.steps, 1):
        yield f"{number:4}. {_title(step)}" + (f"; costs {_sums(step.costs)}" if step.costs else "")
    if plan.steps:
        yield f"the wallet receives: {_sums(plan.receives) or 'nothing yet'}"
        yield f"costs: {_sums(plan.costs) or 'none'}"
        yield f"gas: {_gas(plan)}"
    yield from _section("loss of privacy", dict.fromkeys(step.privacy for step in plan.steps))
    yield from _section("warnings", [*(step.warning for step in plan.steps), *plan.warnings])
    yield from _section("has to wait", map(_waiting, plan.waiting))


def _report_lines(report: "WithdrawalReport") -> Iterator[str]:
    from outcry.client.unwinding.plans import TRANSIT

    left = report.left
    coming = [one for one in left.waiting if one.place == TRANSIT]
    staying = [one for one in left.waiting if one.place != TRANSIT]
    yield from _section("done", map(_title, report.done))
    yield from _section("on its way to the wallet", map(_waiting, coming))
    yield from _section("still to do", map(_title, left.steps))
    yield from _section("has to wait", map(_waiting, staying))
    yield from _section("warnings", left.warnings)
    if report.has_ended:
        yield "to see what the vault still owes you: outcry exit --dry-run"
    elif not report.is_complete:
        yield "for the rest, repeat later: outcry withdraw all"
    elif coming or left.steps:
        yield "nothing else is left; to await the payout: outcry withdraw all --receive --evm URL"
    else:
        yield "nothing is left that is worth its fee" if staying else "nothing is left"


def _gas(plan: "WithdrawalPlan") -> str:
    if not (gas := sum(step.gas for step in plan.steps)):
        return "none"
    if plan.gas_wei is None:
        return f"about {gas:,} for claims"
    most = format_units(plan.gas_wei, COIN_DECIMALS)
    return f"about {gas:,} for claims, up to {most} of the chain's coin"


def _waiting(one: "WaitingMoney") -> str:
    until = "" if one.until_ms is None else f" (until {instant(one.until_ms // 1_000 * 1_000)})"
    place = "" if one.place in one.what else f"{one.place}, "
    return f"{place}{_title(one)}{until}; {one.reason}"


def _title(one: "PlannedStep | WaitingMoney") -> str:
    from outcry.client.unwinding.plans import title_of

    return title_of(one) + (f": {_sums(one.amounts)}" if one.amounts else "")


def _sums(amounts: Mapping[str, str]) -> str:
    return ", ".join(f"{amount} {symbol}" for symbol, amount in amounts.items())


def _section(heading: str, lines: Iterable[str]) -> list[str]:
    items = [f"  - {line}" for line in lines if line]
    return [f"{heading}:", *items] if items else []


def _joined(lines: Iterable[str]) -> str:
    return "\n".join(map(harmless, lines))
