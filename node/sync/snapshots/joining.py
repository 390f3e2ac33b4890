"""State sync: starting from a snapshot of peers instead of all blocks since the genesis.

    joining = Joining(network, genesis, folder, index)
    state = await joining.run(progress)              # None: there is no snapshot

Nobody is believed. The present validators are proven from the genesis (`primitives.skipping`), two
thirds of their power must have signed the snapshot, every chunk has its CID, and the accounts are
those of the state root. Whatever comes from a peer that lies costs a moment, then others are asked.
"""

from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Iterable
from contextlib import AbstractAsyncContextManager, suppress
from dataclasses import dataclass, field
from typing import Any, Final, TypeVar

import structlog
import trio

from outcry.consensus import SENDERS_FAULTS, Committee, Validator
from outcry.exchange import envelope_id
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.execution.batch import NotABatch, decode_batch
from outcry.node.execution.recording import set_mark
from outcry.node.execution.state import State
from outcry.node.faults import EarlierRules, HistoryPruned, SnapshotInvalid, SnapshotOutdated
from outcry.node.genesis.document import agreement
from outcry.node.sync.snapshots.contents import Head, install, load, read_head
from outcry.node.sync.snapshots.history import History
from outcry.node.sync.snapshots.service import OFFERS_BYTES_MAX, Offer, Offers, SetWanted
from outcry.node.sync.snapshots.signing import SnapshotSignature, is_signed
from outcry.node.sync.wire import (
    PROTOCOL_BATCHES,
    PROTOCOL_CHAIN,
    PROTOCOL_SETS,
    PROTOCOL_SNAPSHOTS,
    RESPONSE_BYTES_MAX,
    BatchesAnswer,
    BatchesWanted,
    ChainAnswer,
    ChainWanted,
)
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.skipping import skip_to
from outcry.primitives.validator_set import SET_CERTIFICATE_BYTES_MAX, SetCertificate, ValidatorSet
from outcry.storage import BlocksUnavailable, Index, Snapshot, SnapshotFolder, retrieve
from outcry.storage.faults import disk_fault
from outcry.storage.snapshots import decode_manifest

OFFER_MS_MAX: Final = 10_000  # without an offer that is signed by then, the blocks are asked for
ANSWER_MS_MAX: Final = 3_000  # a peer that takes longer to say what it has is passed over
HOLDERS_MS: Final = 10_000  # between two looks at who else has the chunks
CHUNKS_MS_MAX: Final = 4_000  # what a peer has not brought by then is asked of all again
PATIENCE_MS: Final = 10_000  # without a chunk from anybody another snapshot is tried
RETURN_MS_MAX: Final = 120_000  # so long who gave a part of a snapshot is waited for
_PAUSE_MS = 250  # between two rounds of questions

log = structlog.get_logger(__name__)

Item = TypeVar("Item")
Blocks = AbstractAsyncContextManager[AsyncIterator[tuple[bytes, bytes]]]
Progress = Callable[[int, int], None]
"""Hears how many bytes of how many are here."""


@dataclass(frozen=True)
class _Offered:
    """A snapshot that some peers say they have, and the signatures that they know."""

    epoch: int
    root: bytes
    by: list[str] = field(default_factory=list)
    signatures: list[SnapshotSignature] = field(default_factory=list)


async def _each(items: Iterable[Item], work: Callable[[Item], Awaitable[None]]) -> None:
    """Do all at once: nobody waits for those who are slow but the whole."""
    async with trio.open_nursery() as nursery:
        for item in items:
            nursery.start_soon(work, item)


async def ask_for_blocks(network: PeerNetwork, above: int) -> tuple[int, int]:
    """Count the peers that answer with blocks above a height, and those that have pruned them."""
    question = codec.encode(ChainWanted(above))
    having = pruned = 0

    async def ask(peer: str) -> None:
        nonlocal having, pruned
        try:
            answer = await network.request(
                peer,
                PROTOCOL_CHAIN,
                question,
                deadline_ms=ANSWER_MS_MAX,
                response_bytes_max=RESPONSE_BYTES_MAX,
            )
            having += bool(codec.decode(ChainAnswer, answer, bytes_max=RESPONSE_BYTES_MAX).blocks)
        except RemoteFault as fault:
            pruned += fault.code == HistoryPruned.code

    await _each([peer.peer_id for peer in network.peers() if peer.connected], ask)
    return having, pruned


