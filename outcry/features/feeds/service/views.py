"""Feeds and their values as the API shows them."""

from datetime import UTC, datetime

from outcry.exchange import Exchange
from outcry.features.feeds.types.records import AverageTerms, Feed, FeedTerms
from outcry.features.feeds.types.responses import FeedView
from outcry.features.marketdata.service.markets import DecimalMarket
from outcry.primitives.amounts import format_units


def feed_title(exchange: Exchange, terms: FeedTerms | AverageTerms) -> str:
    """A feed's name for people."""
    if isinstance(terms, FeedTerms):
        return terms.title
    time = f"{datetime.fromtimestamp(terms.at_ms // 1_000, UTC):%Y-%m-%d %H:%M:%S}"
    return f"{exchange.markets[terms.index].symbol} index at {time.removesuffix(':00')} UTC"


def value_text(exchange: Exchange, terms: FeedTerms | AverageTerms, value: int | None) -> str:
    """A value for people, such as "draw" or "1.5 mm"; empty for None."""
    if value is None:
        return ""
    if isinstance(terms, AverageTerms):
        market = DecimalMarket(exchange, terms.index)
        return f"{market.price(value)} {market.quote}"
    return terms.text(value)


def feed_view(exchange: Exchange, feed: Feed) -> FeedView:
    """The view of a feed, which may have left the state."""
    if isinstance(terms := feed.terms, FeedTerms):
        kind, arguments, choices = terms.kind, terms.arguments, terms.choices
        index, step, unit = None, format_units(1, terms.decimals), terms.unit
    else:
        market = DecimalMarket(exchange, terms.index)
        kind, arguments, choices = "index", (), ()
        index, step, unit = market.symbol, market.price(1), market.quote
    return FeedView(
        feed=feed.number,
        title=feed_title(exchange, terms),
        kind=kind,
        arguments=dict(arguments),
        index=index,
        choices=list(choices),
        step=step,
        unit=unit,
        closes_ms=terms.closes_ms,
        at_ms=terms.at_ms,
        state=feed.state,
        value=feed.value,
        value_text=value_text(exchange, terms, feed.value),
        next_ms=feed.next_ms,
        extensions=feed.extensions,
        reason=feed.reason,
        contracts_max=terms.contracts_max if isinstance(terms, FeedTerms) else None,
    )
