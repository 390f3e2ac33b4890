"""Attesters keep files by stake, and lose pay if they cannot show them."""

from collections import Counter

import pytest
from msgspec.structs import replace

from outcry.features.keepers.rules import CIRCLE, Keepers
from outcry.features.keepers.types import ShowPiece
from outcry.features.leases.types import EndLease, Lease
from outcry.primitives import codec
from outcry.primitives.election.scores import SCORE_ONE
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.pieces import PIECE_BYTES, PieceTree
from tests.exchange.staking.elected_world import FOUNDERS, STAKE, ElectedWorld

CONTENT = b"".join(b"%8d" % number for number in range(20_000))
TREE = PieceTree()
TREE.add(CONTENT)
LEASE = Lease(cid_of(CONTENT), len(CONTENT), TREE.finish(), 100)
KEYS = [(number * (2**256 // 1_000)).to_bytes(32) for number in range(1_000)]


class KeepersWorld(ElectedWorld):
    """The attesters have passed a check. The next ones register this `multiaddr`."""

    multiaddr = "/dns4/node.example/tcp/4001"

    def __init__(self, *stakes):
        super().__init__()
        self.keepers, self.leases = self.exchange.context.the(Keepers), self.exchange.leases
        self.do(FOUNDERS[0], LEASE)
        self.names = self.attesters(*(STAKE * one for one in stakes))
        self.epoch()

    def genesis(self, **staking):
        genesis = super().genesis(**staking)
        return replace(genesis, storage=replace(genesis.storage, copies=4))

    def keys(self):
        return replace(super().keys(), address=self.multiaddr)

    def open_checks(self):
        self.leases.give_keys(self.exchange.root)
        super().open_checks()

    def piece(self, operator, shift=0):
        index = abs(self.keepers.awaited[1][operator] - shift)
        piece = CONTENT[index * PIECE_BYTES :][:PIECE_BYTES]
        return ShowPiece(operator, 1, piece, TREE.proof(index))

    def placed(self):
        return {(key, one.operator) for key in KEYS for one in self.keepers.of(key)}

    def qualities(self, *, showing, answering=None):
        """End the epoch after some attesters have shown their pieces and answered their checks."""
        for one in showing:
            self.do(one, self.piece(one))
        self.run(*map(self.answer, self.names if answering is None else answering))
        self.close()
        return [self.checks.merit(one).quality / SCORE_ONE for one in self.names]


@pytest.fixture
def world():
    """Three attesters that keep all files, and are asked for one."""
    made = KeepersWorld(4, 4, 4)
    made.open_checks()
    return made


def test_an_attester_keeps_files_in_proportion_to_its_stake():
    world = KeepersWorld(1, 2, 5, 28)
    kept = Counter(operator for _, operator in world.placed())
    assert [kept[one] for one in world.names] == pytest.approx([100, 200, 500, 1_000], abs=1)


def test_a_newcomer_takes_files_from_others_and_moves_none_between_them():
    world = KeepersWorld(1, 2, 3)
    before = world.placed()
    newcomers = world.attesters(STAKE)
    world.epoch()
    assert {operator for _, operator in world.placed() - before} == set(newcomers)


def test_an_attester_without_an_address_or_with_a_seat_has_no_arc():
    world = KeepersWorld(4, 4)
    world.multiaddr = ""
    world.voters.append(world.names[0])
    world.attesters(50 * STAKE)
    world.epoch()
    assert {one: arc.length for one, arc in world.keepers.arcs.items()} == {world.names[1]: CIRCLE}


def test_a_missing_piece_costs_half_of_the_pay(world):
    assert world.qualities(showing=world.names[:2]) == [1, 1, 0.5]


def test_pieces_alone_earn_nothing_and_nobody_relies_on_such_a_keeper(world):
    assert world.qualities(showing=world.names, answering=world.names[:2]) == [1, 1, 0]
    assert [one.operator for one in world.keepers.of(KEYS[0])] == world.names[:2]


def test_a_file_that_only_a_minority_shows_costs_nothing(world):
    assert world.qualities(showing=world.names[:1]) == [1, 1, 1]


def test_a_lease_that_has_ended_costs_nothing(world):
    for one in world.names[:2]:
        world.do(one, world.piece(one))
    world.do(FOUNDERS[0], EndLease(LEASE.cid))
    assert world.qualities(showing=()) == [1, 1, 1]


def test_nobody_is_asked_for_a_file_that_it_has_had_no_epoch_to_get():
    world = KeepersWorld(4, 4, 4)
    world.do(FOUNDERS[0], EndLease(LEASE.cid), LEASE)
    world.open_checks()
    assert not world.keepers.awaited
    world.qualities(showing=())
    world.open_checks()
    assert list(world.keepers.awaited[2]) == world.names


def test_wrong_foreign_repeated_and_late_pieces_are_refused(world):
    one, other, _ = world.names
    piece, late = world.piece(one), world.piece(other)
    assert world.refusals(one, world.piece(one, shift=1)) == ["E979"]
    assert world.refusals(other, piece) == ["E979"]
    assert world.refusals(one, piece, piece) == ["E979"]
    world.run(ms=world.keepers.deadline_ms - world.exchange.time_ms)
    assert world.refusals(other, late) == ["E979"]


def test_open_challenges_survive_a_snapshot(world):
    world.do(world.names[0], world.piece(world.names[0]))
    twin = Keepers(world.exchange.context)
    twin.restore(world.keepers.record())
    assert codec.encode(twin.record()) == codec.encode(world.keepers.record())
    assert twin.of(KEYS[7]) == world.keepers.of(KEYS[7]) != []
