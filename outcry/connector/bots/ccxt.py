"""The configuration of ccxt's class `binance`, in any of ccxt's languages.

ccxt keeps Binance's address for each name that is missing here. So the APIs that the connector
refuses are listed too, and so are `future` and `delivery`, the names before version 4.6.
"""

import json

from outcry.connector.api import Json
from outcry.connector.bots.target import Target

_HTTP_NAMES = {
    "/api/v1": ["v1"],
    "/api/v3": ["public", "private"],
    "/dapi/data": ["dapiData"],
    "/dapi/v1": ["dapiPublic", "dapiPrivate"],
    "/dapi/v2": ["dapiPrivateV2"],
    "/eapi/v1": ["eapiPublic", "eapiPrivate"],
    "/fapi/v1": ["fapiPublic", "fapiPrivate"],
    "/fapi/v2": ["fapiPublicV2", "fapiPrivateV2"],
    "/fapi/v3": ["fapiPublicV3", "fapiPrivateV3"],
    "/futures/data": ["fapiData"],
    "/papi/v1": ["papi"],
    "/papi/v2": ["papiV2"],
    "/sapi/v1": ["sapi"],
    "/sapi/v2": ["sapiV2"],
    "/sapi/v3": ["sapiV3"],
    "/sapi/v4": ["sapiV4"],
}
_STREAM_NAMES = {
    "/stream/ws": ["spot"],  # ccxt takes a socket for spot if its address contains /stream
    "/fstream/ws": ["linear", "future"],
    "/unsupported": [
        *("margin", "inverse", "delivery", "stock", "papi"),
        *("option", "optionMarket", "optionPrivate"),
    ],
}
_WEBSOCKET_API_NAMES = {
    "/ws-api/v3": ["spot"],
    "/ws-fapi/v1": ["linear", "future"],
    "/unsupported": ["inverse", "delivery"],
}


def settings(target: Target) -> str:
    keys = {"apiKey": target.credentials.api_key, "secret": target.credentials.secret}
    return json.dumps(keys | configuration(target), indent=2)


def configuration(target: Target) -> Json:
    """Return the configuration without the credentials."""
    http, ws = f"http://{target.address}", f"ws://{target.address}"
    sockets = _urls(ws, _STREAM_NAMES) | {"ws-api": _urls(ws, _WEBSOCKET_API_NAMES)}
    return {
        "enableRateLimit": False,  # Binance's weights do not apply
        "fees": {"trading": target.spot_fees, "linear": {"trading": target.futures_fees}},
        "has": {
            "spot": not target.is_futures,
            "swap": target.is_futures,
            **dict.fromkeys(("margin", "future", "option"), False),
        },
        "options": {
            "defaultType": "swap" if target.is_futures else "spot",
            "fetchMarkets": {"types": ["linear" if target.is_futures else "spot"]},
            "fetchCurrencies": False,
            "fetchMargins": False,
        },
        # Without addresses, the sandbox and the demo cannot lead to Binance's either.
        "urls": {"api": _urls(http, _HTTP_NAMES) | {"ws": sockets}, "test": None, "demo": None},
    }


def _urls(origin: str, names_by_path: dict[str, list[str]]) -> Json:
    return {name: origin + path for path, names in names_by_path.items() for name in names}
