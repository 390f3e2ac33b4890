"""Why an envelope has its place in the order, computed again from public data.

    chain = Chain(genesis, heights=[12], names=[first, second])
    for height in chain.read(Path("chain.car")):    # until all of these are final
        ...
    chain.sequence(12)                  # the envelopes of block 12, in order
    chain.compare(first, second)        # which validators saw which first, and what decided

No node is trusted: the blocks are followed from the genesis by hash and certificate, and the order
follows from the report links in them.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

from outcry.consensus import Block, Circle, Finalized, LightChain, decode_block
from outcry.exchange import SealedEnvelope, judge
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.audit.faults import CheckFailed
from outcry.node.audit.replay import check_order, read_archive
from outcry.node.execution.batch import Batch
from outcry.node.execution.contents import sealed_in, verified_openings
from outcry.node.genesis.document import agreement
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.validators.beacon import Seed, Seeds
from outcry.primitives.faults import RemoteFault
from outcry.primitives.sealing import BadOpening
from outcry.storage import ArchiveReader

BLOCKS_AT_ONCE = 64  # taken together; so many are read in vain at most


@dataclass(frozen=True)
class PlacedEnvelope:
    """One envelope of a batch: its place there, who sent it, and how many precede each other in a
    ring with it (1: none). `id` and `account` are hex digits after 0x."""

    id: str
    height: int
    position: int
    account: str
    is_sealed: bool
    circle: int


@dataclass(frozen=True, order=True)
class Sighting:
    """Where a validator's report of an epoch has an envelope: the link's sequence, and the place
    in there. Earlier ones are less."""

    epoch: int
    sequence: int
    place: int
    time_ms: int


@dataclass(frozen=True)
class Comparison:
    """The reason why `first` preceded `second`; by validator's place, where its report has each."""

    first: PlacedEnvelope
    second: PlacedEnvelope
    sightings: dict[int, tuple[Sighting | None, Sighting | None]]
    reason: str


def heights_in(archive: Path, network: bytes) -> tuple[int, int]:
    """The first and the last height in an archive; what is between is not decoded.

    Errors: `CheckFailed`, those of `storage.archive` and of `decode_block`.
    """
    first = next((it for it in read_archive(archive, network) if isinstance(it, Block)), None)
    with ArchiveReader.open(archive) as reader:
        newest = next((data for cid, data in reader if cid == reader.root), b"")
    if first is None:
        raise CheckFailed(
            f"{archive} contains no blocks; export the blocks again, from another node"
        )
    return first.height, decode_block(newest, network).height


def not_placed(name: bytes, height: int) -> CheckFailed:
    """That no block up to `height` has an envelope, and what may have become of it."""
    return CheckFailed(
        f"no block up to {height} contains envelope 0x{name.hex()}: it may still be waiting, have "
        "expired, or never have been sent; if you have its receipt, see whether it was held back "
        "with: outcry verify-order --receipt FILE"
    )


