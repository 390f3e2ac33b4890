"""The sequencer gives what released validators compute, on whatever histories."""

import random
from types import SimpleNamespace

import numpy as np
import pytest

from outcry.consensus import fair_order, sequencer
from outcry.consensus.committee import VACANT, Committee, Validator
from outcry.consensus.sequencer import Sequencer
from tests.consensus.plain_sequencer import PlainSequencer, precedence
from tests.consensus.world import NETWORK

SEEDS = 200
BLOCKS = 14
BOUNDS = {  # small ones are reached by few items
    (sequencer, "BATCH_ITEMS_MAX"): (3, 10, 500),
    (sequencer, "ORDERED_ITEMS_MAX"): (3, 9, 2_000),
    (sequencer, "AGREED_ITEMS_MAX"): (0, 32),
    (sequencer, "WAITING_PER_AUTHOR_ITEMS_MAX"): (4, 50_000),
    (sequencer, "PENDING_HEIGHTS_MAX"): (3, 4_000),
    (sequencer, "SEQUENCED_HEIGHTS_MAX"): (5, 20_000),
    (fair_order, "RANKED_ITEMS_MAX"): (2, 64),
    (fair_order, "WINDOW_ITEMS"): (2, 5, 128),
    (fair_order, "_ROWS"): (3, 64),
}


def committee_of(dice):
    """Equal powers or not, and places that nobody holds."""
    power = dice.choice([lambda: 1, lambda: dice.randint(1, 5), lambda: dice.randint(1, 10**9)])
    members = [Validator(b"v" * 32, power()) for _ in range(dice.choice([1, 2, 4, 5, 5, 7, 16]))]
    members += [VACANT] * dice.choice([0, 0, 2])
    dice.shuffle(members)
    return Committee(NETWORK, 1, members)


def reports_of(dice, committee, names):
    """What each validator reports: much the same, but for liars, and those that miss a part."""
    spread, out = dice.choice([0.0, 1.5, 1.5, 4.0, 12.0]), []
    for weight in committee.weights:
        places = {name: place + dice.uniform(0, spread) for place, name in enumerate(names)}
        order = sorted(names, key=places.__getitem__)
        fate = dice.random()
        if fate < 0.1:
            order.reverse()
        elif fate < 0.2:
            order = []
        elif fate < 0.4:
            order = [name for name in order if dice.random() < 0.9]
        again = [name for name in order if dice.random() < 0.1]
        out.append(order + again if weight else [])
    return out


def blocks_of(dice, committee, names, height, time_ms):
    """The reports in links, which come into the chain soon or late."""
    reports, pace = reports_of(dice, committee, names), dice.choice([2, 5, 40])
    closed = dice.choice([0.0, 0.0, 0.2])
    for number in range(BLOCKS):
        links = []
        for author, report in enumerate(reports):
            for _ in range(dice.choice([0, 1, 1, 2])):
                items = [report.pop(0) for _ in range(min(len(report), dice.randint(0, pace)))]
                shut = [place for place in range(len(items)) if dice.random() < closed]
                links.append(SimpleNamespace(author=author, items=items, shut=shut))
        time_ms += dice.choice([0, 30, 50, 200, 600])
        yield SimpleNamespace(links=links, height=height + number, time_ms=time_ms)


def circles(batch):
    return [(circle.names, list(circle.openers)) for circle in batch]


@pytest.mark.parametrize("seed", range(0, SEEDS, 10))
@pytest.mark.exhaustive
def test_the_order_is_that_of_the_plain_count(seed, monkeypatch):
    for number in range(seed, seed + 10):
        dice = random.Random(number)
        for (module, bound), values in BOUNDS.items():
            monkeypatch.setattr(module, bound, dice.choice(values))
        if sequencer.ORDERED_ITEMS_MAX < sequencer.AGREED_ITEMS_MAX:
            monkeypatch.setattr(sequencer, "AGREED_ITEMS_MAX", 0)
        committee = committee_of(dice)
        made, plain = Sequencer(committee), PlainSequencer(committee)
        names = [dice.randbytes(32) for _ in range(dice.choice([3, 12, 40]))]
        for epoch in range(2):
            if epoch:
                committee = committee_of(dice)
                made.start_epoch(committee)
                plain.start_epoch(committee)
            height = epoch * BLOCKS + 1
            for block in blocks_of(dice, committee, names, height, epoch * 10**6):
                found, expected = made.commit(block), plain.commit(block)
                assert circles(found) == circles(expected), f"seed {number}, block {block.height}"
                assert made.has_backlog == bool(plain.queue or plain.ready)
                for circle, other in zip(found, expected, strict=True):
                    if len(circle.names) > 1:
                        assert np.array_equal(circle.places, other.places)
                        before = precedence(circle.places, circle.powers)
                        assert np.array_equal(before - before.T, other.margins)
