"""`outcry private shield`, `pay` and `withdraw`: into the pool, within it, and out of it."""

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import check_who, receiver_of
from outcry.cli.connect import finish, open_trader, say_done, sending_may_end
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import SendOptions
from outcry.cli.options import AmountArgument, TokenArgument, YesOption, is_name
from outcry.cli.output import confirm, instant, print_json, say
from outcry.cli.payments import payment
from outcry.cli.whole_balance import is_all, left_behind
from outcry.features.notes.cli.balances import row_of
from outcry.features.notes.cli.shielded_wallet import (
    KeysOption,
    SpendOptions,
    StatusLine,
    money,
    status_line,
    text_of,
    with_sending_wallet,
)

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer, Wallet
    from outcry.features.notes.client.shielded_wallet import Sent, ShieldedWallet
    from outcry.features.notes.lib.habits import Assessment

_OWN = "me"  # too short for a name

SentArgument = Annotated[
    str, typer.Argument(help="Amount in tokens, such as 12.5, or all. The fee comes on top.")
]


@payment
def shield(
    options: SendOptions,
    amount: AmountArgument,
    token: TokenArgument,
    memo: Annotated[str, typer.Option("--memo", help="A few words that only you read.")] = "",
    keys: KeysOption = None,
) -> None:
    """Turn money of your account into a private note. The network's fee comes on top.

    Everybody sees the account and the amount, but not what becomes of the note. The command first
    saves the proving keys, which spending the note needs, and warns if it cannot.
    """
    from outcry.cli.running import run
    from outcry.features.notes.client.faults import KeysNotSaved, NoProvingKeys

    opened = open_wallet(options.wallet)

    async def work() -> dict[str, Any]:
        async with open_trader(options.node, opened, account=options.account) as trader:
            shielded = await _all_but_the_fee(trader, token) if is_all(amount) else amount
            try:
                with status_line() as line:
                    await trader.notes.keep_keys(keys, progress=line)
            except (NoProvingKeys, KeysNotSaved) as fault:
                say(f"warning: the note cannot be spent without the proving keys: {fault}")
            result = await finish(
                trader, await trader.shield(token, shielded, memo=memo), wait=options.wait
            )
            result |= await left_behind(trader, token, amount)
            return result | {"token": token.upper(), "amount": shielded}

    with sending_may_end():
        result = run(work)
    if options.as_json:
        print_json(result)
    else:
        say_done(result, f"{result['amount']} {result['token']} shielded")
        if opened.spending:
            say("only the imported spending key finds notes again; keep its file")
        else:
            say("only your wallet's key finds notes again; write it down: outcry wallet phrase")


async def _all_but_the_fee(trader: "Trader", token: str) -> str:
    """Return the account's free balance minus the shielding fee, as text.

    Errors: `NoPool`; BadParameter if nothing is left.
    """
    from outcry.client.genesis import find_token
    from outcry.features.notes.client.faults import NoPool

    number, parameters = find_token(trader.genesis, token)
    pool = await trader.notes.pool()
    if not pool.is_open:
        raise NoPool
    free = sum(held.free for held in await trader.balances() if held.token == number)
    if free <= pool.tokens[number].fee:
        raise typer.BadParameter(
            f"this account has no {parameters.symbol} beyond the fee; see: outcry wallet balance"
        )
    return money(trader, number, free - pool.tokens[number].fee)["amount"]


def pay(
    options: SpendOptions,
    amount: SentArgument,
    token: TokenArgument,
    address: Annotated[
        str,
        typer.Option(
            "--to", metavar="ADDRESS", help="The payee's private address, or a file with it."
        ),
    ],
    memo: Annotated[
        str, typer.Option("--memo", help="A few words that only you and the payee read.")
    ] = "",
) -> None:
    """Pay from your private notes. Nobody else sees payer, payee or amount.

    If the command stops early for any reason, repeat it: it finishes the same payment and does not
    make a second one.
    """
    from outcry.features.notes.lib.keys import PrivateAddress

    written = text_of(address)
    if written.startswith("0x"):
        raise typer.BadParameter(
            "this is the address of an account; ask the payee for what outcry private receive "
            "prints, or pay the account in public with: outcry private withdraw"
        )
    payee = PrivateAddress.parse(written).text()

    async def work(_: "Viewer", shielded: "ShieldedWallet", _line: StatusLine) -> "Sent":
        return await shielded.pay(token, amount, payee, memo=memo, fee_max=options.fee_max)

    result = _send(options, open_wallet(options.wallet), work, "a private payment")
    if options.as_json:
        print_json(result)
    else:
        _print_sent(result, f"paid {result['amount']} {result['token']}")
        say(f"to prove it to somebody: outcry private show {result['entry']}")


