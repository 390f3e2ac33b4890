"""`outcry settlement charge`: deducting what dropped rollup blocks paid from their receivers."""

from functools import partial
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.exits.exit_offer import PAYMENT_GAS_MAX
from outcry.cli.exits.holdings import REPEAT, Outcomes, Row
from outcry.cli.exits.vault import (
    UNSENT,
    RpcOption,
    VaultOption,
    amount_text,
    follow,
    open_vault,
    pay,
    send,
)
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption
from outcry.cli.output import instant, print_json, print_table, progress

if TYPE_CHECKING:
    from collections.abc import Iterator

    from outcry.client import Wallet
    from outcry.settlement import Exits, Payment
    from outcry.settlement.ending.losses import Losses

TRANSACTIONS_MAX = 32  # of each kind in one run, the largest first

app = App()


@app.command("charge", epilog="Example: outcry settlement charge --vault 0x...")
def charge(
    rpc: RpcOption,
    vault: VaultOption,
    everybody: Annotated[
        bool,
        typer.Option(
            "--all", help="Also charge receivers without a balance, who may have other claims."
        ),
    ] = False,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show the charges, and send nothing.")
    ] = False,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Deduct the payments of dropped rollup blocks from their receivers' balances.

    That lowers the loss which all holders share. Run it before the vault begins to pay. Afterwards
    it also sends the exits of those receivers, because a deduction counts only with their exit. The
    wallet pays for the gas.
    """
    opened = None if dry_run else open_wallet(wallet)
    result: dict[str, Any] = {"dropped": None, "payable": None}
    result |= {"charges": [], "exits": [], "withheld": []}
    with open_vault(rpc, vault) as exits:
        if losses := exits.losses():
            follow(exits)
            result |= _ChargeRun(exits, losses, rpc, opened).run(everybody=everybody)
    (print_json if as_json else _print)(result)


class _ChargeRun:
    """One run of the command. Without a wallet it sends nothing."""

    def __init__(self, exits: "Exits", losses: "Losses", rpc: str, wallet: "Wallet | None") -> None:
        from outcry.settlement.ending.charges import Charges

        self._exits, self._losses, self._rpc, self._wallet = exits, losses, rpc, wallet
        self._charges = Charges(exits, losses)
        with progress("reading the payments of dropped rollup blocks"):
            self._paid = self._charges.overpayments()
            receivers = {one.withdrawal.account for one in self._paid}
            self._unpaid = {owner: list(exits.balance_exits(owner)) for owner in receivers}

    def run(self, *, everybody: bool) -> dict[str, Any]:
        charges, standing = list(self._charge(everybody=everybody)), self._exits.standing()
        is_waiting = standing.payable_s > standing.now_s
        is_charged = all(row["tx"] for row in charges)  # else an exit would escape a deduction
        return {
            "dropped": self._losses.dropped,
            "payable": instant(1_000 * standing.payable_s) if is_waiting else None,
            "charges": charges,
            "exits": list(self._exit_debtors()) if is_charged and not is_waiting else [],
            "withheld": sorted(self._charges.withheld),
        }

    def _charge(self, *, everybody: bool) -> "Iterator[Row]":
        from outcry.settlement import Payment

        held = {(owner, one.token) for owner, owed in self._unpaid.items() for one in owed}
        wanted = (one for one in self._paid if everybody or one.holding in held)
        calls = {
            Payment("settle", "charges", 0, 0, call.data, to=self._charges.guard): call
            for call in self._charges.calls(wanted)
        }
        for payment, outcome in self._send(list(calls)).items():
            for one in calls[payment].overpayments:
                yield self._row(*one.holding, one.debt) | outcome

    def _exit_debtors(self) -> "Iterator[Row]":
        from outcry.settlement.exits import by_priority

        owners = {
            payment: owner
            for owner, owed in self._unpaid.items()
            for payment in owed
            if self._losses.holder(owner, payment.token).debt
        }
        for payment, outcome in self._send(by_priority(owners), PAYMENT_GAS_MAX).items():
            yield self._row(owners[payment], payment.token, payment.units) | outcome

    def _send(self, payments: "list[Payment]", gas_max: int | None = None) -> Outcomes:
        outcomes = dict.fromkeys(payments, UNSENT)
        if self._wallet and payments:
            work = partial(pay, payments=payments[:TRANSACTIONS_MAX], gas_max=gas_max)
            outcomes |= send(self._exits, self._rpc, self._wallet, work)
        return outcomes

    def _row(self, receiver: bytes, number: int, units: int) -> Row:
        from outcry.primitives.secp256k1 import checksum_address

        token = self._exits.tokens([number])[number]
        amount = amount_text(units, token)
        return {"receiver": checksum_address(receiver), "amount": amount, "token": token.symbol}


def _print(result: dict[str, Any]) -> None:
    if result["dropped"] is None:
        typer.echo("no guard has dropped a rollup block of this vault: there is nothing to charge")
        return
    for name in ("charges", "exits"):
        cells = [
            [row["receiver"], row["amount"], row["token"], row["tx"] or row["refused"] or "not yet"]
            for row in result[name]
        ]
        if cells:
            print_table(name, ["receiver", "amount>", "token", "sent"], cells)
    if not result["charges"]:
        typer.echo("nothing more can be charged")
    for number in result["withheld"]:
        typer.echo(f"rollup block {number} has not published its withdrawals, and is skipped")
    if any(not row["tx"] for row in result["charges"] + result["exits"]):
        typer.echo(f"to send the rest, {REPEAT} without --dry-run")
    if result["payable"]:
        typer.echo(f"to send the receivers' exits, {REPEAT} after {result['payable']}")
