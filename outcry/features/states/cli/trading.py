"""A trader's orders in a proven state."""

from math import ceil
from typing import TYPE_CHECKING, Annotated, Any, Literal

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import LimitOption, span
from outcry.cli.order.options import SideArgument
from outcry.cli.output import print_json, print_rows, progress, say
from outcry.features.states.cli.holder_options import ExitKeyOption, HolderOptions, time_text
from outcry.features.states.cli.shared_options import (
    CancellationFeeOption,
    CancelledArgument,
    ExpiresOption,
    OrderFeeOption,
    PriceArgument,
    SizeArgument,
    cancelled_number,
)

if TYPE_CHECKING:
    from outcry.features.states.holder.holder import HeldOrder, StateHolder
    from outcry.features.states.types.slots import Slot

app = App()


@app.command("order", epilog="Example: outcry state order XOM-USD buy 5 1.05")
def order(
    options: HolderOptions,
    market: Annotated[str, typer.Argument(help="Two tokens of the state, such as XOM-USD.")],
    side: SideArgument,
    size: SizeArgument,
    price: PriceArgument,
    lifetime: Annotated[
        Literal["gtc", "ioc", "fok"] | None,
        typer.Option(
            case_sensitive=False,
            help="Good till cancelled, immediate or cancel, or fill or kill; default: gtc.",
        ),
    ] = None,
    expires: ExpiresOption = "",
    register: Annotated[
        bool, typer.Option("--register", help="Give it to the contract, which needs no key.")
    ] = False,
    pull: Annotated[
        bool, typer.Option("--pull", help="Register it, and take what it sells from your wallet.")
    ] = False,
    to_wallet: Annotated[
        bool, typer.Option("--to-wallet", help="Pay what it gets to your wallet.")
    ] = False,
    max_fee: OrderFeeOption = None,
    exit_key: ExitKeyOption = None,
) -> None:
    """Place a limit order in a proven state."""
    expires_s = max(1, ceil(span(expires))) if expires else None
    with options.holder(options.account) as holder:
        from outcry.features.states.holder.holder import OrderTerms

        terms = OrderTerms(
            "ioc" if lifetime == "ioc" else "gtc", lifetime == "fok", to_wallet, expires_s, max_fee
        )
        given = market, side, size, price, terms
        with progress("placing the order"):
            if register or pull:
                held = holder.register(*given, pull=pull, exit_key=exit_key)
            else:
                held = holder.order(*given)
        show_order(options, holder, held)


@app.command("orders", epilog="Example: outcry state orders")
def orders(options: HolderOptions, limit: LimitOption = 20) -> None:
    """List your open and your newest orders and payments, with what is final of each."""
    with options.holder(options.account) as holder:
        found, slots, rows = holder.orders(limit), holder.slots(), []
        for held in found:
            final = _final_text(holder, held, slots.get(held.order.head, []))
            rows.append(
                _facts(holder, held) | {"final": final, "ended": holder.has_ended(held.order)}
            )
    if options.as_json:
        print_json(rows)
        return
    names = "number", "pays", "for_at_least", "to", "operator_says", "final", "ended"
    rows = [row | {"ended": "yes" if row["ended"] else "no"} for row in rows]
    print_rows("Orders and payments", {name: name.replace("_", " ") for name in names}, rows)


@app.command("cancel", epilog="Example: outcry state cancel 7")
def cancel(
    options: HolderOptions,
    number: CancelledArgument,
    binding: Annotated[
        bool, typer.Option("--binding", help="Pay a fee, so that it holds once it is final.")
    ] = False,
    fee_token: Annotated[str, typer.Option(help="The fee's token: a symbol or number.")] = "0",
    max_fee: CancellationFeeOption = "0",
) -> None:
    """Cancel an order. That is free, but does not bind the operator unless you pay for it."""
    chosen = cancelled_number(number)
    if chosen is None and not binding:
        raise typer.BadParameter("ending all orders and payments costs a fee; add --binding")
    with options.holder(options.account) as holder:
        if chosen is None:
            held = holder.fence(fee_token, max_fee)
        else:
            held = holder.revoke(chosen, fee_token, max_fee) if binding else holder.cancel(chosen)
        show_order(options, holder, held)
        if binding:
            say("the operator is bound once outcry state orders shows an order as ended")
        else:
            say("the operator can still fill it; to prevent that, add --binding")


def show_order(options: HolderOptions, holder: "StateHolder", held: "HeldOrder") -> None:
    """Print an order or payment that was sent."""
    facts = _facts(holder, held) | {"repeated": held.is_repeated}
    options.show({name: fact for name, fact in facts.items() if fact or options.as_json})
    if held.is_repeated:
        say("you have sent this before, and it is executed only once")


def _final_text(holder: "StateHolder", held: "HeldOrder", slots: "list[tuple[bool, Slot]]") -> str:
    """What an order has finally got. Fills that only the ledger shows count at its limit price."""
    order, final = held.order, [slot for is_final, slot in slots if is_final]
    unseen = holder.sold_unseen(order.account, order.rank, sum(slot.sold for slot in final))
    got = sum(slot.got for slot in final) + (unseen or 0) * order.least // max(1, order.most)
    return ("" if unseen == 0 else "at least ") + holder.tokens.text(order.buys, got)


def _facts(holder: "StateHolder", held: "HeldOrder") -> dict[str, Any]:
    from outcry.features.states.types.slots import Target

    (signed, said, _), text = held, holder.tokens.text
    payee = signed.other if signed.target == Target.PAYEE else signed.account
    matched = said and sum(fill.got for fill in said.fills if fill.state != "void")
    return {
        "number": signed.number,
        "fence": signed.fence,
        "pays": text(signed.sells, signed.most),
        "for_at_least": text(signed.buys, signed.least),
        "to": "wallet" if signed.target == Target.WALLET else f"account {payee}",
        "expires": time_text(signed.until),
        "operator_says": said and said.state,
        "matched": text(signed.buys, matched) if matched else None,
    }