class Joining:
    """A state sync into an empty index, from a snapshot `above` a height.

    A node that has followed the chain names a `trusted` set, from which the snapshot's signers have
    to descend too. Keys that were retired before that set then prove nothing.
    """

    def __init__(
        self,
        network: PeerNetwork,
        genesis: NetworkGenesis,
        folder: SnapshotFolder,
        index: Index,
        above: int = 0,
        trusted: ValidatorSet | None = None,
    ) -> None:
        self._trusted = trusted
        self._above = above
        self._network = network
        self._genesis = genesis
        self._network_id = genesis.network_id()
        self._folder = folder
        self._index = index
        self._proven: dict[str, bytes] = {}  # certificates, as the index keeps them
        self._chunks = 0  # that have come
        self._has_met_outdated = False
        self._sets: list[ValidatorSet] = []  # those of them: who is interrupted goes on from there

    async def run(self, progress: Progress) -> State | None:
        """Let the index begin with the newest snapshot that validators have signed.

        None when there is none, or none that can be had: then the blocks have to be fetched. As
        long as no peer has the first of them any more, there is nothing to do but to ask again.
        Errors: `EarlierRules` if only snapshots of earlier versions can be had; the local faults of
            storage.
        """
        while True:
            state = await self.attempt(progress)
            if state is not None:
                return state
            if self._has_met_outdated:
                raise EarlierRules
            having, pruned = await ask_for_blocks(self._network, 0)
            if having or not pruned:
                if not self._peers():
                    log.warning(
                        "no_peers",
                        next="check [p2p] bootstrap in node.toml with outcry doctor, unless "
                        "this is the first node of its network",
                    )
                log.info("no_snapshot", meaning="all blocks since the genesis are fetched")
                return None
            log.warning(
                "nothing_to_begin_with",
                meaning="no peer has the first blocks or a snapshot that enough validators signed",
                next="add the address of a node with all blocks to [p2p] bootstrap in node.toml",
            )

    async def attempt(self, progress: Progress) -> State | None:
        """Look for snapshots until none has come for a while."""
        tried: set[tuple[bytes, str]] = set()  # snapshots, and who has not given them
        until_s = trio.current_time() + OFFER_MS_MAX / 1_000
        while trio.current_time() < until_s:
            offer = await self._newest_offer(tried)
            if offer is None:
                await trio.sleep(_PAUSE_MS / 1_000)
                continue
            chunks = self._chunks
            try:
                return await self._begin_with(offer, progress)
            except OSError as error:
                raise disk_fault(self._folder.directory, error) from error
            except RemoteFault as fault:
                log.warning("snapshot_refused", epoch=offer.epoch, reason=fault.sentence)
                self._has_met_outdated |= isinstance(fault, SnapshotOutdated)
                if isinstance(fault, BlocksUnavailable) and self._chunks > chunks:
                    # Its peers are away for a while, and may bring the rest.
                    until_s = trio.current_time() + RETURN_MS_MAX / 1_000
                    continue
                tried.update((offer.root, peer) for peer in offer.by)
                until_s = trio.current_time() + OFFER_MS_MAX / 1_000
        return None

    # Which one

    def _peers(self) -> list[str]:
        return [peer.peer_id for peer in self._network.peers() if peer.connected]

    async def _newest_offer(self, tried: Collection[tuple[bytes, str]]) -> _Offered | None:
        """Ask all who are there; the newest snapshot that is signed and was not tried."""
        found: dict[tuple[int, bytes], _Offered] = {}
        signed: list[_Offered] = []

        async def ask(peer: str) -> None:
            for item in await self._offers(peer):
                if (item.root, peer) not in tried:
                    name = item.epoch, item.root
                    offered = found.setdefault(name, _Offered(*name))
                    offered.by.append(peer)
                    offered.signatures.extend(item.signatures)

        async def check(offered: _Offered) -> None:
            if await self._is_signed(offered):
                signed.append(offered)

        await _each(self._peers(), ask)
        await _each(found.values(), check)
        epoch = max((offered.epoch for offered in signed), default=0)
        return await self._highest([offered for offered in signed if offered.epoch == epoch])

    async def _highest(self, signed: list[_Offered]) -> _Offered | None:
        """Return the newest of an epoch's signed snapshots; their manifests have the heights."""
        heights: dict[bytes, int] = {}

        async def read(offered: _Offered) -> None:
            with trio.move_on_after(ANSWER_MS_MAX / 1_000), suppress(RemoteFault):
                blocks = await self._fetch([offered.root], offered.by)
                heights[offered.root] = decode_manifest(blocks[offered.root]).height

        if len(signed) > 1:
            await _each(signed, read)
        return max(signed, key=lambda offered: heights.get(offered.root, 0), default=None)

    async def _offers(self, peer: str) -> list[Offer]:
        found: list[Offer] | None = await self._ask(
            peer, PROTOCOL_SNAPSHOTS, b"", Offers, OFFERS_BYTES_MAX
        )
        return found or []

    async def _is_signed(self, offered: _Offered) -> bool:
        """Whether the validators of its epoch signed it; who has it must prove who they are."""
        name = offered.epoch, offered.root
        same = [item for item in set(offered.signatures) if (item.epoch, item.root) == name]
        committees: dict[tuple[Validator, ...], Committee] = {}

        async def prove(peer: str) -> None:
            with trio.move_on_after(ANSWER_MS_MAX / 1_000):
                try:
                    found = await self._committee(offered.epoch, peer)
                    committees[found.validators] = found
                except RemoteFault as fault:
                    log.info("set_refused", peer=peer, code=fault.code, reason=fault.sentence)

        await _each(offered.by, prove)
        # In a thread: who has many names can send many signatures.
        return await trio.to_thread.run_sync(
            lambda: any(is_signed(same, committee) for committee in committees.values())
        )

    async def _committee(self, epoch: int, peer: str) -> Committee:
        """The validators of an epoch, as far as `peer` proves them from the genesis.

        Errors: `BadValidatorSet`, `SnapshotInvalid`, those of a certificate.
        """
        first = self._genesis.first_set()
        if first is None:
            return agreement(self._genesis).committee
        certificates: dict[int, SetCertificate] = {}  # by the first epoch of their set

        async def ask(epoch: int) -> SetCertificate | None:
            question = codec.encode(SetWanted(epoch))
            answer: SetCertificate | None = await self._ask(
                peer, PROTOCOL_SETS, question, SetCertificate, SET_CERTIFICATE_BYTES_MAX
            )
            if answer is not None:
                certificates[answer.following().epoch] = answer
            return answer

        certificate, found = await ask(epoch), first
        if certificate is not None:
            before = [item for item in self._sets if item.epoch <= certificate.epoch]
            known = max(before, key=lambda item: item.epoch, default=first)
            async for found in skip_to(certificate, known, self._network_id, ask):
                self._proven[set_mark(found.epoch)] = codec.encode(certificates[found.epoch])
                self._sets.append(found)
        if (trusted := self._trusted) is not None:
            if epoch < trusted.epoch:
                raise SnapshotInvalid("it is older than the validators that this node knows")
            found = trusted
            if certificate is not None and certificate.epoch >= trusted.epoch:
                async for following in skip_to(certificate, trusted, self._network_id, ask):
                    found = following
        if found.epoch < epoch:
            found = found.succeeded(epoch)
        return Committee.of(self._network_id, found)

    async def _ask(
        self, peer: str, protocol: str, question: bytes, shape: Any, bytes_max: int
    ) -> Any:
        """One answer, or None when the peer is away, refuses, or answers nonsense."""
        try:
            answer = await self._network.request(
                peer, protocol, question, deadline_ms=ANSWER_MS_MAX, response_bytes_max=bytes_max
            )
            return codec.decode(shape, answer, bytes_max=bytes_max)
        except RemoteFault as fault:
            log.debug("question_refused", peer=peer, protocol=protocol, code=fault.code)
            return None

    # Getting it

    async def _begin_with(self, offer: _Offered, progress: Progress) -> State:
        """Download and verify an offered snapshot, and return its state.

        Errors: `SnapshotInvalid`, `SnapshotMalformed`, `BlocksUnavailable`.
        """
        holders = offer.by
        manifest = (await self._fetch([offer.root], holders))[offer.root]
        snapshot = await trio.to_thread.run_sync(self._folder.begin, offer.root, manifest)
        head = read_head(snapshot, self._network_id)
        if head.epoch != offer.epoch:
            raise SnapshotInvalid("it belongs to another epoch")
        if head.height <= self._above:
            raise SnapshotInvalid("it is not newer than this node's state")
        block = (await self._fetch([head.block], holders))[head.block]
        await self._fill(snapshot, holders, progress)
        await trio.to_thread.run_sync(self._folder.finish, snapshot)
        try:
            state, history = await trio.to_thread.run_sync(load, snapshot, self._genesis)
        except SnapshotInvalid:
            self._folder.drop(snapshot)
            raise
        blocks = block, await self._newest_batch(head, history, holders)
        sets = list(self._proven.items())
        state = await trio.to_thread.run_sync(install, state, history, blocks, self._index, sets)
        log.info("joined", height=head.height, epoch=head.epoch, bytes=snapshot.manifest.size)
        return state

    async def _newest_batch(self, head: Head, history: History, holders: list[str]) -> bytes:
        """The batch of the newest block, as anybody has it: validators may have different ones.

        Errors: `BlocksUnavailable`.
        """
        names = dict(history.sequenced).get(head.height, [])
        question = codec.encode(BatchesWanted(head.height, 1))
        for peer in holders:
            answer: BatchesAnswer | None = await self._ask(
                peer, PROTOCOL_BATCHES, question, BatchesAnswer, RESPONSE_BYTES_MAX
            )
            for wire in answer.batches[:1] if answer is not None else ():
                with suppress(*SENDERS_FAULTS, NotABatch):
                    batch = decode_batch(wire, self._network_id)
                    found = [envelope_id(item, self._network_id) for item in batch.envelopes]
                    if (batch.block, found) == (head.block, names):
                        return wire
        raise BlocksUnavailable(1, ANSWER_MS_MAX)

    async def _fetch(self, cids: list[bytes], holders: list[str]) -> dict[bytes, bytes]:
        async with self._retrieve(cids, holders) as blocks:
            return {cid: data async for cid, data in blocks}

    async def _fill(self, snapshot: Snapshot, holders: list[str], progress: Progress) -> None:
        """Fetch the chunks that are not here yet."""
        wanted = await trio.to_thread.run_sync(snapshot.missing)
        size = snapshot.manifest.size
        here = size - sum(map(snapshot.size_of, wanted))
        progress(here, size)
        fault: Exception | None = None
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._find_holders, snapshot.root, holders)
            try:
                async with self._retrieve(wanted, holders) as blocks:
                    async for cid, data in blocks:
                        await trio.to_thread.run_sync(snapshot.put, cid, data)
                        self._chunks += 1
                        here += len(data)
                        progress(here, size)
            except (RemoteFault, OSError) as error:  # the nursery would make a group of it
                fault = error
            nursery.cancel_scope.cancel()
        if fault is not None:
            raise fault

    async def _find_holders(self, root: bytes, holders: list[str]) -> None:
        """Add those who have come to have the snapshot, too: the first may be slow on purpose."""

        async def ask(peer: str) -> None:
            if root in {item.root for item in await self._offers(peer)} and peer not in holders:
                holders.append(peer)

        while True:
            await trio.sleep(HOLDERS_MS / 1_000)
            await _each(set(self._peers()) - set(holders), ask)

    def _retrieve(self, cids: list[bytes], holders: list[str]) -> Blocks:
        def here() -> set[str]:
            return set(holders) & set(self._peers())

        return retrieve(cids, self._blocks, here, patience_ms=PATIENCE_MS)

    async def _blocks(self, peer: str, cids: list[bytes]) -> dict[bytes, bytes]:
        return await self._network.request_blocks(peer, cids, deadline_ms=CHUNKS_MS_MAX)
