"""After a used nonce only a cancellation is signed again, and only a few times."""

import pytest
import trio

from outcry.client import CancelAll, OutcomeUnknown, Trader, Wallet
from outcry.client.envelopes.nonces import FENCE_NONCES
from outcry.client.envelopes.submission import SIGN_ATTEMPTS_MAX

TAKEN = {"state": "rejected", "code": "E104"}


@pytest.fixture
def wallet():
    return Wallet.create()


async def test_a_nonce_taken_when_its_turn_came_is_replaced_and_waited_for(serve_node, wallet):
    node = await serve_node()
    node.fates = {0: TAKEN, 1: TAKEN}
    async with Trader.connect(node.url, wallet) as trader:
        sent = await trader.cancel_all()
        for _ in range(2):  # whoever waits again waits for the same one
            done = await trader.wait_executed(sent.id)
        assert trader.statistics().signed_again == 2
    assert done.state == "executed"
    assert done.id == "0x" + list(node.taken)[2].hex()
    assert len({str(item.actions) for item in node.taken.values()}) == 1 < len(node.taken) == 3


async def test_many_who_wait_for_a_refused_envelope_have_it_signed_again_once(serve_node, wallet):
    node = await serve_node()
    node.fates = {0: TAKEN}
    async with Trader.connect(node.url, wallet) as trader:
        sent = await trader.cancel_all()
        async with trio.open_nursery() as nursery:
            for _ in range(5):
                nursery.start_soon(trader.confirm, sent)
    assert len(node.taken) == 2


async def test_the_node_that_shows_an_envelope_as_executed_is_believed(serve_node, wallet):
    liar, honest = await serve_node(), await serve_node()
    honest.taken, liar.fates = liar.taken, {0: TAKEN}
    async with Trader.connect([liar.url, honest.url], wallet) as trader:
        sent = await trader.cancel_all()
        assert (await trader.confirm(sent)).state == "executed"
    assert len(liar.taken) == 1


async def test_what_another_programs_fence_has_overtaken_stays_away(serve_node, wallet):
    node = await serve_node()
    node.fates = {0: TAKEN}
    async with Trader.connect(node.url, wallet) as trader:
        sent = await trader.cancel_all()
        node.trading, node.counted = wallet.trading.public, FENCE_NONCES
        with pytest.raises(OutcomeUnknown, match="fence"):
            await trader.confirm(sent)
    assert len(node.taken) == 1


async def test_who_was_cut_off_while_signing_again_waits_for_that_one(serve_node, wallet):
    node = await serve_node()
    node.fates = {0: TAKEN}
    async with Trader.connect(node.url, wallet) as trader:
        sent = await trader.cancel_all()
        node.script = ["take, 500"] + ["500"] * 9
        with pytest.raises(trio.TooSlowError), trio.fail_after(0.2):
            await trader.confirm(sent)
        await trader.confirm(sent)
    assert len(node.taken) == 2


async def test_what_was_signed_first_and_sent_later_is_signed_again_too(serve_node, wallet):
    node = await serve_node()
    node.fates = {1: TAKEN}
    async with Trader.connect(node.url, wallet) as trader:
        wires = [await trader.sign([CancelAll(market)]) for market in (None, 0)]
        for sent in await trader.send_many(wires):
            await trader.confirm(sent)
    assert [item.actions[0].market for item in node.taken.values()] == [None, 0, 0]


async def test_an_order_is_not_signed_again(serve_node, wallet):
    node = await serve_node()
    node.fates = {0: TAKEN}
    async with Trader.connect(node.url, wallet) as trader:
        with pytest.raises(OutcomeUnknown, match="outcry order follow"):
            await trader.confirm(await trader.buy("BTC-USD", "1", "1"))
    assert len(node.taken) == 1


async def test_a_node_cannot_have_a_cancellation_signed_without_end(serve_node, wallet):
    node = await serve_node()
    node.outcome |= TAKEN
    async with Trader.connect(node.url, wallet) as trader:
        with pytest.raises(OutcomeUnknown):
            await trader.confirm(await trader.cancel_all())
    assert len(node.taken) == SIGN_ATTEMPTS_MAX
