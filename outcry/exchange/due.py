"""The block times at which parts of the exchange need a block; see `Feature.due_ms`."""

from typing import Final

NOW: Final = 0
NEVER: Final = 2**63 - 1
