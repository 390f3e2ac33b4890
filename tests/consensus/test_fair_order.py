"""What many reports make of a few items, against the same rules written down plainly."""

from collections import Counter
from itertools import permutations

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus import fair_order
from outcry.consensus.fair_order import NOWHERE, Standing, agreed, ballot, precedence, ranked_pairs


@st.composite
def reports(draw, items_max=7):
    """Powers, and for each validator the items that it reports, in order."""
    count = draw(st.integers(1, items_max))
    powers = draw(st.lists(st.integers(1, 4), min_size=1, max_size=6))
    listed = st.permutations(range(count)).flatmap(
        lambda order: st.integers(0, count).map(lambda seen: order[:seen])
    )
    return count, powers, [draw(listed) for _ in powers]


def matrix(count, lists):
    rows = [[list_.index(i) if i in list_ else NOWHERE for i in range(count)] for list_ in lists]
    return np.array(rows, np.int64)


def saw_first(a, b, list_):
    return a in list_ and (b not in list_ or list_.index(a) < list_.index(b))


def plain_precedence(count, powers, lists):
    return [
        [
            sum(p for p, one in zip(powers, lists, strict=True) if saw_first(a, b, one))
            for b in range(count)
        ]
        for a in range(count)
    ]


def plain_ranked_pairs(before, ties):
    """Tideman's rule over all pairs: lock one in unless there is a way back."""
    items = range(len(before))
    pairs = [
        (before[b][a] - before[a][b], ties[a], ties[b], a, b)
        for a, b in permutations(items, 2)
        if (before[b][a] - before[a][b], ties[a]) < (0, ties[b])
    ]
    locked = set()

    def leads(a, b):
        return a == b or any(leads(other, b) for one, other in locked if one == a)

    for *_, a, b in sorted(pairs):
        if not leads(b, a):
            locked.add((a, b))
    return sorted(items, key=lambda item: -sum(leads(item, other) for other in items))


def components(places, powers):
    """All items by circles, whether they are compared at once or in windows."""
    count = places.shape[1]
    everything = np.ones(count, np.bool_)
    at_once = Standing(places, powers, count, 0).components(everything)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(fair_order, "WINDOW_ITEMS", 2)
        assert Standing(places, powers, count, 0).components(everything) == at_once
    return at_once


def in_order(places, powers, ranks):
    """All items, part after part."""
    before, ranks = precedence(places, powers), np.array(ranks)
    margins = before - before.T
    return [
        part[item]
        for part in components(places, powers)
        for item in ranked_pairs(margins[np.ix_(part, part)], ranks[part])
    ]


@given(reports())
def test_powers_are_counted_pair_by_pair(case):
    count, powers, lists = case
    found = precedence(matrix(count, lists), powers)
    assert found.tolist() == plain_precedence(count, powers, lists)


@given(reports(), st.randoms())
def test_the_order_is_that_of_ranked_pairs_over_everything(case, random):
    count, powers, lists = case
    ties = list(range(count))
    random.shuffle(ties)
    places = matrix(count, lists)
    before = precedence(places, powers)
    assert in_order(places, powers, ties) == plain_ranked_pairs(before.tolist(), ties)


@given(reports())
def test_a_component_is_a_circle_and_beats_all_that_follow(case):
    count, powers, lists = case
    before = precedence(matrix(count, lists), powers)

    def wins(a, b):
        return before[b, a] < before[a, b]

    parts = components(matrix(count, lists), powers)
    for number, part in enumerate(parts):
        later = [item for other in parts[number + 1 :] for item in other]
        assert all(wins(a, b) for a in part for b in later)
        for cut in range(1, len(part)):
            assert not all(wins(a, b) for a in part[:cut] for b in part[cut:])


@given(st.lists(st.permutations(range(9)), min_size=1, max_size=6))
def test_what_all_saw_in_one_order_stays_so_even_where_components_are_cut(lists):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(fair_order, "RANKED_ITEMS_MAX", 2)
        order = in_order(matrix(9, lists), [1] * len(lists), range(9))
    for place, a in enumerate(order):
        for b in order[place + 1 :]:
            assert any(saw_first(a, b, list_) for list_ in lists)


@given(reports(), st.data())
def test_who_may_come_after_something_unready_waits_and_others_with_it(case, data):
    count, powers, lists = case
    bound = data.draw(st.integers(0, (sum(powers) - 1) // 4))
    ready = data.draw(st.integers(1, count))
    before = plain_precedence(count, powers, lists)
    waits = set(range(ready, count))

    def must_wait(a, b):
        return before[a][b] <= bound or (b < ready and before[a][b] < before[b][a])

    while more := {a for a in range(ready) if any(must_wait(a, b) for b in waits)} - waits:
        waits |= more
    others = np.arange(count) >= ready
    for window_items in (2, 128):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(fair_order, "WINDOW_ITEMS", window_items)
            found = Standing(matrix(count, lists), powers, ready, bound).held(others)
        assert set(np.flatnonzero(found)) == waits


def test_inside_a_circle_nothing_can_be_promised():
    """Five honest reports say a before b; two others, with four trap items, reverse that."""
    a, b, *traps = range(6)
    rows = [[*traps[i:], a, b, *traps[:i]] for i in range(5)]
    rows += [[b, *traps, a], [b, *traps, a]]
    assert [set(part) for part in components(matrix(6, rows), [1] * 7)] == [set(range(6))]
    circle = in_order(matrix(6, rows), [1] * 7, range(6))
    assert circle.index(b) < circle.index(a)


def test_no_items_have_no_order():
    assert components(np.empty((1, 0), np.int64), [1]) == []


@given(reports())
def test_a_sequence_is_agreed_on_if_most_power_saw_it(case):
    count, powers, lists = case
    backing = Counter()
    for power, one in zip(powers, lists, strict=True):
        missing = tuple(item for item in range(count) if item not in one)
        if len(missing) < 2:  # it came last, or will
            backing[*one, *missing] += power
    expected = [order for order, power in backing.items() if 2 * power > sum(powers)]
    assert [tuple(agreed(matrix(count, lists).T.tolist(), powers))] == (expected or [()])


@given(reports(), st.integers(0, 2**64))
def test_the_ballot_is_a_report_and_those_after_it_fill_it_up(case, drawn):
    count, powers, lists = case
    ranks = ballot(matrix(count, lists), powers, drawn)
    everybody = [author for author, power in enumerate(powers) for _ in range(power)]
    chosen = everybody[drawn % sum(powers)]
    order = []
    for list_ in lists[chosen:] + lists[:chosen]:
        order += [item for item in list_ if item not in order]
    held = order[: len(lists[chosen])]
    assert sorted(range(count), key=ranks.__getitem__)[: len(held)] == held == lists[chosen]


def test_copies_in_a_circle_do_not_buy_a_better_place():
    """Three reports that make a ring, each drawn in turn, with one envelope and with ten alike."""
    won = {}
    for copies in (1, 10):
        own = [2 + copy for copy in range(copies)]
        lists = [[0, 1, *own], [1, *own, 0], [*own, 0, 1]]
        places = matrix(2 + copies, lists)
        before = precedence(places, [1, 1, 1])
        margins = before - before.T
        orders = [ranked_pairs(margins, ballot(places, [1, 1, 1], drawn)) for drawn in range(3)]
        won[copies] = sum(min(map(order.index, own)) < order.index(0) for order in orders)
    assert won[1] == won[10]
