"""Orders are sealed to those whom the chain proves to be the validators, whatever a node says."""

from collections.abc import Callable
from typing import cast

import msgspec
import pytest
import trio
from hypothesis import given, settings
from hypothesis import strategies as st
from trio.testing import MockClock

from outcry.client import KeysUnproven
from outcry.client.envelopes.sealing import Seals
from outcry.client.transport.http import Nodes
from outcry.exchange.types.network import group_of
from outcry.features.staking.types.responses import SealingView
from outcry.primitives.validator_set import ValidatorSet
from tests.client.envelopes.chain_of_sets import (
    EPOCH_MS,
    LIES,
    NETWORK,
    ChainOfSets,
    Lie,
    Teller,
    renamed,
    shown,
)


def seals_of(chain: ChainOfSets, node: Teller) -> Seals:
    return Seals(cast(Nodes, node), chain.sets[0], NETWORK, EPOCH_MS)


@pytest.fixture
def chain() -> ChainOfSets:
    """Four validators, one of them another in every epoch."""
    return ChainOfSets.changing(6, places=4)


# ---- nodes that tell the truth ----------------------------------------------------------------

changes = st.lists(
    st.tuples(st.sets(st.integers(0, 6), max_size=2), st.booleans()), min_size=1, max_size=40
)


@pytest.mark.long
@settings(deadline=None, max_examples=60)
@given(changes)
def test_the_present_set_is_proven_however_often_it_changed(
    told: list[tuple[set[int], bool]],
) -> None:
    chain = ChainOfSets(7)
    for replaced, agreed in told:
        chain.epoch(replaced, agreed=agreed)
    chain.epoch()
    node = Teller(chain)
    assert trio.run(seals_of(chain, node).group) == group_of(chain.newest)
    assert node.asked <= 3 * len(chain.sets)


async def test_one_answer_is_enough_while_a_third_of_the_founders_is_left() -> None:
    chain = ChainOfSets.changing(200, places=2)
    node = Teller(chain)
    assert await seals_of(chain, node).group() == group_of(chain.newest)
    assert node.asked == 1


async def test_the_founders_need_no_certificate() -> None:
    chain = ChainOfSets(4)
    assert await seals_of(chain, Teller(chain)).group() == group_of(chain.sets[0])


async def test_a_node_that_lags_does_not_bring_an_old_set_back() -> None:
    chain = ChainOfSets.changing(6, places=1)
    node = Teller(chain)
    seals = seals_of(chain, node)
    newest = await seals.group()
    node.lie = lambda _: shown(chain.certificates[4])
    seals.forget(newest)
    assert await seals.group() == newest


async def test_a_set_is_asked_for_once_an_epoch_whatever_a_node_says_of_its_end(
    chain: ChainOfSets, mock_clock: MockClock
) -> None:
    node = Teller(chain, lambda told: msgspec.structs.replace(told, left_ms=10**15))
    seals = seals_of(chain, node)
    await seals.group()
    asked = node.asked
    await seals.group()
    assert node.asked == asked
    chain.epoch([0])
    mock_clock.jump(2 * EPOCH_MS / 1_000)
    assert await seals.group() == group_of(chain.newest)


async def test_another_node_is_asked_where_one_proves_nothing(chain: ChainOfSets) -> None:
    node = Teller(chain)
    node.endpoints.append("http://honest")
    node.lie = lambda told: told if node.endpoints[0] == "http://honest" else renamed(told, 99)
    assert await seals_of(chain, node).group() == group_of(chain.newest)


async def test_one_node_of_several_cannot_hold_a_program_at_an_old_set(
    chain: ChainOfSets, mock_clock: MockClock
) -> None:
    node = Teller(chain)
    node.endpoints.append("http://honest")
    seals = seals_of(chain, node)
    await seals.group()
    old = shown(chain.certificates[chain.newest.epoch])
    node.lie = lambda told: told if node.endpoints[0] == "http://honest" else old
    chain.epoch([0])
    mock_clock.jump(2 * EPOCH_MS / 1_000)
    assert await seals.group() == group_of(chain.newest)


def late(chain: ChainOfSets) -> SealingView:
    """A set that was signed for the present epoch, but too late: nobody agreed on it."""
    members = [chain.newcomer(0), *chain.newest.members[1:]]
    never = chain.certify(ValidatorSet(chain.newest.epoch + 1, members), chain.newest.members)
    chain.epoch(agreed=False)
    return shown(never)


async def test_a_set_that_was_never_agreed_on_is_given_up_when_nodes_refuse_it() -> None:
    """One of three nodes shows it, and goes on to do so."""
    chain = ChainOfSets.changing(6, places=1)
    node, agreed, never = Teller(chain), chain.newest, late(chain)
    node.endpoints += ["http://honest", "http://other"]
    node.lie = lambda told: never if node.endpoints[0] == "http://teller" else told
    seals = seals_of(chain, node)
    refused = await seals.group()
    assert refused.epoch == never.epoch
    for _ in range(2):  # what was sealed side by side is refused one after the other
        seals.forget(refused)
        assert await seals.group() == group_of(agreed)


async def test_two_such_sets_are_given_up_together(mock_clock: MockClock) -> None:
    chain = ChainOfSets.changing(6, places=1)
    node, agreed = Teller(chain), chain.newest
    node.endpoints.append("http://honest")
    seals = seals_of(chain, node)
    for never in (late(chain), late(chain)):
        node.lie = lambda _, shown=never: shown
        refused = await seals.group()
        assert refused.epoch == never.epoch
        mock_clock.jump(2 * EPOCH_MS / 1_000)
    node.lie = lambda told: told
    seals.forget(refused)
    assert await seals.group() == group_of(agreed)


@pytest.mark.parametrize("others", [1, 2, 3])
async def test_one_node_cannot_bring_an_old_set_back_by_refusing_the_present_one(
    chain: ChainOfSets, others: int
) -> None:
    node = Teller(chain)
    node.endpoints += [f"http://honest{number}" for number in range(others)]
    seals, old = seals_of(chain, node), shown(chain.certificates[4])
    newest = await seals.group()
    node.lie = lambda told: old if node.endpoints[0] == "http://teller" else told
    seals.forget(newest)
    assert await seals.group() == newest == group_of(chain.newest)


# ---- nodes that lie ---------------------------------------------------------------------------


@pytest.mark.parametrize("lying", LIES)
async def test_nothing_is_sealed_to_whom_a_node_does_not_prove(
    lying: Callable[[ChainOfSets], Lie],
) -> None:
    chain = ChainOfSets.changing(6, places=1)
    with pytest.raises(KeysUnproven, match="use another node"):
        await seals_of(chain, Teller(chain, lying(chain))).group()


async def test_a_node_that_hides_certificates_proves_nothing(chain: ChainOfSets) -> None:
    """Nobody who was there at first has signed the newest one."""
    node = Teller(chain, lambda _: shown(chain.certificates[chain.newest.epoch]))
    with pytest.raises(KeysUnproven, match="no set that a third"):
        await seals_of(chain, node).group()
