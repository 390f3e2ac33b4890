"""Keeps uploads named `shop-<cid>` for as long as the state holds their bundles.

If an action names one, it becomes the node's, and no longer counts for the uploader's quota.
"""

from collections.abc import Iterable
from contextlib import suppress
from itertools import takewhile
from typing import Final

from outcry.features.marketplace.service.references import References
from outcry.node.files.uploads import FILE_PINS
from outcry.node.node import Node
from outcry.node.reading import read
from outcry.primitives.ipfs.cid import to_text
from outcry.storage import Pin
from outcry.storage.faults import PinUnknown

UNNAMED_MS_MAX: Final = 3_600_000  # an upload that no action has named by then is removed
_HELD_PINS: Final = f"{FILE_PINS}/"  # of no account, but within the room of accounts' files


class ShopUploads:
    """The uploads that are `held` by CID with their size, and those `waiting` with their end."""

    def __init__(self, node: Node, references: References) -> None:
        self._node, self._references = node, references
        self.held: dict[bytes, int] = {}
        self.waiting: dict[bytes, int] = {}  # the earliest end first
        self._pins: dict[bytes, set[Pin]] = {}  # of the waiting ones

    async def load(self) -> None:
        """Find the stored uploads. All wait again, because the state may not have caught up."""
        pins = self._node.index.pins
        for pin in await read(lambda: list(filter(_is_bundle, pins.all(FILE_PINS)))):
            self._wait(pin)

    def note(self, pin: Pin) -> None:
        """Take note of a file that an account has stored."""
        if _is_bundle(pin):
            self._wait(pin)

    def _wait(self, pin: Pin) -> None:
        self._pins.setdefault(pin.root, set()).add(pin)
        self.waiting.pop(pin.root, None)
        self.waiting[pin.root] = self._node.clock.now_ms() + UNNAMED_MS_MAX

    def overdue(self) -> list[bytes]:
        """The uploads that have waited long enough."""
        return list(takewhile(self._is_overdue, self.waiting))

    def _is_overdue(self, cid: bytes) -> bool:
        return self.waiting[cid] <= self._node.clock.now_ms() and not self._node.is_behind

    async def settle(self, cids: Iterable[bytes]) -> None:
        """Take over or remove the uploads among these bundles, as the state now says."""
        for cid in cids:
            if cid in self.held and not self._is_held(cid, self.held[cid]):
                del self.held[cid]
                await self._move([Pin(_HELD_PINS + _name(cid), cid, 0, 0)], None)
            if cid in self.waiting:
                size = await read(self._node.files.size_of, next(iter(self._pins[cid])))
                if self._is_held(cid, size):
                    del self.waiting[cid]
                    self.held[cid] = size
                    await self._move(self._pins.pop(cid), _HELD_PINS + _name(cid))
                elif self._is_overdue(cid):
                    del self.waiting[cid]
                    await self._move(self._pins.pop(cid), None)

    def _is_held(self, cid: bytes, size: int) -> bool:
        """The size counts, because an action pays only for the size that it names."""
        return any(one.is_held and one.file.size == size for one in self._references.to(cid))

    async def _move(self, pins: Iterable[Pin], name: str | None) -> None:
        for pin in pins:
            if pin.name != name:
                with suppress(PinUnknown):  # its account has removed or replaced it
                    await read(self._node.index.pins.rename, pin, name)
                self._node.pruning.request()


def _name(cid: bytes) -> str:
    return f"shop-{to_text(cid)}"


def _is_bundle(pin: Pin) -> bool:
    return pin.name.endswith(f"/{_name(pin.root)}")
