"""`outcry liquidity list` and `pools`."""

from collections import Counter
from typing import TYPE_CHECKING, Annotated, Final

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions, TraderOptions
from outcry.cli.output import instant, print_json, print_rows
from outcry.features.amm.cli.previews import Fields, money, money_text, percent
from outcry.features.amm.cli.statistics import (
    METHOD,
    NO_STATISTICS,
    STATISTICS_COLUMNS,
    for_people,
    if_available,
    statistics_fields,
)

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.amm.types import responses

app = App()

OneMarketArgument = Annotated[str | None, typer.Argument(help="Show only this market.")]

_FIGURES: Final = ("value", "holding", "loss", "fees", "rewards", "gain")
_POOL_COLUMNS: Final = {
    "market": "market",
    "fee_percent": "fee %>",
    "price": "price>",
    "mean_price": "day's mean>",
    "bid": "bid>",
    "ask": "ask>",
    **STATISTICS_COLUMNS,
    "positions": "positions>",
    "cover": "free cover>",
}


@app.command("list", epilog="Example: outcry liquidity list --in XOM")
def list_positions(
    options: TraderOptions,
    market: OneMarketArgument = None,
    token: Annotated[
        str | None,
        typer.Option("--in", help="Value positions with this token in it, not in the quote token."),
    ] = None,
) -> None:
    """Show your positions: value, fees, rewards, and the loss against holding.

    Below them are the rewards and the cover that you sponsor.
    """
    from outcry.exchange.types.subaccounts import subaccount_address

    find = shown_account(None, options.account, options.wallet)

    async def work(viewer: "Viewer") -> Fields:
        only = None if market is None else viewer.grid(market).symbol
        unit = None if token is None else viewer.known_tokens.find(token)[1].symbol
        address = subaccount_address(viewer.network, *await find(viewer))
        held = await viewer.liquidity.account(address)
        found = {
            "positions": [_position_fields(viewer, one, unit) for one in held.positions],
            "rewards": [_reward_fields(viewer, one) for one in held.rewards],
            "cover": [_cover_fields(viewer, one) for one in held.cover],
        }
        return {
            name: [row for row in rows if only in (None, row["market"])]
            for name, rows in found.items()
        }

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    positions = "\n\n".join(map(_position_text, result["positions"]))
    typer.echo(positions or "no positions; open one with: outcry liquidity add")
    for one in result["rewards"]:
        typer.echo(f"your {_reward_text(one)}")
    for one in result["cover"]:
        free, promised = money_text(one["free"]), money_text(one["promised"])
        typer.echo(f"your cover in {one['market']}: {free} free, {promised} promised")


@app.command("pools", epilog="Example: outcry liquidity pools")
def pools(options: QueryOptions, market: OneMarketArgument = None) -> None:
    """Show the pools with their prices, value locked, volume, yield, rewards and cover."""

    async def described(viewer: "Viewer") -> list[Fields]:
        if market is None:
            return [_pool_fields(viewer, one) for one in await viewer.liquidity.pools()]
        pool = await viewer.liquidity.pool(market)
        mean = viewer.liquidity.price_at(market, pool.mean_tick) if pool.positions else None
        return [_pool_fields(viewer, pool) | {"mean_price": mean}]

    async def work(viewer: "Viewer") -> list[Fields]:
        rows, found = await described(viewer), dict[str, Fields]()
        with if_available():
            listed = await viewer.liquidity.statistics()
            for one in listed.pools:
                found[one.market] = statistics_fields(viewer, listed.reference, one)
        return [row | found.get(row["market"], NO_STATISTICS) for row in rows]

    rows = ask(options.node, work)
    if options.as_json:
        print_json({"pools": rows})
    elif not rows:
        typer.echo("no pools: they need a continuous spot market")
    else:
        columns = {name: heading for name, heading in _POOL_COLUMNS.items() if name in rows[0]}
        print_rows("Liquidity pools", columns, list(map(for_people, rows)))
        typer.echo(METHOD)
        for reward in (one for row in rows for one in row["rewards"]):
            typer.echo(_reward_text(reward))


