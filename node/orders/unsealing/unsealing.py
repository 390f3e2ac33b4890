"""Opens sealed envelopes once their place in the sequence is fixed (docs/fairness.md).

    unsealing.helps(verdict, epoch)              # what this validator reports of an envelope
    unsealing.release(height, epoch, sealed)     # the block is final: own shares go to everybody
    openings = await unsealing.openings(height, groups)     # as soon as enough shares have come

Shares that do not come are asked for again, and so is what others have opened already: an envelope
is never void because somebody is silent. Who is in no set only asks. All that are known in a batch
are given to any peer that asks: those who left the set with it, or have new keys since, are not
heard by themselves any more.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol

import trio

from outcry.consensus import Block, SharesCounted
from outcry.exchange import Admitted, SealedEnvelope
from outcry.node.orders.unsealing.boxes import Boxes
from outcry.node.orders.unsealing.groups import Groups, Locked
from outcry.node.orders.unsealing.kept_shares import KeptShares
from outcry.node.orders.unsealing.punctuality import Punctuality
from outcry.node.orders.unsealing.sealed_batch import SealedBatch
from outcry.node.sync.wire import (
    SHARES_BYTES_MAX,
    SHARES_WANTED_BYTES_MAX,
    NodeKind,
    Shares,
    SharesGiven,
    SharesWanted,
)
from outcry.node.validators.beacon import seed_in
from outcry.p2p import Network
from outcry.primitives import codec
from outcry.primitives.codec import Malformed
from outcry.primitives.sealing import BadBox, BadSeal, Opening

HEIGHTS_AHEAD_MAX = 512  # shares for blocks further ahead are dropped, and asked for when needed
EARLY_BYTES_MAX = 8 << 20  # of one validator for blocks that are not final here yet; likewise
PROOFS_BYTES_MAX = 512 << 10  # of a batch that waits for its turn; likewise
REQUESTS_AHEAD_MAX = 2  # for a batch's shares before its turn: the first may find no link up
PATIENCE_MS = 300  # then shares are asked for again, and others for what they have opened
FOLLOWER_PATIENCE_MS = 40  # of a node that hears of no shares
_MESSAGE_BYTES, _ITEM_BYTES = 512, 64  # that an object costs beside what it holds


class PeerOpenings(Protocol):
    """The interface to peers that have executed a batch, for how they opened its envelopes."""

    def proofs_at_hand(self, height: int) -> Mapping[bytes, bytes]:
        """The proofs by name, as far as an earlier answer has them."""

    async def fetch_proofs(self, height: int) -> Mapping[bytes, bytes]:
        """Ask the next ones; likewise."""

    async def fetch_shares(self, height: int) -> None:
        """Ask some for shares; what they know goes to `Unsealing.on_given`."""


@dataclass(frozen=True)
class UnsealingStatistics:
    """Sealed envelopes, which are decrypted when their place is fixed.

    opened     envelopes that validators decrypted together, since start
    fetched    envelopes whose keys came from a node that had them already, since start
    void       envelopes that nobody could decrypt, since start
    wrong      wrong shares of keys that validators sent, since start
    waiting    envelopes that wait to be decrypted
    """

    opened: int
    fetched: int
    void: int
    wrong: int
    waiting: int


class Unsealing:
    """One node's part in decrypting sealed envelopes.

    `consensus` is its public key, `private` its X25519 sealing key.
    """

    def __init__(self, consensus: bytes, private: bytes, network: Network) -> None:
        self.groups = Groups()
        """The validators for which envelopes may be sealed, as far as agreement has come."""
        self._boxes = Boxes(consensus, private)
        self._network = network
        self._batches: dict[int, SealedBatch] = {}
        self._early: dict[int, dict[int, list[bytes]]] = {}
        self._early_bytes: dict[int, int] = {}
        self._released = KeptShares()
        self._known = KeptShares()
        self._newest = 0
        self._arrived = trio.Event()
        self._counts = Counter(opened=0, fetched=0, void=0, wrong=0)
        self._punctuality = Punctuality()
        self.elsewhere: PeerOpenings | None = None

    def recall(self, consensus: bytes, private: bytes) -> None:
        """Open what was sealed to this node while it had these keys, too."""
        self._boxes.recall(consensus, private)

    # Before an envelope has its place

    def prepare(self, verdicts: Iterable[Admitted]) -> None:
        """Compute in one batch the secrets that `vouch` will need for these envelopes."""
        if self._boxes.part(self.groups.newest, self.groups) is not None:
            self._boxes.secrets.fill(
                verdict.transaction.sealed.ephemeral
                for verdict in verdicts
                if isinstance(verdict.transaction, SealedEnvelope)
            )

    def vouch(self, verdict: Admitted, epoch: int, secret: bytes = b"") -> None:
        """Check a sealed envelope as far as this node can; `secret` is that of its box by the
        present sealing key, if a worker has computed it. Errors: `BadSeal`, `BadBox`."""
        envelope = verdict.transaction
        if isinstance(envelope, SealedEnvelope):
            group = self.groups.opening(envelope, epoch)
            if verdict.id not in self._boxes:
                shares = self._boxes.open(envelope, group, self.groups, secret)
                self._boxes.keep(verdict.id, shares)

    def opens_seed(self, block: Block, network: bytes) -> bool:
        """Whether the seed in a proposal can be opened as far as this node sees: it votes for no
        other. Who holds no shares sees nothing wrong."""
        try:
            seed = seed_in(block, network)
            if seed is not None:
                self._boxes.open(seed, self.groups.opening(seed, block.epoch), self.groups)
        except (Malformed, BadSeal, BadBox):
            return False
        return True

    def unchecked(self, verdicts: Iterable[Admitted]) -> list[Admitted]:
        """The sealed envelopes in which this node has not found its shares yet."""
        return [
            verdict
            for verdict in verdicts
            if isinstance(verdict.transaction, SealedEnvelope) and verdict.id not in self._boxes
        ]

    def without_part(self, verdicts: Iterable[Admitted], epoch: int) -> set[bytes]:
        """The ids of the envelopes that were sealed, but not to this node.

        They were not if it came into the set later, or has lost the keys that it had then.
        """
        seals = {
            verdict.id: verdict.transaction.epoch
            for verdict in verdicts
            if isinstance(verdict.transaction, SealedEnvelope)
        }
        foreign = {
            sealed_to for sealed_to in set(seals.values()) if not self._has_part(sealed_to, epoch)
        }
        return {name for name in seals if seals[name] in foreign} if foreign else set()

    def _has_part(self, sealed_to: int, epoch: int) -> bool:
        group = self.groups.deciding(sealed_to, epoch)
        return group is not None and self._boxes.part(group.epoch, self.groups) is not None

    def helps(self, verdict: Admitted, epoch: int) -> bool:
        """Whether this node will do its part in opening an envelope: its report says so."""
        try:
            if verdict.id not in self._boxes:
                self.vouch(verdict, epoch)
        except (BadSeal, BadBox):
            return False
        return not self.without_part([verdict], epoch)

    # Once it has

    def release(
        self, height: int, epoch: int, sealed: Mapping[bytes, Locked], openers: Mapping[bytes, int]
    ) -> None:
        """Tell all validators the own shares in what a final batch of `epoch` holds `sealed`, by
        name and in order, and begin to collect. `openers` have said that they will help, see
        `consensus.Finalized`."""
        self._newest = max(self._newest, height)
        early = self._early.pop(height, {})
        for place, shares in early.items():
            self._early_bytes[place] -= _cost(shares)
        if sealed:
            batch = self._batches[height] = SealedBatch(epoch, sealed, openers, self._counts)
            batch.early = early
            self._resolve(height, batch, self.groups)
            self._keep_proofs(height, batch)
            self._believe(batch, batch.proofs)

    def _keep_proofs(self, height: int, batch: SealedBatch) -> None:
        """Keep a batch's proofs from the last answer of a peer, which the next answer replaces."""
        if self.elsewhere is not None and (proofs := self.elsewhere.proofs_at_hand(height)):
            wanted = {name: proofs[name] for name in proofs.keys() & batch.items.keys()}
            if sum(map(len, wanted.values())) <= PROOFS_BYTES_MAX:
                batch.proofs = wanted

    def _resolve(self, height: int, batch: SealedBatch, groups: Groups) -> None:
        """Find out who opens what, as far as `groups` know, and release own shares in that."""
        if not (found := batch.resolve(groups)):
            return
        for name, item, group in found:
            try:
                item.own = self._boxes.pop(name) or self._boxes.open(item, group, groups)
            except BadBox:
                continue  # the others had better ones, or it would have no place
        self._boxes.secrets.protect(item.sealed.ephemeral for item in batch.items.values())
        owed = [(item, item.group, item.owed) for item in batch.items.values()]
        self._punctuality.expect(height, owed, batch.epoch, _now_ms())
        own = [item.own for item in batch.items.values()]
        if any(own):
            message = codec.encode(Shares(height, own))
            self._released.keep(height, message)
            self._network.broadcast(NodeKind.SHARES, message)
            # A validator that left last epoch still has its part in what was sealed in it.
            boxes = self._boxes
            part = boxes.part(batch.epoch, groups) or boxes.part(batch.epoch - 1, groups)
            if part is not None:
                self._take(height, batch, part[0], own)
        for sender, shares in batch.early.items():
            self._take(height, batch, sender, shares)

    def on_shares(self, payload: bytes, sender: int) -> None:
        """Take a validator's shares in a final batch.

        From: any validator, once it has committed the block.
        Checks: shape; each share against the envelope's commitment.
        Effects: envelopes with enough of them are opened.
        Errors: `Malformed`, `Oversized`.
        Source: docs/fairness.md, Sealed envelopes.
        """
        message = codec.decode(Shares, payload, bytes_max=SHARES_BYTES_MAX)
        height, shares = message.height, message.shares
        batch = self._batches.get(height)
        if batch is not None:
            if not batch.is_resolved:
                batch.early[sender] = shares
            self._take(height, batch, sender, shares)
        elif height in self._punctuality:
            self._punctuality.heard(height, sender, shares, _now_ms())
        elif self._newest < height <= self._newest + HEIGHTS_AHEAD_MAX:
            held = self._early.setdefault(height, {})
            size = self._early_bytes.get(sender, 0) + _cost(shares)
            if sender not in held and size <= EARLY_BYTES_MAX:
                held[sender] = shares
                self._early_bytes[sender] = size

    def on_wanted(self, payload: bytes, sender: int) -> None:
        """Repeat own shares to a validator that lacks some. Errors: `Malformed`, `Oversized`."""
        wanted = codec.decode(SharesWanted, payload, bytes_max=SHARES_WANTED_BYTES_MAX)
        message = self._released.get(wanted.height)
        if message is not None:
            self._network.send(sender, NodeKind.SHARES, message)

    def known(self, height: int) -> bytes:
        """Everybody's shares in a final batch as far as they are known here, as `AllShares`."""
        batch = self._batches.get(height)
        return self._known.get(height, codec.encode([])) if batch is None else batch.shares()

    def on_given(self, height: int, given: Iterable[SharesGiven]) -> None:
        """Take shares that somebody knows: it does not matter whose they are.

        From: any node that was asked.
        Checks: each share against the envelope's commitment.
        Effects: as `on_shares`.
        Errors: none.
        """
        batch = self._batches.get(height)
        if batch is not None:
            for item in given:
                self._take(height, batch, item.place, item.shares)
            batch.is_fetched |= batch.is_open

    def is_open(self, height: int) -> bool:
        """Whether `openings` has nothing to wait for."""
        batch = self._batches.get(height)
        return batch is None or batch.is_open

    def knows_groups(self, height: int) -> bool:
        """Whether it is known who opens each item of a batch, so that none is void for its seal."""
        batch = self._batches.get(height)
        return batch is None or batch.is_resolved

    async def openings(self, height: int, groups: Groups) -> dict[bytes, Opening]:
        """What became of all that was sealed in a batch that was released, by name.

        `groups` are those of execution, which decide what is void. Waits for as long as it takes:
        without openings execution cannot go on.
        """
        batch = self._batches.get(height)
        if batch is None:
            return {}
        self._resolve(height, batch, groups)
        if not batch.is_open:
            self._keep_proofs(height, batch)
            self._believe(batch, batch.proofs)
        if not batch.is_open:
            await self._wait(height, batch)
        self._known.keep(height, batch.shares())
        del self._batches[height]
        if not (batch.is_fetched or batch.requests):  # who was away has not heard the others
            self._punctuality.opened(height, _now_ms())
        return batch.openings()

    async def _wait(self, height: int, batch: SealedBatch) -> None:
        """Wait until a batch is open, and ask for what does not come by itself."""
        patience_ms = PATIENCE_MS if height in self._released else FOLLOWER_PATIENCE_MS
        with trio.move_on_after(patience_ms / 1_000):
            await self._opened(batch)
            return
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._ask, height, batch, patience_ms)
            if self.elsewhere is not None:
                nursery.start_soon(self._collect, height, self.elsewhere, patience_ms)
            await self._opened(batch)
            nursery.cancel_scope.cancel()

    async def _opened(self, batch: SealedBatch) -> None:
        """Wait until nothing is left to open."""
        while not batch.is_open:
            self._arrived = trio.Event()
            await self._arrived.wait()

    async def _ask(self, height: int, batch: SealedBatch, patience_ms: int) -> None:
        """Ask for shares again and again, and others for what they have opened.

        A node that was away lacks the shares of the later batches, too. If it waited for each of
        them, it would execute fewer blocks than the network makes.
        """
        batch.requests = 0  # validators that hold up this one are judged for it
        self._request_shares(height)
        for waiting_height, waiting in self._unopened():
            if waiting is not batch and waiting.requests < REQUESTS_AHEAD_MAX:
                waiting.requests += 1
                self._request_shares(waiting_height)
        while True:
            if self.elsewhere is not None and (proofs := await self.elsewhere.fetch_proofs(height)):
                self._believe(batch, proofs)
                for waiting_height, waiting in self._unopened():
                    self._keep_proofs(waiting_height, waiting)
            await trio.sleep(patience_ms / 1_000)
            self._request_shares(height)

    def _request_shares(self, height: int) -> None:
        self._network.broadcast(NodeKind.SHARES_WANTED, codec.encode(SharesWanted(height)))

    def _unopened(self) -> list[tuple[int, SealedBatch]]:
        """The batches in which an item has no opening, with their heights."""
        return [
            (height, batch)
            for height, batch in self._batches.items()
            if not (batch.is_resolved and batch.is_open)
        ]

    async def _collect(self, height: int, peers: PeerOpenings, waited_ms: int) -> None:
        """Ask anybody for everybody's shares, and do not wait for those who do not answer."""
        await trio.sleep((PATIENCE_MS - waited_ms) / 1_000)
        async with trio.open_nursery() as nursery:
            while True:
                nursery.start_soon(peers.fetch_shares, height)
                await trio.sleep(PATIENCE_MS / 1_000)

    def judged(self) -> list[SharesCounted]:
        """Which validators gave their shares in time, in batches that were opened a while ago."""
        return self._punctuality.judged(_now_ms())

    def _take(self, height: int, batch: SealedBatch, place: int, shares: list[bytes]) -> None:
        self._punctuality.heard(height, place, shares, _now_ms())
        if not batch.is_open:
            batch.take(place, shares)
            self._note_progress(batch)

    def _believe(self, batch: SealedBatch, proofs: Mapping[bytes, bytes]) -> None:
        batch.believe(proofs)
        self._note_progress(batch)

    def _note_progress(self, batch: SealedBatch) -> None:
        if batch.is_open:
            self._arrived.set()

    def statistics(self) -> UnsealingStatistics:
        waiting = sum(len(batch.items) for batch in self._batches.values())
        return UnsealingStatistics(**self._counts, waiting=waiting)


def _now_ms() -> int:
    return int(trio.current_time() * 1_000)


def _cost(shares: Sequence[bytes]) -> int:
    """What a message takes in memory, in bytes, roughly."""
    return _MESSAGE_BYTES + _ITEM_BYTES * len(shares) + sum(map(len, shares))
