"""`outcry withdraw`: withdrawing tokens from the exchange to the chain."""

import os
from collections.abc import Mapping
from contextlib import nullcontext
from functools import partial
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import check_who, receiver_of
from outcry.cli.connect import (
    after_execution,
    finish,
    money_may_be_left,
    open_trader,
    say_done,
    sending_may_end,
)
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import AmountArgument, EvmOption
from outcry.cli.output import instant, print_json, progress
from outcry.cli.payments import payment
from outcry.cli.wallet.everything import withdraw_everything
from outcry.cli.wallet.other_chains import check_for_vault, swap_with_chain
from outcry.cli.wallet.transfer_options import ChainTransfer, TransferOptions
from outcry.cli.wallet.withdrawal_waits import announce_wait, preview_lines
from outcry.cli.whole_balance import free_amount, free_units, is_all, left_behind

if TYPE_CHECKING:
    from outcry.answers.settlement import ClaimView
    from outcry.client import Trader, Wallet
    from outcry.exchange.types.actions import Withdraw

_AFTER_INTERRUPTION = (
    "It is safe to repeat the command; to see its state: outcry wallet withdrawals"
)
_TokenArgument = Annotated[
    str | None,
    typer.Argument(help="Symbol of the token, such as USD; none to withdraw everything."),
]
_RecipientOption = Annotated[
    str | None,
    typer.Option(
        "--to", metavar="ACCOUNT", help="Address or name of the receiver; default: the wallet."
    ),
]
_FeeOption = Annotated[
    str | None,
    typer.Option(
        "--fee",
        help="Part of the amount for the sender of the payout transaction; default: what "
        "validators ask for. If you offer less, you may have to claim it yourself.",
    ),
]
_AnotherOption = Annotated[
    bool, typer.Option("--another", help="Withdraw again although the same one was interrupted.")
]
_ChainOption = Annotated[
    str | None,
    typer.Option(
        "--to-chain", metavar="CHAIN", help="Withdraw to another chain, such as base, by a solver."
    ),
]
_AssetOption = Annotated[
    str | None,
    typer.Option(
        "--asset", help="With another chain: what to get there; default: the first that fits."
    ),
]
_ReceiveOption = Annotated[
    bool, typer.Option("--receive", help="Wait until the chain has paid the wallet; needs --evm.")
]

app = App()


@app.command(
    "withdraw",
    epilog="Example: outcry withdraw 250 USD --receive --evm URL\n\n"
    "Everything that you have: outcry withdraw all\n\n"
    "To another chain: outcry withdraw 100 USD --to-chain base",
)
@payment
def withdraw(
    options: TransferOptions,
    amount: AmountArgument,
    token: _TokenArgument = None,
    recipient: _RecipientOption = None,
    fee: _FeeOption = None,
    receive: _ReceiveOption = False,
    another: _AnotherOption = False,
    evm: EvmOption = "",
    chain: _ChainOption = None,
    asset: _AssetOption = None,
) -> None:
    """Withdraw tokens to the chain. They are paid out after the next rollup block.

    You can repeat an interrupted command: it withdraws once. With the amount all, each command
    withdraws what is free at that time.
    It warns you first if the withdrawal will wait; --dry-run only shows that, and the daily limit.
    With --to-chain it shows a solver's quote first, and must run until the money has arrived.

    `outcry withdraw all` empties all your accounts, including positions, pools, loans and notes. It
    shows its plan and asks first. It is safe to repeat, and names what has to wait.
    """
    from outcry.cli.running import run

    if token is None:
        given = {"--to": recipient, "--fee": fee, "--to-chain": chain, "--asset": asset}
        _check_everything(options, amount, given | {"--another": another or None})
        if receive:
            _check_receiving(evm, wait=options.wait)
        withdraw_everything(options, evm, receive=receive)
        return
    if chain is not None:
        transfer = ChainTransfer("withdrawal", token, amount, chain, another, recipient, asset)
        swap_with_chain(options, transfer, evm, {"--fee": fee is not None, "--receive": receive})
        return
    check_for_vault(options, "--to-chain", {"--asset": asset is not None})
    if recipient is not None:
        check_who(recipient)
    if options.dry_run:
        run(partial(_preview, options, open_wallet(options.wallet), token, amount, evm))
        return
    if receive:
        _check_receiving(evm, wait=options.wait)
    opened = open_wallet(options.wallet)

    async def work() -> dict[str, Any]:
        async with open_trader(options.node, opened, evm, account=options.account) as trader:
            return await _send(
                trader, options, token, amount, recipient, fee, receive=receive, another=another
            )

    with money_may_be_left(), sending_may_end(_AFTER_INTERRUPTION):
        result = run(work)
    if options.as_json:
        print_json(result)
    else:
        _say_withdrawn(result, token)


