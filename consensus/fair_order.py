"""Fair ordering: one order from many reports: what nearly everybody saw first comes first.

Source: docs/fairness.md, The rule for places.

    standing = Standing(places, powers, ready, bound)
    held = standing.held(others)                 # ready items that may have to come after others
    parts = standing.components(~held)           # the rest, in order; most parts hold one item
    before = precedence(places, powers)          # of the items of one part
    order = ranked_pairs(before - before.T, ranks)

Pure functions over numpy matrices. Items are numbered from 0, powers and places are integers.

Reports mix up only what arrived at about the same time. So items are compared pair by pair within
*windows* of a common sequence, and beyond these no comparison is needed: the work grows with the
number of items, not with its square.

Ranked pairs (Tideman 1987): all pairs are locked in, the clearest first, unless that would
contradict what is locked. So a pair is reversed only inside a *component*: items that precede each
other in a circle (Condorcet), where no order could please every majority. Copies of an item
neither help nor harm it, which is why this rule decides inside components, and no count of points.

Themis, from which the rule derives, gives places to envelopes that few validators have reported,
and completes their order later. With five validators, one of them dishonest, an envelope that only
one honest validator has received can therefore be overtaken there.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TypeVar

import numpy as np
from numpy.typing import NDArray

NOWHERE = 2**62  # the place of an item that a report does not hold yet
RANKED_ITEMS_MAX = 64  # a larger component is cut into parts first: a pair costs time
WINDOW_ITEMS = 128  # more are compared in several windows
_ROWS = 64  # of a matrix at a time, so that they stay in the processor's cache

Matrix = NDArray[np.int64]
Mask = NDArray[np.bool_]
_Value = TypeVar("_Value", np.int64, np.bool_)


def precedence(places: Matrix, powers: Sequence[int]) -> Matrix:
    """Entry [a, b] is the power of those who saw item a before item b.

    `places` has a row for each validator, a column for each item: its place in the report, or
    `NOWHERE`. A validator that reports only one of two saw that one first, and cannot take it back:
    a report only grows.
    """
    count = places.shape[1]
    places = np.ascontiguousarray(places)  # several times as fast
    before = np.empty((count, count), np.int64)
    for start in range(0, count, _ROWS):
        first = places[:, start : start + _ROWS, None] < places[:, None, :]
        np.einsum("v,vab->ab", powers, first, out=before[start : start + _ROWS])
    return before


@dataclass(frozen=True, slots=True)
class _Window:
    """The items from `start` to `stop`, compared with each other and with those up to `end`.

    few     [a, x]: all honest validators may have seen x before a
    behind  [a, x]: more power saw x before a than the other way round
    """

    start: int
    stop: int
    end: int
    few: Mask
    behind: Mask


class Standing:
    """The precedence relation among items.

    The first `ready` ones are ready, the others may delay them.

    Many are put into the sequence of the medians of their ranks. What is at `_ends[a]` or later
    there comes after item a, and waits for it, for certain.
    """

    def __init__(self, places: Matrix, powers: Sequence[int], ready: int, bound: int) -> None:
        self._places, self._powers, self._bound = places, powers, bound
        count = places.shape[1]
        self._items = np.arange(count)
        self._ends = np.full(count, count)
        if count > WINDOW_ITEMS:
            places = self._arrange(places, ready)
        self._ready = self._items < ready
        self._seen = places
        self._windows = list(self._compare(places))

    def _arrange(self, places: Matrix, ready: int) -> Matrix:
        """Put the items into a sequence, and find out how far reports mix them up there."""
        weights = np.array(self._powers)
        total = int(weights.sum())
        ranks = _ranks(places)
        self._items = _backed(ranks, weights, total // 2 + 1).argsort(kind="stable")
        ranks = ranks[:, self._items]
        least = np.minimum.accumulate(ranks[:, ::-1], axis=1)[:, ::-1]  # of each and all after it
        ends = [row.searchsorted(own, "right") for row, own in zip(least, ranks, strict=True)]
        # Only ready ones are compared in windows: others may be anywhere in the reports.
        certain = _backed(np.array(ends), weights, total // 2 + 1)
        self._ends = np.where(self._items < ready, certain, np.arange(1, len(certain) + 1))
        return ranks

    def _compare(self, places: Matrix) -> Iterator[_Window]:
        """Compare the items that do not follow each other for certain."""
        count, stop = len(self._ends), 0
        for start in np.flatnonzero(self._ends > np.arange(1, count + 1)).tolist():
            if start >= stop:
                stop = min(start + WINDOW_ITEMS, count)
                end = int(self._ends[start:stop].max())
                before = precedence(places[:, start:end], self._powers)
                yield _Window(start, stop, end, before <= self._bound, before < before.T)

    def held(self, others: Mask) -> Mask:
        """Which items must not get their places without some of `others`, and these.

        All honest validators may have seen x before a unless more than the bound saw a before x.
        If both are ready, a waits for x also if more power saw x first: else an attacker who holds
        x back gets a past it. An item that waits for one that waits, waits too.
        """
        targets, count = others[self._items], 0
        found = targets | self._delayed(np.flatnonzero(targets))
        while count < (count := int(found.sum())):
            first = int(self._ends[found & self._ready].min(initial=len(found)))
            found[first:] |= self._ready[first:]
            for window in reversed(self._windows):
                span = slice(window.start, window.end)
                part = found[span]
                ready = part & self._ready[span]
                waits = (window.few[:, ready] | window.behind[:, ready]).any(axis=1)
                part |= waits & self._ready[span]
        return self._by_item(found)

    def _delayed(self, others: Matrix) -> Mask:
        """The ready items that all honest validators may have seen after one of `others`."""
        out = np.zeros(len(self._items), np.bool_)
        for start in range(0, len(others), _ROWS):
            column = self._seen[:, None, others[start : start + _ROWS]]
            before = np.einsum("v,vab->ab", self._powers, self._seen[:, :, None] < column)
            out |= (before <= self._bound).any(axis=1)
        return out & self._ready

    def needed(self, taken: Mask) -> Mask:
        """These, and all ready items without which they must not get their places."""
        found, count = taken[self._items], 0
        while count < (count := int(found.sum())):
            found |= self._ready & (self._ends <= np.flatnonzero(found)[-1])
            for window in self._windows:
                span = slice(window.start, window.end)
                part = found[span]
                part |= (window.few[part] | window.behind[part]).any(axis=0) & self._ready[span]
        return self._by_item(found)

    def components(self, taken: Mask) -> list[list[int]]:
        """These items, cut where everything before wins against everything after.

        The first k of m items by points beat all others exactly if together they have
        k(k - 1) + 2k(m - k) (Landau 1953). Circles of more than `RANKED_ITEMS_MAX` are cut by the
        sums of their margins: by those, too, what all saw first comes first.
        """
        items, points = np.flatnonzero(taken).tolist(), self._points(taken).tolist()
        items.sort(key=points.__getitem__, reverse=True)  # equal ones stay as they are
        count, won = len(items), 0
        out: list[list[int]] = []
        part: list[int] = []
        for first, item in enumerate(items, 1):
            part.append(item)
            won += points[item]
            if won == first * (first - 1) + 2 * first * (count - first):
                out += [part] if len(part) <= RANKED_ITEMS_MAX else self._cut(part)
                part = []
        return out

    def _cut(self, part: list[int]) -> list[list[int]]:
        """A circle in parts that are small enough."""
        order = [part[item] for item in (-self._margins(part)).argsort(kind="stable").tolist()]
        starts = range(0, len(order), RANKED_ITEMS_MAX)
        return [order[start : start + RANKED_ITEMS_MAX] for start in starts]

    def _points(self, taken: Mask) -> Matrix:
        """Two for each of `taken` that an item wins against, one for a tie."""
        found, count = taken[self._items], len(taken)
        points = np.zeros(count, np.int64)
        if count > WINDOW_ITEMS:
            compared = np.arange(1, count + 1)
            for window in self._windows:
                compared[window.start : window.stop] = window.end
            later = np.append(found[::-1].cumsum()[::-1], 0)  # how many are there or after it
            points = 2 * later[compared]
        for window in self._windows:
            start, stop, end = window.start, window.stop, window.end
            loses = window.behind.view(np.int8)
            won = 1 + loses.T - loses  # two for a win, one for a tie
            won *= found[start:end]
            points[start:stop] += won[: stop - start].sum(axis=1) - found[start:stop]
            if stop < end:
                points[stop:end] += won[stop - start :, : stop - start].sum(axis=1)
        return self._by_item(points)

    def _margins(self, part: list[int]) -> Matrix:
        """For each item of a part, the sum of its margins against the others."""
        ranks = _ranks(self._places[:, part])
        held = ranks < len(part)
        sums = np.where(held, len(part) - 1 - 2 * ranks, -held.sum(axis=1, keepdims=True))
        out: Matrix = np.array(self._powers) @ sums
        return out

    def _by_item(self, values: NDArray[_Value]) -> NDArray[_Value]:
        out = np.empty_like(values)
        out[self._items] = values
        return out


def agreed(reports: Sequence[Sequence[int]], powers: Sequence[int]) -> Sequence[int]:
    """The sequence in which more than half of the power saw all items; empty if there is none.

    `reports` has the places of each item by validator.
    """
    items, half = range(len(reports)), sum(powers) / 2
    backing: dict[tuple[int, ...], int] = {}
    for author, power in enumerate(powers):
        places = [item[author] for item in reports]
        sequence = tuple(sorted(items, key=places.__getitem__))
        if places.count(NOWHERE) < 2:
            backing[sequence] = backing.get(sequence, 0) + power
            if backing[sequence] > half:
                return sequence
    return ()


def _ranks(places: Matrix) -> Matrix:
    """The items of each report numbered from 0; what it does not hold has the number of items."""
    reports, count = places.shape
    ranks = np.empty_like(places)
    ranks[np.arange(reports)[:, None], places.argsort(axis=1, kind="stable")] = np.arange(count)
    ranks[places == NOWHERE] = count
    return ranks


def _backed(values: Matrix, weights: Matrix, needed: Matrix | int) -> Matrix:
    """For each column, the least value that as much power as `needed` does not exceed."""
    turns = values.argsort(axis=0)
    rows = (weights[turns].cumsum(axis=0) < needed).sum(axis=0)
    columns = np.arange(values.shape[1])
    out: Matrix = values[turns[rows, columns], columns]
    return out


def ballot(places: Matrix, powers: Sequence[int], drawn: int) -> Matrix:
    """The ranks of the items by one report, that of the validator whom the number `drawn` hits.

    The larger its power, the likelier. What it does not hold goes by the reports after it.
    """
    chosen = int(np.searchsorted(np.cumsum(powers), drawn % sum(powers), side="right"))
    order = np.lexsort(np.roll(places, -chosen, axis=0)[::-1])
    return order.argsort()


def ranked_pairs(margins: Matrix, ranks: Matrix) -> list[int]:
    """The items of one part in order: pair after pair is locked in, the clearest first.

    `margins[a, b]` is the power that saw a before b, less that which saw b before a. Equal ones go
    by the `ranks` of winner and loser, as does a pair that neither wins. Where these are somebody's
    `ballot`, copies do not help there either (Zavist and Tideman 1989).
    """
    count = len(ranks)
    wins = (margins > 0) | ((margins == 0) & (ranks[:, None] < ranks[None, :]))
    winners, losers = np.nonzero(wins)
    order = np.lexsort((ranks[losers], ranks[winners], -margins[winners, losers]))
    after = [1 << item for item in range(count)]  # whom an item precedes, itself included: bits
    ahead = after.copy()  # and who precedes it
    for winner, loser in zip(winners[order].tolist(), losers[order].tolist(), strict=True):
        if after[loser] >> winner & 1 or after[winner] >> loser & 1:
            continue
        earlier, later = ahead[winner], after[loser]
        reaching, reached = earlier & ~ahead[loser], later & ~after[winner]  # for the first time
        for item in _members(reaching):
            after[item] |= later
        for item in _members(reached):
            ahead[item] |= earlier
    return sorted(range(count), key=lambda item: -after[item].bit_count())


def _members(bits: int) -> Iterator[int]:
    """The numbers of the bits that are set."""
    while bits:
        lowest = bits & -bits
        yield lowest.bit_length() - 1
        bits ^= lowest
