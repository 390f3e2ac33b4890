"""Validators whose keys are elsewhere, on virtual time: signers that are away, refuse, or signed
what nobody got."""

import copy
import random
import shutil
from contextlib import ExitStack

import pytest

from outcry.consensus import Slot, Voice
from outcry.node.signing.messages import Heard
from outcry.primitives.signer import SignerAway
from outcry.primitives.statement import statement
from tests.consensus.world import NETWORK, World
from tests.node.signing.house import Vault, vote
from tests.sizes import sized

EPOCH_MS = 12_000


class Killed(Exception):
    """The process ended."""


class Elsewhere:
    """The key of one validator, behind a guard with a real journal."""

    def __init__(self, guard):
        self.guard = guard
        self.public = guard.public
        self.is_away = False
        self.kills_in = None
        self.signed = 0

    def sign_as(self, domain, _network, body, whole=b""):
        if self.is_away:
            raise SignerAway("here", "away")
        signature = self.guard.sign(domain, body, whole)
        self.signed += 1
        if self.kills_in is not None:
            self.kills_in -= 1
            if self.kills_in < 0:
                self.kills_in = None
                raise Killed
        return signature


class Guarded(World):
    """All keys are elsewhere."""

    def __init__(self, folder, stack, count=4, **options):
        self._folder = folder
        self._stack = stack
        self.signers = {}
        self.vaults = {}
        super().__init__(count, **options)

    def start(self, index, voice=Voice.SPEAKING, from_epoch=True):
        if index not in self.signers:
            folder = self._folder / str(index)
            folder.mkdir()
            self.vaults[index] = Vault(folder, self.keys[index], NETWORK)
            self.signers[index] = self.keys[index] = Elsewhere(self._open(index))
        super().start(index, voice, from_epoch)

    def _open(self, index, watch=False):
        return self._stack.enter_context(self.vaults[index].guard(watch))

    def back_up(self, index):
        """Copies of a validator's files and of its signer's."""
        self.signers[index].guard._journal.close()
        copied = self.vaults[index].copy()
        self.signers[index].guard = self._open(index)
        member = self.members[index]
        files = member.journal, member.stored, member.batches, member.envelopes
        return copied, copy.deepcopy(files)

    def restore(self, index, copied):
        """Put them back, while neither runs."""
        folder, files = copied
        self.signers[index].guard._journal.close()
        self.vaults[index].restore(folder)
        self.signers[index].guard = self._open(index)
        member = self.members[index]
        member.journal, member.stored, member.batches, member.envelopes = files

    def lose(self, index):
        """A signer begins anew, without its journal."""
        self.signers[index].guard._journal.close()
        shutil.rmtree(self.vaults[index].folder)
        self.vaults[index].folder.mkdir()
        self.signers[index].guard = self._open(index, watch=True)

    def _ask(self, member):
        """As `node.agreement.asking` does: the signer is told before its validator speaks."""
        arrived = super()._ask(member)
        guard = self.signers[member.index].guard
        heard = [
            Heard(
                Slot(mark.slot).domain,
                statement(marks.epoch, mark.number, said.content),
                said.signature,
            )
            for _, marks in arrived.answers
            for mark in marks.marks
            for said in [mark.said]
        ]
        guard.recall(0, heard)
        if not member.replica.is_asking:
            guard.recall(member.replica.committee.epoch, [])
        return arrived

    def _deliver(self, index, event):
        try:
            super()._deliver(index, event)
        except Killed:
            self.crash(index)

    def contradictions(self):
        return [proof for member in self.alive() for proof in member.replica.evidence]


@pytest.fixture
def guarded(tmp_path):
    with ExitStack() as stack:
        yield lambda **options: Guarded(tmp_path, stack, **options)


def orders(world, count=100, every_ms=30):
    for number in range(count):
        envelope = number.to_bytes(32, "big")
        for index in range(len(world.members)):
            world._later(number * every_ms, index, ("envelope", envelope, b"order"))


