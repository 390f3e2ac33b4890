"""Rollup blocks until the chain has them: signed here, and others' signatures counted.

    rollups = Rollups(genesis, index, network)
    await rollups.resume(journal, seeds)         # after a restart, before `run`
    rollups.cut(row)                             # the exchange cut one, and it is recorded
    rollups.checkpoint(certificate)              # a quorum has computed the same
    item = rollups.next_one()                    # it has enough signatures: to be sent
    await rollups.settle(item.row.number)        # the chain has it

Each is signed by the set of validators that the one before it names, with the anchor key that each
had in that set: a validator that has left since, or has other keys now, still signs. Validators
push their signatures to those who are in the set; what did not arrive is asked for, of anybody.
Each signature is checked by itself: any validator can send a wrong one, which would spoil a check
of all together.
"""

import math
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass

import structlog
import trio

from outcry.consensus import CheckpointCertificate
from outcry.exchange import Accusation, SignedRollup
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.agreement.view import JournalAccess
from outcry.node.reading import read
from outcry.node.settlement.objections import SUSPICION, Objection
from outcry.node.settlement.pending import PendingRollup, Tally, rollup_statement
from outcry.node.settlement.recalled import Recalled
from outcry.node.settlement.signers import Signers, decode_signers, first_signers
from outcry.node.settlement.slots import RollupSlots
from outcry.node.sync.wire import (
    ROLLUP_SIGNATURE_BYTES_MAX,
    SIGNED_ROLLUPS_ITEMS_MAX,
    NodeKind,
    RollupSignature,
)
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives import bls, codec
from outcry.primitives.evm import anchors
from outcry.settlement import RollupStatement
from outcry.storage import Index, RollupRow

log = structlog.get_logger(__name__)

STEP_MS = 1_000  # a checkpoint that came before its height was executed is checked again
CHECKPOINTS_WAITING_MAX = 64  # more are left out: others follow every few heights
EARLY_NUMBERS_MAX = 64  # signatures of rollup blocks further ahead of ours are dropped
SETTLED_ITEMS_MAX = 64  # that can be sent again, should the chain take them back
ROWS_PER_READ = 256
RECALL_NUMBERS_MAX = 128  # the newest, in which it is looked up what a validator signed; older ones
#                         are left out: thousands may wait for a chain that is away


@dataclass(frozen=True)
class RollupsStatistics:
    """Rollup blocks that are not on the EVM chain yet.

    pending     rollup blocks that are not on the chain yet
    complete    those of them that have enough signatures to be sent
    signed      rollup blocks that this node signed, since start
    refused     signatures of other validators that were wrong, since start
    """

    pending: int
    complete: int
    signed: int
    refused: int


