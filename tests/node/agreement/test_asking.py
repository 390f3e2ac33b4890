"""A validator that starts asks the others over real streams what it has signed."""

from contextlib import AsyncExitStack
from dataclasses import replace
from types import SimpleNamespace

import pytest
import trio

from outcry.consensus import MARKS_BYTES_MAX, Marks
from outcry.consensus.evidence import Said, Slot
from outcry.consensus.marks import MARKED, Mark
from outcry.node.agreement.asking import JournalCheck
from outcry.node.agreement.members import Members
from outcry.node.keys import KeptElsewhere, create_keys
from outcry.node.settlement.recalled import Recalled
from outcry.node.sync.wire import PROTOCOL_ENVELOPES
from outcry.p2p import NetworkConfig, open_network, peer_id_of_seed
from outcry.primitives import codec
from tests.genesis import make_genesis
from tests.waiting import until

KEYS = [create_keys() for _ in range(3)]
GENESIS = make_genesis(keys=KEYS)
HEARD = Marks(4, [Mark(Slot.VOTE, 9, Said(b"c" * 36, b"s" * 64))])


class Heard:
    """A replica that has heard something, and is content with `wanted` answers."""

    def __init__(self, wanted=0):
        self.wanted = wanted
        self.committee = SimpleNamespace(epoch=4)
        self.answers, self.rounds = {}, 0

    @property
    def is_answered(self):
        return len(self.answers) >= self.wanted

    def marks_of(self, key):
        assert key == KEYS[0].signing().public
        return HEARD

    def post(self, event):
        self.answers.update(event.answers)
        self.rounds += 1


class Execution:
    def __init__(self):
        self.rollups_recalled = Recalled().record

    async def rollups_signed_by(self, _keys):
        return []


@pytest.fixture
async def networks():
    places = {peer_id_of_seed(keys.network): place for place, keys in enumerate(KEYS)}
    async with AsyncExitStack() as stack:
        found = []
        for keys in KEYS:
            bootstrap = [network.address for network in found]
            config = NetworkConfig(b"n" * 32, keys.network, validators=places, bootstrap=bootstrap)
            found.append(await stack.enter_async_context(open_network(config)))
        yield found


def asking_of(networks, place, replica, signer=None):
    members = Members(GENESIS, KEYS[place].signing().public)
    keys = replace(KEYS[place], signer=signer)
    return JournalCheck(networks[place], replica, members, Execution(), keys)


async def answer_envelopes(_peer, _request):
    return codec.encode([])


def serve_envelopes(network):
    limits = {"request_bytes_max": 1_000, "response_bytes_max": 1_000, "per_second": 100}
    network.serve(PROTOCOL_ENVELOPES, answer_envelopes, **limits)


async def test_the_others_tell_and_a_release_without_the_question_counts(networks):
    replica = Heard(wanted=2)
    asking_of(networks, 1, Heard()).serve()
    serve_envelopes(networks[1])
    serve_envelopes(networks[2])
    with trio.fail_after(30):
        await asking_of(networks, 0, replica).run(replica)
    assert replica.answers == {1: HEARD, 2: None}


class Elsewhere(KeptElsewhere):
    """A signer that only listens."""

    def __init__(self, replica):
        super().__init__(KEYS[0].signing().public)
        self.replica = replica
        self.told = []

    def recall(self, epoch, heard):
        self.told.append((epoch, list(heard), self.replica.is_answered))


async def test_a_signer_elsewhere_is_told_before_its_validator_speaks(networks):
    replica = Heard(wanted=1)
    signer = Elsewhere(replica)
    asking_of(networks, 1, Heard()).serve()
    with trio.fail_after(30):
        await asking_of(networks, 0, replica, signer).run(replica)
    *before, last = signer.told
    assert before[-1] == (0, [HEARD], False)
    assert last == (4, [], True)


async def test_a_node_that_only_starts_is_asked_again(networks):
    """Its network is open, and it answers nothing yet: that says nothing about its release."""
    replica = Heard(wanted=2)
    asking_of(networks, 1, Heard()).serve()
    serve_envelopes(networks[1])
    async with trio.open_nursery() as nursery:
        nursery.start_soon(asking_of(networks, 0, replica).run, replica)
        await until(lambda: replica.rounds >= 2)
        assert 2 not in replica.answers
        asking_of(networks, 2, Heard()).serve()
        serve_envelopes(networks[2])
    assert replica.answers == {1: HEARD, 2: HEARD}


def test_the_longest_answer_has_room():
    largest = [Mark(slot, 2**53, Said(b"c" * 64, b"s" * 64)) for slot in MARKED]
    assert len(codec.encode(Marks(2**53, largest))) <= MARKS_BYTES_MAX
