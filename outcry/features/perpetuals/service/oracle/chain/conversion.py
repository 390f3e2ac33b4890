"""Converts what feeds and pools say into the margin's token. No I/O."""

from collections.abc import Mapping
from fractions import Fraction

from outcry.features.perpetuals.service.oracle.chain.contracts import NoPrice, Observed
from outcry.features.perpetuals.service.settings import (
    USD,
    ChainlinkFeed,
    OracleSection,
    UniswapPool,
)
from outcry.node.faults import ConfigInvalid

Entry = ChainlinkFeed | UniswapPool
Results = Mapping[Entry, Observed | NoPrice]


class Conversion:
    """The way from each quote token to the stablecoin `coin`, or to dollars if that is empty.

    Errors: `ConfigInvalid` if there is none.
    """

    def __init__(self, settings: OracleSection, coin: str) -> None:
        self._settings, self._unit = settings, coin or USD
        self.entries: list[Entry] = [*settings.chainlink.values(), *settings.uniswap.values()]
        quotes = sorted({entry.quote for entry in self.entries} - {self._unit})
        self._rates = {quote: self._entry_for(quote) for quote in quotes}

    def _entry_for(self, quote: str) -> Entry:
        """The entry that gives the worth of a quote token; for dollars, its inverse does."""
        feeds, pools = self._settings.chainlink, self._settings.uniswap
        if quote == USD:
            if (feed := feeds.get(self._unit)) and feed.quote == USD:
                return feed
        else:
            for entry in feeds.get(quote), pools.get(quote):
                if entry and entry.quote in (USD, self._unit):
                    return entry
        raise ConfigInvalid(
            f"prices in {quote} cannot be converted into {self._unit}; add the dollar feed of "
            f"{self._unit if quote == USD else quote} under [oracle.chainlink]"
        )

    def price(self, entry: Entry, results: Results) -> Fraction:
        """The price of an entry's asset. Errors: `NoPrice`."""
        observed = _observed(results[entry])
        worth = self._worth(entry.quote, results)
        if isinstance(entry, UniswapPool) and (depth := observed.depth * worth) < entry.depth_usd:
            raise NoPrice(f"its pool's depth is {int(depth):,} dollars, which is below depth_usd")
        return observed.price * worth

    def _worth(self, quote: str, results: Results) -> Fraction:
        if quote == self._unit:
            return Fraction(1)
        try:
            if quote == USD:
                return 1 / _observed(results[self._rates[USD]]).price
            return self.price(self._rates[quote], results)
        except NoPrice as trouble:
            needed = self._unit if quote == USD else quote
            raise NoPrice(f"it needs the price of {needed}: {trouble}") from None


def _observed(result: Observed | NoPrice) -> Observed:
    if isinstance(result, NoPrice):
        raise NoPrice(str(result))
    return result
