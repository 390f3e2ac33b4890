"""Limits and defaults in docs/operations/oracle.md."""

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.perpetuals.rules.oracle import SOURCES_MIN
from outcry.features.perpetuals.service.oracle import bulk, median, replay, stablecoin, tickers
from outcry.features.perpetuals.service.oracle.exchanges import EXCHANGES
from outcry.features.perpetuals.service.oracle.median import QUOTE_AGE_MS_MAX
from outcry.features.perpetuals.service.oracle.reporting import REPORT_INTERVAL_MS
from outcry.features.perpetuals.service.oracle.walk import FIRST_PRICES, STRAY_PPM_MAX
from outcry.features.perpetuals.service.oracle_routes import UNCACHED_REPORTS_ITEMS_MAX
from outcry.primitives.prices import PRICES_ITEMS_MAX

_OFTEN = {500: "Twice a second", 1_000: "once a second"}

FIGURES = [
    f"at most {bulk.BULK_BYTES_MAX >> 20} MiB and {bulk.ROWS_ITEMS_MAX:,} tickers",
    f"up to {PRICES_ITEMS_MAX} prices",
    f"more than {UNCACHED_REPORTS_ITEMS_MAX} reports",
    f"{_OFTEN[REPORT_INTERVAL_MS]}, for each perpetual market",
    f"older than {QUOTE_AGE_MS_MAX // 1_000} seconds is dropped",
    f"nothing after {QUOTE_AGE_MS_MAX // 1_000} seconds",
    f"With fewer than {SOURCES_MIN} exchanges",
    f"If fewer than {SOURCES_MIN} are named",
    "chain id {} or {}".format(*sorted(DEVELOPMENT_CHAINS)),
    *(f"| `{name}` | `{kind.base_url}` |" for name, kind in EXCHANGES.items()),
    f"asks each about {_OFTEN[tickers.POLL_INTERVAL_MS]}",
    f"over {tickers.SPREAD_PPM_MAX // 10_000}% apart",
    f"the same for {tickers.UNCHANGED_MS_MAX // 1_000} seconds",
    f"the same for {tickers.QUIET_MS_MAX // 60_000} minutes",
    f"within {median.QUIET_DISTANCE_PPM_MAX / 10_000}% of the median of at least",
    f"at least {median.MOVING_BOOKS_MIN} exchanges whose books move",
    f"once in {tickers.STABLECOIN_ROUNDS} rounds",
    f"quiet for {tickers.STABLECOIN_QUIET_MS_MAX // 60_000} minutes",
    f"holds for {stablecoin.RATE_AGE_MS_MAX // 1_000} seconds",
    f"quotes within {stablecoin.RATE_DISTANCE_PPM_MAX / 10_000}%",
    f"needs {stablecoin.RATE_SOURCES_MIN} such quotes",
    f"doubles, up to {tickers.BACKOFF_MS_MAX // 1_000} seconds",
    "at {BTC:,} dollars for BTC, {ETH:,} for ETH and {XOM} for XOM".format(**FIRST_PRICES),
    f"within {STRAY_PPM_MAX / 10_000}% of these",
    {1_000: "One second after the last line"}[replay.LAST_LINE_MS],
    f"at most {replay.FILE_BYTES_MAX >> 20} MiB",
]
