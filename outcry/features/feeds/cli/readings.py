"""The work of `outcry feed check`: it reads feeds as this operator's validator would."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import aclosing
from pathlib import Path
from typing import Final

import typer

from outcry.cli.output import print_json, progress
from outcry.cli.running import run
from outcry.features.feeds.lib.kinds import FeedArgumentsInvalid
from outcry.features.feeds.service.sources import FeedReading, FeedSource, sources_of
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.feeds.types.responses import FeedView
from outcry.node.config import load_config
from outcry.node.genesis.document import load_genesis
from outcry.primitives.text.human_text import harmless

_NO_ADDRESS: Final = FeedReading("failed", reason="its kind has no address in [feeds.sources]")


def terms_of(feed: FeedView) -> FeedTerms:
    """The terms of a feed, as far as its reading depends on them."""
    if feed.index is not None:
        raise typer.BadParameter(f"feed {feed.feed} averages an index; see outcry oracle status")
    question = feed.title, feed.kind, tuple(feed.arguments.items()), tuple(feed.choices)
    decimals, times = len(feed.step.partition(".")[2]), (feed.closes_ms, feed.at_ms, feed.next_ms)
    return FeedTerms(*question, decimals, feed.unit, *times, 0, 0)


def print_readings(feeds: Sequence[FeedTerms], path: Path, *, as_json: bool) -> None:
    """Read feeds with the settings at `path`, and print them; exit code 1 if a reading fails."""
    config = load_config(path)
    sources = sources_of(config, load_genesis(config.path(config.node.genesis)).exchange.chain_id)
    with progress("asking the sources, within their limits"):
        readings = run(lambda: _read(feeds, sources))
    rows = [
        {"title": terms.title, **reading._asdict(), "value_text": _text(terms, reading.value)}
        for terms, reading in readings.items()
    ]
    if as_json:
        print_json({"feeds": rows})
    for row in () if as_json else rows:
        answer = row["value_text"] or row["reason"]
        typer.echo(harmless(f"{row['state']:<10} {row['title']}: {answer}"))
    if any(reading.has_failed for reading in readings.values()):
        raise typer.Exit(1)


async def _read(
    feeds: Sequence[FeedTerms], sources: Mapping[str, FeedSource]
) -> dict[FeedTerms, FeedReading]:
    readings = dict.fromkeys(feeds, _NO_ADDRESS)
    for kind, source in sources.items():
        requests = defaultdict[str, list[FeedTerms]](list)
        for terms in (one for one in feeds if one.kind == kind):
            try:
                requests[source.url(terms)].append(terms)
            except FeedArgumentsInvalid as fault:
                readings[terms] = FeedReading("failed", reason=fault.sentence)
        async with aclosing(source):
            for url, sharing in requests.items():
                readings.update(zip(sharing, await source.read(url, sharing), strict=True))
    return readings


def _text(terms: FeedTerms, value: int | None) -> str:
    return "" if value is None else terms.text(value)
