"""An owner's holdings as the fields of a command's result, and as lines for people."""

from collections import defaultdict
from collections.abc import Iterator
from decimal import ROUND_DOWN, Context, Decimal, localcontext
from typing import TYPE_CHECKING, Any

from outcry.cli.output import instant
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.wording import duration_text

if TYPE_CHECKING:
    from outcry.answers.holdings import HoldingRow, OwnerHoldings, ReferencePrice
    from outcry.client import Viewer

OLD_PRICE_MS = 60_000  # from this age on, a price is shown with it
VALUE_PLACES = 2  # as on the page
TOTAL_DIGITS = 6  # that a total shows in a token of the user's choice, such as BTC
_PRICES = Context(prec=12)


def holdings_fields(viewer: "Viewer", found: "OwnerHoldings") -> dict[str, Any]:
    """Return the holdings with amounts in whole tokens, and the prices of those tokens."""
    from outcry.client import text

    tokens, pnl = viewer.known_tokens, found.pnl
    reference = tokens.find(found.reference)[1]

    def row_fields(row: "HoldingRow") -> dict[str, Any]:
        return {
            "subaccount": row.subaccount,
            "place": row.place,
            "item": row.item,
            "token": tokens[row.token].symbol,
            "amount": text(row.units, tokens[row.token]),
            "value": None if row.value is None else text(row.value, reference),
            "locked": row.locked or None,
            "until": None if row.until_ms is None else instant(row.until_ms),
        }

    def price_fields(one: "ReferencePrice") -> dict[str, Any]:
        token = tokens[one.token]
        price = _PRICES.divide(one.price, one.per).scaleb(token.decimals - reference.decimals)
        origin = {"source": one.source, "market": one.market, "age_ms": one.age_ms}
        return {"token": token.symbol, "price": f"{price.normalize():f}"} | origin

    held = {row.token for row in (*found.holdings, *found.expected)}
    return {
        "owner": found.owner,
        "height": found.height,
        "reference": reference.symbol,
        "total": text(found.total, reference),
        "locked": text(sum(row.value or 0 for row in found.holdings if row.locked), reference),
        "pnl": pnl
        and {
            "since": instant(pnl.since_ms),
            "opening": text(pnl.opening, reference),
            "net_inflow": text(pnl.net_inflow, reference),
            "profit": text(pnl.profit, reference),
        },
        "holdings": list(map(row_fields, found.holdings)),
        "expected": list(map(row_fields, found.expected)),
        "prices": [price_fields(one) for one in found.prices if one.token in held],
        "unread": found.unread,
    }


def value_places(result: dict[str, Any], chosen: str | None) -> int:
    """Return the decimals of all values; a hundredth of a `chosen` token may be worth much."""
    needed = TOTAL_DIGITS - 1 - Decimal(result["total"]).adjusted()
    return max(VALUE_PLACES, needed) if chosen else VALUE_PLACES


def table_row(row: dict[str, Any], places: int) -> list[str]:
    """Return the place, amount, token, value and lock of one of the `holdings_fields`."""
    locked = row["locked"] or ""
    if row["until"]:
        locked += f", until {_minute(row['until'])}"
    value = _value(row["value"], places) if row["value"] else "no price"
    return [_place(row), row["amount"], row["token"], value, locked]


def summary_lines(result: dict[str, Any], places: int) -> list[str]:
    """Return the total, the PnL, the prices, and all that the total leaves out."""
    token, pnl = result["reference"], result["pnl"]
    lines = [f"total value: {_value(result['total'], places)} {token}"]
    if Decimal(result["locked"]):
        lines[0] += f", of which {_value(result['locked'], places)} are locked"
    if pnl:
        lines.append(
            f"PnL of the public holdings since {_minute(pnl['since'])}: "
            f"{_value(pnl['profit'], places, '+')} {token}"
        )
        if Decimal(pnl["net_inflow"]):
            inflow = _value(pnl["net_inflow"], places, "+")
            lines.append(f"net deposits and transfers, not counted as PnL: {inflow} {token}")
    elif result["holdings"]:
        lines.append("PnL: unknown, because the node lacks the history")
    lines += [_price(one, token) for one in result["prices"] if one["token"] != token]
    lines += [f"not in the total: {what}" for what in _left_out(result)]
    return list(map(harmless, lines))


def _value(exact: str, places: int, sign: str = "") -> str:
    """Cut off and grouped in thousands, as by `amount` in `web/src/ui/format.ts`."""
    with localcontext(rounding=ROUND_DOWN):
        return f"{Decimal(exact):{sign}z,.{places}f}".replace(",", " ")


def _left_out(result: dict[str, Any]) -> Iterator[str]:
    unpriced = defaultdict[str, Decimal](Decimal)
    for row in result["holdings"]:
        if row["value"] is None:
            unpriced[row["token"]] += Decimal(row["amount"])
    for token, amount in unpriced.items():
        yield f"{amount.normalize():f} {token}, which has no price"
    for row in result["expected"]:
        yield f"{row['amount']} {row['token']} that are set aside for you ({_place(row)})"
    yield from result["unread"]


def _place(row: dict[str, Any]) -> str:
    place = f"{row['place']}: {row['item']}" if row["item"] else str(row["place"])
    return f"subaccount {row['subaccount']}, {place}" if row["subaccount"] else place


def _price(one: dict[str, Any], reference: str) -> str:
    source = "the index" if one["source"] == "index" else "the last trade"
    line = f"1 {one['token']} = {one['price']} {reference}, by {source} ({one['market']})"
    if one["age_ms"] is None:
        return f"{line}, which has stopped"
    is_old = one["age_ms"] >= OLD_PRICE_MS
    return f"{line}, {duration_text(one['age_ms'])} ago" if is_old else line


def _minute(time: str) -> str:
    return f"{time[:16].replace('T', ' ')} UTC"
