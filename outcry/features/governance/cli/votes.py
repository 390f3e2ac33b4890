"""The commands of `outcry vote` that show and change the network's parameters."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_trader, ask, finish
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.output import instant, print_json, print_table
from outcry.cli.scores import ppm_percent
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from outcry.client import Submission, Trader, Viewer
    from outcry.features.governance.types.queries import ParameterView, ProposalList, ProposalView

app = App()

ProposalArgument = Annotated[
    int, typer.Argument(min=1, help="Its number in outcry vote proposals.")
]
_STATES = {"voting": "open for votes until", "scheduled": "accepted; applies after"}


@app.command("parameters", epilog="Example: outcry vote parameters --json")
def list_parameters(options: QueryOptions) -> None:
    """Show the parameters that proposals can change, with their values and bounds."""
    from outcry.features.governance.types.actions import parameter_label

    async def work(viewer: "Viewer") -> "tuple[list[ParameterView], list[list[str]]]":
        found, text = await viewer.governance.parameters(), viewer.governance.value_text
        return found, [
            [
                parameter_label(one.name, one.subject),
                *(text(one, value) for value in (one.value, one.minimum, one.maximum)),
            ]
            for one in found
        ]

    found, rows = ask(options.node, work)
    if options.as_json:
        print_json({"parameters": found})
    elif rows:
        print_table("parameters", ["name", "in force>", "minimum>", "maximum>"], rows)
        for name, meaning in {one.name: one.meaning for one in found}.items():
            typer.echo(harmless(f"{name}: {meaning}"))
    else:
        typer.echo("this network's parameters are fixed: proposals need stakes")


@app.command("proposals", epilog="Example: outcry vote proposals --json")
def list_proposals(options: QueryOptions) -> None:
    """Show the proposals to change parameters, including those that will soon apply."""

    async def work(viewer: "Viewer") -> "tuple[ProposalList, list[str]]":
        found = await viewer.governance.proposals()
        return found, [_describe(viewer, one) for one in reversed(found.proposals)]

    found, texts = ask(options.node, work)
    if options.as_json:
        print_json(found)
    else:
        typer.echo("\n\n".join(texts) or "there is no proposal")


@app.command(
    "propose", epilog='Example: outcry vote propose taker_fee:XOM-USD=0.15% --text "Match others"'
)
def propose(
    options: OwnerOptions,
    changes: Annotated[
        list[str],
        typer.Argument(metavar="NAME=VALUE...", help="Written as in outcry vote parameters."),
    ],
    text: Annotated[str, typer.Option("--text", help="Your reasons, for operators and traders.")],
) -> None:
    """Propose new values for parameters, as the operator of a voter.

    The proposal gets a number and a room in the chat. Proposing is not yet a vote for it.
    """
    values = {name: value for name, _, value in (word.partition("=") for word in changes)}
    if len(values) < len(changes) or not all(values.values()):
        raise typer.BadParameter("name each parameter once, with its value; write seats=20")
    _send(lambda trader: trader.governance.propose(text, values), None, options)


@app.command("accept", epilog="Example: outcry vote accept 3")
def accept(options: OwnerOptions, proposal: ProposalArgument) -> None:
    """Vote for a proposal. With four fifths of the power, its notice begins."""
    _send(lambda trader: trader.governance.accept(proposal), proposal, options)


@app.command("cancel", epilog="Example: outcry vote cancel 3")
def cancel(options: OwnerOptions, proposal: ProposalArgument) -> None:
    """Vote to cancel an accepted proposal during its notice. This takes four fifths, too."""
    _send(lambda trader: trader.governance.cancel(proposal), proposal, options)


@app.command("withdraw", epilog="Example: outcry vote withdraw 3")
def withdraw(options: OwnerOptions, proposal: ProposalArgument) -> None:
    """Withdraw your own proposal, unless it was accepted."""
    _send(lambda trader: trader.governance.withdraw(proposal), proposal, options)


def _send(
    act: "Callable[[Trader], Awaitable[Submission]]", number: int | None, options: OwnerOptions
) -> None:
    """Have an action executed, and show the proposal with this number, or the operator's newest."""
    from outcry.features.staking.cli.shared import staker

    async def work(trader: "Trader") -> tuple[dict[str, Any], str]:
        trader = await staker(trader)
        result = await finish(trader, await act(trader), wait=True)
        for one in (await trader.governance.proposals()).proposals:
            if one.number == number or (not number and one.proposer == f"0x{trader.address.hex()}"):
                return result | {"proposal": one}, _describe(trader, one)
        return result | {"proposal": None}, "this node does not show the proposal yet"

    result, text = as_trader(options, work)
    if options.as_json:
        print_json(result)
    else:
        typer.echo(f"{result['state']}: envelope {result['envelope']}\n{text}")


def _describe(viewer: "Viewer", proposal: "ProposalView") -> str:
    """A proposal in lines. Its text is quoted on one line, so it cannot pose as its changes."""
    governance, is_open = viewer.governance, proposal.state in _STATES
    state = _STATES.get(proposal.state, f"{proposal.state} at")
    lines = [f"proposal {proposal.number}: {state} {instant(proposal.due_ms)}"]
    for change in proposal.changes:
        now = governance.value_text(change.parameter, change.parameter.value)
        lines.append(
            f"  set {governance.change_text(change)}" + (f" (now {now})" if is_open else "")
        )
    if proposal.state == "voting" or proposal.operators:
        verb = "accept" if proposal.state == "voting" else "cancel"
        lines.append(
            f"  {ppm_percent(proposal.support_ppm):g}% of the power has voted to {verb} it; "
            f"{ppm_percent(proposal.majority_ppm):g}% is needed"
        )
    lines.append(f'  {proposal.proposer} wrote: "{" ".join(proposal.text.split())}"')
    lines.append(f"  discussion: outcry chat history {proposal.room}")
    return "\n".join(map(harmless, lines))
