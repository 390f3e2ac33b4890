"""Quotes and swaps as exact fields for programs, and as rounded lines for people."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from decimal import Context, Decimal
from fractions import Fraction
from typing import Any

import typer

from outcry.cli.order.price_check import check_fields, check_lines
from outcry.cli.output import instant, print_table
from outcry.cli.scores import ppm_percent
from outcry.client.amounts import plain
from outcry.client.evm.chain import COIN
from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.wording import duration_text
from outcry.routing import ChainToken, Routing, Swap, SwapQuote
from outcry.routing.chain import to_hex
from outcry.routing.execution.through_safe import proposal_file
from outcry.routing.gas import GasReport
from outcry.routing.intent import SwapTerms
from outcry.routing.price_check import is_purchase
from outcry.routing.protection import LEVELS
from outcry.routing.quoting import HOP_GAS
from outcry.routing.router.route import TRANSACTION_GAS, Hop
from outcry.routing.router.search import SplitRouter
from outcry.routing.venues.base import OUTCRY
from outcry.routing.venues.outcry import OutcryVenue

DIGITS = 8  # significant ones in text, and of prices

Fields = dict[str, Any]
Lines = Iterable[tuple[str, str]]

_GWEI = ChainToken("gwei", COIN, 9)
_PAYERS = {"main": "your address", "rotating": "your further addresses"}


def money(token: ChainToken, units: int | None) -> Fields | None:
    """An exact amount, if it is known."""
    return None if units is None else {"amount": token.decimal(units), "token": token.symbol}


def rounded(amount: Fields | None, digits: int = DIGITS) -> str:
    """A result of `money` for people."""
    if amount is None:
        return "unknown"
    digits = max(digits, Decimal(amount["amount"]).adjusted() + 1)
    return f"{plain(Context(digits).create_decimal(amount['amount']))} {amount['token']}"


def print_lines(lines: Lines) -> None:
    """Names and values in two columns."""
    for name, value in lines:
        typer.echo(harmless(f"{name:14}{value}"))


async def quote_fields(routing: Routing, quote: SwapQuote) -> Fields:
    """A quote. Gains and costs are in the token that you get."""
    terms, route, tokens = quote.terms, quote.route, routing.tokens
    give, get = Decimal(terms.sell.decimal(route.sold)), Decimal(terms.buy.decimal(route.bought))
    return {
        "block": quote.block.number,
        **_traded(terms, route.sold, route.bought),
        "give_at_most": money(terms.sell, quote.order.sold_max),
        "get_at_least": money(terms.buy, quote.order.bought_min),
        "price": plain(Context(DIGITS).divide(get, give)),
        "side": "buy" if is_purchase(routing.tokens, terms.sell, terms.buy) else "sell",
        "price_impact_percent": f"{ppm_percent(quote.impact_ppm):g}",
        "price_check": check_fields(await routing.check_price(quote)),
        "is_within_limit": quote.order.admits(route.sold, route.bought),
        "gas_fee": money(tokens.at(COIN), quote.gas_wei),
        "gas_cost": money(terms.buy, quote.gas_cost),
        "route": [_hop_fields(routing, quote, hop) for hop in route.hops],
        "best_single_venue": _single_fields(quote),
        "outcry_after_deposit": await _after_deposit(routing, quote),
        "parts": list(_parts(quote)),
        "may_use_outcry": quote.may_use_outcry,
        "skipped": quote.skipped,
        "needs_approvals": quote.needs_approvals,
        **_plan(terms),
    }


def print_quote(quote: Fields) -> None:
    """The result of `quote_fields`."""
    rows = [
        [f"{hop['venue']} {hop['fee_percent']}%", rounded(hop["give"]), rounded(hop["get"])]
        + [rounded(hop[name], 3) for name in ("gain", "gas_cost")]
        for hop in quote["route"]
    ]
    columns = "venue, fee", "takes>", "pays>", "gains>", "its gas>"
    print_table(f"Route at block {quote['block']}", columns, rows)
    print_lines(_quote_lines(quote))
    for line in check_lines(quote["price_check"]):
        typer.echo(harmless(line))


def swap_fields(routing: Routing, swap: Swap) -> Fields:
    """A swap. `give` and `get` are how balances have changed."""
    terms, exact = swap.terms, swap.terms.buy if swap.terms.is_exact_output else swap.terms.sell
    files = (proposal_file(routing.records, part) for part in swap.parts)
    return {
        "id": swap.id,
        "state": swap.state,
        "reason": swap.reason or None,
        "code": swap.code or None,
        **_traded(terms, swap.sold, swap.bought),
        "left": money(exact, swap.left),
        "quoted": _traded(terms, swap.quoted_sold, swap.quoted_bought),
        "shortfall_percent": f"{ppm_percent(swap.shortfall_ppm):g}",
        "gas_fee": money(routing.tokens.at(COIN), swap.gas_wei),
        "begun": instant(swap.begun_s * 1_000),
        "deadline": instant(swap.deadline_s * 1_000),
        "proposal": next((str(file) for file in files if file.exists()), None),
        **_plan(terms),
        "fills": [
            {
                "place": fill.place,
                "account": checksum_address(fill.account),
                **_traded(terms, fill.sold, fill.bought),
                "reference": to_hex(fill.reference),
                "time": instant(fill.time_s * 1_000),
            }
            for fill in swap.fills
        ],
    }


def swap_lines(swap: Fields) -> Lines:
    """The result of `swap_fields`."""
    yield "swap", f"{swap['id']}, {swap['strategy']}, until {swap['deadline']}"
    yield swap["state"], trade_text(swap) if swap["fills"] else "nothing has traded"
    for fill in swap["fills"]:
        yield f"  {fill['place']}", f"{trade_text(fill)}, {fill['reference']}"
    if swap["fills"]:
        loss = float(swap["shortfall_percent"])
        change = f"{abs(loss):g}% {'worse' if loss > 0 else 'better'} than" if loss else "as"
        yield "price", f"{change} quoted at the start"
    yield "gas", rounded(swap["gas_fee"], 3)
    if swap["left"]["amount"] != "0":
        yield "left", "{amount} {token}".format(**swap["left"])
    if swap["reason"]:
        yield "reason", ": ".join(filter(None, [swap["code"], swap["reason"]]))


def trade_text(fields: Fields) -> str:
    """As in "100 USD for 0.05 ETH"."""
    return f"{rounded(fields['give'])} for {rounded(fields['get'])}"


def gas_fields(routing: Routing, report: GasReport) -> Fields:
    """The fees, and what a swap with one pool costs at each urgency."""
    coin, gas = routing.tokens.at(COIN), TRANSACTION_GAS + HOP_GAS
    return {
        "block": report.block,
        "base_fee_gwei": _GWEI.decimal(report.fees["normal"].base),
        "trend": report.trend,
        "trend_percent": report.trend_percent,
        "data_fee": money(coin, report.data_fee),
        "urgencies": [
            {
                "urgency": urgency,
                "tip_gwei": _GWEI.decimal(fees.tip),
                "fee_gwei_max": _GWEI.decimal(fees.fee_max),
                "swap_cost": money(coin, gas * (fees.base + fees.tip) + report.data_fee),
            }
            for urgency, fees in report.fees.items()
        ],
    }


def _traded(terms: SwapTerms, sold: int, bought: int) -> Fields:
    return {"give": money(terms.sell, sold), "get": money(terms.buy, bought)}


def _plan(terms: SwapTerms) -> Fields:
    names = "is_exact_output", "strategy", "slices", "within_s", "protection"
    return {name: getattr(terms, name) for name in names}


def _gas_cost(quote: SwapQuote, gas: int) -> int | None:
    if gas and (quote.gas_cost is None or not quote.route.gas):
        return None
    return gas and (quote.gas_cost or 0) * gas // quote.route.gas


def _hop_fields(routing: Routing, quote: SwapQuote, hop: Hop) -> Fields:
    return {
        "venue": hop.pool.venue,
        "pool": _pool_name(hop.pool.address) if hop.pool.call else None,
        "fee_percent": f"{ppm_percent(hop.pool.fee_ppm):g}",
        "give": money(routing.tokens.at(hop.sell), hop.sold),
        "get": money(routing.tokens.at(hop.buy), hop.bought),
        "gain": money(quote.terms.buy, hop.gain),
        "gas_cost": money(quote.terms.buy, _gas_cost(quote, hop.gas)),
    }


def _pool_name(address: bytes) -> str:
    """A pool's address, or its id if it has no contract of its own."""
    return checksum_address(address) if len(address) == ADDRESS_BYTES else to_hex(address)


