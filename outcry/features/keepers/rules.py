"""Which attesters keep which leased files, and the challenges by which they show that.

The keys of leases lie on a circle. Each attester that can be dialled has an *arc* there, which
begins at a random point and is in proportion to its stake. So no block loops over the keepers of
all leases, and a change of stakes moves only the files at the ends of arcs.

These copies come in addition to the voters', because no block shows whether an attester serves what
it keeps. See docs/internals/elections.md.
"""

from collections import defaultdict
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.features.keepers.types import ShowPiece
from outcry.features.leases.rules import LeasedFile, Leases
from outcry.features.staking.rules.checks import ANSWER_EPOCH_PARTS, Checks
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.checks import AnswerRefused
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.pieces import count_pieces, is_piece
from outcry.primitives.sections import Form

CHALLENGED_FILES_MAX: Final = 64  # in an epoch; each of their keepers sends up to 5 kB
POINT_BYTES: Final = 6
CIRCLE: Final = 1 << 8 * POINT_BYTES
SECTORS: Final = 256  # the first byte of a key names the one whose arcs are searched

_START: Final = "outcry/keeper-arc/1"
_PICK: Final = "outcry/keeper-challenge/1"


class Arc(Record):
    """The `length` points of the circle from `start` on."""

    start: Unsigned = 0
    length: Unsigned = 0

    def covers(self, key: bytes) -> bool:
        """Whether the lease with this key lies on the arc. One without a key lies nowhere."""
        return bool(key) and (_point(key) - self.start) % CIRCLE < self.length


NO_ARC: Final = Arc()


class KeepersRecord(Record):
    """The stored `Keepers`. Leases up to the number `keyed` had their keys at the last draw."""

    arcs: list[tuple[Bytes20, Arc]]
    keyed: Unsigned
    deadline_ms: Unsigned
    challenges: list[tuple[Unsigned, Unsigned, list[tuple[Bytes20, Unsigned]]]]


