"""The rules by which a stopped validator signs a joint restart and begins it, without I/O.

    plan = RestartPlan(recovered, journal, at_hand, epoch_ms, rollup_height)
    point, epoch = plan.best, plan.first_epoch(plan.best, now_ms)
    restart, entries = plan.sign(key, point.cid, point.height, epoch, now_ms)
    restart, entries = plan.begin(restarts_of_all)

The entries have to be durable before a signature leaves, and before the node starts. Blocks come
only from this node's own storage, where the replica has put them after its checks. Other operators
add nothing but signatures.

Source: docs/internals/consensus.md, Joint restart.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import takewhile
from typing import Final

from msgspec.structs import replace

from outcry.consensus.block import Block, decode_block
from outcry.consensus.certificate import QuorumCertificate, genesis_certificate
from outcry.consensus.committee import Committee, Signer
from outcry.consensus.effects import Entry, Finalized, certified_entry, handover_entry
from outcry.consensus.faults import (
    BadRestart,
    BadVoteSignature,
    RestartBelowOwnBlock,
    RestartBelowRollup,
    RestartBlockUnknown,
    RestartEpochUnsafe,
    RestartKeyUnknown,
)
from outcry.consensus.replica.replica import Replica
from outcry.consensus.replica.safety import (
    SAFETY_BYTES_MAX,
    SAFETY_KEY,
    SAFETY_KIND,
    Safety,
    SafetyState,
)
from outcry.consensus.replica.state import BLOCK_KIND, Journal
from outcry.consensus.restart import (
    EPOCHS_AHEAD_MIN,
    RESTART_DOMAIN,
    Restart,
    RestartSignature,
    check_restart,
    signed_power,
)
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import to_text

SKIPPED_AHEAD_MS_MAX: Final = 48 * 3_600_000  # an epoch that is due later is refused with E359


@dataclass(frozen=True, slots=True)
class RestartPoint:
    """A certified block on which an epoch could begin.

    `batch` are the envelopes that it makes executable, unless it was executed here already.
    `sets` are the validators of its epoch, and those that follow them.
    """

    cid: bytes
    height: int
    time_ms: int
    batch: tuple[bytes, ...]
    sets: tuple[Committee, Committee]

    @property
    def epoch(self) -> int:
        """The epoch of the block."""
        return self.sets[0].epoch


class RestartPlan:
    """What one stopped node knows of the chain, and which restarts it accepts.

    `points` are its newest executed block and the certified ones above it. `best` is the highest
    of them up to which it has all envelopes. `certified_height` is that of the highest certified
    block that its journal names, even if blocks below it are missing.
    """

    def __init__(
        self,
        recovered: Callable[[], Replica],
        journal: Journal,
        at_hand: Callable[[bytes], bool],
        epoch_ms: int,
        rollup_height: int,
    ) -> None:
        """`recovered` makes a replica without a key that has replayed the executed blocks.
        `rollup_height` is the height of the vault's last rollup block.

        Errors: `RestartBlockUnknown` if the node has no block, `JournalContradiction`.
        """
        self._epoch_ms = epoch_ms
        self._rollup_height = rollup_height
        self.points, self._high_qc = _points(recovered, journal)
        if not self.points:
            raise RestartBlockUnknown("this node has no certified block")
        complete = takewhile(lambda point: all(map(at_hand, point.batch)), self.points[1:])
        self.best = [self.points[0], *complete][-1]
        network = self.best.sets[0].network
        blocks = [decode_block(wire, network) for wire in journal.get(BLOCK_KIND, {}).values()]
        blocks, top = [block for block in blocks if block.end is None], self.points[-1]
        self.certified_height = max([top.height, *(block.height - 1 for block in blocks)])
        self._children = [_child(top, block) for block in blocks if block.parent == top.cid]
        kept = journal.get(SAFETY_KIND, {}).get(SAFETY_KEY)
        self._safety = (
            None if kept is None else codec.decode(SafetyState, kept, bytes_max=SAFETY_BYTES_MAX)
        )

    def first_epoch(self, point: RestartPoint, until_ms: int) -> int:
        """The first epoch that neither the network nor this journal can reach before `until_ms`.

        The next epoch begins no sooner than with the block, and none is shorter than its sets say.
        """
        epoch_ms = min(committee.epoch_ms(self._epoch_ms) for committee in point.sets)
        passed = max(0, until_ms - point.time_ms) // epoch_ms
        return max(point.epoch + EPOCHS_AHEAD_MIN + passed, self._journal_epoch + 1)

    @property
    def _journal_epoch(self) -> int:
        return 0 if self._safety is None else self._safety.epoch

    def check_height(self, height: int) -> None:
        """Check that this validator may give up all blocks above `height`.

        Errors: `RestartBelowRollup`, `RestartBelowOwnBlock`.
        """
        self._check_rollup(height)
        if height < self.best.height:
            raise RestartBelowOwnBlock(
                f"this node has the certified block {self.best.height}, which is above {height}"
            )

    def _check_rollup(self, height: int) -> None:
        if height < self._rollup_height:
            raise RestartBelowRollup(
                f"block {height} is below block {self._rollup_height}, whose balances and "
                "withdrawals the vault has accepted"
            )

    def point(self, height: int, cid: bytes | None = None) -> RestartPoint:
        """The block of this height, which must have `cid` if that is given.

        With a CID it may be a valid child of the highest certified block: the node that has
        executed it may have lost its certificate with its journal.
        Errors: `RestartBlockUnknown`.
        """
        for point in self.points if cid is None else (*self.points, *self._children):
            if point.height == height and cid in (None, point.cid):
                return point
        raise RestartBlockUnknown(
            f"this node has no such block at height {height}: its highest certified one is "
            f"{to_text(self.points[-1].cid)} at height {self.points[-1].height}"
        )

    def check_signing(self, key: bytes, cid: bytes, height: int, begins: int, now_ms: int) -> None:
        """Check that the validator with this consensus key may sign a restart.

        Errors: those of `check_height` and `point`, `RestartKeyUnknown`, `RestartEpochUnsafe`.
        """
        self.check_height(height)
        point = self.point(height, cid)
        if all(committee.place_of(key) is None for committee in point.sets):
            raise RestartKeyUnknown(f"this key is in no set of epoch {point.epoch} or the next one")
        if not self._has_signed(cid, begins):
            self._check_epoch(point, begins, now_ms)

    def sign(
        self, key: Signer, cid: bytes, height: int, begins: int, now_ms: int
    ) -> tuple[Restart, list[Entry]]:
        """Sign that epoch `begins` starts on a block; the restart, and the journal's new entries.

        With these the validator signs nothing in any earlier epoch. The same restart can be signed
        again at any time, and has no entries then.
        Errors: those of `check_signing` and of `Signer.sign_as`.
        """
        self.check_signing(key.public, cid, height, begins, now_ms)
        committee = self.point(height, cid).sets[0]
        restart = Restart(committee.epoch, cid, None, height, begins, [])
        signature = key.sign_as(RESTART_DOMAIN, committee.network, restart.body())
        restart = replace(restart, signatures=[RestartSignature(key.public, signature)])
        if self._has_signed(cid, begins):
            return restart, []
        state = SafetyState(begins, 0, 0, None, None, genesis_certificate(begins, cid), None)
        return restart, [Safety(state).entry(), certified_entry(self._high_qc)]

    def _has_signed(self, cid: bytes, begins: int) -> bool:
        return self._safety is not None and self._safety.high_qc == genesis_certificate(begins, cid)

    def _check_epoch(self, point: RestartPoint, begins: int, now_ms: int) -> None:
        """Raise `RestartEpochUnsafe` if the restart epoch is too early or too far ahead."""
        first = self.first_epoch(point, now_ms)
        last = self.first_epoch(point, now_ms + SKIPPED_AHEAD_MS_MAX)
        if begins < first:
            raise RestartEpochUnsafe(
                f"this validator may have signed in epochs up to {first - 1}, so epoch {begins} "
                "is too early"
            )
        if begins > last:
            raise RestartEpochUnsafe(
                f"epoch {begins} is too far ahead: by this machine's clock the limit is {last}"
            )

    def check_signed(self, restart: Restart) -> None:
        """Check what other operators have signed, whatever power they have.

        Errors: `RestartBelowRollup`, `RestartBelowOwnBlock`, `RestartBlockUnknown`, `BadRestart`.
        """
        self._check_rollup(restart.height)
        if restart.height < self.points[0].height:
            raise RestartBelowOwnBlock(
                f"this node has executed block {self.points[0].height}, which is above "
                f"{restart.height}"
            )
        try:
            powers = [signed_power(restart, item) for item in self._point_of(restart).sets]
        except BadVoteSignature:
            raise BadRestart("a signature is forged, damaged or for another network") from None
        if not any(powers):
            raise BadRestart("no validator of this network has signed it")

    def _point_of(self, restart: Restart) -> RestartPoint:
        return self.point(restart.height, restart.end)

    def begin(self, restarts: Sequence[Restart]) -> tuple[Restart, list[Entry]]:
        """Put signatures together; the certificate, and the journal's new entries.

        With these the validator starts in the new epoch.
        Errors: those of `check_signed` and `check_restart`, `RestartEpochUnsafe`.
        """
        if len({restart.body() for restart in restarts}) != 1:
            raise BadRestart("the signatures are for different blocks or epochs")
        for restart in restarts:
            self.check_signed(restart)
        sets = self._point_of(restarts[0]).sets
        signers = {item.keys[place] for item in sets for place in item.members}
        signed = {item.key: item for restart in restarts for item in restart.signatures}
        found = replace(restarts[0], signatures=[signed[k] for k in sorted(signers & set(signed))])
        check_restart(found, found.end, found.begins, sets)
        if found.begins < self._journal_epoch:
            raise RestartEpochUnsafe(
                f"this validator's journal is in epoch {self._journal_epoch}, after {found.begins}"
            )
        return found, [handover_entry(found.begins, codec.encode(found))]


def _child(parent: RestartPoint, block: Block) -> RestartPoint:
    """The point of a valid block on `parent`, without its batch."""
    own, following = parent.sets
    if block.epoch > own.epoch:
        own = following.staying(block.epoch)
        following = own.next()
    if block.change is not None:
        following = own.next(block.change.following())
    return RestartPoint(block.cid, block.height, block.time_ms, (), (own, following))


def _points(
    recovered: Callable[[], Replica], journal: Journal
) -> tuple[list[RestartPoint], QuorumCertificate]:
    """The newest executed block and the certified ones above it, and the highest certificate."""
    ahead, replica = recovered(), recovered()
    network = replica.committee.network
    wires = [item.block.wire for item in ahead.resume(journal, 0) if isinstance(item, Finalized)]
    certified, high_qc = ahead.tail(ahead.height)

    def tip(batch: tuple[bytes, ...]) -> RestartPoint:
        cid, time_ms, sets = replica.restart_point()
        return RestartPoint(cid, replica.height, time_ms, batch, sets)

    points = [tip(())] if replica.height else []
    for wire in (*wires, *certified):
        if decode_block(wire, network).end is None:  # else it only proves that an epoch is over
            points.append(tip(replica.replay(wire).batch))
    return points, high_qc
