"""The commands that move money into and out of the proven ledger."""

import re
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any, Literal

import typer

from outcry.cli.connect import as_trader
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import EvmOption, TokenArgument
from outcry.cli.output import instant, print_json, progress, say, waiting_may_end
from outcry.features.proven.cli.advice import proven_advice
from outcry.features.states.cli.shared_options import (
    AmountArgument,
    ForceOption,
    PayeeOption,
    PaymentFeeOption,
    check_withdrawal,
)
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.proven.types.responses import ProvenMovementView

_Another = Annotated[
    bool, typer.Option("--another", help="Begin anew, even if an equal one is unfinished.")
]
_Result = tuple[str, dict[str, Any]]  # for people, and for programs

app = App()


@dataclass(frozen=True)
class _MoneyOptions(OwnerOptions):
    evm: EvmOption = ""

    def run(self, what: str, work: "Callable[[Trader], Awaitable[_Result]]") -> None:
        """Do work that a repetition continues, and print its result."""

        async def shown(trader: "Trader") -> _Result:
            with progress(what):
                return await work(trader)

        with waiting_may_end("the same command"), proven_advice():
            line, fields = as_trader(self, shown, self.evm)
        print_json(fields) if self.as_json else typer.echo(harmless(line))


@app.command("move", epilog="Example: outcry proven move 100 USD --to proven")
def move(
    options: _MoneyOptions,
    amount: AmountArgument,
    token: TokenArgument,
    to: Annotated[
        Literal["proven", "signed"], typer.Option(help="The ledger that gets the tokens.")
    ] = "proven",
    max_fee: PaymentFeeOption = None,
    another: _Another = False,
) -> None:
    """Move tokens between your balances in the signed and in the proven ledger.

    They pass through your wallet on the chain, which pays gas. The withdrawal's fee comes on top.
    If the command is interrupted, repeat it: it moves the tokens once.
    """

    async def work(trader: "Trader") -> _Result:
        moved = await trader.proven.move(
            token, amount, to, max_fee=max_fee, another=another, on_step=say
        )
        return _arrived(options, token, moved, to)

    options.run("moving", work)


@app.command("deposit", epilog="Example: outcry proven deposit 100 USD")
def deposit(
    options: _MoneyOptions, amount: AmountArgument, token: TokenArgument, another: _Another = False
) -> None:
    """Deposit from your wallet to the proven ledger. If that is interrupted, repeat it."""

    async def work(trader: "Trader") -> _Result:
        moved = await trader.proven.deposit(token, amount, another=another)
        return _arrived(options, token, moved, "proven")

    options.run("checking the contracts, and depositing", work)


@app.command("withdraw", epilog="Example: outcry proven withdraw 25 USD")
def withdraw(
    options: _MoneyOptions,
    amount: AmountArgument,
    token: TokenArgument,
    force: ForceOption = False,
    max_fee: PaymentFeeOption = None,
    another: _Another = False,
) -> None:
    """Withdraw from the proven ledger to your wallet. If that is interrupted, repeat it."""
    check_withdrawal(amount, force=force)

    async def work(trader: "Trader") -> _Result:
        if force:
            deadline = instant(1_000 * await trader.proven.force_withdrawal(token))
            line = f"demanded; if it is not final by {deadline}, run: outcry state exit"
            return line, {"deadline": deadline}
        made = await trader.proven.withdraw(token, amount, max_fee=max_fee, another=another)
        return _paid(made)

    options.run("withdrawing", work)
    say("if it is final and your wallet is not paid, run: outcry proven claim")


@app.command("transfer", epilog="Example: outcry proven transfer 25 USD --to 2")
def transfer(
    options: _MoneyOptions,
    amount: AmountArgument,
    token: TokenArgument,
    to: PayeeOption,
    max_fee: PaymentFeeOption = None,
    another: _Another = False,
) -> None:
    """Pay another account of the proven ledger. If that is interrupted, repeat it."""
    from outcry.client import parse_address

    payee = int(to) if re.fullmatch("[0-9]{1,8}", to) else parse_address(to)

    async def work(trader: "Trader") -> _Result:
        made = await trader.proven.transfer(token, amount, payee, max_fee=max_fee, another=another)
        return _paid(made)

    options.run("paying", work)


@app.command("claim", epilog="Example: outcry proven claim")
def claim(options: _MoneyOptions) -> None:
    """Have the contract pay your final withdrawals from the proven ledger."""

    async def work(trader: "Trader") -> _Result:
        lines = await trader.proven.claim()
        return "; ".join(lines) or "no final withdrawal is unpaid", {"claims": lines}

    options.run("claiming", work)


def _arrived(options: _MoneyOptions, token: str, amount: str, ledger: str) -> _Result:
    fields = {"token": token.upper(), "amount": amount, "ledger": ledger}
    line = "the {ledger} ledger has credited you {amount} {token}".format(**fields)
    from outcry.client.store import store_path

    folder = store_path(options.wallet, "states")
    backup = f"; back up {folder} with your wallet" if ledger == "proven" else ""
    return line + backup, fields


def _paid(made: "ProvenMovementView") -> _Result:
    time = instant(made.time_ms)
    line = f"payment {made.reference} of {time} is {made.state}; see: outcry proven history"
    return line, {"payment": made.reference, "time": time, "state": made.state}
