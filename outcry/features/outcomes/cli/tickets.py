"""The parts that all tickets share: options, amounts, and the terms of the payout."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Final

import typer

from outcry.cli.option_groups import SendOptions
from outcry.cli.options import DryRunOption, YesOption
from outcry.cli.output import instant
from outcry.features.feeds.cli.texts import is_approved

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.feeds.types.responses import FeedView
    from outcry.features.outcomes.types.responses import OutcomeTermsView, OutcomeView

ONE_HALF: Final = (
    "If the market is void, or the network ends before a rollup block has published the result, "
    "each contract of either side pays one half."
)

OutcomeArgument = Annotated[int, typer.Argument(min=1, help="Its number in outcry outcome list.")]


@dataclass(frozen=True)
class TicketOptions(SendOptions):
    """The options of a command that shows a ticket."""

    dry_run: DryRunOption = False
    yes: YesOption = False

    def approve(self, lines: Iterable[str]) -> bool:
        """Print a ticket; whether to send it. Errors: those of `confirm`."""
        return is_approved(lines, as_json=self.as_json, dry_run=self.dry_run, yes=self.yes)


def price_text(ticks: int | None) -> str:
    """A price such as "0.40", or a dash."""
    return "-" if ticks is None else f"0.{ticks:02}"


def amount_text(viewer: "Viewer", terms: "OutcomeTermsView", units: int) -> str:
    """Units of the margin token as a decimal number."""
    from outcry.client import text

    return text(units, viewer.known_tokens.find(terms.token)[1])


def payout_ms(feed: "FeedView", terms: "OutcomeTermsView") -> int:
    """The time at which markets on a feed that has not ended will pay, unless it is extended."""
    return feed.next_ms + (terms.delay_ms if feed.state == "pending" else 0)


def time_lines(closes_ms: int, pays_ms: int) -> Iterator[str]:
    """The times at which a market closes and pays."""
    yield f"  trading closes at {instant(closes_ms)}"
    yield f"  it pays out at {instant(pays_ms)}, or later if reports are missing"


def cap_line(market: "OutcomeView") -> str:
    """The open interest that a market shares with others."""
    subject = market.feed.index or f"feed {market.feed.feed}"
    return f"  cap: {market.shared_interest} of {market.cap} contracts on {subject} are open"