class Chain:
    """The chain from its genesis, as far as it was read.

    The epochs with the blocks at `heights` and the envelopes `names` are kept, beside the newest.
    """

    def __init__(
        self,
        genesis: NetworkGenesis,
        *,
        heights: Collection[int] = (),
        names: Collection[bytes] = (),
    ) -> None:
        self.height = 0
        """The newest block that is final by what was read."""
        self._genesis = genesis
        self._heights, self._names = set(heights), set(names)
        first = agreement(genesis)
        self._light = LightChain(first.committee, first.cid)
        self._read = 0
        self._seeds = Seeds(genesis.network_id(), genesis.epoch_ms)
        set_ = first.committee.set
        self._sets = {} if set_ is None else {set_.epoch: set_}
        self._epoch = first.committee.epoch
        self._commits: dict[int, Finalized] = {}
        self._due: dict[int, tuple[Seed, ...]] = {}
        self._batches: dict[bytes, Batch] = {}
        self._places: dict[bytes, int] = {}

    @property
    def is_complete(self) -> bool:
        """Whether all that was asked for is final, so that nothing more need be read."""
        return self.height >= max(self._heights, default=0) and self._names <= self._places.keys()

    def read(self, archive: Path) -> Iterator[int]:
        """Read on in the next archive until it ends or all is there; `height` every now and then.

        Errors: `CheckFailed`, those of `storage.archive`.
        """
        blocks: list[Block] = []
        for item in read_archive(archive, self._genesis.network_id()):
            if isinstance(item, Batch):
                self._batches[item.block] = item
            elif item.height > self._read:  # else an archive before this one had it, too
                blocks.append(item)
            if len(blocks) == BLOCKS_AT_ONCE:
                self._take(blocks)
                yield self.height
                if self.is_complete:
                    return
                blocks = []
        self._take(blocks)
        yield self.height

    def sequence(self, height: int) -> list[PlacedEnvelope]:
        """The envelopes of a block in order. Errors: `CheckFailed`."""
        commit = self._commits.get(height)
        batch = None if commit is None else self._batches.get(commit.block.cid)
        if commit is None or batch is None:
            raise CheckFailed(
                f"block {height} is not final yet, only {self.height}; repeat the command when two "
                "more blocks have followed"
            )
        network = self._genesis.network_id()
        verdicts = [judge(wire, self._genesis.domain()) for wire in batch.envelopes]
        epoch = commit.block.epoch
        groups = Groups(self._sets[item] for item in (epoch - 1, epoch) if item in self._sets)
        try:
            locked = sealed_in(verdicts, self._due[height])
            verified_openings(batch.proofs_by_name(network), locked, epoch, groups)
        except BadOpening as fault:
            raise CheckFailed(
                f"block {height} does not open its sealed envelopes: {fault}"
            ) from None
        check_order(commit, batch, network)
        sizes = {name: len(item.names) for item in commit.circles for name in item.names}
        out = []
        for position, verdict in enumerate(verdicts):
            held = getattr(verdict, "transaction", None)
            account = "" if held is None else "0x" + held.account.hex()
            sealed = isinstance(held, SealedEnvelope)
            name = "0x" + verdict.id.hex()
            out.append(PlacedEnvelope(name, height, position, account, sealed, sizes[verdict.id]))
        return out

    def find(self, name: bytes) -> PlacedEnvelope | None:
        """One of the envelopes that were asked for; None when no block that was read has it."""
        height = self._places.get(name)
        if height is None:
            return None
        return next(item for item in self.sequence(height) if item.id == "0x" + name.hex())

    def compare(self, one: bytes, other: bytes) -> Comparison:
        """The reason for the order of two envelopes that were asked for. Errors: `CheckFailed`."""
        found = [self.find(name) for name in (one, other)]
        if found[0] is None or found[1] is None:
            raise not_placed(one if found[0] is None else other, self.height)
        first, second = sorted((found[0], found[1]), key=lambda item: (item.height, item.position))
        names = [bytes.fromhex(item.id[2:]) for item in (first, second)]
        seen = [self._sightings(name) for name in names]
        places = sorted(seen[0].keys() | seen[1].keys())
        sightings = {place: (seen[0].get(place), seen[1].get(place)) for place in places}
        return Comparison(first, second, sightings, self._reason(*names))

    def _take(self, blocks: list[Block]) -> None:
        try:
            commits = self._light.take(blocks)
        except RemoteFault as fault:
            raise CheckFailed(f"the chain is not certified: {fault.sentence}") from None
        self._read = blocks[-1].height if blocks else self._read
        for commit in commits:
            self._keep(commit)

    def _keep(self, commit: Finalized) -> None:
        """Note what the next final block says."""
        block = commit.block
        if block.epoch != self._epoch:
            self._begin_epoch(block.epoch)
        if block.change is not None:
            self._sets[block.epoch + 1] = block.change.following()
        self.height = block.height
        self._commits[block.height] = commit
        self._due[block.height] = self._seeds.see(block)
        self._places |= dict.fromkeys(self._names.intersection(commit.batch), block.height)

    def _begin_epoch(self, epoch: int) -> None:
        """Forget the one before, unless something in it was asked for."""
        if self._epoch in self._sets:
            # A joint restart skips epochs: they have no set, and the next one decides after them.
            found = self._sets.pop(self._epoch + 1, self._sets[self._epoch])
            self._sets[epoch] = found if found.epoch == epoch else found.succeeded(epoch)
        wanted = {*self._heights, *self._places.values()}
        over = [item for item, commit in self._commits.items() if commit.block.epoch == self._epoch]
        if wanted.isdisjoint(over):
            for height in over:
                del self._due[height]
                self._batches.pop(self._commits.pop(height).block.cid, None)
        self._epoch = epoch

    def _circle(self, name: bytes) -> Circle:
        """Those with which an envelope took its place."""
        circles = self._commits[self._places[name]].circles
        return next(circle for circle in circles if name in circle.names)

    def _reason(self, first: bytes, second: bytes) -> str:
        one, other = self._circle(first), self._circle(second)
        if one.height != other.height:
            return (
                f"the first got its place with block {one.height}, when the second was not ready "
                f"or had to wait; the second got its place with block {other.height}"
            )
        if one is not other:
            return (
                f"both got their places with block {one.height}, and validators with more power "
                "saw the first one earlier"
            )
        return (
            f"both are in a circle of {len(one.names)} envelopes, each seen before the next; there "
            "the clearest pairs decide, and between equal ones the keys with which the batch was "
            "sealed"
        )

    def _sightings(self, name: bytes) -> dict[int, Sighting]:
        """Where the reports have an envelope, in the epoch in which it took its place."""
        epoch = self._commits[self._places[name]].block.epoch
        out: dict[int, Sighting] = {}
        for commit in self._commits.values():
            for link in commit.block.links if commit.block.epoch == epoch else ():
                if name in link.items:
                    place = link.items.index(name)
                    out.setdefault(link.author, Sighting(epoch, link.sequence, place, link.time_ms))
        return out