class Keepers(StakedFeature):
    """The `arcs` by operator, and the pieces that are `awaited`, by lease and operator.

    `missed` are those that failed the newest challenges. It is only for logs, and is not stored.
    """

    actions = (ShowPiece,)
    coupled = (ShowPiece,)
    needs = ("stakes", "epochs", "leases", "checks")
    form = Form("keepers", 1, KeepersRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._staking, self._checks = context.the(Staking), context.the(Checks)
        self._leases = context.the(Leases)
        self._keyed = self.deadline_ms = 0
        self._asked: dict[int, int] = {}  # how many attesters, by lease
        self.awaited: dict[int, dict[bytes, int]] = {}
        self.missed: set[bytes] = set()
        self._set_arcs({})

    def of(self, key: bytes) -> list[Registrant]:
        """The attesters that keep the lease with this key, and have passed their last check."""
        near = self._sectors.get(key[0], ()) if key else ()
        found = (self._staking.registry.get(one) for one in near if self.arcs[one].covers(key))
        return [one for one in found if one and self._checks.merit(one.operator).quality]

    def begin_epoch(self, _epoch: EpochInput) -> None:
        """Drop challenges whose epoch has ended before their deadline."""
        self._asked, self.awaited = {}, {}

    def on_pauses_changed(self) -> None:
        """Drop the challenges that a pause keeps attesters from answering."""
        if self in self.context.the(Pauses).features:
            self._asked, self.awaited = {}, {}

    def on_beacon(self, beacon: bytes) -> None:
        """Fit the arcs to the stakes, and ask for files that were on them an epoch ago, too."""
        before = self.arcs
        self._set_arcs(self._draw_arcs(beacon))
        self._asked, self.awaited, self.missed = {}, {}, set()
        self.deadline_ms = self.context.time_ms + self._checks.epoch_ms // ANSWER_EPOCH_PARTS
        for lease in self._pick(beacon):
            pieces = {
                one.operator: self._piece(beacon, lease, one.operator)
                for one in self.of(lease.key)
                if before.get(one.operator, NO_ARC).covers(lease.key)
            }
            if pieces:
                self._asked[lease.number], self.awaited[lease.number] = len(pieces), pieces
        self._keyed = self._leases.keyed

    def _draw_arcs(self, beacon: bytes) -> dict[bytes, Arc]:
        """Arcs that would cover the circle `copies` times if voters had theirs, too."""
        staking, copies, arcs = self._staking, self._leases.rules.copies, {}
        stakes = {
            one: staking.stake_of(one) + one.delegated
            for one in staking.registry.all()
            if one.last_epoch == staking.epoch or (one.node.address and not one.leaving)
        }
        total = max(1, sum(stakes.values()))
        for one, stake in stakes.items():
            if one.last_epoch != staking.epoch:
                start = self._start(beacon, one.operator)
                arcs[one.operator] = Arc(start, min(CIRCLE, CIRCLE * copies * stake // total))
        return arcs

    def _start(self, beacon: bytes, operator: bytes) -> int:
        """Where an arc begins. It stays there, and no operator can choose the point."""
        if operator in self.arcs:
            return self.arcs[operator].start
        return _point(digest(_START, self.context.network, beacon, operator))

    def _set_arcs(self, arcs: dict[bytes, Arc]) -> None:
        self.arcs: dict[bytes, Arc] = arcs
        self._sectors: dict[int, list[bytes]] = defaultdict(list)
        width = CIRCLE // SECTORS
        for operator, arc in arcs.items():
            sectors = range(arc.start // width, (arc.start + arc.length) // width + 1)
            for sector in sectors[:SECTORS]:
                self._sectors[sector % SECTORS].append(operator)

    def _pick(self, beacon: bytes) -> list[LeasedFile]:
        """The files to ask for. Attesters cannot decline one, so a voter's decline excuses them."""
        leases, turns = self._leases, range(min(CHALLENGED_FILES_MAX, len(self.arcs)))
        if not turns or not len(leases):
            return []
        draws = [digest(_PICK, self.context.network, beacon, bytes([turn])) for turn in turns]
        settled = (one for one in leases.pick(draws) if one.number <= self._keyed)
        return [one for one in settled if not leases.decliners(one.number)]

    def _piece(self, beacon: bytes, lease: LeasedFile, operator: bytes) -> int:
        draw = digest(_PICK, self.context.network, beacon, lease.key, operator)
        return _point(draw) % count_pieces(lease.size)

    def act(self, request: ActionContext) -> None:
        """Take the piece that an attester shows.

        From: the account of the validator's node, or its operator.
        Checks: the piece is awaited, the deadline, the proof.
        Errors: `AnswerRefused`.
        """
        action = request.action
        assert isinstance(action, ShowPiece)
        self._checks.check_sender(request, action.operator)
        index = self.awaited.get(action.lease, {}).get(action.operator)
        lease = self._leases.by_number.get(action.lease)
        if index is None or lease is None or self.context.time_ms > self.deadline_ms:
            raise AnswerRefused(f"the validator is not asked for this file; {AnswerRefused.advice}")
        if not is_piece(lease.pieces, lease.size, index, action.piece, action.proof):
            raise AnswerRefused(f"the piece is wrong; {AnswerRefused.advice}")
        del self.awaited[action.lease][action.operator]

    def due_ms(self) -> int:
        return self.deadline_ms + 1 if self.awaited else NEVER

    def end_block(self) -> None:
        """After the deadline, count a missed check for each attester that owes a piece.

        A file counts only if most have shown it, since it may never have been uploaded. Shown
        pieces add no passed check, or they would pay an attester that executes nothing.
        """
        if not self.awaited or self.context.time_ms <= self.deadline_ms:
            return
        for number, owing in self.awaited.items():
            if number in self._leases.by_number and 2 * len(owing) < self._asked[number]:
                self.missed.update(owing)
        for operator in sorted(self.missed):
            self._checks.count(operator, is_passed=False)
        self._asked, self.awaited = {}, {}

    def record(self) -> KeepersRecord:
        challenges = [
            (number, self._asked[number], list(owing.items()))
            for number, owing in self.awaited.items()
        ]
        return KeepersRecord(list(self.arcs.items()), self._keyed, self.deadline_ms, challenges)

    def restore(self, record: KeepersRecord) -> None:
        self._set_arcs(dict(record.arcs))
        self._keyed, self.deadline_ms = record.keyed, record.deadline_ms
        for number, asked, owing in record.challenges:
            self._asked[number], self.awaited[number] = asked, dict(owing)


def _point(draw: bytes) -> int:
    return int.from_bytes(draw[:POINT_BYTES], "big")
