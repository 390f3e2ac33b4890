"""The sequencer, which makes one order of envelopes of committed report links (docs/fairness.md).

An envelope is *ready* when more than two thirds of the power have reported it and can help to open
it. It takes its place with the first committed block at which nothing else can claim to come before
it: an envelope that is not ready yet, but that all honest validators may have seen first, holds it
back for a while. Those that take their places together are put in order by `consensus.fair_order`.
They queue behind those of earlier blocks; as many from the head of the queue as `BATCH_ITEMS_MAX`
allows are the block's batch.

So a pair that all honest validators saw in one order is never reversed, but in a circle of
envelopes that were all seen at once, while liars have at most F: the largest part of the power
below a quarter. The earlier one must become ready in time: liars that do not report it can prevent
that if some honest validators are offline or cannot open it. The order is a function of committed
links alone; the leader only chooses which links come. Inside a circle the keys of the batch's
envelopes decide, too: they draw the validator whose report breaks ties, and nobody knows them
before all this is final.

The ids of sequenced envelopes take 115 to 145 bytes each, so 1.4 GB if all blocks are full. Their
table is rebuilt now and then, which at that size takes 2 GB and nearly a second.
"""

from collections import deque
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby

import msgspec
import numpy as np

from outcry.consensus.block import Block
from outcry.consensus.committee import Committee
from outcry.consensus.fair_order import (
    NOWHERE,
    Matrix,
    Standing,
    agreed,
    ballot,
    precedence,
    ranked_pairs,
)
from outcry.consensus.position import PendingEnvelope, QueuedCircle, ReportTally
from outcry.consensus.report import ReportLink
from outcry.primitives import codec
from outcry.primitives.hashing import digest

PENDING_HEIGHTS_MAX = 4_000  # an envelope without a quorum of reporters is forgotten after these
WAITING_PER_AUTHOR_ITEMS_MAX = 50_000  # envelopes that an author has reported and that are not
#                                        ready; of more its oldest do not count any longer
BATCH_ITEMS_MAX = 500  # more that are ready wait for the next block: a batch stays one IPLD block
ORDERED_ITEMS_MAX = 2_000  # compared with each other at once; more that are ready come after them
HELD_MS_MAX = 500  # block time; nothing waits longer for others, or keeps others waiting
SEQUENCED_HEIGHTS_MAX = 20_000  # a late report of an executed envelope is recognised this long
AGREED_ITEMS_MAX = 32  # of more, it is unlikely that most validators saw all in one order
_TIE_DOMAIN = "outcry/sequence-tie/1"
_ALONE = np.empty((0, 1), np.int64)  # the places of a single envelope: nobody compares them


@dataclass(frozen=True, slots=True)
class SequencerStatistics:
    pending: int
    remembered: int
    sequenced: int


class Circle(msgspec.Struct, frozen=True, eq=False, gc=False):
    """Envelopes that took their places together with the block at `height`.

    One, or several that precede each other in a ring: then `places` has a row for each validator,
    of the power in `powers`, and says where its report has each. `openers` are by envelope, as bit
    masks, who has said that it can help to open it.
    """

    height: int
    names: tuple[bytes, ...]
    openers: Sequence[int]
    places: Matrix
    powers: Sequence[int]


def final_order(
    circles: Iterable[Circle], keys: Mapping[bytes, bytes], network: bytes
) -> list[bytes]:
    """The envelopes of a batch in their final order.

    `keys` are those with which they were sealed, by id, as far as there is one: they draw whose
    report decides between pairs that are equally clear.
    Source: docs/fairness.md, The rule for places.
    """
    drawn = int.from_bytes(digest(_TIE_DOMAIN, network, codec.encode(sorted(keys.items()))))
    out: list[bytes] = []
    for circle in circles:
        if len(circle.names) == 1:
            out += circle.names
            continue
        before = precedence(circle.places, circle.powers)
        ranks = ballot(circle.places, circle.powers, drawn)
        out += [circle.names[item] for item in ranked_pairs(before - before.T, ranks)]
    return out


