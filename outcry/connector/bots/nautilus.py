"""A Python module with the configurations of NautilusTrader's clients for Binance."""

from outcry.connector.bots.target import Target

_MODULE = '''\
"""NautilusTrader's clients for Outcry's connector. Give them to your node:

    TradingNodeConfig(data_clients=DATA_CLIENTS, exec_clients=EXEC_CLIENTS)
"""

import time

from nautilus_trader.adapters import binance

_COMMON = dict(
    api_key="{target.credentials.api_key}",
    api_secret="{target.credentials.secret}",
    account_type=binance.BinanceAccountType.{account_type},
    base_url_http="http://{target.address}",
    instrument_provider=binance.BinanceInstrumentProviderConfig(
        load_all=True, query_commission_rates=True
    ),
)
_STREAMS = "ws://{target.address}/{streams}"
# A node reconciles when it starts, so it must not get the events that its last run has missed.
_ACCOUNT = f"ws://{target.address}/since/{{time.time_ns() // 1_000_000}}"

DATA_CLIENTS = dict(BINANCE=binance.BinanceDataClientConfig(**_COMMON, base_url_ws=_STREAMS))
EXEC_CLIENTS = dict(
    BINANCE=binance.BinanceExecClientConfig(
        **_COMMON, base_url_ws=_ACCOUNT + "/{api}", base_url_ws_stream=_ACCOUNT + "/{streams}"
    )
)'''
_SPOT = {"account_type": "SPOT", "streams": "stream", "api": "ws-api/v3"}
_FUTURES = {"account_type": "USDT_FUTURES", "streams": "fstream", "api": "ws-fapi/v1"}


def settings(target: Target) -> str:
    return _MODULE.format(target=target, **(_FUTURES if target.is_futures else _SPOT))
