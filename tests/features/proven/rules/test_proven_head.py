"""What a quorum sees at the chain's head makes room in the backlog, and decides who is paid."""

import pytest
from msgspec.structs import replace

from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Transferred
from outcry.features.proven.rules import ledger
from outcry.features.proven.rules.head import ProvenHead
from outcry.features.proven.types.errors import ProvenMarketsWait
from outcry.features.proven.types.events import ProvenMoved
from outcry.features.proven.types.reports import ProvenHeadReport, ProvenTurnReport
from outcry.features.proven.types.terms import WAITING_S_MAX, provers_address
from outcry.features.states.types.slots import Target
from outcry.primitives import codec
from tests.exchange.staking.staking_world import OPERATORS, VALIDATORS
from tests.exchange.world import NETWORK, codes, restored
from tests.features.proven.rules.world import ALICE, BOB, TERMS, UNITS, ProvenWorld, events_of

WAITS = [ProvenMarketsWait.code]
SENDERS = [one.evm for one in VALIDATORS]


@pytest.fixture
def world():
    """A full backlog: the blocks 2 and 3 of eight slots, and one more slot."""
    world = ProvenWorld.opened()
    world.send(ALICE, *(world.payment(ALICE, 0) for _ in range(TERMS.backlog_slots + 1)))
    return world


def test_a_proof_at_the_head_makes_room_and_nothing_final(world):
    assert not events_of(world.enter(world.entry(BOB, Target.OWN, 0, 1)), ProvenMoved)
    assert events_of(world.report(ProvenHeadReport(2)), ProvenMoved)
    assert not codes(world.place(BOB, Side.BUY))
    assert world.ledger.backlog.final == 1
    world.wait(WAITING_S_MAX + 1)
    assert codes(world.place(BOB, Side.BUY)) == WAITS


def test_the_head_is_what_a_quorum_has_reached_and_can_go_back(world):
    reports = [(3, [0, 1, 1, 9], 0), (4, [2, 3], 0), (2, [2], 8), (3, [3], 16), (0, [0, 1], 0)]
    for serial, validators, slots in reports:
        world.report(ProvenHeadReport(serial), validators)
        assert world.ledger.backlog.proved_slots == slots
    assert codes(world.place(BOB, Side.BUY)) == WAITS


def test_the_head_of_a_validator_that_has_left_does_not_count(world):
    world.report(ProvenHeadReport(3))
    world.begin(holders=[b"", *OPERATORS[1:]])
    assert world.ledger.backlog.proved_slots == 0


def test_slots_that_await_finality_have_their_own_limit(world, monkeypatch):
    monkeypatch.setattr(ledger, "PROVED_SLOTS_MAX", 8)
    world.report(ProvenHeadReport(3))
    assert world.ledger.waiting(0) == "16 proved slots wait for the chain's finality"
    assert not events_of(world.enter(world.entry(BOB, Target.OWN, 0, 1)), ProvenMoved)
    assert events_of(world.reach(2, "committed", "proved"), ProvenMoved)


def test_a_block_that_was_proved_at_the_head_can_still_be_void(world):
    world.report(ProvenHeadReport(3))
    world.reach(2, "void")
    assert world.ledger.balances(ALICE)[0] == UNITS
    world.trade()
    world.wait(TERMS.block_s)
    assert (world.ledger.backlog.proved_slots, world.ledger.backlog.unproved_slots) == (0, 2)


def test_snapshots_and_new_terms_keep_what_is_reported(world):
    world.report(ProvenHeadReport(2))
    world.report(ProvenTurnReport(2, "commit", SENDERS[0]))
    world.report(ProvenTurnReport(2, "prove", SENDERS[0]), [0])
    twin = restored(world.exchange)
    assert world.vote(replace(TERMS, block_s=6)) == twin.apply(world.blocks[-1])
    assert take(twin) == take(world.exchange)
    assert world.ledger.backlog.proved_slots == 8


@pytest.mark.parametrize(
    ("senders", "turns", "witnesses", "pay"),
    [
        pytest.param((0, 3), (0, 0), 3, {0: 100}, id="copied proof"),
        pytest.param((3, 3), (0, 3), 3, {0: 100}, id="copied commit"),
        pytest.param((3, 3), (3, 0), 3, {3: 50, 0: 50}, id="copied takeover"),
        pytest.param((0, 0), (3, 3), 2, {0: 100}, id="lying half"),
    ],
)
def test_a_call_pays_the_validator_whose_turn_it_was(world, senders, turns, witnesses, pay):
    for call, place in zip(("commit", "prove"), turns, strict=True):
        world.report(ProvenTurnReport(2, call, SENDERS[place]), range(witnesses))
    for state, place in zip(("committed", "proved"), senders, strict=True):
        world.reach(2, state, sender=SENDERS[place])
    world.run(report=[world.chain.add(provers_address(NETWORK), 1, 100)])
    paid = events_of(world.begin(), Transferred)
    assert {OPERATORS.index(one.recipient): one.units for one in paid} == pay


@pytest.mark.long
def test_no_more_is_stored_at_ten_times_the_age(world):
    world.settle()
    sizes = set()
    for _ in range(10):
        world.enter(world.entry(BOB, Target.OWN, 0, 1))
        serial = world.ledger.backlog.open.serial
        world.wait(TERMS.block_s)
        world.report(ProvenHeadReport(serial))
        world.report(ProvenTurnReport(serial, "commit", SENDERS[0]))
        for block in serial, serial + 99:
            world.report(ProvenTurnReport(block, "prove", SENDERS[0]), [0])
        world.settle()
        sizes.add(len(codec.encode(world.exchange.context.the(ProvenHead).record())))
    assert len(sizes) == 1