async def _send(
    trader: "Trader",
    options: TransferOptions,
    token: str,
    amount: str,
    recipient: str | None,
    fee: str | None,
    *,
    receive: bool,
    another: bool,
) -> dict[str, Any]:
    """Make or resume one withdrawal from the vault, and return what to report of it."""
    from outcry.client.evm.payable import check_vault_runs

    check_vault_runs(await trader.status())
    none_waits = receive and not (await trader.account(trader.address)).waiting_withdrawals
    before = await trader.withdrawals(later=True) if receive else []
    units = await free_amount(trader, token, amount)
    to = None if recipient is None else await receiver_of(trader, recipient)
    if receive and to not in (None, trader.wallet.account):
        raise typer.BadParameter(
            "--receive works only for the wallet's own address; leave out --receive or --to"
        )
    withdrawal = trader.withdrawal(token, units, to, fee=fee)
    wait_ms = await announce_wait(trader, token, units, yes=options.yes)
    sending = (
        nullcontext(await trader.withdraw(token, units, to, fee=fee))
        if is_all(amount)  # a repetition takes what is free then, so it needs no note
        else trader.withdrawing(withdrawal, another=another)
    )
    async with sending as sent:
        result = await finish(trader, sent, wait=options.wait)
        result |= {"amount": units, "sent_by_validators": trader.is_sent(withdrawal)}
        result |= {"begun_ms": sent.begun_ms, "wait_ms": wait_ms}
        if sent.begun_ms is not None and sent.receipt is None:  # it was executed earlier
            has_left = none_waits or result["state"] != "executed"
            before = _without_claim(before, withdrawal, has_left=has_left)
        if receive:
            result |= await _receive(trader, before, wait_ms)
    return result | await left_behind(trader, token, amount)


async def _preview(
    options: TransferOptions, wallet: "Wallet", token: str, amount: str, evm: str
) -> None:
    """Print how long a withdrawal would wait. Errors: `RefusedByNode`, `NetworkOutdated`."""
    from outcry.client import text, units
    from outcry.client.envelopes.versions import check_live_rules
    from outcry.client.evm.payable import check_vault_runs

    async with open_trader(options.node, wallet, evm, account=options.account) as trader:
        status = await trader.status()
        check_vault_runs(status)
        check_live_rules(status.protocol_version)
        amount = await free_amount(trader, token, amount)
        wait = await trader.withdrawal_wait(token, amount)
        free, parameters = await free_units(trader, token)
    if free < units(amount, parameters):
        raise typer.BadParameter(
            f"only {text(free, parameters)} {parameters.symbol} are free; withdraw less"
        )
    if options.as_json:
        print_json(wait)
    else:
        typer.echo("\n".join(preview_lines(wait, parameters)))


def _check_everything(options: TransferOptions, amount: str, given: Mapping[str, object]) -> None:
    """Raise BadParameter unless a command without a token asks to withdraw everything."""
    if not is_all(amount):
        raise typer.BadParameter(
            "give an amount and a token, such as 100 USD; to withdraw everything, give only: all"
        )
    for name, value in {**given, "--no-wait": None if options.wait else True}.items():
        if value is not None:
            raise typer.BadParameter(f"{name} needs an amount and a token, such as: all USD")
    check_for_vault(options, "--to-chain", {})


def _check_receiving(evm: str, *, wait: bool) -> None:
    """Raise BadParameter if other options conflict with `--receive`."""
    if not evm:
        raise typer.BadParameter(
            "--receive needs an endpoint of the chain; add --evm URL, or set OUTCRY_EVM"
        )
    if not wait:
        raise typer.BadParameter("--receive and --no-wait exclude each other; leave one out")


def _without_claim(
    claims: "list[ClaimView]", withdrawal: "Withdraw", *, has_left: bool
) -> "list[ClaimView]":
    """`claims` without that of a withdrawal that was executed earlier.

    Claims do not name their envelope: it is the newest with these terms. Unless it `has_left` the
    exchange for certain, an older one that is on the chain already must not be taken for it.
    """
    for claim in claims:
        is_alike = (claim.token, claim.units, claim.fee) == (
            withdrawal.token,
            withdrawal.units,
            withdrawal.fee,
        )
        if is_alike and (claim.state == "signed" or has_left):
            return [other for other in claims if other is not claim]
    return claims


async def _receive(trader: "Trader", before: "list[ClaimView]", wait_ms: int) -> dict[str, Any]:
    """Wait until the chain has paid a withdrawal that is not in `before`; what to report of it."""
    from outcry.client.money import RECEIVED_DEADLINE_S

    deadline_s = RECEIVED_DEADLINE_S + wait_ms / 1_000
    with after_execution(), progress("waiting until the vault pays"):
        paid = await trader.receive(before=before, deadline_s=deadline_s, later=True)
        hashes = ["0x" + mined.tx.hex() for _, mined in paid if mined.tx]
        return {"paid": hashes, "received": len(paid)}
    return {}


def _say_withdrawn(result: dict[str, Any], token: str) -> None:
    """Print what was withdrawn, and how the tokens reach their address."""
    say_done(result, f"{result['amount']} {token.upper()} withdrawn from the account")
    if result["begun_ms"] is not None:
        typer.echo(f"this is the withdrawal that was started at {instant(result['begun_ms'])}")
        typer.echo("no second withdrawal was made; to make one, repeat the command")
    when = "after that wait" if result["wait_ms"] else "after the next rollup block"
    if result.get("paid"):
        typer.echo("paid in " + ", ".join(result["paid"]))
    elif result.get("received"):
        typer.echo("paid; the endpoint does not say in which transaction")
    elif result["sent_by_validators"]:
        typer.echo(f"validators send it {when}")
    else:
        where = "" if "OUTCRY_EVM" in os.environ else " --evm URL"
        typer.echo(f"claim it {when}: outcry wallet claim{where}")
