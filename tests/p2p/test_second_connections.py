"""Two nodes that dial each other at once have two connections, and one fault can end both."""

import pytest
import trio

from outcry.p2p import _frame_reader, _guard, open_network, parse_address
from outcry.p2p.frames import encode_frame
from outcry.p2p.transport import ping, streams
from tests.p2p.test_links import PROTOCOL, id_of
from tests.waiting import until

pytestmark = pytest.mark.usefixtures("no_stalls")


@pytest.fixture(autouse=True)
def _short_deadlines(monkeypatch):
    monkeypatch.setattr(_guard, "WATCH_TRUSTED_MS", 50)
    monkeypatch.setattr(_guard, "IDLE_MS_MAX", 400)
    monkeypatch.setattr(_frame_reader, "READ_IDLE_MS_MAX", 1_200)
    monkeypatch.setattr(streams, "WRITE_MS_MAX", 1_200)


async def never_read(_stream):
    await trio.sleep_forever()


def connections_of(network):
    return network.peers()[0].connections


async def dial(host, network):
    host.set_stream_handler(PROTOCOL, never_read)
    address = parse_address(network.address)
    await host.get_network().dial_addr(address.transport, address.peer)


async def fall_silent(_network, host, peer):
    stream = await host.new_stream(peer, [PROTOCOL])
    await stream.write(encode_frame([]))


async def stall(network, _host, _peer):
    for _ in range(2):
        network.send(1, 1, bytes(4_000_000))


@pytest.mark.parametrize(("fail", "code"), [(fall_silent, "E507"), (stall, "E510")])
@pytest.mark.parametrize("is_in_use", [False, True], ids=["idle", "in use"])
async def test_only_an_idle_connection_is_closed_with_one_that_failed(
    make_config, stock_host, make_seed, fail, code, is_in_use
):
    async def keep_pinging(host):
        stream = await host.new_stream(id_of(network), [ping.PROTOCOL])
        while True:
            await stream.write(bytes(ping.PING_BYTES))
            await trio.sleep(0.1)

    async with (
        open_network(make_config(0, validators=2)) as network,
        stock_host(make_seed(1), []) as first,
        stock_host(make_seed(1), []) as second,
        trio.open_nursery() as nursery,
    ):
        await dial(first, network)
        await until(lambda: network.statistics().validators_linked == 1)
        await dial(second, network)
        await until(lambda: connections_of(network) == 2)
        if is_in_use:
            nursery.start_soon(keep_pinging, second)

        await fail(network, first, id_of(network))
        await until(lambda: code in network.statistics().refused)
        await trio.sleep(0.6)

        assert connections_of(network) == (1 if is_in_use else 0)
        nursery.cancel_scope.cancel()
