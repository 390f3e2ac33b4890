"""Validators raise the alarm on a real vault, whatever the voters give them or hold back."""

import json
import re
from collections import Counter
from dataclasses import replace

import httpx
import pytest
import trio

from outcry.consensus.faults import DoppelgangerSeen, JournalContradiction, RootMismatch
from outcry.node.alarms import comparison, raising, service, watchdog
from outcry.node.alarms.raising import TURNS, turn_of
from outcry.node.faults import OtherHistory, StorageMismatch, TrialLost
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.guard import Staker, Terms, ValidatorTree, VoteKind
from outcry.primitives.secp256k1 import EvmKey
from outcry.settlement import dev_key
from outcry.settlement.evm import local_chain
from outcry.settlement.faults import TransactionRefused
from tests.node.alarms.scene import DAY_S, FORGED, Scene
from tests.node.signing_house import KEYS
from tests.settlement.conftest import Relay
from tests.settlement.guard.bench import WINDOW_S, Validators
from tests.sizes import sized

PATIENCE_S = 120
long = pytest.mark.long


def sent(watchers):
    return sum(watcher.dog.alarms.sent for watcher in watchers)


async def test_a_difference_is_extended_and_then_nobody_else_pays(scene):
    watchers = scene.watchers(1, 1, 1)
    await scene.commit(1, **FORGED)
    assert await scene.watch(watchers) == [1]
    assert sent(watchers) == 2
    assert watchers[0].dog.view.verdict == "differs"


def test_each_turn_has_an_equal_part_of_a_thousand_validators():
    tree = ValidatorTree([Staker(bytes(20), bytes(20), 7)] * 1_000)
    turns = Counter(turn_of(tree, place, b"content") for place in range(1_000))
    assert turns == dict.fromkeys(range(TURNS), 125)


