"""The value locked, the volume and the yield in lists of pools and of funds."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

from outcry.cli.output import say
from outcry.features.amm.cli.previews import Fields, money

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.amm.types.responses import LiquidityStatistics

STATISTICS_COLUMNS: Final = {
    "value_locked": "value locked>",
    "volume": "24h volume>",
    "fee_apr_percent": "fee APR %>",
    "reward_apr_percent": "reward APR %>",
}
NO_STATISTICS: Final[Fields] = dict.fromkeys(STATISTICS_COLUMNS)
METHOD: Final = (
    "APR: the last 24 hours' fees, or a day of present rewards, times 365, over the value locked.\n"
    "It is not a forecast, and does not subtract the loss against holding."
)


def statistics_fields(viewer: "Viewer", reference: int, one: "LiquidityStatistics") -> Fields:
    """Statistics in decimal numbers."""
    amounts, rates = (one.value_locked, one.volume), (one.fee_apr_ppm, one.reward_apr_ppm)
    values = (
        *(None if units is None else money(viewer, reference, units) for units in amounts),
        *(None if ppm is None else f"{ppm / 10_000:.2f}" for ppm in rates),
    )
    return dict(zip(STATISTICS_COLUMNS, values, strict=True))


def for_people(row: Fields) -> Fields:
    """A row whose statistics, if it has any, are rounded for a table."""
    amounts = {name: row[name] for name in ("value_locked", "volume") if row.get(name)}
    return row | {
        name: f"{float(one['amount']):.2f} {one['token']}" for name, one in amounts.items()
    }


@contextmanager
def if_available() -> Iterator[None]:
    """Go on without statistics if the node cannot read its history."""
    from outcry.client.faults import NodeUnreachable, RefusedByNode

    try:
        yield
    except (NodeUnreachable, RefusedByNode) as fault:
        say(f"this node does not show value locked, volume and yield ({fault.code})")
