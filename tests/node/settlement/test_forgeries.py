"""Validators report a forged rollup block in a real vault, and dispute it by objections."""

from contextlib import suppress

import pytest

from outcry.node.genesis.network_file import WINDOW_S_MIN
from outcry.node.settlement.disputes import OBJECT_AFTER_S
from outcry.settlement.faults import TransactionReverted
from tests.node.settlement.test_anchor import cut, go_on, stated, steal
from tests.node.settlement.test_anchor import evm as evm
from tests.node.settlement.test_anchor import validators as validators
from tests.sizes import sized

pytestmark = pytest.mark.long


async def started(validators, *, true_blocks=0, **options):
    houses, anchors = validators(silence_s=86_400, **options)
    chain = anchors[0].chain
    for house in houses:
        await house.start()
    for number in range(1, true_blocks + 1):
        await cut(houses, number, number)
        await commit(chain, number, number)
    return houses, anchors, chain


async def commit(chain, number, height, **changed):
    await steal(chain, stated(chain.deployment.vault_bytes, number, height, **changed))


async def look(anchors):
    for anchor in anchors:
        with suppress(TransactionReverted):
            await anchor.step()
    return {(anchor.statistics().forged, anchor.statistics().unknown) for anchor in anchors}


async def skip(chain, seconds):
    await chain.inspect(lambda web3: web3.provider.make_request("evm_increaseTime", [seconds]))
    await chain.send_wei(bytes(20), 1)


@pytest.mark.parametrize("window_s", [0, WINDOW_S_MIN])
async def test_a_number_that_was_not_cut_raises_the_alert_at_once(validators, window_s):
    houses, anchors, chain = await started(validators, window_s=window_s)
    houses[0].record(5)
    await commit(chain, 1, 5)
    assert await look(anchors[:1]) == {(1, 0)}
    assert (anchors[0].committed_height, anchors[0].final_height) == (0, 0)


@pytest.mark.parametrize("version", sized([3], [2, 3]))
async def test_a_forged_withdrawal_raises_a_lasting_alert_without_a_window(validators, version):
    houses, anchors, chain = await started(validators, version=version)
    await look(anchors)
    for number, root in enumerate([bytes(32), b"?" * 32, bytes(32)], 1):
        await cut(houses, number, number)
        await commit(chain, number, number, withdrawal_root=root)
        assert await look(anchors[:1]) == {(0 if number == 1 else 2, 0)}


@pytest.mark.parametrize("version", [2, 3])
async def test_a_quorum_objects_in_a_standstill_before_the_block_is_confirmed(validators, version):
    houses, anchors, chain = await started(
        validators, true_blocks=1, window_s=WINDOW_S_MIN, confirmations="finalized", version=version
    )
    await commit(chain, 2, 1 << 200)
    await commit(chain, 3, 1 << 201)
    await look(anchors[:3])
    await skip(chain, OBJECT_AFTER_S)
    assert await look(anchors[:3]) == {(0, 2)}
    await go_on(houses[:3], anchors[:3], chain.is_stopped)
    assert (await chain.last_rollup()).number == 1
    assert await look(anchors[:3]) == {(2, 0)}


async def test_the_alert_of_a_validator_that_lags_ends_when_it_has_the_block(validators):
    houses, anchors, chain = await started(validators, window_s=WINDOW_S_MIN)
    await cut(houses[:3], 1, 5)
    await commit(chain, 1, 5)
    await look(anchors[3:])
    await skip(chain, OBJECT_AFTER_S)
    assert await look(anchors[3:]) == {(0, 1)}
    await cut(houses[3:], 1, 5)
    assert await look(anchors) == {(0, 0)}
