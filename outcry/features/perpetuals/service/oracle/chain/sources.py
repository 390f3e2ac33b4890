"""Chainlink and Uniswap as sources of prices. They share one poll of the chain.

for source in ChainPrices(config, chain_id, "USDC", now_ms).sources:
    nursery.start_soon(source.run)
"""

from collections.abc import Callable, Mapping
from contextlib import closing
from fractions import Fraction
from typing import Final

import structlog
import trio

from outcry.features.perpetuals.service.oracle.chain.contracts import NoPrice
from outcry.features.perpetuals.service.oracle.chain.conversion import Conversion, Entry, Results
from outcry.features.perpetuals.service.oracle.chain.reader import BLOCK_AGE_S_MAX, ContractReader
from outcry.features.perpetuals.service.oracle.source import Quote, Source
from outcry.features.perpetuals.service.settings import OracleSection
from outcry.node.config import Config

log = structlog.get_logger(__name__)

ROLLUPS: Final = {10: "OP Mainnet", 8_453: "Base", 42_161: "Arbitrum One"}  # by chain id


class ChainSource(Source):
    """The feeds or the pools of a validator, with the price or the trouble of each asset."""

    kind = "chain"
    trouble = "it has not been read yet"

    def __init__(self, name: str, entries: Mapping[str, Entry], chain: "ChainPrices") -> None:
        self.name, self._entries, self.chain = name, entries, chain
        self.prices: dict[str, Fraction] = {}
        self.troubles: dict[str, str] = {}

    def quote(self, asset: str, now_ms: int) -> Quote | None:
        """A price is current for as long as its block is."""
        price, until_ms = self.prices.get(asset), (self.chain.time_s + BLOCK_AGE_S_MAX) * 1_000
        return None if price is None else Quote(price, min(now_ms, until_ms))

    def trouble_with(self, asset: str, /) -> str:
        return self.troubles.get(asset, "")

    async def run(self) -> None:
        await (self.chain.run() if self is self.chain.sources[0] else super().run())

    def update(self, conversion: Conversion, results: Results) -> None:
        """Replace all prices: one that fails a check is gone at once."""
        prices, troubles = {}, {}
        for asset, entry in self._entries.items():
            try:
                prices[asset] = conversion.price(entry, results)
            except NoPrice as trouble:
                troubles[asset] = f"{asset}: {trouble}"
        self.prices, self.troubles = prices, troubles
        self.trouble = next(iter(troubles.values()), "")


class ChainPrices:
    """The `sources` that a configuration has on the chain, as of a block of `time_s`.

    Their prices are in the stablecoin `coin`, or else in dollars. Errors: `ConfigInvalid`.
    """

    def __init__(self, config: Config, chain_id: int, coin: str, now_ms: Callable[[], int]) -> None:
        settings = config.section(OracleSection)
        self._conversion = Conversion(settings, coin)
        self._reader = ContractReader(config.evm.endpoints, chain_id, settings, now_ms)
        self._poll_s = settings.chain_poll_s
        self.time_s = 0
        tables: dict[str, Mapping[str, Entry]]
        tables = {"chainlink": settings.chainlink, "uniswap": settings.uniswap}
        self.sources = [ChainSource(name, table, self) for name, table in tables.items() if table]
        self.warnings: list[str] = []
        if self.sources and chain_id in ROLLUPS and not settings.sequencer:
            self.warnings.append(
                f"prices on {ROLLUPS[chain_id]} are old after an outage of its sequencer; set "
                "sequencer under [oracle] to the address of Chainlink's uptime feed"
            )

    def poll(self) -> None:
        """Read the chain, which blocks. If the endpoints fail, the prices stay, and grow old."""
        try:
            time_s, results = self._reader.read(self._conversion.entries, self.time_s)
        except NoPrice as trouble:
            for source in self.sources:
                source.trouble = str(trouble)
            return
        for source in self.sources:
            source.update(self._conversion, results)
        self.time_s = time_s  # last, so that another thread never takes an old price for new

    async def run(self) -> None:
        """Poll until cancelled."""
        troubled: set[ChainSource] = set()
        with closing(self):
            while True:
                await trio.to_thread.run_sync(self.poll, abandon_on_cancel=True)  # type: ignore[call-arg]
                before, troubled = troubled, {one for one in self.sources if one.trouble}
                for source in troubled - before:
                    log.warning("price_source_troubled", source=source.name, reason=source.trouble)
                for source in before - troubled:
                    log.info("price_source_recovered", source=source.name)
                await trio.sleep(self._poll_s)

    def close(self) -> None:
        """Close the connections; `run` does that itself."""
        self._reader.close()