@pytest.mark.long
def test_the_agreement_goes_on_without_a_signer_and_its_validator_with_it(guarded):
    world = guarded(seed=3)
    orders(world)
    world.run_for(1_000)
    world.signers[3].is_away = True
    world.run_for(200)
    before, height = world.signers[3].signed, world.height()
    world.run_for(3_000)
    assert world.height() > height + 5
    assert world.signers[3].signed == before
    world.signers[3].is_away = False
    kinds = world.signers[3].guard.statistics().signed
    world.run_for(2_000)
    now = world.signers[3].guard.statistics().signed
    assert all(now[kind] > kinds[kind] for kind in ("vote", "report", "checkpoint"))
    assert world.contradictions() == []
    world.assert_agreement()


def test_an_order_that_was_to_be_reported_while_the_signer_was_away_is_reported_later(guarded):
    world = guarded(seed=4)
    world.run_for(500)
    for signer in world.signers.values():
        signer.is_away = True
    name = world.submit(b"order")
    world.run_for(2_000)
    assert name not in world.sequences()[0]
    for signer in world.signers.values():
        signer.is_away = False
    world.run_until(lambda: all(name in sequence for sequence in world.sequences()))


@pytest.mark.parametrize("seed", range(sized(1, 6)))
@pytest.mark.long
def test_validators_killed_before_they_had_a_signature_go_on_in_the_same_epoch(guarded, seed):
    chance = random.Random(seed)
    world = guarded(seed=seed)  # an epoch for ever: nothing else can help them
    orders(world)
    world.run_for(chance.randint(100, 2_000))
    for signer in world.signers.values():
        signer.kills_in = chance.randint(0, 3)
    world.run_until(lambda: len(world.alive()) < len(world.members))
    world.run_for(500)
    for index, member in enumerate(world.members):
        world.signers[index].kills_in = None
        if member.replica is None:
            world.start(index, Voice.ASKING)
    height = world.height()
    name = world.submit(b"another")
    world.run_until(lambda: all(name in sequence for sequence in world.sequences()))
    assert world.height() > height
    assert world.contradictions() == []
    world.assert_agreement()


@pytest.mark.long
def test_a_validator_whose_signer_closed_the_epoch_signs_in_the_next_one(guarded):
    world = guarded(seed=6, epoch_ms=EPOCH_MS)
    world.run_for(1_000)
    signer, epoch = world.signers[3], world.committee.epoch
    domain, body = vote(epoch, 10**6, b"signed after the backup")
    lost = Heard(domain, body, signer.guard._key.sign_as(domain, NETWORK, body))
    signer.guard.recall(0, [lost])
    before = signer.signed
    world.run_for(2_000)
    assert signer.signed == before
    world.run_until(lambda: signer.signed > before + 20, ms=2 * EPOCH_MS)
    assert world.members[3].replica.committee.epoch == epoch + 1
    assert world.contradictions() == []


@pytest.mark.parametrize("seed", sized([1], range(5)))
@pytest.mark.long
def test_a_validator_restored_together_with_its_signer_contradicts_nothing(guarded, seed):
    chance = random.Random(seed)
    world = guarded(seed=seed, epoch_ms=EPOCH_MS)
    orders(world)
    world.run_for(chance.randint(200, 3_000))
    copied = world.back_up(3)
    world.run_for(chance.choice([1, 20, 100, 1_000]))
    world.crash(3)
    world.run_for(chance.choice([0, 50, 2_000]))
    world.restore(3, copied)
    world.start(3, Voice.ASKING)
    before = world.signers[3].signed
    world.run_until(lambda: world.signers[3].signed > before + 20, ms=3 * EPOCH_MS)
    assert world.contradictions() == []
    world.assert_agreement()


def test_a_signer_without_its_journal_signs_in_the_epoch_after_the_one_that_it_is_told(guarded):
    world = guarded(seed=9, epoch_ms=EPOCH_MS)
    world.run_for(1_000)
    world.crash(3)
    world.lose(3)
    epoch, signer = world.members[0].replica.committee.epoch, world.signers[3]
    world.start(3, Voice.ASKING)
    before = signer.signed
    world.run_until(lambda: signer.signed > before, ms=2 * EPOCH_MS)
    assert world.members[3].replica.committee.epoch == epoch + 1
    assert world.contradictions() == []