class _Reports(msgspec.Struct, gc=False):
    """What the reports say of an envelope, which came with the block at `height`.

    places   where each report has it, or `NOWHERE`
    openers  who has reported it and can help to open it, as a bit mask
    power    that of the openers
    lost     the power of those who have reported it and cannot help
    waits    whether it is not ready yet
    """

    height: int
    places: list[int]
    openers: int = 0
    power: int = 0
    lost: int = 0
    waits: bool = True

    def record(self, name: bytes) -> PendingEnvelope:
        places = [(author, place) for author, place in enumerate(self.places) if place != NOWHERE]
        return PendingEnvelope(name, self.height, places, self.openers, self.waits)

    @classmethod
    def restored(cls, record: PendingEnvelope, weights: Sequence[int]) -> "_Reports":
        reports = cls(record.height, [NOWHERE] * len(weights), record.openers, waits=record.waits)
        for author, place in record.places:
            reports.places[author] = place
            if record.openers >> author & 1:
                reports.power += weights[author]
            else:
                reports.lost += weights[author]
        return reports


class Sequencer:
    """The tally of committed reports. Equal on all validators after the same blocks."""

    def __init__(self, committee: Committee) -> None:
        self.start_epoch(committee)
        self._sequenced: set[bytes] = set()
        self._history: deque[tuple[int, tuple[bytes, ...]]] = deque()
        self._count = 0

    def is_sequenced(self, envelope: bytes) -> bool:
        """Whether a batch held this envelope (within `SEQUENCED_HEIGHTS_MAX`)."""
        return envelope in self._sequenced

    def are_sequenced(self, envelopes: Iterable[bytes]) -> bool:
        """Whether batches held all of these."""
        return self._sequenced.issuperset(envelopes)

    def reporters(self, envelopes: Iterable[bytes], ahead: Iterable[ReportLink]) -> set[int]:
        """The validators that reported any of these, in committed links or in those of `ahead`."""
        wanted = set(envelopes)
        known = {author for item in wanted for author in self._authors(item)}
        return known | {link.author for link in ahead if not wanted.isdisjoint(link.items)}

    def non_blank(self, items: Iterable[bytes], ahead: Iterable[ReportLink]) -> list[bytes]:
        """Those of `items` that an honest validator must hold if the links in `ahead` are, too.

        Non-blank: reported by more than a third of the power, so that at least one honest
        validator has it and will hand it out, whatever the liars reported.
        """
        authors = {item: set(self._authors(item)) for item in items if item not in self._sequenced}
        for link in ahead:
            for item in authors.keys() & link.items:
                authors[item].add(link.author)
        committee = self._committee
        powers = {item: sum(committee.weights[a] for a in found) for item, found in authors.items()}
        return [item for item, power in powers.items() if committee.has_honest(power)]

    def _authors(self, item: bytes) -> list[int]:
        """Whose committed reports have an envelope without a batch."""
        reports = self._pending.get(item)
        places = () if reports is None else reports.places
        return [author for author, place in enumerate(places) if place != NOWHERE]

    def commit(self, block: Block) -> tuple[Circle, ...]:
        """Count the links of a committed block; the batch that it makes executable, in order."""
        for link in block.links:
            self._count_link(link, block)
        if self._ready and self._queued < BATCH_ITEMS_MAX:
            self._order(block)
        batch: list[Circle] = []
        room = BATCH_ITEMS_MAX
        while self._queue and len(self._queue[0].names) <= room:
            batch.append(self._queue.popleft())
            room -= len(batch[-1].names)
        names = tuple(name for circle in batch for name in circle.names)
        self._queued -= len(names)
        for name in names:
            del self._pending[name]
        self._remember(block.height, names)
        self._forget_old(block.height)
        return tuple(batch)

    def start_epoch(self, committee: Committee) -> None:
        """Begin a new tally: the validators of the epoch report anew what has no place yet."""
        self._committee = committee
        self._close_from = committee.quorum - committee.fairness_bound
        self._pending: dict[bytes, _Reports] = {}  # in the order in which they came
        self._ready: dict[bytes, int] = {}  # since which block time
        self._close: dict[bytes, int] = {}  # likewise: may come before something that is ready
        self._queue: deque[Circle] = deque()
        self._queued = 0  # envelopes in the queue
        self._waiting: list[dict[bytes, None]] = [{} for _ in range(len(committee))]
        self._positions = [0] * len(committee)

    def remember(self, sequenced: Iterable[tuple[int, bytes]]) -> None:
        """Know (height, id) of envelopes that have their place from before, in ascending order;
        of the last `SEQUENCED_HEIGHTS_MAX` heights, all."""
        for height, group in groupby(sequenced, key=lambda item: item[0]):
            self._remember(height, tuple(name for _, name in group))

    def record(self) -> ReportTally:
        """Return the tally of this epoch."""
        return ReportTally(
            pending=[reports.record(name) for name, reports in self._pending.items()],
            ready=list(self._ready.items()),
            close=list(self._close.items()),
            queue=[
                QueuedCircle(item.height, [*item.names], [*item.openers], item.places.tolist())
                for item in self._queue
            ],
            lengths=list(self._positions),
        )

    def restore(self, tally: ReportTally) -> None:
        """Continue a recorded tally, right after `start_epoch`."""
        weights = self._committee.weights
        self._pending = {item.envelope: _Reports.restored(item, weights) for item in tally.pending}
        self._ready, self._close = dict(tally.ready), dict(tally.close)
        self._positions = list(tally.lengths)
        for item in tally.queue:
            places = np.array(item.places, np.int64) if item.places else _ALONE
            self._queue.append(Circle(item.height, (*item.names,), item.openers, places, weights))
            self._queued += len(item.names)
        waiting = (item for item in tally.pending if item.waits)
        for author, _, name in sorted(
            (*at, item.envelope) for item in waiting for at in item.places
        ):
            self._waiting[author][name] = None

    @property
    def has_backlog(self) -> bool:
        """Whether further blocks will execute something, also without further links."""
        return bool(self._queue or self._ready)

    @property
    def has_queue(self) -> bool:
        """Whether envelopes have their places, and wait because the last batch was full."""
        return bool(self._queue)

    def statistics(self) -> SequencerStatistics:
        return SequencerStatistics(len(self._pending), len(self._sequenced), self._count)

    def _count_link(self, link: ReportLink, block: Block) -> None:
        """Note the places of a link's items."""
        author, mark, weight = link.author, 1 << link.author, self._committee.weights[link.author]
        pending, waiting, shut = self._pending, self._waiting[author], frozenset(link.shut)
        first = self._positions[author]
        self._positions[author] = first + len(link.items)
        for place, item in enumerate(link.items, first):
            reports = pending.get(item)
            if reports is None:
                if item in self._sequenced:
                    continue
                reports = pending[item] = _Reports(block.height, [NOWHERE] * len(self._waiting))
            can_open = not shut or place - first not in shut
            if reports.places[author] == NOWHERE:
                reports.places[author] = place
                if reports.waits:
                    waiting[item] = None
            elif reports.openers & mark or not can_open:
                continue
            else:
                reports.lost -= weight  # it can help by now
            if can_open:
                reports.openers |= mark
                reports.power += weight
            else:
                reports.lost += weight
            if reports.waits and (reports.power >= self._close_from or reports.lost):
                self._sort(item, reports, block.time_ms)
        while len(waiting) > WAITING_PER_AUTHOR_ITEMS_MAX:
            self._take_back(author, next(iter(waiting)))

    def _take_back(self, author: int, item: bytes) -> None:
        """Count an envelope as if the author had not reported it.

        Invented ids, and envelopes that cannot be opened, keep out only what is older still.
        """
        reports, mark = self._pending[item], 1 << author
        del self._waiting[author][item]
        if reports.openers & mark:
            reports.power -= self._committee.weights[author]
        else:
            reports.lost -= self._committee.weights[author]
        reports.places[author] = NOWHERE
        reports.openers &= ~mark
        if not reports.power + reports.lost:
            self._drop(item)

    def _sort(self, item: bytes, reports: _Reports, time_ms: int) -> None:
        """Note whether an envelope that waits is ready, or may come before one that is."""
        committee = self._committee
        if committee.is_quorum(reports.power):
            reports.waits = False
            self._ready[item] = time_ms
            self._close.pop(item, None)
            self._stop_waiting(item)
        elif reports.lost > committee.total - committee.quorum:
            self._close.pop(item, None)  # it will never be ready, and keeps nobody waiting
        elif reports.power + reports.lost >= self._close_from:
            self._close.setdefault(item, time_ms)

    def _drop(self, item: bytes) -> None:
        """Forget an envelope that is not ready."""
        self._close.pop(item, None)
        del self._pending[item]
        self._stop_waiting(item)

    def _stop_waiting(self, item: bytes) -> None:
        for waiting in self._waiting:
            waiting.pop(item, None)

    def _order(self, block: Block) -> None:
        """Give places to what is ready and need not wait for anything."""
        since_ms = block.time_ms - HELD_MS_MAX
        close = [item for item, since in self._close.items() if since > since_ms]
        names, ready = [*self._ready, *close], len(self._ready)
        reports = [self._pending[name].places for name in names]
        if len(names) <= AGREED_ITEMS_MAX:
            sequence = agreed(reports, self._committee.weights)
            if sequence and max(sequence[:ready]) < ready:
                self._give_places(
                    block.height, [[item] for item in sequence[:ready]], names, _ALONE
                )
                return
        places = np.array(reports, np.int64).T
        if ready > ORDERED_ITEMS_MAX:
            # Stable: which of equal ones comes first depends on the processor otherwise.
            turns = places[:, :ready].argsort(axis=1, kind="stable")
            ranks = turns.argsort(axis=1, kind="stable").sum(axis=0)
            chosen = [*ranks.argsort(kind="stable").tolist(), *range(ready, len(names))]
            names, places = [names[item] for item in chosen], places[:, chosen]
        parts = self._choose(names, places, ready, since_ms)
        self._give_places(block.height, parts, names, places)

    def _choose(
        self, names: list[bytes], places: Matrix, ready: int, since_ms: int
    ) -> list[list[int]]:
        """The items that need not wait, or have waited since `since_ms`, by circles and in order.

        Of `names`, the first `ready` ones are ready. Those beyond `ORDERED_ITEMS_MAX` only delay
        others.
        """
        committee, bound = self._committee, self._committee.fairness_bound
        count = min(ready, ORDERED_ITEMS_MAX)
        left_out = ready - count
        if len(names) > ORDERED_ITEMS_MAX:
            # So many others: most come after all of these, and delay none.
            last = places[:, :count].max(axis=1, where=places[:, :count] != NOWHERE, initial=-1)
            seen = np.array(committee.weights) @ (places[:, count:] <= last[:, None])
            earlier = seen >= committee.quorum - bound
            left_out = int(earlier[:left_out].sum())
            places = places[:, np.append(np.ones(count, np.bool_), earlier)]
        standing = Standing(places, committee.weights, count, bound)
        others = np.arange(places.shape[1]) >= count
        taken = ~(standing.held(others) | others)
        if next(iter(self._ready.values())) <= since_ms:
            # They wait no longer for what may never be ready, but for what is and was left out.
            overdue = ~others
            overdue[:count] = [self._ready[name] <= since_ms for name in names[:count]]
            others[count + left_out :] = False
            taken |= overdue & ~standing.held(others)
            # Whatever an overdue item must not pass goes with it, or it would be overtaken.
            taken = standing.needed(taken if taken.any() else overdue)
        return standing.components(taken)

    def _give_places(
        self, height: int, parts: list[list[int]], names: list[bytes], places: Matrix
    ) -> None:
        """Let circles of `names` leave the ready ones, for the end of the queue."""
        powers, name_of = self._committee.weights, names.__getitem__
        for part in parts:
            members, openers = tuple(map(name_of, part)), []
            for name in members:
                del self._ready[name]
                openers.append(self._pending[name].openers)
            seen = places[:, part] if len(part) > 1 else _ALONE
            self._queue.append(Circle(height, members, openers, seen, powers))
            self._queued += len(part)

    def _remember(self, height: int, batch: tuple[bytes, ...]) -> None:
        if batch:
            self._sequenced.update(batch)
            self._history.append((height, batch))
            self._count += len(batch)

    def _forget_old(self, height: int) -> None:
        """Keep memory bounded by heights alone, so that all validators forget alike."""
        while self._history and self._history[0][0] < height - SEQUENCED_HEIGHTS_MAX:
            self._sequenced.difference_update(self._history.popleft()[1])
        while self._pending:
            item, reports = next(iter(self._pending.items()))
            is_young = reports.height >= height - PENDING_HEIGHTS_MAX
            if is_young or not reports.waits:  # those that are ready leave soon
                return
            self._drop(item)
