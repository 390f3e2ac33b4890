"""The index's table of locks. Each lock has a row for its trader and one for its solver."""

from typing import Final, NamedTuple

from outcry.storage import Table


class LockRow(NamedTuple):
    """The newest `record` of an account's cross-chain lock."""

    lock: bytes
    account: bytes
    record: bytes
    position: int = 0


LOCKS: Final = Table("locks", LockRow, retention="forever", replace_by=("lock", "account"))
LOCKS_BY_ID: Final = LOCKS.add_index("locks_by_id", "lock", "account", is_unique=True)
LOCKS_OF_ACCOUNT: Final = LOCKS.add_index("locks_of_account", "account", "position")

TABLES = [LOCKS]
