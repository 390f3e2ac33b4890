"""Orders, history and balances of the proven ledger as commands show them."""

from typing import Any

from outcry.cli.output import instant
from outcry.client.amounts import text
from outcry.exchange.types.genesis import Token
from outcry.features.proven.client.viewer import find_grid
from outcry.features.proven.types.responses import (
    ProvenAccountView,
    ProvenFillView,
    ProvenMovementView,
    ProvenOrderView,
    ProvenStateView,
)

GUARANTEES = (
    "the signed ledger is safe unless validators with two thirds of the power collude; "
    "final balances in the proven ledger are safe even if all do"
)
_MOVEMENTS = {
    "deposit": "deposit of {amount}",
    "withdrawal": "withdrawal of {amount}",
    "forced_withdrawal": "forced withdrawal of {amount}",
    "sent": "transfer of {amount} to account {other}",
    "received": "transfer of {amount} from account {other}",
    "fence": "binding cancellation",
}


def money(state: ProvenStateView, token: int | None, units: int) -> tuple[str, str]:
    """The amount and the symbol for units of a token of the exchange."""
    for one in state.tokens:
        if one.token == token:
            return text(units, Token(one.symbol, one.decimals)), one.symbol
    return str(units), "unlisted units"


def balance_rows(state: ProvenStateView, accounts: list[ProvenAccountView]) -> list[dict[str, Any]]:
    """A row for each token of each account."""
    return [
        {"account": account.state_account, "token": money(state, one.token, 0)[1]}
        | {
            name: money(state, one.token, units)[0]
            for name, units in (
                ("free", one.free),
                ("reserved", one.reserved),
                ("final", one.final),
            )
        }
        for account in accounts
        for one in account.balances
    ]


def order_row(state: ProvenStateView, order: ProvenOrderView) -> dict[str, Any]:
    """An order in tokens."""
    grid = find_grid(state, order.market)
    return {
        "order": order.order,
        "market": order.market,
        "side": order.side,
        "price": grid.price_text(order.price),
        "size": grid.size_text(order.size),
        "filled": grid.size_text(order.filled),
        "void": grid.size_text(order.void),
        "state": order.state,
        "reason": order.reason,
        "expires": instant(order.until_ms),
    }


def entry_row(state: ProvenStateView, entry: ProvenFillView | ProvenMovementView) -> dict[str, Any]:
    """A fill or movement in words."""
    if isinstance(entry, ProvenFillView):
        grid, fee = find_grid(state, entry.market), money(state, entry.buys, entry.fee)
        size, price = grid.size_text(entry.size), grid.price_text(entry.price)
        what = (
            f"trade {entry.trade} of order {entry.order}: {entry.side} {size} "
            f"{grid.base.symbol} at {price} {grid.quote.symbol}"
        )
    else:
        amount, fee = (money(state, entry.token, units) for units in (entry.units, entry.fee))
        form = _MOVEMENTS.get(entry.movement, "{amount}")
        what = form.format(amount=" ".join(amount), other=entry.other)
    return {
        "time": instant(entry.time_ms),
        "what": what,
        "fee": " ".join(fee),
        "state": entry.state,
    }
