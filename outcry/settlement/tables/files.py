"""Balance tables in files, such as the one with which a reader continues after an interruption."""

import time
from contextlib import suppress
from pathlib import Path

from outcry.primitives.evm.balance_table import BalanceTable
from outcry.primitives.runtime.durable import replace_file
from outcry.settlement.faults import ChainContradiction, ChainFault, TableUnusable
from outcry.settlement.rebuild import Rebuild
from outcry.settlement.tables.fetching import FetchFailed, read_file

SAVE_INTERVAL_S = 20.0  # of reading; a process that is killed loses about so much work


def decode_table(data: bytes) -> BalanceTable:
    """Decode a table, without checking it. Errors: `TableUnusable`."""
    try:
        return BalanceTable.decode(data)
    except ValueError as error:
        raise TableUnusable(str(error)) from None


def read_table(path: Path) -> BalanceTable:
    """Read a table, without checking it. Errors: `TableUnusable`."""
    try:
        return decode_table(read_file(path))
    except FetchFailed as error:
        raise TableUnusable(str(error)) from None


def fallbacks(path: Path) -> tuple[Path, Path]:
    """Return the files beside a table that `keep_fallback` writes, the newer one first."""
    return path.with_suffix(".pending"), path.with_suffix(".final")


def keep_fallback(rebuild: Rebuild, path: Path) -> None:
    """Before a table is replaced by one that can be dropped, keep an older one. Errors: OSError.

    A copy waits in one file until its rollup block is final, and only then replaces the other.
    """

    def is_final(number: int) -> bool:
        with suppress(ChainFault):
            return rebuild.finality.is_final(number)
        return False

    if not path.exists() or is_final(rebuild.number):
        return
    pending, final = fallbacks(path)
    with suppress(TableUnusable):
        if not is_final(read_table(pending).number):
            return
        pending.replace(final)
    replace_file(pending, path.read_bytes())


class SavedProgress:
    """A reader's own table.

    The table from which it has resumed stays in a second file, because a reorganisation or a
    dispute may take the newest rollup block back. A guard can drop many: see `keep_fallback`.
    """

    def __init__(self, rebuild: Rebuild, path: Path) -> None:
        self._rebuild = rebuild
        self._path, self._previous = path, path.with_suffix(".previous")
        self._resumed_number: int | None = None  # until that table is kept as the previous one
        self._due_s = time.monotonic() + SAVE_INTERVAL_S

    def resume(self, *, may_be_unchecked: bool = True) -> None:
        """Adopt the newest saved table that the vault confirms. Errors: `ChainUnreachable`."""
        for path in (self._path, self._previous, *fallbacks(self._path)):
            with suppress(TableUnusable, ChainContradiction):
                table = read_table(path)
                if may_be_unchecked or not table.unchecked:
                    self._rebuild.adopt(table)
                    self._resumed_number = table.number if path == self._path else None
                    return

    def save_if_due(self) -> None:
        """Save the table every `SAVE_INTERVAL_S`. Errors: OSError."""
        if time.monotonic() >= self._due_s:
            self.save()

    def save(self) -> None:
        """Save the table, unless no rollup block was read. Errors: OSError."""
        if not self._rebuild.number:
            return
        data = self._rebuild.table().encode()
        self._due_s = time.monotonic() + SAVE_INTERVAL_S
        self._path.parent.mkdir(parents=True, exist_ok=True)
        keep_fallback(self._rebuild, self._path)
        if self._resumed_number not in (None, self._rebuild.number):
            self._resumed_number = None
            self._path.replace(self._previous)
        replace_file(self._path, data)