def withdraw(
    options: SpendOptions,
    amount: SentArgument,
    token: TokenArgument,
    account: Annotated[
        str,
        typer.Option(
            "--to",
            metavar="ACCOUNT",
            help="Address or name of the account that gets it, or me for yours.",
        ),
    ],
    yes: YesOption = False,
) -> None:
    """Move money from your private notes to an account, which may be new.

    Everybody sees the amount and that account. So you first see among how many owners the
    withdrawal hides, and what gives you away. Repeating the command is safe, as for a payment.
    """
    from outcry.features.notes.lib.texts import ADDRESS

    if account.startswith(f"{ADDRESS.prefix}_") and not is_name(account):
        raise typer.BadParameter("this is a private address; to pay it: outcry private pay")
    if account != _OWN:
        check_who(account)
    opened = open_wallet(options.wallet)
    assessed: dict[str, Any] = {}

    async def work(viewer: "Viewer", shielded: "ShieldedWallet", line: StatusLine) -> "Sent":
        from outcry.client.genesis import find_token

        def approve(units: int, assessment: "Assessment") -> None:
            line.clear()
            assessed.update(_report_privacy(assessment))
            if not yes:
                what = money(viewer, find_token(viewer.genesis, token)[0], units)
                confirm(f"Withdraw {what['amount']} {what['token']}?")

        to = opened.account if account == _OWN else await receiver_of(viewer, account)
        return await shielded.withdraw(token, amount, to, fee_max=options.fee_max, approve=approve)

    result = _send(options, opened, work, "this withdrawal") | assessed
    if options.as_json:
        print_json(result)
    else:
        _print_sent(result, f"withdrew {result['amount']} {result['token']} to {result['account']}")


def _report_privacy(assessment: "Assessment") -> dict[str, Any]:
    """Say how well a withdrawal hides; returns the same for programs."""
    owners, crowd = assessment.owners, assessment.crowd
    text = f"hides among {owners} owners" if owners > 1 else "hides among nobody: it points to you"
    better = f"; with other habits it could hide among {crowd}" if crowd > owners else ""
    say(f"this withdrawal {text}{better}")
    for caution in assessment.warnings:
        say(f"warning: {caution.sentence}")
        say(f"  instead: {caution.advice}")
    return {"owners": owners, "crowd": crowd, "habits": [one.habit for one in assessment.warnings]}


def _send(
    options: SpendOptions,
    wallet: "Wallet",
    work: "Callable[[Viewer, ShieldedWallet, StatusLine], Awaitable[Sent]]",
    what: str,
) -> dict[str, Any]:
    """What `work` has sent, for programs."""

    async def sending(
        viewer: "Viewer", shielded: "ShieldedWallet", line: StatusLine
    ) -> dict[str, Any]:
        sent = await work(viewer, shielded, line)
        fees = money(viewer, sent.movement.token, sent.fees)["amount"]
        return row_of(viewer, sent.movement) | {"fees": fees, "begun_ms": sent.begun_ms}

    return with_sending_wallet(options, wallet, sending, what)


def _print_sent(result: dict[str, Any], done: str) -> None:
    if result["begun_ms"] is None:
        typer.echo(
            f"{done} in entry {result['entry']}, for {result['fees']} {result['token']} in fees"
        )
    else:
        typer.echo(
            f"{done} in entry {result['entry']}, as was begun at {instant(result['begun_ms'])}"
        )
        typer.echo("nothing was sent a second time; to do that, repeat the command")
