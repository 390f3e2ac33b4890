"""A validator's journal of rollup blocks: one slot for each number, which is written once."""

import trio

from outcry.node.agreement.flush import KEPT_SLOTS_ITEMS, ROLLUP_KIND
from outcry.node.agreement.view import JournalAccess
from outcry.node.sync.wire import ROLLUP_SIGNATURE_BYTES_MAX, RollupSignature
from outcry.primitives import codec
from outcry.primitives.evm.anchors import OBJECTION

_NUMBER_BYTES = 8


class RollupSlots:
    """What this validator signed first under each number: a rollup block or an objection.

    All methods raise the errors of storage.
    """

    def __init__(self, journal: JournalAccess) -> None:
        self._journal = journal
        self.closed = 0
        """The journal may have closed the slots up to this number."""
        self.objected: set[int] = set()
        """The numbers under which this validator has objected."""

    async def resume(self) -> list[RollupSignature]:
        """Read all signatures, after a start."""
        own = [_decode(wire) for wire in (await self._read()).values()]
        self.closed = max((one.number for one in own), default=0) - KEPT_SLOTS_ITEMS[ROLLUP_KIND]
        self.objected = {one.number for one in own if one.content == OBJECTION}
        return own

    async def get(self, number: int) -> RollupSignature | None:
        """The signature in one slot. It reads all slots, so it is for rare cases."""
        wire = (await self._read()).get(number.to_bytes(_NUMBER_BYTES))
        return None if wire is None else _decode(wire)

    async def write(self, signed: RollupSignature) -> None:
        """Make a signature durable. Errors: `SlotTaken` if its slot has another one."""
        entry = ROLLUP_KIND, signed.number.to_bytes(_NUMBER_BYTES), codec.encode(signed)
        await trio.to_thread.run_sync(self._journal.write, [entry])

    async def write_if_free(self, signed: RollupSignature) -> None:
        """Write a signature that may lawfully be the second one under its number."""
        if signed.number > self.closed and await self.get(signed.number) is None:
            await self.write(signed)

    async def _read(self) -> dict[bytes, bytes]:
        return await trio.to_thread.run_sync(self._journal.read, ROLLUP_KIND)


def _decode(wire: bytes) -> RollupSignature:
    return codec.decode(RollupSignature, wire, bytes_max=ROLLUP_SIGNATURE_BYTES_MAX)
