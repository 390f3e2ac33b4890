"""Validators drain a flooded inbox at least twice as fast as the vault assumes.

Real observers, reporters and a real exchange on virtual time; three of four validators are up.
"""

import re
from collections import deque
from types import SimpleNamespace

import pytest
import trio
from trio.testing import MockClock

from outcry.consensus.replica.reporter import Reporter
from outcry.consensus.report import OBSERVATION_BYTES_MAX, decode_link
from outcry.evm.polling import POLL_S
from outcry.exchange import BlockInput, EntryKind, Observation
from outcry.node.settlement.observer import Observer
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX
from outcry.settlement.compile import ROOM
from tests.exchange.world import World
from tests.sizes import sample

_SOURCE = (ROOM / "contracts/inbox.vy").read_text()
ASSUMED = int(re.search(r"ENTRIES_PER_SECOND: constant\(uint256\) = (\d+)", _SOURCE)[1])
SECONDS = 60
UP = 3


class Network:
    """Links leave every `link_s`, and are executed `delay_s` later by a block of every `block_s`.
    The end of an epoch loses those of its last half second. An endpoint answers in `answer_s`."""

    def __init__(self, entries, link_s=0.1, block_s=0.5, delay_s=0.5, epoch_s=3_600, answer_s=0):
        world = World(funded=False)
        for _ in range(entries):
            world.chain.add(b"a" * 20, 0, 0, EntryKind.ACT, bytes(ACTIONS_BYTES_MAX))
        self.exchange, self.entries = world.exchange, world.chain.entries
        self.link_s, self.block_s, self.delay_s = link_s, block_s, delay_s
        self.epoch_s, self.answer_s = epoch_s, answer_s
        self.pause_s, self.looks, self.links, self.epoch = POLL_S, 0, 0, 1
        self.under_way = deque()
        self.rollup = 0

    async def entries_view(self, start, limit, _consumed):
        self.looks += 1
        await trio.sleep(self.answer_s)
        told = {"number": 9, "hash": bytes(32), "accumulator": bytes(32), "rollup": self.rollup}
        some = self.entries[start : start + limit]
        return SimpleNamespace(count=len(self.entries), entries=some, **told)

    def run(self):
        trio.run(self._run, clock=MockClock(autojump_threshold=0))

    async def _run(self):
        with trio.move_on_after(SECONDS):
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self._execute)
                nursery.start_soon(self._change_epochs)
                for place in range(UP):
                    nursery.start_soon(self._validate, place, nursery)

    async def _validate(self, place, nursery):
        await trio.sleep(place)
        reporter = Reporter(SigningKey(bytes([place + 1]) * 32), bytes(32), self.epoch)
        observer = Observer(
            self,
            poll_ms=None,
            next_entry=lambda: self.exchange.inbox.next_index,
            is_linked=lambda observation: reporter.linked_observation == observation,
            epoch=lambda: self.epoch,
            settled=lambda: self.exchange.inbox.settled,
        )
        observer.driver = SimpleNamespace(post=lambda told: reporter.observe(told.observation))
        nursery.start_soon(observer.run)
        while True:
            await trio.sleep(self.link_s)
            if reporter.has_content:
                said = decode_link(reporter.make(place, 0)[1]).observation
                seen = codec.decode(Observation, said, bytes_max=OBSERVATION_BYTES_MAX)
                self.under_way.append((trio.current_time(), place, seen))
                self.links += 1

    async def _change_epochs(self):
        while True:
            await trio.sleep(self.epoch_s)
            self.epoch += 1
            while self.under_way and self.under_way[-1][0] > trio.current_time() - 0.5:
                self.under_way.pop()

    async def _execute(self):
        while True:
            await trio.sleep(self.block_s)
            now, said = trio.current_time(), []
            while self.under_way and self.under_way[0][0] + self.delay_s <= now:
                said.append(self.under_way.popleft()[1:])
            self.exchange.apply(BlockInput(self.exchange.height + 1, int(now * 1_000), (), said))


@pytest.mark.parametrize(
    "trouble",
    sample(
        [
            {},
            {"delay_s": 4},
            {"link_s": 0.9},
            {"block_s": 1.5},
            {"epoch_s": 10, "delay_s": 2},
            {"answer_s": 10},
        ],
        2,
    ),
    ids=str,
)
@pytest.mark.exhaustive
def test_the_longest_entries_drain_twice_as_fast_as_assumed(trouble):
    network = Network(2_000, **trouble)
    network.run()
    assert network.exchange.inbox.next_index >= 2 * ASSUMED * SECONDS


@pytest.mark.parametrize("entries", [0, 2_000])
def test_the_endpoint_is_asked_at_the_pace_of_the_chain(entries):
    network = Network(entries)
    network.run()
    assert network.looks <= UP * (SECONDS / POLL_S + 1)


@pytest.mark.parametrize("rollup", [0, 1])
def test_a_validator_reports_only_what_the_exchange_does_not_know(rollup):
    network = Network(0)
    network.rollup = rollup
    network.run()
    assert (network.links, network.exchange.inbox.settled) == (UP * rollup, rollup)


def test_no_report_leaves_a_gap_if_links_are_late():
    network = Network(2_000, link_s=1.3)
    network.run()
    assert network.exchange.inbox.statistics().refused == 0