@long
async def test_withheld_data_raises_the_alarm_only_after_half_of_the_window(scene):
    watchers = scene.watchers(1, 1)
    await scene.commit(1, 2)
    assert await scene.watch(watchers) == []
    await scene.skip(WINDOW_S // 2)
    assert await scene.watch(watchers) == [2]


@long
async def test_validators_that_were_fed_to_different_heights_find_one_number(scene):
    watchers = scene.watchers(0, 2)
    await scene.commit(1, 2, 3, 4, 5)
    await scene.skip(5 * WINDOW_S // 8)
    assert await scene.watch(watchers) == []
    assert await scene.watch(watchers, rounds=4) == [3, 4]


@long
async def test_true_blocks_before_and_after_it_do_not_bury_a_forged_one(scene, monkeypatch):
    monkeypatch.setattr(comparison, "COMPARED_ITEMS_MAX", 2)
    watchers = scene.watchers(4, 4)
    await scene.commit(1, 2)
    await scene.commit(3, **FORGED)
    await scene.commit(4)
    assert await scene.watch(watchers) == [3]


@long
async def test_a_replaced_tree_does_not_silence_validators_that_have_just_restarted(scene):
    watchers = scene.watchers(1, 1)
    for watcher in watchers:
        await watcher.dog.look()
        watcher.restart(payer=EvmKey(dev_key(2)))
    await scene.commit(1, terms=Terms(Validators([1], b"thieves").tree.root, {}).encode())
    assert await scene.watch(watchers) == [1]


@long
async def test_a_true_tree_counts_after_a_week(scene):
    later = ValidatorTree(scene.validators.tree.stakers[1::-1])
    terms = Terms(later.root, {}).encode()
    [watcher] = scene.watchers(0)
    watcher.store_tree(later)
    watcher.compute(1, 2, terms=terms)
    await scene.commit(1, terms=terms)
    await scene.skip(7 * DAY_S)
    await scene.commit(2, **FORGED)
    assert await scene.watch([watcher]) == [2]


@long
async def test_a_false_alarm_ends_nothing_and_hides_no_later_forgery(scene):
    *honest, _, mistaken = scene.watchers(2, 2, 0, 0)
    mistaken.compute(1, **FORGED)
    await scene.commit(1)
    assert await scene.watch([mistaken, *honest]) == [1]
    assert (sent(honest), honest[0].dog.view.undecided_rollup) == (0, 1)
    await scene.skip(2 * DAY_S)
    await scene.commit(2, **FORGED)
    assert await scene.watch(honest) == [1, 2]
    await scene.skip(DAY_S)
    state = await scene.chain.guard_state()
    assert await state.last_final_by(state.head.time_s) == 1
    assert not await scene.chain.is_stopped()


@long
async def test_blocks_that_come_just_after_an_alarm_do_not_wear_a_validator_out(scene):
    [watcher] = scene.watchers(0)
    watcher.dog.alarms.takes_turns = False
    for number in range(1, 18):
        await scene.commit(number)
        await scene.skip(5 * WINDOW_S // 8)
        await watcher.dog.look()
        assert sent([watcher]) == number
        watcher.compute(number)


@long
async def test_a_block_from_the_future_is_extended_although_all_have_computed_it(scene):
    watchers, now_s = scene.watchers(0, 0), (await scene.chain.head()).time_s
    for watcher in watchers:
        watcher.compute(1, time_ms=1_000 * (now_s + DAY_S // 2))
        watcher.compute(2, time_ms=1_000 * (now_s + 2 * DAY_S))
    await scene.commit(1, 2)
    assert await scene.watch(watchers) == [2]


@long
async def test_a_leap_of_time_that_prunes_the_final_block_silences_nobody(scene):
    watchers, now_s = scene.watchers(1, 1), (await scene.chain.head()).time_s
    await scene.commit(1)
    await scene.skip(WINDOW_S)
    for watcher in watchers:
        watcher.compute(2, time_ms=1_000 * (now_s + 365 * DAY_S))
        list(watcher.index.discard_blocks(2))
    await scene.commit(2, **FORGED)
    assert await scene.watch(watchers) == [2]


@long
@pytest.mark.parametrize(("days", "computed"), sized([(4, 1)], [(1, 2), (4, 1)]))
async def test_after_an_outage_only_the_forged_block_gets_an_alarm(evm, tmp_path, days, computed):
    with Scene(evm, tmp_path, blocks_min=100) as scene:
        watchers = scene.watchers(computed, computed)
        await scene.commit(1)
        await scene.commit(2, **FORGED)
        await scene.skip(days * DAY_S)
        for watcher in watchers:
            await watcher.dog.look()
        assert await scene.watch([], rounds=0) == [2]


@long
async def test_an_announced_deadline_is_reported_and_a_stop_protects_no_forgery(scene):
    watchers = scene.watchers(1, 1)
    scene.deployer.fund(scene.vault, 0, [(b"a" * 20, 5)])
    await scene.chain.request(2)
    await scene.skip(DAY_S)
    await scene.watch(watchers[:1])
    assert not watchers[0].dog.view.stoppable_ms
    await scene.chain.send(calldata("announce(uint256)", 1))
    await watchers[0].dog.look()
    assert watchers[0].dog.view.stoppable_ms
    await scene.skip(DAY_S)
    await scene.commit(1, **FORGED)
    await scene.chain.stop(1)
    assert await scene.watch(watchers) == [1]


@long
async def test_a_reorganisation_cannot_slip_a_forged_block_under_a_compared_number(tmp_path):
    with (
        local_chain(tmp_path / "a") as first,
        local_chain(tmp_path / "b") as second,
        Scene(first, tmp_path) as scene,
        Scene(second, tmp_path) as fork,
        httpx.Client(trust_env=False, timeout=PATIENCE_S) as http,
    ):
        relay = Relay(first)
        scene.callback(relay.die)
        scene.url = relay.url
        [watcher] = scene.watchers(1)
        await scene.commit(1)
        await watcher.dog.look()
        await fork.commit(1, **FORGED)
        while (await fork.chain.head()).number <= (await scene.chain.head()).number:
            await fork.chain.send_wei(watcher.key.address, 10**18)
        await fork.chain.send_wei(watcher.key.address, 10**18)
        relay.twist = lambda call, _forward: http.post(second, json=call).content
        await watcher.dog.look()
        assert watcher.dog.view.suspect_rollup == 1


@long
async def test_anybody_can_submit_the_alarm_of_a_validator_without_gas(scene):
    [watcher] = scene.watchers(1)
    watcher.restart(payer=EvmKey(b"\x07" * 32))
    await scene.commit(1, **FORGED)
    with pytest.raises(TransactionRefused):
        await scene.watch([watcher])
    signed = watcher.dog.view.signed_alarm
    assert json.loads((watcher.data / "alarm.json").read_text())["data"] == signed.data
    await scene.chain.send(bytes.fromhex(signed.data[2:]), bytes.fromhex(signed.to[2:]))
    assert await (await scene.chain.guard_state()).stake(VoteKind.ALARM, 1) == 6


def service_of(scene):
    [watcher] = scene.watchers(1)
    keys = replace(KEYS[0], evm=watcher.key.secret)
    return service.WatchdogService(watcher.config, scene.genesis, keys)


@long
@pytest.mark.parametrize(
    "fault", [RootMismatch, DoppelgangerSeen, JournalContradiction, StorageMismatch]
)
async def test_a_node_that_thieves_have_halted_still_raises_the_alarm(scene, monkeypatch, fault):
    monkeypatch.setattr(watchdog, "IDLE_PAUSE_S", 0.2)
    monkeypatch.setattr(raising, "TURN_S_MAX", 0)
    beside = service_of(scene)

    async def node():
        raise fault("thieves have signed something")

    async def process():
        with pytest.raises(fault):
            await beside.run_beside(node)
        assert beside.statistics().sent

    with trio.fail_after(PATIENCE_S):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(process)
            while not (beside.view and beside.view.is_listed):
                await trio.sleep(0.05)
            await scene.commit(1, **FORGED)
            while not beside.statistics().sent:
                await trio.sleep(0.05)
            nursery.cancel_scope.cancel()


@long
async def test_the_advice_of_a_halted_node_does_not_disarm_it(scene):
    beside = service_of(scene)

    async def node():
        raise OtherHistory(2)

    async def process():
        with pytest.raises(OtherHistory) as raised:
            await beside.run_beside(node)
        _, step = raised.value.told()
        assert re.match(r"if .* keep this node running with its data\. Otherwise, .*move", step)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(process)
        await beside.may_begin.wait()
        nursery.cancel_scope.cancel()


@long
async def test_a_validator_may_take_a_snapshot_only_if_it_lacks_a_final_block(scene, monkeypatch):
    monkeypatch.setattr(service, "LAST_LOOK_S_MAX", PATIENCE_S)
    beside = service_of(scene)
    assert not await beside.may_skip_blocks()
    for number in (1, 2):
        await scene.commit(number)
        await beside.run_beside(trio.lowlevel.checkpoint)
        assert not await beside.may_skip_blocks()
        await scene.skip(WINDOW_S)
    await beside.run_beside(trio.lowlevel.checkpoint)
    assert await beside.may_skip_blocks()


@long
async def test_a_node_that_ends_by_another_fault_sends_its_alarm_first(scene, monkeypatch):
    monkeypatch.setattr(service, "LAST_LOOK_S_MAX", PATIENCE_S)
    beside = service_of(scene)
    await scene.commit(1, **FORGED)

    async def node():
        raise TrialLost("a child process was killed")

    with pytest.raises(TrialLost):
        await beside.run_beside(node)
    assert beside.statistics().sent == 1