def _single_fields(quote: SwapQuote) -> Fields | None:
    """The best single venue, and what the route gains over it after gas, for the same input."""
    if (single := quote.single) is None:
        return None
    own, other = (one.bought - (_gas_cost(quote, one.gas) or 0) for one in (quote.route, single))
    gain = own - round(Fraction(other * quote.route.sold, single.sold))
    traded = _traded(quote.terms, single.sold, single.bought)
    return {"venue": single.hops[0].pool.venue, **traded, "gain": money(quote.terms.buy, gain)}


async def _after_deposit(routing: Routing, quote: SwapQuote) -> Fields | None:
    """What Outcry alone would pay, if the account lacks the money for that."""
    terms, venue = quote.terms, routing.reader.venues.get(OUTCRY)
    if not isinstance(venue, OutcryVenue) or not quote.may_use_outcry or terms.venues:
        return None
    pool = await venue.pool(terms.sell, terms.buy)
    if pool is None or pool.funds >= quote.route.sold:
        return None
    router = SplitRouter([replace(pool, funds=2 * quote.route.sold)])
    search = router.buy if terms.is_exact_output else router.sell
    route = search(*pool.tokens, terms.amount, 0, routing.settings.limits.gas_max)
    return _traded(terms, route.sold, route.bought) if route else None


