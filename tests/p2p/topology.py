"""Nodes on loopback that can be started and stopped one by one.

A node is `reachable` if it announces its address. No other node can be dialled by those who do not
know its port, just as if it were behind a NAT.
"""

from contextlib import asynccontextmanager
from ipaddress import ip_network

import trio

from outcry.p2p import open_network, peer_id_of_seed
from tests.p2p.conftest import config_of, seed_of
from tests.waiting import until

LOOPBACK = [ip_network("127.0.0.0/8")]


def peer_id(number):
    return peer_id_of_seed(seed_of(number))


def view(network, other):
    """What `network` knows of the node `other`."""
    return network._peers.of(other._host.get_id())


async def until_linked(*networks):
    pairs = [(one, other) for one in networks for other in networks if one is not other]
    await until(lambda: all(view(*pair).linked for pair in pairs))


class Topology:
    def __init__(self, nursery, validators):
        self._nursery = nursery
        self._validators = validators
        self.running = {}

    async def start(self, number, *known, reachable=False, **changes):
        """Start a node with the `known` ones in its bootstrap list."""
        usual = {
            "bootstrap": [each.address for each in known],
            "private_networks": LOOPBACK,
            "announce": None if reachable else [],
        }
        config = config_of(number, self._validators, **usual | changes)
        return await self._nursery.start(self._run, config)

    async def stop(self, network):
        stopping, stopped = self.running.pop(network)
        stopping.set()
        await stopped.wait()

    async def _run(self, config, task_status):
        async with open_network(config) as network:
            stopping, stopped = self.running[network] = trio.Event(), trio.Event()
            task_status.started(network)
            await stopping.wait()
        stopped.set()


@asynccontextmanager
async def open_topology(validators):
    """The nodes with the numbers below `validators` are the first set."""
    async with trio.open_nursery() as nursery:
        topology = Topology(nursery, validators)
        yield topology
        for network in topology.running:
            nursery.start_soon(topology.stop, network)
