"""What a viewer takes of a node's word about rounds and bids."""

from types import SimpleNamespace

import msgspec
import pytest
from msgspec.structs import replace

from outcry.client import NodeMisbehaved, Viewer
from outcry.features.loans.client import viewer as _loans
from outcry.features.loans.service import routes
from outcry.features.loans.types import responses
from outcry.features.loans.types.queries import BidsQuery
from tests.exchange.loan_world import lent
from tests.exchange.perpetual_world import ETH_TOKEN

ACCOUNT = "0x" + "11" * 20
SEIZED = responses.SeizedView(2, "ETH", 10**9, 1 << 32)
SALE = responses.SaleView(9, 2_000, 100, 105, 5, 0, 0, 0)
ROUND = responses.RoundView(1, 8, 1_000, ACCOUNT, 1, True, 100, [SEIZED], 99, SALE)
BID = responses.BidView(ACCOUNT, 2, "ETH", 30_000, 10**9)


@pytest.fixture
def told(monkeypatch):
    """A viewer whose node gives one answer, on a network where token 2 is pledged."""
    monkeypatch.setattr(_loans, "terms_or_refusal", lambda _: SimpleNamespace(collateral=[2]))

    def told(view):
        async def get(_path, shape, **_):
            return msgspec.json.decode(msgspec.json.encode(view), type=shape)

        viewer = Viewer.__new__(Viewer)  # without a genesis
        viewer.genesis, viewer._nodes = None, SimpleNamespace(get=get, endpoints=["node"])
        return viewer

    return told


async def test_rounds_and_bids_that_make_sense_are_taken(told):
    rounds = [replace(ROUND, sale=None), ROUND]
    assert await told(responses.RoundsView(rounds)).loans.rounds() == rounds
    assert await told(responses.BidsView([BID])).loans.bids() == [BID]


@pytest.mark.parametrize(
    "wrong",
    [
        {"seized": [replace(SEIZED, token=99)]},
        {"seized": [replace(SEIZED, units=-1)]},
        {"time_ms": 1 << 62},
        {"debt": -1},
        {"sale": replace(SALE, proceeds=-1)},
    ],
)
async def test_a_round_that_cannot_be_is_the_nodes_fault(told, wrong):
    with pytest.raises(NodeMisbehaved):
        await told(responses.RoundsView([replace(ROUND, **wrong)])).loans.rounds()


@pytest.mark.parametrize("wrong", [{"token": 99}, {"units": -1}, {"discount_ppm": 10**400}])
async def test_a_bid_that_cannot_be_is_the_nodes_fault(told, wrong):
    with pytest.raises(NodeMisbehaved):
        await told(responses.BidsView([replace(BID, **wrong)])).loans.bids()


async def test_all_bids_are_read_page_by_page(monkeypatch):
    monkeypatch.setattr(routes, "BIDS_PER_TOKEN_ITEMS_MAX", 2)
    world = lent()
    for percent in (5, 1, 4, 2, 3):
        world.bidder(ETH_TOKEN, 100, percent)

    async def get(_path, _shape, **query):
        call = SimpleNamespace(node=world, parameters=BidsQuery(**query))
        return await routes.list_bids(call)

    viewer = Viewer.__new__(Viewer)  # without a genesis
    viewer.genesis = SimpleNamespace(exchange=world.exchange.genesis)
    viewer._nodes = SimpleNamespace(get=get)
    assert [bid.discount_ppm // 10_000 for bid in await viewer.loans.bids()] == [1, 2, 3, 4, 5]


async def test_a_list_of_bids_that_never_ends_is_refused(told):
    with pytest.raises(NodeMisbehaved):
        await told(responses.BidsView([BID], next=1)).loans.bids()
