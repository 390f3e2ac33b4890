"""`outcry settlement alarms`, `confirm`, `decline`, `raise-alarm` and `submit`.

With `--json` they print these fields:

alarms       `alarms`, a list with `number`, `content`, `verdict`, `is_extended`, `is_declined`,
             `deadline`, `alarm_stake`, `confirmed_stake`, `total_stake`, `remarks` and
             `differences` (each with `what`, `vault` and `own`); `disputed`, the first dropped
             number or 0; `fingerprint`
confirm      `number`, `verdict`, `transaction`; if it was sent, also the fields of `submit`
raise-alarm  the same
submit       `sent`, the transactions' hashes; `refused`, the reasons by file; `disputed`
decline      `number`, `verdict`

A signed file is a transaction with `chain_id`, `to` and `data`, which any wallet can send as it is.
"""

from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, Final

import typer

from outcry.cli import output
from outcry.cli.exits.vault import RpcOption, VaultOption, open_vault, send
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, ConfigOption, JsonOption, WalletOption, YesOption
from outcry.cli.output import check_target, print_json, progress, say
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.cli.operating.alarms.files import VoteRequest
    from outcry.cli.operating.alarms.review import Alarm, Review
    from outcry.primitives.evm.guard import VoteKind

_LARGEST: Final = 2**32 - 1
_VERDICTS: Final = {
    "same": "is THE SAME as the one that the node has computed",
    "differs": "DIFFERS from what the node has computed",
    "missing": "is MISSING: the node has not computed it",
}

NumberArgument = Annotated[
    int, typer.Argument(min=1, max=_LARGEST, help="The number of the rollup block.")
]

app = App()


@dataclass(frozen=True)
class VoteOptions:
    """Where the facts of a vote come from, who signs it, and where it goes."""

    config: Annotated[
        Path | None, typer.Option("--config", metavar="FILE", help="The node's node.toml.")
    ] = None
    request: Annotated[
        Path | None,
        typer.Option("--request", metavar="FILE", help="A request, in place of --config."),
    ] = None
    target: Annotated[
        Path | None,
        typer.Option("--output", metavar="FILE", help="Write the signed vote, and send nothing."),
    ] = None
    unsigned: Annotated[
        bool, typer.Option("--unsigned", help="Only print the transaction for a shared wallet.")
    ] = False
    operator: Annotated[
        str, typer.Option("--operator", metavar="ADDRESS", help="The shared wallet's address.")
    ] = ""
    wallet: WalletOption = WALLET_DEFAULT
    yes: YesOption = False
    as_json: JsonOption = False


