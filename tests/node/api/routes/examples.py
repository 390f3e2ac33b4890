"""A request that succeeds in the furnished world, for every route that is read."""

from outcry.features.crosschain.service import routes as crosschain
from outcry.features.feeds.service import routes as feeds
from outcry.features.marketdata.service import routes as marketdata
from outcry.features.marketplace.service import routes as shop
from outcry.features.outcomes.service import routes as outcomes
from outcry.features.proven.service import routes as proven
from outcry.features.staking.types.queries import STAKE, STAKES, STAKING
from outcry.node.api.application import ROUTES
from outcry.primitives.ipfs.cid import to_text
from tests.features.marketplace.catalog.stall import SHOP_PATHS
from tests.node.api.api_perpetual_world import PATHS
from tests.node.api.api_promise import FUND_PATHS, LIQUIDITY_PATHS, LOAN_PATHS
from tests.node.api.api_world import MARKET

ELSEWHERE = {*PATHS, "/v1/pool/entries", "/v1/pool/keys", *LOAN_PATHS, *LIQUIDITY_PATHS}
"""They need worlds of their own: `test_api_perpetuals`, `pool/test_routes`, `test_market_data` and
`tests.cli.notes.test_loans` ask them."""
ELSEWHERE |= {route.path for route in shop.ROUTES} | {*SHOP_PATHS}  # `test_shop_routes` asks them
ELSEWHERE |= {*FUND_PATHS}  # `tests.features.funds.service.test_monitor` asks them
ELSEWHERE |= {route.path for route in crosschain.ROUTES}  # `test_lock_routes` asks them
ELSEWHERE |= {route.path for route in proven.ROUTES}  # tests/features/proven asks them
ELSEWHERE |= {route.path for route in marketdata.ROUTES}  # `test_public_routes` asks them
ELSEWHERE |= {STAKING.path, STAKES.path, STAKE.path}  # `test_api_stakes` asks them
ELSEWHERE |= {route.path for route in feeds.ROUTES + outcomes.ROUTES}  # see `test_outcome_routes`
ELSEWHERE.add("/v1/downloads")  # sends a file: tests/features/pricing asks it
ELSEWHERE.add("/v1/blocks/{height}/signed-events")  # `test_signed_events` asks it
READ = [route for route in ROUTES if route.method == "GET" and route.path not in ELSEWHERE]


_QUERIES = {
    "/v1/markets/{symbol}/book": "depth=2&group=10",
    "/v1/markets/{symbol}/trades": "limit=5&before=9",
    "/v1/markets/{symbol}/candles": "interval=1d&from=0",
    "/v1/accounts/{address}/orders": "status=all&market={symbol}",
    "/v1/accounts/{address}/order": "market={symbol}&order=1",
    "/v1/accounts/{address}/trades": "market={symbol}",
    "/v1/accounts/{address}/withdrawal-wait": "token=0",
    "/v1/accounts/{address}/risk": "reference=BTC",
    "/v1/blocks": "from=1&to=2",
    "/v1/export": "from=1&to=3",
    "/v1/validators/{who}/score": "epoch=1",
    "/v1/reference-prices": "reference=BTC",
    "/v1/owners/{address}/value": "interval=1m",
    "/v1/evidence": "limit=3",
    "/v1/names": "accounts={address},{bob}",
    "/v1/files": "account={address}",
    "/v1/leases": "account={address}",
}
_OF_BOB = ("/trades", "/withdrawals", "/withdrawal-wait")


def example(api, path):
    """Return a route's path with values for its parameters, and with a query if it has one."""
    cid = api.world.node.index.newest().block if path.startswith("/v1/blocks") else api.kept
    template = f"{path}?{_QUERIES[path]}" if path in _QUERIES else path
    return template.format(
        address=api.bob.hex if path.endswith(_OF_BOB) else api.alice.hex,
        bob=api.bob.hex,
        cid=to_text(cid),
        height=3,
        id=f"0x{api.placed.hex()}",
        name="alice",
        number=1,
        room=f"0x{'ab' * 32}" if path.startswith("/v1/private") else MARKET,
        symbol=MARKET,
        who="solo",
    )
