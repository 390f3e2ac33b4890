"""A batch as an IPLD block: the envelopes that one committed block made executable, in order.

    [domain, network, height, block link, previous batch link or null, root, [envelope, ...],
     [proof, ...], [[name, proof], ...], pauses]

Walking from the newest batch over `previous` and `block` reaches everything that ever was
executed; `root` is the state root after the batch. Each envelope has a proof: with it anybody can
read one that was sealed, or see that it is void. It is empty for an open one, and for one that was
sealed to the wrong validators. A void one may have several proofs: batches of one height can differ
in that, and so in their CIDs, but never in what they execute.
The seeds that are opened with the batch follow, by name. `pauses` is there only if the block failed
without them (`exchange.recovery`).
"""

from contextlib import suppress
from dataclasses import dataclass
from itertools import chain

from outcry.exchange import envelope_id
from outcry.exchange.types.pauses import Pause
from outcry.primitives import codec
from outcry.primitives.codec import Malformed
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.dagcbor import Link
from outcry.primitives.sealing import KEY_BYTES

BATCH_BYTES_MAX = 12 << 20  # 500 of the largest envelopes fit with any proofs; larger: E002
_DOMAIN = "outcry/batch/3"
_FIELDS = 9


@dataclass(frozen=True, slots=True)
class Batch:
    height: int
    block: bytes
    previous: bytes | None
    root: bytes
    envelopes: tuple[bytes, ...]
    proofs: tuple[bytes, ...]
    seeds: tuple[tuple[bytes, bytes], ...] = ()
    pauses: tuple[Pause, ...] = ()

    def encode(self, network: bytes) -> bytes:
        previous = None if self.previous is None else Link(self.previous)
        return dagcbor.encode(
            [
                _DOMAIN,
                network,
                self.height,
                Link(self.block),
                previous,
                self.root,
                list(self.envelopes),
                list(self.proofs),
                [list(pair) for pair in self.seeds],
                *([codec.encode(self.pauses)] if self.pauses else []),
            ]
        )

    def cid(self, network: bytes) -> bytes:
        return cid_of(self.encode(network))

    def keys(self, network: bytes) -> dict[bytes, bytes]:
        """The keys with which all that was sealed, by name; right if the proofs are."""
        proofs = self.proofs_by_name(network)
        return {name: proof for name, proof in proofs.items() if len(proof) == KEY_BYTES}

    def proofs_by_name(self, network: bytes) -> dict[bytes, bytes]:
        """Those of all that was sealed."""
        named = zip(self.envelopes, self.proofs, strict=True)
        return {envelope_id(wire, network): proof for wire, proof in named if proof} | dict(
            self.seeds
        )


class NotABatch(RemoteFault, code="E406"):
    """A block's batch of orders is malformed, or from another network."""

    advice = "no action is needed. If you replay an archive, export it again"


def decode_batch(data: bytes, network: bytes) -> Batch:
    """Decode a batch of this network. Errors: `NotDagCbor`, `Oversized`, `NotABatch`."""
    value = dagcbor.decode(data, bytes_max=BATCH_BYTES_MAX)
    if not isinstance(value, list) or len(value) < _FIELDS or value[:2] != [_DOMAIN, network]:
        raise NotABatch("it is not a batch of this network")
    _, _, height, block, previous, root, envelopes, proofs, seeds, *pauses = value
    shaped = (
        type(height) is int
        and isinstance(block, Link)
        and (previous is None or isinstance(previous, Link))
        and isinstance(root, bytes)
        and isinstance(envelopes, list)
        and isinstance(proofs, list)
        and isinstance(seeds, list)
        and all(isinstance(pair, list) and len(pair) == len(("name", "proof")) for pair in seeds)
        and len(envelopes) == len(proofs)
        and all(isinstance(item, bytes) for item in (*envelopes, *proofs, *chain(*seeds)))
    )
    if not shaped:
        raise NotABatch("a field of the batch is malformed")
    return Batch(
        height,
        block.cid,
        None if previous is None else previous.cid,
        root,
        tuple(envelopes),
        tuple(proofs),
        tuple((name, proof) for name, proof in seeds),
        _pauses(*pauses) if pauses else (),
    )


def _pauses(data: object, *more: object) -> tuple[Pause, ...]:
    """The last field of a batch that has one for pauses. Errors: `NotABatch`."""
    if isinstance(data, bytes) and not more:
        with suppress(Malformed):
            if pauses := codec.decode(list[Pause], data, bytes_max=BATCH_BYTES_MAX):
                return tuple(pauses)
    raise NotABatch("the pauses of the batch are malformed")