class Rollups:
    """A node's pending rollup blocks and their signatures; without a journal it signs nothing."""

    def __init__(self, genesis: NetworkGenesis, index: Index, network: PeerNetwork) -> None:
        self._genesis = genesis
        self._first = first_signers(genesis)
        self._index = index
        self._network = network
        self._slots: RollupSlots | None = None
        self._signing = trio.Lock()  # rollup blocks and objections share the slots
        self._objection: Objection | None = None
        self._signed_before = False  # a rollup block with the objection's number
        self._keys: dict[bytes, bls.AnchorKey] = {}
        self._pending: dict[int, PendingRollup] = {}
        self._done: dict[int, PendingRollup] = {}  # the last ones: somebody may sign others yet
        self._highest = 0
        self._next_signers = self._first
        self._arrived: dict[tuple[int, int], RollupSignature] = {}
        self._checkpoints: dict[int, bytes] = {}
        self._confirmed = 0
        self._wake = trio.Event()
        self._refusals = Repeated("rollup_signature_refused", logger=log)
        self._counts = {"signed": 0, "refused": 0}
        self.accusations: list[Accusation] = []
        """Proofs that somebody signed two rollup blocks under one number, one for each key."""
        self.contested: set[int] = set()
        """Numbers under which the chain has another one that was signed. They are signed here all
        the same: two of them are proof that somebody has the keys of others."""
        self.settled = 0
        """The newest rollup block that the chain has, as far as this node knows."""
        self._completed = trio.Event()
        self.recalled = Recalled()
        self.may_sign: Callable[[], bool] = lambda: True
        """Whether this validator knows what it signed before it was started."""
        self.is_silent: Callable[[], bool] = lambda: False
        """Whether its journal was restored or lost, or is ahead of its blocks."""

    # What the node tells

    async def resume(self, journal: JournalAccess | None, seeds: Iterable[bytes]) -> None:
        """Take up what the chain may lack, with the signatures that are known.

        `seeds` are those of this validator's anchor keys, the present one and earlier ones.
        Errors: those of storage.
        """
        self._slots = None if journal is None else RollupSlots(journal)
        self._keys = {key.public: key for key in map(bls.AnchorKey, seeds)}
        for row in await read(self._index.rollups, 1):
            self._highest, self._next_signers = row.number, self._named_by(row)
        await self._load(0)
        for signed in [] if self._slots is None else await self._slots.resume():
            item = self._pending.get(signed.number)
            if item is not None and item.content == signed.content:
                item.is_considered = True
                item.put(signed.signer, signed.signature)

    def cut(self, row: RollupRow) -> None:
        """The exchange cut a rollup block; the index has it."""
        signers = self._next_signers
        self._highest, self._next_signers = row.number, self._named_by(row)
        if row.number > self.settled:
            self._add(row, signers)
            self._wake.set()

    def checkpoint(self, certificate: CheckpointCertificate) -> None:
        """A quorum computed a state: if this node did, too, it may sign what it has cut so far.

        For a state binds all that happened before.
        """
        if len(self._checkpoints) < CHECKPOINTS_WAITING_MAX:
            self._checkpoints[certificate.height] = certificate.root
            self._wake.set()

    def on_signature(self, payload: bytes, sender: int) -> None:
        """Take a validator's signature; it is checked soon.

        From: any validator, once per number until then.
        Checks: shape; later, that it is of this very rollup block, by one of those who sign it.
        Effects: at a quorum the rollup block may be sent.
        Errors: `Malformed`.
        """
        signed = codec.decode(RollupSignature, payload, bytes_max=ROLLUP_SIGNATURE_BYTES_MAX)
        oldest = self.settled - SETTLED_ITEMS_MAX
        if signed.content in (SUSPICION, anchors.OBJECTION):
            if self._objection is not None:  # else it is dropped, and its sender repeats it
                self._objection.receive(signed, sender)
        elif oldest < signed.number <= self._highest + EARLY_NUMBERS_MAX:
            self._arrived.setdefault((signed.number, sender), signed)
            self._wake.set()

    def awaited(self) -> set[bytes]:
        """The anchor keys of those who sign what has no quorum yet, or is cut next."""
        missing = [item.signers for item in self._pending.values() if item.complete_s is None]
        return {key for signers in (*missing, self._next_signers) for key, _ in signers}

    def is_awaited(self, key: bytes) -> bool:
        """Whether an anchor key is `awaited`. For a present signer, no pending block is read."""
        return any(key == signer for signer, _ in self._next_signers) or key in self.awaited()

    # What the chain tells

    def next_one(self) -> PendingRollup | None:
        """The one that the chain needs next, if it is complete."""
        item = self._pending.get(self.settled + 1)
        return None if item is None or item.complete_s is None else item

    async def contest(self, row: RollupRow) -> PendingRollup | None:
        """This node cut this one, and the chain has another: the proof that it was signed, once
        there is one."""
        if row.number not in self.contested:
            self.contested.add(row.number)
            if row.number not in self._pending:
                before = await read(self._index.rollup, row.number - 1)
                self._done.pop(row.number, None)
                self._add(row, self._named_by(before))
            self._wake.set()
        item = self._pending[row.number]
        return None if item.complete_s is None else item

    async def wait_completed(self) -> None:
        """Until another one is complete; for one task."""
        await self._completed.wait()
        self._completed = trio.Event()

    async def settle(self, number: int) -> None:
        """The chain has all up to `number`; if it had more before, they are to be sent again."""
        before, self.settled = self.settled, number
        if number < before:
            log.warning("rollups_reverted", settled=before, on_chain=number)
            await self._load(number)
        for done in [done for done in self._pending.keys() - self.contested if done <= number]:
            self._done[done] = self._pending.pop(done)
        oldest = number - SETTLED_ITEMS_MAX
        self._done = {done: item for done, item in self._done.items() if done > oldest}
        self._arrived = {key: held for key, held in self._arrived.items() if key[0] > oldest}
        await trio.to_thread.run_sync(self._index.settle_rollups, number - SETTLED_ITEMS_MAX)

    @property
    def has_guard(self) -> bool:
        """Whether their vault has allowances and alarms."""
        return self._genesis.exchange.has_guard

    @property
    def genesis(self) -> NetworkGenesis:
        """The network whose rollup blocks these are."""
        return self._genesis

    @property
    def keys(self) -> list[bls.AnchorKey]:
        """This validator's anchor keys: the present one, then earlier ones."""
        return list(self._keys.values())

    async def signers_after(self, number: int) -> Signers:
        """Whom the vault asks for while this rollup block is its last, if the index has that."""
        return self._named_by(await read(self._index.rollup, number))

    def _named_by(self, row: RollupRow | None) -> Signers:
        """Who signs the rollup block after this one; the first one comes after none."""
        return decode_signers(row.signers) if row is not None and row.signers else self._first

    def statement(self, row: RollupRow) -> RollupStatement:
        """What validators sign."""
        return rollup_statement(self._genesis, row, self._named_by(row))

    def _add(self, row: RollupRow, signers: Signers) -> None:
        statement = self.statement(row)
        item = PendingRollup(row, statement, signers)
        if row.signature:
            item.is_considered, item.complete_s = True, trio.current_time()
        self._pending[row.number] = item

    async def _load(self, after: int) -> None:
        """Take up what the index holds above number `after` and the chain may lack."""
        while rows := await read(self._index.unsettled_rollups, ROWS_PER_READ, after):
            before = await read(self._index.rollup, rows[0].number - 1)
            for row in rows:
                if row.number not in self._pending:
                    self._add(row, self._named_by(before))
                before = row
            after = rows[-1].number
        self._pending = dict(sorted(self._pending.items()))

    # Working

    async def run(self) -> None:
        """Sign what is due, and count what arrives, for ever.

        Errors: `SlotTaken` when this validator has signed another rollup block of the same number.
        """
        while True:
            is_waiting = self._checkpoints or self._pending or self._arrived
            with trio.move_on_after(STEP_MS / 1_000 if is_waiting else math.inf):
                await self._wake.wait()
            self._wake = trio.Event()
            await self.step()

    async def step(self) -> None:
        """Do what is due now. Errors: as `run`."""
        await self._compare_roots()
        for item in list(self._pending.values()):
            if item.row.height > self._confirmed:
                continue
            if not item.is_considered and self.may_sign():
                async with self._signing:
                    await self._sign(item)
            await self._complete(item)
        for number, sender in [key for key in self._arrived if key[0] <= self._highest]:
            signed = self._arrived.pop((number, sender), None)
            meant = self._pending.get(number) or self._done.get(number)
            if signed is None or meant is None or sender in meant.refused:
                continue  # while others were checked the chain may have got it: see `settle`
            if await self.count(meant, signed):
                continue
            meant.refused.add(sender)
            self._refusals.log(sender, validator=sender, number=number)

    async def _compare_roots(self) -> None:
        """Look at the checkpoints of executed heights.

        A node with another root signs nothing here; that it stops is the replica's business.
        """
        if not self._checkpoints:
            return
        newest = await read(self._index.newest)
        executed = 0 if newest is None else newest.height
        for height in sorted(height for height in self._checkpoints if height <= executed):
            row = await read(self._index.block, height)
            if row is not None and row.root == self._checkpoints[height]:
                self._confirmed = max(self._confirmed, height)
            del self._checkpoints[height]

    async def _sign(self, item: PendingRollup) -> None:
        """Sign once per number, durably before the signature leaves."""
        item.is_considered = True
        place, slots = item.place_of(self._keys), self._slots
        if place is None or slots is None or item.row.number <= slots.closed:
            return
        key, number = self._keys[item.signers[place][0]], item.row.number
        if number in slots.objected or await self._has_signed_another(item, place):
            log.error(
                "rollup_not_signed",
                number=number,
                why="this validator has signed another one, or an objection, with this number",
                next="keep the data directory, and report it",
            )
            return
        signature = await trio.to_thread.run_sync(key.sign, item.digest)
        signed = RollupSignature(number, item.content, place, signature)
        if self.recalled.is_reused(number):  # the slot may hold one of a lost block
            await slots.write_if_free(signed)
        else:
            await slots.write(signed)
        self._counts["signed"] += 1
        self._broadcast(signed)
        item.put(place, signature)

    def _broadcast(self, signed: RollupSignature) -> None:
        self._network.broadcast(NodeKind.ROLLUP_SIGNATURE, codec.encode(signed))

    async def _has_signed_another(self, item: PendingRollup, place: int) -> bool:
        """Whether others have a signature of this validator on another one."""
        for signed in self.recalled.of(item.row.number, place):
            if signed.content != item.content and await self._is_signed(item, signed):
                return True
        return False

    async def count(self, item: PendingRollup, signed: RollupSignature) -> bool:
        """Whether a signature is right; one that is of no use any more is not checked."""
        is_same, place = signed.content == item.content, signed.signer
        is_known = item.complete_s is not None or place in item.signatures
        if is_same and is_known and place not in item.others:
            return True
        is_rollup = signed.number == item.row.number and signed.content != anchors.OBJECTION
        if is_rollup and await self._is_signed(item, signed):
            if is_same:
                item.put(place, signed.signature)
                await self._complete(item)
            elif not self.recalled.is_reused(item.row.number):
                item.others[place] = SignedRollup(signed.content, signed.signature)
            self._compare_signatures(item, place)
            if is_same:
                return True
        self._counts["refused"] += 1
        return False

    async def _is_signed(self, tally: Tally, signed: RollupSignature) -> bool:
        """Whether this is a signature by whom it names, whatever it says."""
        chain_id, vault = self._genesis.exchange.chain_id, self._genesis.vault
        digest = anchors.rollup_digest(chain_id, vault, signed.number, signed.content)
        return await tally.is_signed(signed, digest)

    def _compare_signatures(self, item: PendingRollup, place: int) -> None:
        """A validator that signed this rollup block and another one is to lose its stake."""
        other, own = item.others.get(place), item.signatures.get(place)
        key, _ = item.signers[place]
        if other is None or own is None or key in [known.anchor for known in self.accusations]:
            return
        both = sorted((other, SignedRollup(item.content, own)), key=lambda one: one.content)
        self.accusations.append(Accusation(key, item.row.number, *both))
        log.error("two_rollups_signed", number=item.row.number, anchor=key.hex())

    async def _complete(self, item: PendingRollup) -> None:
        """Put the signatures together once there are enough, and keep them.

        Those who signed may be gone when the chain can be reached again.
        """
        if item.complete_s is not None or not item.has_quorum:
            return
        absent, signature = await item.aggregate()
        item.row = item.row._replace(absent=absent, signature=signature)
        item.complete_s = trio.current_time()
        await trio.to_thread.run_sync(self._index.sign_rollup, item.row.number, absent, signature)
        self._completed.set()

    # Objecting

    async def object_to(self, number: int) -> Tally | None:
        """Take the next step against the vault's rollup block `number`, and repeat earlier ones.

        Return the objections once they have a quorum. Errors: those of storage.
        """
        slots = self._slots
        if slots is None or not self.may_sign():
            return None
        if self._objection is None or self._objection.number != number:
            signers = await self.signers_after(number - 1)
            self._objection = Objection(self._genesis, number, signers, self._keys)
            self._signed_before = await self._has_signed_before(self._objection, slots)
        objection = self._objection
        wrong = await objection.count()
        self._counts["refused"] += wrong
        may_be_lost = number > self._highest and (self._signed_before or self.is_silent())
        if objection.place is not None and not may_be_lost:
            self._broadcast(await objection.sign(SUSPICION))
            if objection.suspicions.has_quorum:
                await self._object(objection, slots)
        return objection.objections if objection.objections.has_quorum else None

    async def _has_signed_before(self, objection: Objection, slots: RollupSlots) -> bool:
        """Whether the journal or a peer has this validator's rollup block with that number."""
        if objection.place is None:
            return False
        own = await slots.get(objection.number)
        for signed in [own, *self.recalled.of(objection.number, objection.place)]:
            if signed is None or signed.content == anchors.OBJECTION:
                continue
            if await self._is_signed(objection.objections, signed):
                return True
        return False

    async def _object(self, objection: Objection, slots: RollupSlots) -> None:
        """Sign the objection, durably before it leaves: no rollup block may follow it."""
        async with self._signing:
            signed = await objection.sign(anchors.OBJECTION)
            if objection.number not in slots.objected:
                await slots.write_if_free(signed)
                slots.objected.add(objection.number)
                log.error("objection_signed", number=objection.number)
        self._broadcast(signed)

    # What peers ask for, and are asked for

    def incomplete(self) -> list[PendingRollup]:
        """The rollup blocks that may be signed, and lack a quorum."""
        return [
            item
            for item in self._pending.values()
            if item.complete_s is None and item.row.height <= self._confirmed
        ]

    def signatures(self, number: int) -> list[RollupSignature]:
        """The checked signatures of a pending rollup block."""
        item = self._pending.get(number)
        if item is None:
            return []
        return [RollupSignature(number, item.content, *held) for held in item.signatures.items()]

    def signed_by(self, keys: Collection[bytes]) -> list[RollupSignature]:
        """What the holders of these anchor keys signed of the newest rollup blocks."""
        found = []
        for number in sorted(self._done.keys() | self._pending.keys())[-RECALL_NUMBERS_MAX:]:
            item = self._pending.get(number) or self._done[number]
            for place, (key, _) in enumerate(item.signers):
                signed = item.others.get(place)
                if signed is None and place in item.signatures:
                    signed = SignedRollup(item.content, item.signatures[place])
                if signed is not None and key in keys:
                    found.append(RollupSignature(number, signed.content, place, signed.signature))
        return found[-SIGNED_ROLLUPS_ITEMS_MAX:]

    def statistics(self) -> RollupsStatistics:
        complete = sum(item.complete_s is not None for item in self._pending.values())
        return RollupsStatistics(
            len(self._pending), complete, self._counts["signed"], self._counts["refused"]
        )
