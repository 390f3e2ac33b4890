"""A trading key that has ended goes on by itself, as before and no more."""

import pytest
import trio

from outcry.client import NodeMisbehaved, RefusedByNode, Scope, Trader, Wallet
from outcry.exchange.envelope import Authorization

TIME_MS = 5_000  # block time of scripted nodes
DAY_MS = 86_400_000


@pytest.fixture
async def ended(serve_node):
    """A node that refuses once, because the key of `wallet` has ended."""
    node, wallet = await serve_node(), Wallet.create()
    node.trading, node.ends_ms, node.scope = wallet.trading.public, TIME_MS - 1, int(Scope.TRADE)
    node.script = ["E109"]
    return node, wallet


def authorizations(node):
    sent = [item.transaction for item in node.taken.values()]
    return [item for item in sent if isinstance(item, Authorization)]


async def test_the_next_command_renews_a_key_with_the_scope_that_it_had(ended):
    node, wallet = ended
    async with Trader.connect(node.url, wallet) as trader:
        await trader.confirm(await trader.cancel_all())
        assert trader.key_renewals == 1
    (renewed,) = authorizations(node)
    assert (renewed.key, renewed.scope) == (wallet.trading.public, int(Scope.TRADE))
    assert renewed.expires_ms == TIME_MS + 30 * DAY_MS
    assert len(node.taken) == 2


async def test_no_node_gets_the_last_possible_authorization_signed(ended):
    """After it, the owner could never authorize or revoke a key again."""
    node, wallet = ended
    node.script, node.sequence = [], 2**63 - 2
    async with Trader.connect(node.url, wallet) as trader:
        with pytest.raises(NodeMisbehaved):
            await trader.authorize()
    assert node.posts == []


async def test_many_tasks_renew_a_key_once(ended):
    node, wallet = ended
    node.script = ["E109"] * 5
    async with Trader.connect(node.url, wallet) as trader, trio.open_nursery() as nursery:
        for _ in range(5):
            nursery.start_soon(trader.cancel_all)
    assert len(authorizations(node)) == 1
    assert len(node.taken) == 6


@pytest.mark.parametrize(
    ("name", "value"), [("scope", 0), ("ends_ms", 10**12), ("trading", bytes(32))]
)
async def test_a_key_is_not_renewed_that_was_revoked_lacks_a_scope_or_is_unknown(
    ended, name, value
):
    node, wallet = ended
    setattr(node, name, value)
    async with Trader.connect(node.url, wallet) as trader:
        with pytest.raises(RefusedByNode) as refused:
            await trader.cancel_all()
    assert refused.value.code == "E109"
    assert not node.taken


async def test_a_broker_renews_no_key(ended):
    node, wallet = ended
    async with Trader.connect(node.url, wallet) as trader:
        with pytest.raises(RefusedByNode):
            await trader.acting_for(b"\x05" * 20).cancel_all()
    assert not node.taken
