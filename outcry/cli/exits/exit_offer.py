"""`outcry exit-offer`, `outcry exit-send`: exits for owners who cannot pay for gas.

The owner signs which part of each payment its sender may keep, and the vault enforces that. So the
offer can be published.
"""

import sys
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.exits.holdings import ExitRequest
from outcry.cli.exits.pool_holdings import find_holdings
from outcry.cli.exits.vault import (
    KeysOption,
    NotesToOption,
    RpcOption,
    VaultOption,
    amount_text,
    follow,
    notes_recipient,
    open_vault,
    paid_tokens,
    pay,
    pay_notes,
    send,
)
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption
from outcry.cli.output import print_json, say

if TYPE_CHECKING:
    from outcry.settlement import Chain, Exits, Payment, TokenDeployment
    from outcry.settlement.ending.losses import Losses
    from outcry.settlement.fund_exit import FundExit
    from outcry.settlement.pool_exit import PoolExit

OFFER_BYTES_MAX = 1 << 20  # a longer file is no offer
PAYMENT_GAS_MAX = 400_000  # a payment to a contract that needs more is left to its owner
NOTES_GAS_MAX = 1_200_000  # the same for private notes and collateral, whose proof is checked
PERCENT_MAX = 50.0  # the vault allows no more

app = App()


@app.command("exit-offer", epilog="Example: outcry exit-offer 5 --vault 0x... > offer.json")
def offer(
    percent: Annotated[
        float,
        typer.Argument(
            min=0.0,
            max=PERCENT_MAX,
            help="Part of each payment, in percent, that its sender may keep.",
        ),
    ],
    rpc: RpcOption,
    vault: VaultOption,
    wallet: WalletOption = WALLET_DEFAULT,
    notes_to: NotesToOption = "",
    keys: KeysOption = None,
) -> None:
    """Offer a part of your money to anyone who pays the gas to withdraw it from a stopped exchange.

    Publish the output, or send it to a friend. The vault pays you, and the sender gets the part
    that you signed. You can still withdraw the money yourself.
    """
    from outcry.cli.running import quiet_logs

    opened = open_wallet(wallet)
    quiet_logs()
    with open_vault(rpc, vault, opened.account) as exits:
        recipient, ppm = notes_recipient(exits, notes_to, opened), round(percent * 10_000)
        follow(exits)
        is_stopped = exits.standing().stopped
        if not is_stopped:
            say("the exchange is not stopped: only withdrawals are offered, for the fee they have")
        payments = [
            item
            for item in exits.payments(offering=(opened.evm, ppm))
            if item.way == "claim" or is_stopped
        ]
        if is_stopped:
            payments += _of_pool(ExitRequest(exits, rpc, opened, recipient, keys), ppm)
            payments += exits.recoveries([opened.account, recipient])
        if not payments:
            say("the exchange owes you nothing that could be offered")
        print_json(
            {
                "vault": exits.deployment.vault,
                "chain": exits.deployment.chain_id,
                "owner": opened.address,
                "payments": ["0x" + item.data.hex() for item in payments],
            }
        )


def _of_pool(request: ExitRequest, ppm: int) -> "list[Payment]":
    from outcry.settlement.pool_exit import LastPool

    find_holdings(request, LastPool.of(request.exits.balances))
    request.raise_failure()
    payments = [item for holdings in request.holdings for item in holdings.offered(ppm)]
    opening = request.pool.opening() if request.pool and payments else None
    return [opening, *payments] if opening else payments