@app.command("alarms", epilog="Example: outcry settlement alarms --config node.toml")
def alarms(
    config: ConfigOption,
    number: Annotated[
        int | None,
        typer.Option("--number", min=1, max=_LARGEST, help="Show only this rollup block."),
    ] = None,
    target: Annotated[
        Path | None,
        typer.Option("--output", metavar="FILE", help="Write a request for a cold wallet."),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Show the open alarms, and how those rollup blocks differ from this node's."""
    from outcry.cli.operating.alarms.files import save
    from outcry.cli.operating.alarms.review import with_review

    if target is not None and number is None:
        raise typer.BadParameter("--output needs the --number of a rollup block")
    check_target(target)

    async def read(review: "Review") -> dict[str, Any]:
        found = [
            await review.alarm(one) for one in ([number] if number else await review.numbers())
        ]
        result = {"alarms": found, "disputed": await review.chain.disputed(), "fingerprint": None}
        if target is not None and number is not None:
            request = await review.request(number)
            save(request, target)
            return result | {"fingerprint": request.fingerprint()}
        return result

    result = with_review(config, read)
    if as_json:
        print_json(result)
        return
    for alarm in result["alarms"]:
        _print_alarm(alarm)
    if not (result["alarms"] or result["disputed"]):
        typer.echo("no open alarm: the node has computed all rollup blocks that are not final")
    if target is not None:
        typer.echo(f"wrote {target}, with the fingerprint {result['fingerprint']}")
    _print_outcome(result)


def _print_alarm(alarm: "Alarm") -> None:
    def share(stake: int) -> str:
        return f"{stake / alarm.total_stake:.1%}" if alarm.total_stake else f"{stake} units"

    extension = "the window is extended" if alarm.is_extended else "a tenth extends the window"
    typer.echo(
        f"rollup block {alarm.number} {_VERDICTS[alarm.verdict]}\n"
        f"  final at   {alarm.deadline}\n"
        f"  alarms     {share(alarm.alarm_stake)} of the stake; {extension}\n"
        f"  confirmed  {share(alarm.confirmed_stake)}; more than a third ends the exchange"
    )
    for one in alarm.differences:
        typer.echo(f"  {one.what}\n    vault  {one.vault or '-'}\n    node   {one.own or '-'}")
    for remark in alarm.remarks:
        typer.echo(f"  {harmless(remark)}")
    if alarm.is_declined:
        typer.echo("  you have declined to confirm")
    else:
        typer.echo("  next: confirm or decline, as docs/operations/alarms.md explains")


@app.command("confirm", epilog="Example: outcry settlement confirm 812 --config node.toml")
def confirm(options: VoteOptions, number: NumberArgument) -> None:
    """Vote to end the exchange for good, before a forged or withheld rollup block.

    It ends if operators with more than a third of the stake confirm. You cannot take this back.
    """
    from outcry.primitives.evm.guard import VoteKind

    effect = (
        "if more than a third of the stake confirms, THE EXCHANGE ENDS FOR GOOD at rollup block "
        f"{number - 1}, and all later trades are undone. You cannot take this back"
    )
    _vote(VoteKind.CONFIRMATION, number, effect, options)


@app.command("raise-alarm", epilog="Example: outcry settlement raise-alarm 812 --config node.toml")
def raise_alarm(options: VoteOptions, number: NumberArgument) -> None:
    """Raise the alarm with the operator's wallet, if the node cannot."""
    from outcry.primitives.evm.guard import VoteKind

    effect = "if a tenth of the stake raises the alarm, large withdrawals wait for days"
    _vote(VoteKind.ALARM, number, effect, options)


def _vote(kind: "VoteKind", number: int, effect: str, options: VoteOptions) -> None:
    from outcry.cli.operating.alarms import submission
    from outcry.cli.operating.alarms.files import save
    from outcry.cli.operating.alarms.review import with_review
    from outcry.client import parse_address
    from outcry.settlement.signing import LocalKey

    request = _request(number, options)
    say(f"vault 0x{request.vault.hex()}, fingerprint {request.fingerprint()}")
    output.warn([f"rollup block {number} {_VERDICTS[request.verdict]}", effect])
    result: dict[str, Any] = {"number": number, "verdict": request.verdict}
    if options.unsigned:
        vote = request.vote(kind, parse_address(options.operator), None)
        done = (
            f"the operator's wallet sends this on chain {vote.chain_id}, with value 0:\n"
            f"to    0x{vote.to.hex()}\ndata  0x{vote.data.hex()}"
        )
    else:
        if not options.yes:
            output.confirm("Sign this?")
        secret = open_wallet(options.wallet).evm.secret
        key = LocalKey(secret)
        vote, done = request.vote(kind, key.address, key), "signed"
        if options.target is not None:
            save(vote, options.target)
            done = f"wrote {options.target}; anybody can send it with: outcry settlement submit"
        elif options.config is not None:
            votes = {"your vote": vote}
            result |= with_review(
                options.config, lambda one: submission.submit(one.chain, votes), secret
            )
    _finish(result | {"transaction": vote.shown()}, done, as_json=options.as_json)


def _request(number: int, options: VoteOptions) -> "VoteRequest":
    from outcry.cli.operating.alarms.files import VoteRequest, load
    from outcry.cli.operating.alarms.review import with_review
    from outcry.settlement.faults import VoteFileInvalid

    if options.unsigned != bool(options.operator) or (options.unsigned and options.target):
        raise typer.BadParameter("give --unsigned and --operator together, and without --output")
    check_target(options.target)
    if options.config is not None and options.request is None:
        return with_review(options.config, lambda review: review.request(number))
    if options.config is not None or options.request is None:
        raise typer.BadParameter("give either --config or --request")
    if options.target is None and not options.unsigned:
        raise typer.BadParameter("with --request, name a file for the signed vote with --output")
    request = load(VoteRequest, options.request)
    if request.number != number:
        raise VoteFileInvalid(
            f"{options.request} is about rollup block {request.number}, not {number}"
        )
    if request.verdict not in _VERDICTS:
        raise VoteFileInvalid(f"{options.request} has an unknown verdict")
    return request


@app.command("decline", epilog="Example: outcry settlement decline 812 --config node.toml")
def decline(number: NumberArgument, config: ConfigOption, as_json: JsonOption = False) -> None:
    """End this node's alert for a rollup block. Nothing is sent, and you can still confirm."""
    from outcry.cli.operating.alarms.review import with_review

    verdict = with_review(config, lambda review: review.decline(number))
    if verdict != "same":
        output.warn([f"rollup block {number} {_VERDICTS[verdict]}"])
    done = f"declined: unless others confirm, the vault will pay by rollup block {number}"
    _finish({"number": number, "verdict": verdict}, done, as_json=as_json)


@app.command("submit", epilog="Example: outcry settlement submit alice.json bob.json --vault 0x...")
def submit(
    files: Annotated[list[Path], typer.Argument(help="Signed alarms and confirmations.")],
    rpc: RpcOption,
    vault: VaultOption,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Send the alarms and confirmations that others have signed. Any wallet can pay for this."""
    from outcry.cli.operating.alarms import submission
    from outcry.cli.operating.alarms.files import load_votes

    votes, unreadable = load_votes(files)
    with open_vault(rpc, vault) as exits:
        opened = open_wallet(wallet)
        with progress("sending the votes"):
            result = send(exits, rpc, opened, lambda chain: submission.submit(chain, votes))
    done = f"{len(votes) - len(result['refused'])} of {len({*files})} files were accepted"
    result["refused"] = unreadable | result["refused"]
    _finish(result, done, as_json=as_json)


def _finish(result: dict[str, Any], done: str, *, as_json: bool) -> None:
    if as_json:
        print_json(result)
    else:
        typer.echo(done)
        _print_outcome(result)
    if result.get("refused"):
        raise typer.Exit(1)


def _print_outcome(result: dict[str, Any]) -> None:
    for tx in result.get("sent", ()):
        typer.echo(f"counted in transaction {tx}")
    for name, reason in result.get("refused", {}).items():
        typer.echo(harmless(f"{name} is refused: {reason}"))
    if number := result.get("disputed"):
        typer.echo(f"the exchange has ended before rollup block {number}; traders run: outcry exit")
