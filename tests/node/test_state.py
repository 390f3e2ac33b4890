"""The state between two epochs: the same bytes on every validator, and whoever reads them goes on
like the others."""

from collections import defaultdict

import pytest
from msgspec.structs import replace

from outcry.devnet.lab.participation import short_cast, simulate
from outcry.devnet.lab.participation.run import BLOCKS_MIN
from outcry.exchange.core_state import TIME
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State, read_state, write_state
from outcry.node.faults import SnapshotInvalid, SnapshotOutdated
from outcry.node.keys import create_keys
from outcry.node.upgrade.conversion import HANDOVER, Handover
from outcry.node.validators.participation import Participation
from outcry.primitives import sections
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.sections import Section
from tests.node.api.api_people import make_genesis
from tests.sizes import sized

EPOCHS = sized(5, 12)


def unheard(_result):
    """Nobody listens."""


@pytest.fixture(scope="module")
def states():
    """The states that validators wrote before each epoch, by height. Each has a shadow, made anew
    from those bytes with every epoch, which executes the same blocks."""
    found = defaultdict(list)
    shadows, geneses = {}, []
    execute, begin = Execution.execute, Participation.__init__

    def remember(self, genesis, committee):
        geneses.append(genesis)
        begin(self, genesis, committee)

    def twice(self, commit, *batch):
        if commit.block.handover is not None:
            data = write_state(self.state)
            found[self.height].append(data)
            if self in shadows:
                assert write_state(shadows[self].state) == data
            shadows[self] = Execution(read_state(data, geneses[0]), self._domain, on_result=unheard)
        done = execute(self, commit, *batch)
        if self in shadows:
            again = execute(shadows[self], commit, *batch)
            assert (again.result, again.next_set) == (done.result, done.next_set)
        return done

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Execution, "execute", twice)
        patch.setattr(Participation, "__init__", remember)
        simulate(epochs=EPOCHS, blocks=BLOCKS_MIN, seed=5, cast=short_cast(), recompute=False)
    return found


@pytest.mark.long
def test_every_validator_writes_the_same_state_and_a_copy_goes_on_as_it_would(states):
    assert len(states) >= EPOCHS - 1
    assert all(len(set(written)) == 1 for written in states.values())
    assert max(len(written) for written in states.values()) > 3


@pytest.mark.parametrize("kind", [bytes, memoryview])
def test_the_state_of_a_network_that_begins_is_its_genesis(kind):
    genesis = make_genesis([create_keys()], staked=False)
    state = State.first(genesis)
    again = read_state(kind(write_state(state)), genesis)
    assert (again.exchange.root, again.batch) == (state.exchange.root, None)


def test_a_state_of_the_version_before_opens_only_if_it_was_handed_over_for_this_one():
    genesis = make_genesis([create_keys()], staked=True)
    data = write_state(State.first(genesis))
    kept = sections.read(data)
    kept[TIME.name] = TIME.pack(replace(TIME.unpack(kept), version=PROTOCOL_VERSION - 1))

    def marked(*versions):
        return sections.write([*kept.values(), *(HANDOVER.pack(Handover(v)) for v in versions)])

    for earlier in (marked(), marked(PROTOCOL_VERSION - 1)):
        with pytest.raises(SnapshotOutdated, match=f"of version {PROTOCOL_VERSION - 1} of the"):
            read_state(earlier, genesis)
    assert write_state(read_state(marked(PROTOCOL_VERSION), genesis)) == data


def test_what_is_no_state_is_refused():
    with pytest.raises(SnapshotInvalid):
        read_state(b"\x93\x90\xc4\x00\x90", make_genesis([create_keys()], staked=True))


def test_a_state_that_a_later_release_wrote_is_refused_with_a_next_step():
    genesis = make_genesis([create_keys()], staked=True)
    kept = sections.read(write_state(State.first(genesis)))
    for name, section in kept.items():
        later = Section(name, section.version + 1, b"\x91\x07")
        with pytest.raises(SnapshotInvalid, match=f"{name} is of version .* install a newer one"):
            read_state(sections.write({**kept, name: later}.values()), genesis)


@pytest.mark.parametrize("without", ["time", "accounts", "books", "participation"])
def test_a_state_without_its_ground_is_refused(without):
    genesis = make_genesis([create_keys()], staked=True)
    kept = sections.read(write_state(State.first(genesis)))
    del kept[without]
    with pytest.raises(SnapshotInvalid):
        read_state(sections.write(kept.values()), genesis)
