"""`outcry score`: how a validator did its duties in an epoch, and what each miss cost."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.output import print_json, print_table, warn
from outcry.cli.scores import factor_text, percent, ppm_percent
from outcry.features.staking.cli.shared import stake_if_known
from outcry.features.staking.cli.stake_texts import pay_warnings, rate

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.staking.client.viewer import ValidatorsView
    from outcry.features.staking.types.responses import CostView, DutyView, ScoreView
    from outcry.features.staking.types.stake_responses import ValidatorStakeView

EPOCHS_MAX = 2**63 - 1

app = App()


@app.command("score", epilog="Example: outcry score v2 --epoch 7 --explain")
def score(
    options: QueryOptions,
    validator: Annotated[
        str | None,
        typer.Argument(help="Name of the validator, or its operator's address. Default: all."),
    ] = None,
    epoch: Annotated[
        int | None,
        typer.Option(
            "--epoch",
            min=1,
            max=EPOCHS_MAX,
            help="The epoch to show. Default: the last finished one.",
        ),
    ] = None,
    explain: Annotated[
        bool, typer.Option("--explain", help="List each missed duty, its block and its cost.")
    ] = False,
) -> None:
    """Show how well a validator did its duties in an epoch, and what its misses cost.

    For an attester, show the result of its last checks.
    """
    if validator is None:
        if epoch is not None or explain:
            raise typer.BadParameter(
                "--epoch and --explain need a validator: outcry score NAME --explain"
            )

        async def everybody(viewer: "Viewer") -> "ValidatorsView":
            return await viewer.validators()

        _show_all(ask(options.node, everybody), as_json=options.as_json)
        return

    stake = None if epoch else ask(options.node, lambda viewer: stake_if_known(viewer, validator))
    if stake is not None and stake.status in ("candidate", "entering"):
        print_json(stake) if options.as_json else _show_attester(stake)
        return
    found = ask(options.node, lambda viewer: viewer.validators.score(validator, epoch))
    if options.as_json:
        print_json(found)
        return
    _show(found)
    if explain:
        _show_missed(found)


def _show_attester(found: "ValidatorStakeView") -> None:
    lines = {
        "validator": f"{found.name}, attester, operator {found.operator}",
        "quality": "no check yet" if found.quality is None else percent(found.quality),
        "score": f"{percent(found.score)} (weight x {factor_text(found.score)})",
        "rewards": f"{rate(found.reward_ppm)} of an epoch's, with its delegators",
    }
    for name, value in lines.items():
        typer.echo(f"{name:<11} {value}")
    warn(pay_warnings(found))


def _show_all(found: "ValidatorsView", *, as_json: bool) -> None:
    if as_json:
        rows = [
            {"name": item.name, "operator": item.operator, "score": item.score}
            for item in found.in_force
        ]
        print_json({"epoch": found.epoch, "scores": rows})
        return
    print_table(
        f"scores in epoch {found.epoch}; see one with: outcry score NAME --explain",
        ["name", "score>", "factor of power>", "power>", "status"],
        [
            (
                i.name,
                percent(i.score),
                factor_text(i.score),
                _part(i.power, found.power_total),
                i.status,
            )
            for i in found.in_force
        ],
    )


def _part(power: int, total: int) -> str:
    return f"{100 * power / total:.2f}%"


def _show(found: "ScoreView") -> None:
    state = "over" if found.closed else f"runs, so far {found.last - found.first + 1} blocks"
    before = "?" if found.score_before is None else percent(found.score_before)
    lines = {
        "validator": f"{found.name}, place {found.place}, operator {found.operator}",
        "epoch": f"{found.epoch} ({state}; blocks {found.first} to {found.last})",
        "quality": percent(found.quality),
        "score": f"{before} -> {percent(found.score_after)}"
        f" (power x {factor_text(found.score_after)})",
        "power": f"{_part(found.power, found.power_total)} of the votes",
        "rewards": f"{percent(found.reward)} of the epoch's",
    }
    if found.convictions:
        lines["proved"] = ", ".join(
            f"two {item.kind}s in epoch {item.epoch} (block {item.height})"
            for item in found.convictions
        )
    if found.verdict is not None:
        slashed = f"{ppm_percent(found.verdict.slash_ppm):g}% of its stake"
        lines["verdict"] = f"{found.verdict.reason}: loses {slashed}" + (
            f", jailed until epoch {found.jailed_until}" if found.verdict.jailed else ""
        )
    for name, value in lines.items():
        typer.echo(f"{name:<11} {value}")
    print_table(
        "duties, and what their misses cost",
        ["duty", "weight>", "done>", "due>", "counts>", "quality>", "rewards>", "power>"],
        [_duty_row(item) for item in found.duties],
    )
    if any(duty.name == "propose" and duty.chances for duty in found.duties):
        typer.echo("few turns to propose are a small sample: they count as (done + 1) / (due + 2)")
    if any(duty.name == "store" and duty.hits < duty.chances for duty in found.duties):
        typer.echo("few pieces of files are a small sample: they count as (done + 1) / (due + 1)")
    if found.note:
        typer.echo(f"note: {found.note}")


def _duty_row(duty: "DutyView") -> tuple[object, ...]:
    counts = "not due" if duty.share is None else percent(duty.share)
    return duty.name, duty.weight, duty.hits, duty.chances, counts, *_cost(duty.cost_all)


def _cost(cost: "CostView") -> tuple[str, str, str]:
    power = "?" if cost.power is None else _loss(cost.power)
    return _loss(cost.quality), _loss(cost.reward), power


def _loss(parts: int) -> str:
    return f"-{percent(parts, 5)}" if parts else "0"


_WHY = {
    "vote": "no vote in time",
    "propose": "the round failed",
    "report": "no report in time",
    "open": "no shares in time",
    "store": "a piece of a file not shown",
    "oracle": "no price, or one far from the others",
}


def _show_missed(found: "ScoreView") -> None:
    rows = [
        (
            duty.name,
            "passed over after failures" if item.passed_over else _WHY.get(duty.name, "missed"),
            item.height,
            item.round,
            *_cost(duty.cost_each),
        )
        for duty in found.duties
        for item in duty.missed
    ]
    if rows:
        title = "missed duties, with the block that shows each, and its own cost"
        columns = ["duty", "why", "block>", "round>", "quality>", "rewards>", "power>"]
        print_table(title, columns, rows)
    elif all(duty.hits == duty.chances for duty in found.duties):
        typer.echo("nothing was missed")
    for duty in found.duties:
        if duty.cut:
            missed = duty.chances - duty.hits
            typer.echo(f"{duty.name}: {len(duty.missed)} of {missed} misses are listed")
