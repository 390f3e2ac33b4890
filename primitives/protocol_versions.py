"""Versions of the protocol that both the agreement and the exchange depend on."""

from typing import Final

ADAPTIVE_VERSION: Final = 6  # from it on, blocks follow the demand, and may wait until they are due
HELD_FILES_VERSION: Final = 7  # from it on, features hold files, and challenges weigh their sizes
