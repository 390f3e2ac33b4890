"""The operator's deny list: what this node neither stores nor serves.

It is read again when its file changes. See docs/operations/moderation.md.
"""

from collections.abc import Set as AbstractSet
from pathlib import Path
from typing import Final

import structlog
import trio

from outcry.node.faults import Denied, DenyListInvalid
from outcry.primitives.ipfs.denylist import DenyRules
from outcry.primitives.runtime.ticks import next_tick
from outcry.primitives.text.text_files import TextUnreadable, read_text

DENY_LIST_BYTES_MAX: Final = 128 * 2**20  # a larger file: E842
SKIPPED_LOGGED_ITEMS_MAX: Final = 10  # further lines that are no rules are only counted
RELOAD_S: Final = 2  # between two looks at the file

log = structlog.get_logger(__name__)


class DenyList:
    """The rules in the file at `path`; without a file nothing is denied. Threads may read it.

    revision  grows whenever the rules change
    bundles   the files that are denied for the seller, words or pictures of their listings;
              the moderation service replaces this set whenever it changes
    """

    def __init__(self, path: Path | None = None) -> None:
        """Read the file. Errors: `DenyListInvalid`."""
        self.path = path
        self.rules = DenyRules()
        self.revision = 0
        self.bundles: AbstractSet[bytes] = frozenset()
        self._stamp: object = None
        self.reload()

    def denies_cid(self, cid: bytes) -> bool:
        """Whether the file or block with this binary CID is denied."""
        return cid in self.bundles or self.rules.denies_cid(cid)

    def denies_seller(self, address: bytes) -> bool:
        """Whether an account's listings and uploads are denied."""
        return self.rules.denies_seller(address)

    def denies_text(self, text: str) -> bool:
        """Whether a text has a denied word."""
        return self.rules.denies_text(text)

    def check(self, cid: bytes) -> None:
        """Check that a file or block is not denied. Errors: `Denied`."""
        if self.denies_cid(cid):
            raise Denied("this file")

    async def run(self) -> None:
        """Follow the file until cancelled. While it cannot be read, the last rules stay."""
        while True:
            await next_tick(RELOAD_S)
            if self._stamp != self._present_stamp():
                try:
                    await trio.to_thread.run_sync(  # type: ignore[call-arg]
                        self.reload, abandon_on_cancel=True
                    )
                except DenyListInvalid as fault:
                    log.error("deny_list_invalid", code=fault.code, reason=fault.sentence)

    def reload(self) -> None:
        """Read the file if it has changed. Errors: `DenyListInvalid`."""
        stamp = self._present_stamp()
        if self.path is None or stamp == self._stamp:
            return
        self._stamp = stamp
        self.rules = rules = read_rules(self.path)
        self.revision += 1
        for line, reason in rules.skipped[:SKIPPED_LOGGED_ITEMS_MAX]:
            log.warning("deny_rule_skipped", path=str(self.path), line=line, reason=reason)
        log.info("deny_list_read", rules=rules.count, skipped=len(rules.skipped))

    def _present_stamp(self) -> object:
        """A value that changes with the file; None if there is no file."""
        try:
            found = self.path and self.path.stat()
        except FileNotFoundError:
            return None
        except OSError as error:
            return error.errno
        return found and (found.st_ino, found.st_size, found.st_ctime_ns)


def read_rules(path: Path) -> DenyRules:
    """The rules in a file; none if it does not exist. Errors: `DenyListInvalid`."""
    try:
        return DenyRules(read_text(path, bytes_max=DENY_LIST_BYTES_MAX))
    except FileNotFoundError:
        return DenyRules()
    except OSError as error:
        raise DenyListInvalid(f"cannot read {path}: {error.strerror}") from None
    except (TextUnreadable, ValueError) as error:
        raise DenyListInvalid(f"{path}: {error}") from None


def append_rules(path: Path, rules: list[str]) -> None:
    """Add lines to a list, which need not exist yet. Errors: `DenyListInvalid`."""
    try:
        with path.open("a+b") as file:
            file.seek(max(0, file.tell() - 2))
            end = file.read()
            if b"\0" in end:
                raise DenyListInvalid(f"{path} has another encoding; save it as UTF-8")
            start = "" if not end or end.endswith(b"\n") else "\n"
            file.write((start + "\n".join(rules) + "\n").encode())
    except OSError as error:
        raise DenyListInvalid(f"cannot write {path}: {error.strerror}") from None
