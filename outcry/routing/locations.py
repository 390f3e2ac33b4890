"""Where commands and `Trader.routing` look for a wallet's settings and records."""

import os
from pathlib import Path

from outcry.client.store import store_path

SETTINGS_VARIABLE = "OUTCRY_ROUTING"
SETTINGS_NAME = "routing.toml"


def settings_path(wallet: Path | None) -> Path | None:
    """The file that the environment names, or else the one beside the wallet's, if there is one."""
    if named := os.environ.get(SETTINGS_VARIABLE):
        return Path(named)
    return beside if wallet and (beside := wallet.parent / SETTINGS_NAME).exists() else None


def records_folder(wallet: Path) -> Path:
    """The folder beside a wallet's file."""
    return store_path(wallet, "swaps")
