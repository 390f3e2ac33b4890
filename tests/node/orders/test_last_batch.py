"""The last batch of an epoch is opened, whoever leaves or has other keys as it becomes final.

The block that ends an epoch is final only as the next epoch begins. Whoever is out of the set then,
or has another peer id, has no streams any more on which it could give its shares.
"""

from types import SimpleNamespace

import pytest
import trio
from msgspec import structs

from outcry.node.execution.contents import sealed_in
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.requests import Sync
from outcry.node.sync.server import SyncServer
from outcry.node.sync.wire import NodeKind
from outcry.node.tables import feature_tables
from outcry.p2p import quiet_libp2p
from outcry.storage import Index
from tests.node.orders.test_unsealing import COUNT, EVERYBODY, Hall
from tests.p2p.conftest import _open_mesh as open_mesh


class Validator:
    """Its part in opening, over a real network, with an index that has executed nothing."""

    def __init__(self, hall, place, network, index):
        keys = hall.keys[place]
        self.network = network
        self.unsealing = Unsealing(keys.signing().public, keys.sealing, network)
        self.unsealing.groups.install(hall.genesis.first_set())
        self.sync = Sync(network, SimpleNamespace(height=7), None, self.unsealing, hall.network)
        self.unsealing.elsewhere = self.sync
        SyncServer(network, None, None, index, None, self.unsealing, hall.network).serve()

    async def listen(self):
        takers = {
            NodeKind.SHARES: self.unsealing.on_shares,
            NodeKind.SHARES_WANTED: self.unsealing.on_wanted,
        }
        async for frame in self.network.frames:
            for kind, payload in frame.messages:
                takers[kind](payload, frame.validator)


def with_spoilt_box(admitted, place):
    sealed = admitted.transaction.sealed
    size = len(sealed.boxes) // COUNT
    boxes = sealed.boxes[: place * size] + bytes(size) + sealed.boxes[(place + 1) * size :]
    envelope = structs.replace(admitted.transaction, sealed=structs.replace(sealed, boxes=boxes))
    return type(admitted)(admitted.id, envelope)


@pytest.mark.parametrize(
    ("gone", "silent", "spoilt"),
    [
        pytest.param({4}, {3}, 2, id="one is gone, one lies, and one cannot help"),
        pytest.param({2, 3, 4}, set(), None, id="three are gone"),
    ],
)
@pytest.mark.long
async def test_it_is_opened_with_the_shares_of_those_who_are_gone(tmp_path, gone, silent, spoilt):
    quiet_libp2p()
    hall = Hall()
    admitted = hall.sealed()
    if spoilt is not None:
        admitted = with_spoilt_box(admitted, spoilt)
    async with open_mesh(COUNT) as networks, trio.open_nursery() as nursery:
        index = Index.open(tmp_path / "index.db", hall.network, tables=feature_tables())
        everybody = [Validator(hall, place, each, index) for place, each in enumerate(networks)]
        following = {
            each.peer_id: place for place, each in enumerate(networks) if place not in gone
        }
        for place, one in enumerate(everybody):
            nursery.start_soon(one.listen)
            one.network.set_validators(following)
            if place not in silent:
                one.unsealing.release(7, 1, sealed_in([admitted], ()), EVERYBODY)
        with trio.fail_after(60):
            found = await everybody[0].unsealing.openings(7, everybody[0].unsealing.groups)
        assert found[admitted.id].plain is not None
        nursery.cancel_scope.cancel()
    index.close()
