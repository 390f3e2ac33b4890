"""Orders that the exchange trades in parts: their options, and how they are shown."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.options import span
from outcry.cli.scores import ppm_percent

if TYPE_CHECKING:
    from outcry.client import ParentOrderView, Trader
    from outcry.exchange.types.actions import ParentAction, Place


TwapOption = Annotated[
    float | None,
    typer.Option(
        "--twap",
        metavar="TIME",
        parser=span,
        help="Trade the order in equal slices over this time, such as 90s or 10m; at most 24h.",
    ),
]
SlicesOption = Annotated[
    int | None,
    typer.Option(
        "--slices",
        min=2,
        help="Number of slices for --twap, at most 1,000 and one a second; default: one every "
        "ten seconds.",
    ),
]
ParticipateOption = Annotated[
    str | None,
    typer.Option(
        "--participate",
        metavar="PERCENT",
        help="Trade this percentage of what others trade, at most 50%; ends after a day or "
        "--good-for.",
    ),
]
AllOrNoneOption = Annotated[
    bool, typer.Option("--all-or-none", help="Wait until the whole order can be filled at once.")
]


@dataclass(frozen=True)
class Parts:
    """The values of --twap, --slices, --participate and --all-or-none."""

    twap: float | None
    slices: int | None
    participate: str | None
    all_or_none: bool

    def check(self, *, price: str | None, others: bool, good_for: float | None) -> None:
        """Check that the options can be combined. Errors: BadParameter, exit code 2."""
        chosen = [self.twap, self.participate, self.all_or_none]
        count = sum(item not in (None, False) for item in chosen)
        if self.slices is not None and self.twap is None:
            raise typer.BadParameter("--slices needs --twap; add --twap, or leave out --slices")
        if not count:
            return
        if count > 1 or others:
            raise typer.BadParameter(
                "--twap, --participate, --all-or-none, --iceberg, --lifetime, --commit, "
                "--reduce-only and exits cannot be combined; keep one of them"
            )
        if price is None:
            raise typer.BadParameter(
                "--twap, --participate and --all-or-none need a limit price; add one"
            )
        if good_for is not None and self.participate is None:
            raise typer.BadParameter(
                "--twap and --all-or-none cannot have --good-for; leave it out"
            )

    def action(
        self, trader: "Trader", order: "Place", good_for: float | None
    ) -> "ParentAction | None":
        """The action that places `order` in this way; None without any of the options."""
        if self.twap is not None:
            return trader.twap(order, self.twap, self.slices)
        if self.participate is not None:
            percent = self.participate.removesuffix("%")
            if good_for is None:
                return trader.participate(order, percent)
            return trader.participate(order, percent, good_for)
        return trader.all_or_none(order) if self.all_or_none else None


def parent_row(trader: "Trader", order: "ParentOrderView") -> dict[str, Any]:
    """A parent order, as a table or JSON shows it."""
    grid = trader.grid(order.market)
    return {
        "order": order.order,
        "market": order.market,
        "side": order.side,
        "size": grid.size_text(order.size),
        "price": grid.price_text(order.price) if order.price else "market",
        "filled": grid.size_text(order.filled),
        "how": _how(order),
        "client_id": order.client_id,
        "kind": order.kind,
        "until_ms": order.until_ms,
        "envelope": order.envelope,
    }


def _how(order: "ParentOrderView") -> str:
    if order.slices:
        return f"in {order.slices} slices"
    if order.rate_ppm:
        return f"{ppm_percent(order.rate_ppm):g}% of what others trade"
    return "all or none" if order.price else "as the market's band allows"
