"""A certified block can still be lost, so nothing may be final, or be opened, on its certificate.

A node releases its shares of a batch only on `Finalized`.
"""

from outcry.consensus import (
    Broadcast,
    EnvelopesSeen,
    Finalized,
    Kind,
    Received,
    Replica,
    Tick,
    Timing,
    decode_block,
)
from outcry.consensus.replica.tree import BlockTree
from outcry.devnet.lab.simulation.agreement_node import NETWORK, START_MS, AgreementFleet
from tests.mutants.consensus.voting import commit_by_parents_alone

ALL = {0, 1, 2, 3}
ENVELOPE = bytes(32)
FIRST_LEADERS = {1: 0, 2: 3, 3: 0}
STEPS_MAX = 100


class Scripted:
    """Four honest replicas, whose clocks and messages move only as the test says."""

    def __init__(self):
        fleet = AgreementFleet([1] * 4, schedule=lambda at: FIRST_LEADERS.get(at, 1 + at % 3))
        self.replicas = [Replica(fleet.genesis, key, lambda _: True) for key in fleet.keys]
        self.clocks_ms = [START_MS + Timing().report_interval_ms] * 4
        self.final = [[] for _ in ALL]
        self.mail = []
        for index, replica in enumerate(self.replicas):
            self.carry_out(index, replica.resume({}, START_MS))
            self.give(index, EnvelopesSeen((ENVELOPE,)))
        self.deliver(ALL, Kind.LINK)

    def give(self, index, event):
        self.carry_out(index, self.replicas[index].handle(event, self.clocks_ms[index]))

    def carry_out(self, index, effects):
        for effect in effects:
            if isinstance(effect, Broadcast):
                self.mail.append(Received(effect.kind, effect.payload, index))
            elif isinstance(effect, Finalized):
                self.final[index].append(effect)

    def wait_for(self, index, kind):
        """Run one replica's clock until it has sent a message of this kind; its payload."""
        for _ in range(STEPS_MAX):
            for message in self.mail:
                if (message.sender, message.kind) == (index, kind):
                    return message.payload
            self.clocks_ms[index] = max(self.clocks_ms[index], self.replicas[index].wake_ms())
            self.give(index, Tick())
        raise AssertionError(f"validator {index} sends no {kind.name}")

    def deliver(self, receivers, kind):
        """Hand the waiting messages of a kind to some replicas; the others never get them."""
        messages = [message for message in self.mail if message.kind == kind]
        self.mail = [message for message in self.mail if message.kind != kind]
        for message in messages:
            for index in receivers - {message.sender}:
                self.give(index, message)

    def certify(self, leader, voters, witnesses):
        """Play a round whose votes reach only the witnesses; its block."""
        block = decode_block(self.wait_for(leader, Kind.PROPOSAL), NETWORK)
        self.deliver(voters, Kind.PROPOSAL)
        self.deliver(witnesses, Kind.VOTE)
        assert self.replicas[leader].statistics().high_qc_round == block.round
        return block

    def certify_in_secret(self, leader, voters):
        """Play a round that all give up but its leader, which has the certificate."""
        block = self.certify(leader, voters, {leader})
        for index in ALL - {leader}:
            self.wait_for(index, Kind.TIMEOUT)
        self.deliver(ALL - {leader}, Kind.TIMEOUT)
        return block

    def lose_a_block(self):
        """Certify a block, a sibling, and a child of the first; then go on from the sibling."""
        lost = self.certify_in_secret(0, ALL)
        sibling = self.certify_in_secret(3, ALL - {0})
        child = self.certify_in_secret(0, ALL - {3})
        assert (sibling.parent, child.parent) == (lost.parent, lost.cid)
        for leader in (2, 3):
            self.certify(leader, ALL - {0}, ALL - {0})
        return lost, sibling

    def first_final_rounds(self):
        return {final[0].block.round for final in self.final if final}


def test_nobody_finalizes_or_opens_a_certified_block_that_is_lost():
    network = Scripted()
    lost, sibling = network.lose_a_block()
    assert sum(ENVELOPE in link.items for link in lost.links) >= 3
    assert network.final[0] == []
    for first, *_ in network.final[1:]:
        assert (first.block, first.batch) == (sibling, (ENVELOPE,))


def test_committing_on_one_certificate_forks(monkeypatch):
    def certified(tree, qc):
        node = tree.get(qc.block)
        return None if node is tree.tip else node

    monkeypatch.setattr(BlockTree, "committable", certified)
    network = Scripted()
    network.certify_in_secret(0, ALL)
    network.certify(3, ALL - {0}, ALL - {0})
    assert network.first_final_rounds() == {1, 2}


def test_committing_on_a_certified_child_of_a_later_round_forks():
    network = Scripted()
    with commit_by_parents_alone():
        network.lose_a_block()
    assert network.first_final_rounds() == {1, 2}
