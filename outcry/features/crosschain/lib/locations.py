"""Where commands and the SDK look for the settings of other chains."""

import os
from pathlib import Path

CHAINS_VARIABLE = "OUTCRY_CHAINS"
CHAINS_NAME = "chains.toml"


def chains_path(wallet: Path | None) -> Path | None:
    """The file that the environment names, or else the one beside the wallet's, if there is one."""
    if named := os.environ.get(CHAINS_VARIABLE):
        return Path(named)
    return beside if wallet and (beside := wallet.parent / CHAINS_NAME).exists() else None
