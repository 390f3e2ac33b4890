"""Orders in perpetual markets: their options, their margin beforehand, and isolated ones."""

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import TraderOptions
from outcry.cli.order.placing import Placing, result_rows
from outcry.cli.order.price_check import check_fields, check_lines, check_of
from outcry.cli.output import print_json, say
from outcry.features.perpetuals.cli.markets import SLOW
from outcry.features.perpetuals.cli.tables import position_row
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from collections.abc import Callable

    from outcry.client import Grid, Place, Submission, Trader
    from outcry.features.perpetuals.types.actions import OrderAction


def read_leverage(text: str) -> int:
    """The leverage in "20" or "20x", also with the page's sign. Errors: BadParameter."""
    found = re.fullmatch(r"\+?0*([1-9]\d{0,8})(?:\.0+)?\s*[xX\u00d7]?", text.strip())
    if found is None:
        raise typer.BadParameter(
            f"{text[:40]!r} is not a valid leverage; give a whole number, such as 20x"
        )
    return int(found[1])


LeverageOption = Annotated[
    int | None,
    typer.Option(
        "--leverage",
        metavar="TIMES",
        parser=read_leverage,
        help="In a perpetual market: set the account's leverage there, unless the order is "
        "refused. It stays so.",
    ),
]
IsolatedOption = Annotated[
    str | None,
    typer.Option(
        "--isolated",
        metavar="USD",
        help="In a perpetual market: risk only so much of the free balance, in a subaccount that "
        "returns it when the position is closed.",
    ),
]
PreviewOption = Annotated[
    bool,
    typer.Option(
        "--dry-run",
        help="In a perpetual market: only show the margin and the liquidation price; send nothing.",
    ),
]


@dataclass(frozen=True)
class Leverage:
    """The command-line options of an order in a perpetual market."""

    times: int | None
    isolated: str | None
    preview: bool

    def check(self, *, others: bool) -> None:
        """Check that the options can be combined. Errors: BadParameter, exit code 2."""
        if self.isolated is not None and others:
            raise typer.BadParameter(
                "--isolated excludes --reduce-only, --good-for, --iceberg, --commit and trading in "
                "parts; leave them out, or send such an order with the position's --account"
            )

    def check_market(self, grid: "Grid") -> None:
        """Raise BadParameter (exit code 2) if these options are used in a spot market."""
        is_requested = self.times is not None or self.isolated is not None or self.preview
        if is_requested and not grid.is_perpetual:
            raise typer.BadParameter(
                f"{grid.symbol} is a spot market; leave out --leverage, --isolated and --dry-run, "
                "or choose one of: outcry market perpetuals"
            )

    def show(self, order: "Callable[[Trader], Place]", options: TraderOptions) -> None:
        """Print what an order would need and leave."""
        from outcry.cli.running import run

        opened = open_wallet(options.wallet)

        async def work() -> dict[str, Any]:
            async with open_trader(options.node, opened, account=options.account) as trader:
                wanted = order(trader)
                check = check_fields(await check_of(trader, wanted))
                return await self._foreseen(trader, wanted) | {"price_check": check}

        result = run(work)
        lines = [*preview_lines(result), *check_lines(result["price_check"])]
        print_json(result) if options.as_json else typer.echo("\n".join(lines))

    async def announce(self, trader: "Trader", order: "Place") -> dict[str, Any] | None:
        """Say what an order will need and leave, and return that. Only the exchange refuses it."""
        from outcry.client import RefusedByNode

        try:
            preview = await self._foreseen(trader, order)
        except RefusedByNode as fault:
            say(f"the margin is not known beforehand: {harmless(fault.sentence)} ({fault.code})")
            preview = None
        for line in preview_lines(preview) if preview and not preview["refusal"] else ():
            say(line)
        return preview

    async def send(self, trader: "Trader", order: "OrderAction") -> "Submission":
        """Send an order of the account itself, with the leverage if one was chosen."""
        if self.times is None:
            return await trader.batch([order])
        return await trader.perpetuals.place(order, self.times)

    async def _foreseen(self, trader: "Trader", order: "Place") -> dict[str, Any]:
        from outcry.client import text

        found = await trader.perpetuals.preview(order, self.times, self.isolated)
        grid, after, refusal = trader.grid(trader.symbol_of(order)), found.after, found.refusal
        held = [
            position_row(trader, after, it) for it in after.positions if it.market == grid.symbol
        ]
        return {
            "market": grid.symbol,
            "side": order.side.name.lower(),
            "size": grid.ordered_text(order.size),
            "price": grid.price_text(found.price),
            "leverage": after.leverage.get(grid.symbol),
            "token": grid.quote.symbol,
            "margin": text(found.needed, grid.quote),
            "fee": text(found.fee, grid.quote),
            "free": text(after.free, grid.quote),
            "note": found.note,
            "is_slow": trader.perpetuals.terms(grid.symbol).is_slow,
            "position": held[0] if held else None,
            "refusal": refusal
            and {"code": refusal.code, "message": refusal.message, "next": refusal.next},
        }


