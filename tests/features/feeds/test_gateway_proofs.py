"""A gateway proves a feed, although it gets the signatures of only some states."""

import pytest
import trio
from msgspec.structs import replace

from outcry.devnet.layout import Layout
from outcry.features.feeds.service.history import stored_feed
from outcry.features.feeds.service.proofs import FeedProofs
from outcry.node.config import NodeSection, P2pSection
from outcry.node.keys import create_keys
from outcry.node.opening import open_node
from outcry.testing import local_node
from tests.features.feeds.world import RAIN
from tests.features.outcomes.local import add_feed
from tests.waiting import WAIT_S


@pytest.mark.process
def test_a_new_gateway_and_a_restarted_validator_prove_a_feed(tmp_path):
    with local_node(tmp_path) as local:
        feed = add_feed(local)
    config, (listed,) = local._config, Layout(tmp_path).load().nodes
    section = NodeSection("gateway", "gateway", config.node.genesis, data=str(tmp_path / "gateway"))
    other = replace(config, node=section, p2p=P2pSection(bootstrap=[listed.p2p]))

    async def proofs():
        async with open_node(config, local._keys) as validator, trio.open_nursery() as outer:
            await outer.start(validator.run)
            async with open_node(other, create_keys()) as gateway, trio.open_nursery() as inner:
                await inner.start(gateway.run)
                with trio.fail_after(WAIT_S):
                    while gateway.exchange.height < local.height:
                        await trio.sleep(0.05)
                    for node in gateway, validator:
                        found.append(await node.service(FeedProofs).prove(feed))
                inner.cancel_scope.cancel()
            outer.cancel_scope.cancel()

    found = []
    trio.run(proofs)
    titles = [stored_feed(bytes.fromhex(one.record[2:])).terms.title for one in found]
    assert titles == [RAIN.title] * 2
    assert all(one.state.signatures for one in found)