def _position_fields(
    viewer: "Viewer", one: "responses.LiquidityPositionView", unit: str | None
) -> Fields:
    from outcry.client import text
    from outcry.features.amm.client.prices import root_text

    grid, (base, quote) = viewer.grid(one.market), (fee.token for fee in one.fees)
    token = grid.base if unit == grid.base.symbol else grid.quote
    figures = viewer.liquidity.performance(one, token.symbol)
    others = [it for it in one.rewards if it.token not in (base, quote)]
    due: Counter[int] = Counter()
    for earning in (*one.fees, *one.rewards):
        due[earning.token] += earning.due
    return {
        "position": one.position,
        "market": one.market,
        "low": viewer.liquidity.price_at(one.market, one.lower),
        "high": viewer.liquidity.price_at(one.market, one.upper),
        "price": root_text(grid, int(one.root)),
        "in_range": one.in_range,
        "range_order": one.range_order,
        "since": instant(one.since_ms),
        "holds": [money(viewer, base, one.base), money(viewer, quote, one.quote)],
        "token": token.symbol,
        **{name: text(getattr(figures, name), token) for name in _FIGURES},
        "other_rewards": [money(viewer, it.token, it.due + it.collected) for it in others],
        "to_collect": [money(viewer, *amount) for amount in due.items()],
        "cover": money(viewer, quote, one.cover) if one.cover else None,
    }


def _position_text(row: Fields) -> str:
    value, holding, loss, fees, rewards, gain = (f"{row[name]} {row['token']}" for name in _FIGURES)
    if row["other_rewards"]:
        rewards += f", and besides {money_text(*row['other_rewards'])}"
    kind = "range order" if row["range_order"] else "position"
    where = "in range" if row["in_range"] else "out of range"
    lines = [
        f"{kind} {row['position']} in {row['market']}: {row['low']} to {row['high']}, {where} at "
        f"{row['price']}",
        f"value       {value}: {money_text(*row['holds'])}",
        f"loss        {loss} against holding, which would be worth {holding}",
        f"fees        {fees}",
        f"rewards     {rewards}",
        f"net gain    {gain} against holding",
        f"to collect  {money_text(*row['to_collect'])}",
        *([f"cover       {money_text(row['cover'])}"] if row["cover"] else []),
    ]
    return "\n  ".join(lines)


def _reward_fields(viewer: "Viewer", one: "responses.PoolRewardView") -> Fields:
    return {
        "market": one.market,
        "sponsor": one.sponsor,
        "funded": money(viewer, one.token, one.units),
        "unspent": money(viewer, one.token, one.unspent),
        "until": instant(one.until_ms),
    }


def _reward_text(row: Fields) -> str:
    funded, unspent = money_text(row["funded"]), money_text(row["unspent"])
    return f"reward in {row['market']}: {funded} until {row['until']}, {unspent} unspent"


def _cover_fields(viewer: "Viewer", one: "responses.PoolCoverView") -> Fields:
    token = viewer._known.find(one.market)[1].quote
    free, promised = money(viewer, token, one.free), money(viewer, token, one.promised)
    return {"market": one.market, "free": free, "promised": promised}


def _pool_fields(viewer: "Viewer", pool: "responses.LiquidityPoolView") -> Fields:
    from outcry.client import text
    from outcry.features.amm.client.prices import root_text

    grid = viewer.grid(pool.market)
    return {
        "market": pool.market,
        "fee_percent": percent(pool.fee_ppm),
        "price": root_text(grid, int(pool.root)) if pool.positions else None,
        "bid": pool.bid and grid.price_text(pool.bid),
        "ask": pool.ask and grid.price_text(pool.ask),
        "halted": pool.halted,
        "positions": pool.positions,
        "cover": text(pool.cover, grid.quote),
        "rewards": [_reward_fields(viewer, one) for one in pool.rewards],
    }