def preview_lines(preview: dict[str, Any]) -> list[str]:
    """What an order needs and leaves, for people; or why it would be refused."""
    if preview["refusal"]:
        lines = "the order would be refused, {code}: {message}", "  next: {next}"
        return [harmless(line.format(**preview["refusal"])) for line in lines]
    held, after = preview["position"], "no position"
    if held is not None:
        price = held["liquidation_price"]
        ends = f"liquidation at {price}" if price else "no liquidation price"
        after = f"{held['side']} {held['size']}, {ends}"
    needs = "{side} {size} {market} at {price} takes {margin} {token} of margin"
    needs += " ({note})" if preview["note"] else " at {leverage}x"
    return [
        harmless(f"{needs.format(**preview)}, and a fee of up to {preview['fee']}"),
        f"if it is filled: {after}, free margin {preview['free']} {preview['token']}",
        *([f"{preview['market']}: {SLOW}"] if preview["is_slow"] else []),
    ]


def warn_of_late_stop(grid: "Grid", preview: dict[str, Any] | None, stop_loss: str | None) -> None:
    """Say so if the position would be liquidated before the mark reaches its stop-loss."""
    held = preview and preview["position"]
    if stop_loss is None or not held or held["liquidation_price"] is None:
        return
    beyond = grid.price(held["liquidation_price"]) - grid.price(stop_loss)
    if beyond >= 0 if held["side"] == "long" else beyond <= 0:
        say("warning: the liquidation comes before the stop-loss; move the stop, or add margin")


async def isolate(
    trader: "Trader", order: "Place", chosen: Leverage, exits: tuple[str | None, str | None]
) -> Placing:
    """Send an isolated order. Its `exits`, a take-profit and a stop-loss, follow its trades."""
    from outcry.exchange.matching.fillability import RESTING

    assert chosen.isolated is not None
    grid = trader.grid(trader.symbol_of(order))
    if any(exits) and order.lifetime not in RESTING:
        await _check_exits(trader, grid, order, exits)

    async def describe(result: dict[str, Any]) -> list[str]:
        holder = await trader.perpetuals.holder_of_order(grid.symbol, sent.id)
        if holder is None:
            return []
        result["subaccount"] = (await holder.account(holder.address)).subaccount
        result["orders"] = result_rows(holder, await holder.order_result(sent.id))
        return [_whereabouts(result)]

    wanted = order, chosen.isolated, chosen.times
    sent = await trader.perpetuals.isolate(*wanted, take_profit=exits[0], stop_loss=exits[1])
    return Placing(sent, trader, describe)


def _whereabouts(result: dict[str, Any]) -> str:
    if all(order.get("filled") == "0" and order["status"] != "open" for order in result["orders"]):
        return "nothing was traded; without a position, the isolated margin is free again"
    number = result["subaccount"]
    return f"isolated in subaccount {number}; commands about its orders need --account {number}"


async def _check_exits(
    trader: "Trader", grid: "Grid", order: "Place", exits: tuple[str | None, str | None]
) -> None:
    """Refuse exits that would be refused when the position is open. Errors: BadParameter."""
    from outcry.client import Side

    mark = (await trader.perpetuals.market(grid.symbol)).mark or 0
    low, high = exits[::-1] if order.side is Side.BUY else exits
    if (low and grid.price(low) >= mark) or (high and grid.price(high) <= mark):
        raise typer.BadParameter(
            f"the mark is {grid.price_text(mark)}, at or beyond an exit; put --take-profit on the "
            "side where the position gains, and --stop-loss on the other"
        )