@app.command("exit-send", epilog="Example: outcry exit-send offer.json")
def send_offer(
    file: Annotated[
        Path, typer.Argument(help="File with an offer of outcry exit-offer; - for standard input.")
    ],
    rpc: RpcOption,
    vault: VaultOption,
    unpaid: Annotated[
        bool, typer.Option("--unpaid", help="Also send payments that earn you nothing.")
    ] = False,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Send another owner's exit payments, and earn the part that the offer promises.

    Only payments are sent, each with at most 400,000 gas, or 1,200,000 for private notes and
    collateral, and never one that pays a debt. If the chain charges more for new state, as under
    Amsterdam, both limits rise in proportion. You pay for the gas, and earn tokens of the exchange
    or shares: check first that they are worth it. If you are the first, you also pay for opening
    the pool, and for a fund's exit contract.
    """
    from outcry.cli.exits.report import print_payments

    opened = open_wallet(wallet)
    calls = _read(file)
    with open_vault(rpc, vault, opened.account) as exits:
        offered, way = _understood(exits, calls)
        tokens = paid_tokens(exits, way.last if way else None, offered)
        found = [item for item in offered if item.way != "open"]
        opening = next((item for item in offered if item.way == "open"), None)
        if any(item.token not in tokens for item in found):
            raise typer.BadParameter(
                f"{file} names a token that the vault does not have; check --vault"
            )
        payments = [item for item in found if item.fee or unpaid]
        funds, losses = _funds_of(way, payments) if way else [], exits.losses()
        if first := [call for fund in funds for call in fund.preparations()]:
            send(exits, rpc, opened, lambda chain: pay(chain, first))
        done = send(exits, rpc, opened, lambda chain: _pay(chain, opening, payments))
        rows = [_row(item, tokens[item.token], done[item], losses) for item in payments]
        if way and (parts := _first_parts(way, funds, done)):
            done = send(exits, rpc, opened, lambda chain: pay(chain, parts, PAYMENT_GAS_MAX))
            rows += [_row(item, tokens[item.token], done[item], losses) for item in parts]
    if as_json:
        print_json({"payments": rows})
        return
    if not found:
        typer.echo("this offer contains no payments")
        return
    print_payments(f"sent by {opened.address}", ["amount>", "token", "earned>"], rows)
    if left := len(found) - len(payments):
        say(f"{left} more would earn nothing; to send them too, add --unpaid")


def _understood(exits: "Exits", calls: list[bytes]) -> "tuple[list[Payment], PoolExit | None]":
    """What the calls pay. Only if they are about loans or shares, the rollup blocks are read.

    Errors: `PaymentUnknown`, and those of the chain.
    """
    from outcry.settlement.calls import arguments
    from outcry.settlement.exits import read_offered
    from outcry.settlement.loan_exit import LoanExit, is_about_loans
    from outcry.settlement.pool import COLLECT
    from outcry.settlement.pool_exit import LastPool, PoolExit

    pool, shares = exits.pool.address, len(exits.deployment.tokens)
    others = [call for call in calls if is_about_loans(call)]
    offered, way = [read_offered(call, pool) for call in calls if call not in others], None
    if others or any(item.way == "notes" and item.token >= shares for item in offered):
        follow(exits)
        last = LastPool.of(exits.balances)
        way = PoolExit(exits, last) if last else None
    loans = LoanExit.of(way) if way else None
    losses = exits.losses()
    for call in dict.fromkeys(others):
        if losses and (found := arguments(COLLECT, call)):  # the vault and its pool both take it
            holder = bytes.fromhex(found[0][2:])
            owed = *exits.recoveries([holder]), *(loans.collections(holder) if loans else ())
            offered += [item for item in owed if item.data == call]
        else:
            offered.append(loans.read_offered(call) if loans else read_offered(call, pool))
    return offered, way


def _funds_of(way: "PoolExit", payments: "list[Payment]") -> "list[FundExit]":
    """The funds whose shares are among the payments."""
    from outcry.settlement.fund_exit import FundExit

    tokens = {item.token for item in payments}
    return [fund for token, fund in FundExit.all_of(way).items() if token in tokens]


def _first_parts(
    way: "PoolExit", funds: "list[FundExit]", done: "dict[Payment, dict[str, Any]]"
) -> "list[Payment]":
    """What makes money of the shares that were sent: without it their owner would have nothing."""
    from outcry.settlement.loan_exit import LoanExit

    holders = dict.fromkeys(item.payee for item in done if item.payee)
    parts = [part for fund in funds for holder in holders for part in fund.collections(holder)]
    if loans := LoanExit.of(way):
        taken = (item for item in done if done[item]["tx"] and item.token == loans.terms.shares)
        lenders = dict.fromkeys(item.payee for item in taken if item.payee)
        parts += [part for lender in lenders for part in loans.collections(lender)]
    return parts


async def _pay(
    chain: "Chain", opening: "Payment | None", payments: "list[Payment]"
) -> "dict[Payment, dict[str, Any]]":
    notes = [item for item in payments if item.way in ("notes", "unlock")]
    done = await pay(chain, [item for item in payments if item not in notes], PAYMENT_GAS_MAX)
    return done | (await pay_notes(chain, opening, notes, NOTES_GAS_MAX) if notes else {})


def _read(file: Path) -> list[bytes]:
    """The calls in an offer. Errors: `typer.BadParameter`."""
    from outcry.primitives.text.text_files import parse_json, to_text

    try:
        with sys.stdin.buffer if str(file) == "-" else file.open("rb") as source:
            decoded = parse_json(to_text(source.read(OFFER_BYTES_MAX)))
        return [bytes.fromhex(call.removeprefix("0x")) for call in decoded["payments"]]
    except OSError as error:
        raise typer.BadParameter(f"cannot read {file}: {error.strerror}") from None
    except (KeyError, ValueError, AttributeError, TypeError):
        raise typer.BadParameter(
            f"{file} is not an offer; give the output of outcry exit-offer"
        ) from None


def _row(
    payment: "Payment", token: "TokenDeployment", outcome: dict[str, Any], losses: "Losses | None"
) -> dict[str, Any]:
    """The report on a payment. After a loss, "received" is its owner's part alone."""
    from outcry.cli.exits.losses import net_amounts

    earned = payment.fee if outcome["tx"] else 0
    if losses and outcome["tx"] and (settled := losses.settled(outcome["tx"])):
        paid = sum(one.paid for one in settled)
        is_separate = payment.way == "notes" and earned  # the pool pays a fee by itself, and last
        earned = settled[-1].paid if is_separate else min(earned, paid // 2)
        outcome = outcome | net_amounts(settled, token)
        outcome["received"] = amount_text(paid - earned, token)
    return {
        "amount": amount_text(payment.units, token),
        "token": token.symbol,
        "earned": amount_text(earned, token),
        **outcome,
    }
