"""Feeds in words, and the preview that comes before a vote or an order."""

import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.output import confirm, instant
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.wording import duration_text

if TYPE_CHECKING:
    from outcry.features.feeds.types.records import FeedTerms
    from outcry.features.feeds.types.responses import FeedView

BeforeOption = Annotated[
    int | None, typer.Option("--before", min=1, help="Show only rows with a lower number.")
]


def print_lines(lines: Iterable[str], *, err: bool = False) -> None:
    """Print lines with other people's text, which can neither add a line nor steer a terminal."""
    for line in lines:
        typer.echo(harmless(line).replace("\n", " "), err=err)


def is_approved(lines: Iterable[str], *, as_json: bool, dry_run: bool, yes: bool) -> bool:
    """Print a preview, and ask at a terminal; whether to send it. Errors: those of `confirm`."""
    print_lines(lines, err=as_json)
    if not (dry_run or yes) and sys.stdin.isatty():
        confirm("Send it?")
    return not dry_run


def feed_lines(feed: "FeedView") -> Iterator[str]:
    """A feed's terms and state."""
    yield f"feed {feed.feed}: {feed.title!r}"
    yield _source_line(feed.kind, feed.arguments)
    yield _value_line(feed.choices, feed.step, feed.unit, feed.at_ms)
    yield f"  closing time: {instant(feed.closes_ms)}"
    if feed.state == "pending":
        extended = f" (extension {feed.extensions})" if feed.extensions else ""
        yield f"  pending until {instant(feed.next_ms)}{extended}"
    elif feed.state == "decided":
        yield f"  decided: {feed.value_text}; operators can void it until {instant(feed.next_ms)}"
    else:
        yield f"  {feed.state}: {feed.reason or feed.value_text}"


def terms_lines(feeds: "Sequence[FeedTerms]") -> Iterator[str]:
    """All terms of the feeds in a motion."""
    from outcry.primitives.amounts import format_units

    for terms in feeds:
        yield f"add {terms.title!r}"
        yield _source_line(terms.kind, dict(terms.arguments))
        yield _value_line(terms.choices, format_units(1, terms.decimals), terms.unit, terms.at_ms)
        yield f"  closing time: {instant(terms.closes_ms)}"
        yield f"  deadline: {instant(terms.deadline_ms)}"
        yield f"  extension without a quorum: {duration_text(terms.extension_ms)}"
        yield f"  cap: {terms.contracts_max} contracts"


def _source_line(kind: str, arguments: Mapping[str, str]) -> str:
    return " ".join([f"  source: {kind}", *(f"{name}={it!r}" for name, it in arguments.items())])


def _value_line(choices: Sequence[str], step: str, unit: str, at_ms: int) -> str:
    form = " or ".join(map(repr, choices)) or f"a number in steps of {step} {unit}".rstrip()
    return f"  value: {form}, at {instant(at_ms)}"
