"""A request for each GET route, made from the names of its parameters."""

from urllib.parse import urlencode

import trio
from msgspec.structs import fields

from outcry.node.api.application import ROUTES, Application
from outcry.node.api.route import NOTHING, Call, number_fields, read_parameters
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import to_text
from tests.age.counting import counting
from tests.age.network import PERPETUAL, ROOM, SPOT
from tests.waiting import WAIT_S

GET_ROUTES = {route.path: route for route in ROUTES if route.method == "GET"}
# These wait for the next checkpoint, which does not come while the clock stands.
WAITING = {
    "/v1/accounts/{address}/signed-proof",
    "/v1/crosschain/locks/{lock}/signed-proof",
    "/v1/crosschain/locks/{lock}/absence-proof",
}
# The network has no paid download, listing or proven market, so only their refusals are counted.
NOT_FOUND = {
    "/v1/downloads",
    "/v1/proven/accounts/{state_account}/orders/{order}",
    "/v1/proven/exit-key",
    "/v1/proven/markets/{symbol}/book",
    "/v1/proven/markets/{symbol}/trades",
    "/v1/shop/bundles/{cid}/document",
    "/v1/shop/bundles/{cid}/files/{index}",
    "/v1/shop/listings/{number}",
    "/v1/shop/purchases/{number}",
}
PAGE_ROWS = 2  # so that the young network fills a page, too


def parameters_of(route, network):
    """Return the route's required parameters, and a `limit` if it takes one."""
    market = PERPETUAL if "/perpetuals" in route.path or "/margin" in route.path else SPOT
    values = {
        **dict.fromkeys(["address", "account", "accounts"], network.traders[0].wallet.address),
        **dict.fromkeys(["symbol", "market"], market),
        **dict.fromkeys(["id", "lock"], f"0x{network.first_envelope.hex()}"),
        "cid": network.file
        if "/files/" in route.path
        else to_text(network.node.index.block(1).block),
        "height": network.node.index.transaction(network.first_envelope).height,
        "limit": PAGE_ROWS,
        "markets": 0,
        "name": "alice",
        "room": f"0x{bytes(32).hex()}" if "/private/" in route.path else ROOM,
        "side": "buy",
        "who": "v0",
    }
    names = [
        one.encode_name for one in fields(route.parameters) if one.required or one.name == "limit"
    ]
    query = urlencode({name: values.get(name, 1) for name in names}).encode()
    return read_parameters(route.parameters, {}, query, number_fields(route.parameters))[0]


def route_counts(network):
    """Call each handler once. Return the counts by path, and the faults of those that refuse."""
    found, refused = {}, {}

    async def call_all():
        services = Application(network.node).middleware._services
        for path, route in GET_ROUTES.items():
            if path in WAITING:
                continue
            found[path] = {}
            try:
                call = Call(services, parameters_of(route, network), NOTHING, "test")
                with trio.fail_after(WAIT_S), counting() as found[path]:
                    await route.handler(call)
            except RemoteFault as fault:
                refused[path] = str(fault)

    network.local._call(call_all)
    return found, refused
