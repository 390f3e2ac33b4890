"""Traders on a real cluster: money in, a trade through different nodes, money out."""

import pytest

from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from tests.devnet.scenarios import funded
from tests.devnet.test_joining import get
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster

MARKET = "XOM-USD"


def answers(cluster, path):
    return [get(cluster, node.name, path) for node in cluster.state.nodes]


async def test_a_trade_through_a_validator_and_a_gateway_is_the_same_everywhere(outcry_cluster):
    def is_trade_everywhere():
        seen = [one["trades"] for one in answers(outcry_cluster, f"markets/{MARKET}/trades")]
        return seen[0] and all(trades == seen[0] for trades in seen)

    async with funded(outcry_cluster, 0, "v3") as alice, funded(outcry_cluster, 1, "g0") as bob:
        await alice.confirm(await alice.sell(MARKET, "2", "1.50"))
        await bob.confirm(await bob.buy(MARKET, "2", "1.50"))
    wait_until(is_trade_everywhere)


async def test_a_replayed_envelope_executes_once_and_validators_pay_a_withdrawal(outcry_cluster):
    async with funded(outcry_cluster, 0, "v1") as alice:
        await alice.confirm(await alice.cancel_all())
        place = Place(0, Side.BUY, 7, 1, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "once")
        wire = await alice.sign([place])
        for _ in range(3):
            (answer,) = await alice.send_many([wire])
        await alice.wait_executed(answer.id)
        assert [item.client_id for item in await alice.orders(MARKET)] == ["once"]

        before = await alice.chain.token_balance(1)
        await alice.confirm(await alice.withdraw("USD", "25"))
        sent = alice.chain.statistics().transactions
        assert len(await alice.receive()) == 1
        assert alice.chain.statistics().transactions == sent, "validators had it paid"
        assert await alice.chain.token_balance(1) == before + 25 * 10**6
        assert await alice.claim() == []


def test_validators_agree_on_a_checkpoint(outcry_cluster):
    def is_agreed():
        seen = [status["checkpoint"] for status in answers(outcry_cluster, "status")]
        return all(seen) and len({(one["height"], one["root"]) for one in seen}) == 1

    wait_until(is_agreed)
