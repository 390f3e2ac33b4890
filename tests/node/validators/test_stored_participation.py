"""The first release stored of validators what its blocks give today."""

import pytest

from outcry.node.genesis.document import agreement
from outcry.node.validators.first_release import read_first_release
from outcry.node.validators.participation import Participation
from outcry.node.validators.remembered import PARTICIPATION
from outcry.primitives import codec, first_release
from outcry.primitives.sections import Section
from tests.node.stored_network import load, unpacked


@pytest.fixture(scope="module")
def stored():
    return load()


@pytest.fixture(scope="module")
def records(stored):
    """Validators in its snapshots, by height."""
    found = {height: first_release.read(data) for height, data in stored.states.items()}
    return {height: read_first_release(root.participation) for height, root in found.items()}


def test_stored_accounts_are_byte_for_byte_those_of_executed_blocks(stored, records):
    execution, equal = stored.execution(), []
    for block, batch in stored.blocks:
        execution.repeat(block, batch)
        if block.height in records:
            record = execution.participation.record()
            assert record == records[block.height]
            assert codec.encode(record) == codec.encode(records[block.height])
            equal.append(block.height)
    assert equal == [324, 360]


def test_a_stored_account_goes_on_to_the_same_roots(stored, records):
    """Roots bind what later sets depend on, with the first block of each epoch."""
    one, other, epochs = stored.execution(), stored.execution(), set[int]()
    committee = agreement(stored.genesis).committee
    for block, batch in stored.blocks:
        assert one.repeat(block, batch).root == other.repeat(block, batch).root
        assert one.next_set == other.next_set
        if block.height in records:
            record = records[block.height]
            other.participation = Participation.restored(stored.genesis, committee, record)
        elif block.height > min(records):
            epochs.add(block.epoch)
    assert one.participation.record() == other.participation.record()
    assert epochs == {12, 13}


def test_accounts_of_convicted_and_questioned_validators_are_read_as_ever():
    """Two more, from the middle of an epoch: seeds are not opened yet, pieces of files not shown.
    With each is the record that a release without the duty "oracle" had after the same blocks."""
    for data, expected in unpacked("accounts"):
        record = read_first_release(first_release.read(data))
        section = Section(PARTICIPATION.name, 1, expected)
        assert record == PARTICIPATION.unpack({section.name: section})
        assert record.proofs
        assert record.seeds.dealt or record.challenges.questions


def test_what_is_no_account_is_refused():
    with pytest.raises(first_release.DAMAGED):
        read_first_release(first_release.Thing("node.participation.Participation"))
