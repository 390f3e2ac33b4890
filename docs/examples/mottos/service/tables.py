"""The index's table of all changes of mottos."""

from typing import NamedTuple

from outcry.storage import Table


class MottoRow(NamedTuple):
    """A change of an account's motto. The index assigns its `position`."""

    height: int
    time_ms: int
    account: bytes
    text: str
    position: int = 0


MOTTOS = Table("mottos", MottoRow, retention="short")
MOTTOS_OF_ACCOUNT = MOTTOS.add_index("mottos_of_account", "account", "position")

TABLES = [MOTTOS]