def _parts(quote: SwapQuote) -> Iterator[Fields]:
    """Where the money is taken, and where it arrives."""
    terms, account = quote.terms, "your account on Outcry"
    payer = "the Safe" if quote.needs_approvals else _PAYERS.get(LEVELS[terms.protection].addresses)
    source = f"{payer} on the chain" if payer else "your private balance"
    target = source if payer else "new stealth addresses"
    if terms.receiver:
        target = checksum_address(terms.receiver)
    for part, fields in (
        (quote.route.on_chain, {"place": "chain", "from": source, "to": target}),
        (quote.route.on_outcry, {"place": "outcry", "from": account, "to": account}),
    ):
        if part.hops:
            yield fields | _traded(terms, part.sold, part.bought)


def _quote_lines(quote: Fields) -> Lines:
    give, get, is_exact = quote["give"], quote["get"], quote["is_exact_output"]
    yield "you give", rounded(give) + is_exact * f", at most {rounded(quote['give_at_most'])}"
    yield "you get", rounded(get) + (not is_exact) * f", at least {rounded(quote['get_at_least'])}"
    price = "{price} {quote} per {base}".format(**quote["price_check"])
    yield "price", f"{price}, with fees and an impact of {quote['price_impact_percent']}%"
    yield "gas", f"{rounded(quote['gas_fee'], 3)}, worth {rounded(quote['gas_cost'], 3)}"
    if single := quote["best_single_venue"]:
        gain = f"the route gains {rounded(single['gain'], 3)} after gas"
        yield "one venue", f"{single['venue']}: {trade_text(single)}; {gain}"
    if offer := quote["outcry_after_deposit"]:
        yield "on Outcry", f"{trade_text(offer)} without gas, if you deposit there first"
    for part in quote["parts"]:
        target = "there" if part["to"] == part["from"] else f"at {part['to']}"
        yield (
            "money",
            f"{rounded(part['give'])} from {part['from']}; {get['token']} arrives {target}",
        )
    if quote["slices"] > 1:
        time = duration_text(quote["within_s"] * 1_000)
        yield quote["strategy"], f"{quote['slices']} slices in {time}, each with its own gas"
        if quote["may_use_outcry"]:
            yield "", "a slice may take money on the chain, or from your account on Outcry"
    if quote["needs_approvals"]:
        yield "approvals", "the Safe's owners must approve each slice, and its address is public"
    elif quote["protection"] != "none":
        level = LEVELS[quote["protection"]]
        yield "hides", f"{level.hides}, from {level.from_whom}"
        yield from (("still shows", level.shows), ("costs", level.cost))
    if not quote["is_within_limit"]:
        yield "limit", "the price is worse than your limit, so a swap would wait"
    gas = quote["gas_cost"]
    if gas and Decimal(gas["amount"]) * quote["slices"] > Decimal(get["amount"]):
        yield "warning", "gas costs more than you get"
    for venue, reason in quote["skipped"].items():
        yield "left out", f"{venue}: {reason}"
