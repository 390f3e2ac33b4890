"""Fills in the settings of Hummingbot's launcher, which serves both spot and futures."""

import json
from pathlib import Path

from outcry.connector.bots import hummingbot_launcher
from outcry.connector.bots.target import Target

_DECLARATION = "SETTINGS: dict[str, Any] = "


def launcher(target: Target) -> str:
    settings = {
        "address": target.address,
        "api_key": target.credentials.api_key,
        "secret": target.credentials.secret,
        "spot_fees": target.spot_fees,
        "futures_fees": target.futures_fees,
    }
    source = Path(hummingbot_launcher.__file__).read_text().rstrip()
    return source.replace(_DECLARATION + "{}", _DECLARATION + json.dumps(settings, indent=4))
