"""Every list in an answer has a cursor, or a bound up to which it is whole."""

from types import SimpleNamespace
from typing import Any, get_args

import httpx
import pytest
from msgspec import inspect

from outcry.answers.accounts import NAMES_ITEMS_MAX
from outcry.answers.orders import OfferList
from outcry.chat._retention import DECISIONS
from outcry.chat.message import HEADS_ITEMS_MAX
from outcry.chat.rooms import ROOMS_ITEMS_MAX
from outcry.client import Viewer
from outcry.client.faults import NodeMisbehaved
from outcry.client.transport import pages
from outcry.exchange import queries
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.matching.fillability import FOK_MAKERS_MAX
from outcry.exchange.money.accounts import KEYS_PER_ACCOUNT_MAX
from outcry.exchange.orders.places import PLACES_PER_ACCOUNT_MAX
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, MARKETS_EVER_ITEMS_MAX, Offer
from outcry.exchange.types.genesis import (
    COPIES_MAX,
    TIERS_ITEMS_MAX,
    TOKENS_ITEMS_MAX,
    VALIDATORS_ITEMS_MAX,
)
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.amm.service.routes import SHOWN_REWARDS_MAX
from outcry.features.amm.service.views import SHOWN_BOUNDS_MAX
from outcry.features.amm.types.queries import DEPTH_MARKETS_MAX
from outcry.features.amm.types.terms import OWNER_POSITIONS_MAX, SPONSORS_MAX
from outcry.features.credentials.rules.feature import CLAIMS_PER_OWNER_ITEMS_MAX, ISSUERS_ITEMS_MAX
from outcry.features.credentials.types.requirements import COUNTRIES_ITEMS_MAX
from outcry.features.feeds.types.records import ARGUMENTS_ITEMS_MAX, CHOICES_ITEMS_MAX
from outcry.features.funds.types.terms import FUNDS_MAX, LEVELS
from outcry.features.governance.rules import ENDED_ITEMS_MAX, SCHEDULED_ITEMS_MAX
from outcry.features.governance.types.actions import CHANGES_ITEMS_MAX
from outcry.features.leases.rules import LEASES_PER_OWNER_ITEMS_MAX
from outcry.features.leases.service import routes
from outcry.features.leases.types import Lease
from outcry.features.marketplace.rules import featured
from outcry.features.marketplace.service.routes import SHOWN_ARBITERS_MAX
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.terms import PREMIUM_VARIANTS_ITEMS_MAX, Category
from outcry.features.moderation.rules.reports import LISTING_REPORTS_MAX
from outcry.features.names.rules import NAMES_PER_OWNER_ITEMS_MAX
from outcry.features.outcomes.rules.trading import POSITIONS_ITEMS_MAX
from outcry.features.outcomes.types.actions import CONTRACT_TICKS
from outcry.features.proven.rules.succession import EARLIER_STATES_ITEMS_MAX
from outcry.features.proven.service.routes import SHOWN_FILLS_MAX
from outcry.features.proven.service.views import SHOWN_BLOCKS_MAX
from outcry.features.proven.types import terms as proven
from outcry.features.rooms.types import MODERATORS_ITEMS_MAX
from outcry.features.staking.service.directory import OTHERS_ITEMS_MAX
from outcry.features.staking.service.scores import MISSES_ITEMS_MAX
from outcry.features.staking.types.delegation import DELEGATIONS_ITEMS_MAX, UNBONDINGS_ITEMS_MAX
from outcry.features.tokens.rules.admission import PROPOSALS_ITEMS_MAX
from outcry.node.api.application import ROUTES
from outcry.node.api.openapi import answers
from outcry.node.api.routes.activity import ENDED_ORDERS_MAX
from outcry.node.api.routes.chat import POSTS_ITEMS_MAX
from outcry.node.api.routes.envelopes import ENVELOPES_ITEMS_MAX
from outcry.node.api.routes.markets import BOOK_LEVELS_MAX
from outcry.node.api.routes.worth import POINTS_MAX
from outcry.node.config import ANNOUNCED_ITEMS_MAX
from outcry.node.execution.recent_blocks import RECENT_BLOCKS_MAX
from outcry.node.files.uploads import FILES_PER_ACCOUNT_MAX
from outcry.node.validators.participation import PROOFS_KEPT_ITEMS_MAX
from outcry.p2p.peers import PEERS_MAX
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import WITHDRAWAL_TREE_DEPTH_MAX
from outcry.primitives.ipfs.cid import to_text
from outcry.storage.queries import QUERY_ROWS_MAX
from tests.exchange.lease_world import file
from tests.node.api.api_world import Trader, sell
from tests.node.api.routes.test_api_waiting_orders import http
from tests.node.api.test_api_stream import serving

SMALL_ITEMS_MAX = 5_000
CURSORS = {
    "before": """Trades.trades Orders.orders OfferList.offers PrivateTrades.trades OwnTrades.trades
        Claims.later_withdrawals Claims.later_given OfferList.later_offers
        Claims.withdrawals Claims.given Instalments.instalments Liquidations.liquidations
        MarginHistory.entries RoundsView.rounds Rollups.rollups Messages.messages
        LiquidityHistory.entries ServicePayments.payments LockHistory.locks
        ProvenTrades.trades ProvenOrders.orders ProvenHistory.entries
        FeedList.feeds OutcomeList.outcomes OutcomeTrades.trades OutcomeHistory.entries
        PurchaseList.purchases ReviewList.reviews""",
    "after": """BidsView.bids BlockDetail.transactions RollupDetail.withdrawals LeasesOfFile.leases
        ReportQueuePage.listings PendingLocks.locks SolverRequests.requests AccountFills.fills
        GeckoTrades.buy GeckoTrades.sell""",
    "cursor": "LedgerPage.entries",
    "from": "Candles.candles Blocks.blocks FundingHours.hours",
    "to": """Candles.candles UdfBars.times UdfBars.opens UdfBars.highs UdfBars.lows UdfBars.closes
        UdfBars.volumes""",
    "offset": """ListingCards.listings ShieldingOwners.subaccounts SolverList.solvers
        ProvenAccounts.accounts ValidatorStakes.validators""",
    "since_ms": "SealedMessages.messages",
}
BOUNDS = [
    (RECENT_BLOCKS_MAX, "SignedEventsView.blocks"),
    (MARKETS_EVER_ITEMS_MAX, "[GeckoPair] [GeckoTicker] [GeckoContract] [UdfMatch]"),
    (MARKETS_EVER_ITEMS_MAX, "DailyStatistics.volumes"),
    (FIRST_FUND_ID, "DailyStatistics.fees"),
    (FUNDS_MAX, "FundList.funds FundStatisticsList.funds"),
    (3 * FUNDS_MAX + 1, "FundAlerts.alerts"),
    (FIRST_FUND_ID, "LedgerPage.totals"),
    (len(LEVELS), "FundQueueView.levels"),
    (
        FUNDS_MAX * 3 * len(str(AMOUNT_MAX)),  # the standard sizes
        "FundQueueList.queues AccountTickets.tickets TreasuryView.allocations",
    ),
    (FIRST_FUND_ID, "ValidatorIncome.sources"),
    (FIRST_FUND_ID, "StakingView.rewards DelegationView.rewards"),
    (VALIDATORS_ITEMS_MAX + 1, "ValidatorStakeView.ballot"),  # by default, itself and the founders
    (DELEGATIONS_ITEMS_MAX, "AccountDelegations.delegations"),
    (UNBONDINGS_ITEMS_MAX + 1, "DelegationView.unbonding"),
    (FIRST_FUND_ID, "EvmView.unpayable"),
    (len(get_args(Category)) * featured.PLACES, "PlacementAuctions.places"),
    (len(get_args(Category)) * featured.BIDS_ITEMS_MAX, "PlacementAuctions.bids"),
    (
        TOKENS_ITEMS_MAX,
        """Tokens.tokens FeesView.collected AccountView.balances RiskView.holdings PoolView.tokens
        InsuranceView.bought MarginView.collateral CarrierView.fees LoansView.pledges
        RoundView.seized SettlementView.tokens SourceView.rates_ppm
        LiquidityPositionView.rewards""",
    ),
    (
        MARKETS_EVER_ITEMS_MAX,
        """Markets.markets AllStatistics.statistics Perpetuals.markets OracleView.markets
        SourceView.prices SourceView.market_troubles MarginView.positions MarginView.leverage
        LiquidityPools.pools AccountLiquidity.cover PoolStatisticsList.pools""",
    ),
    (
        VALIDATORS_ITEMS_MAX,
        """Status.passed_over Status.accused SignedProofView.signatures OracleMarketView.reports
        SignedEventsView.signatures
        ListingView.in_force NextSetView.members MotionView.operators LeaseView.keepers
        Status.unreachable""",
    ),
    (
        FIRST_FUND_ID,
        """Tokens.later_tokens Markets.later_tokens FeesView.later_collected
        ReferencePriceList.prices OwnerHoldings.prices
        AccountView.later_balances RiskView.later_holdings TakeoverView.unpriced""",
    ),
    (ISSUERS_ITEMS_MAX, "IssuersView.issuers ClaimRequirementView.issuers"),
    (COUNTRIES_ITEMS_MAX, "IssuerView.jurisdictions ClaimRequirementView.countries"),
    (CLAIMS_PER_OWNER_ITEMS_MAX, "OwnerClaimsView.claims"),
    (MARKETS_EVER_ITEMS_MAX, "RestrictionsView.markets"),
    (ROOMS_ITEMS_MAX, "RestrictionsView.rooms"),
    (MARKETS_EVER_ITEMS_MAX, "Markets.later_markets AllStatistics.later_statistics"),
    (PROPOSALS_ITEMS_MAX, "TokenProposals.proposals"),
    (VALIDATORS_ITEMS_MAX, "TokenProposalView.reports"),
    (COPIES_MAX, "LeaseView.attesters"),
    (OTHERS_ITEMS_MAX, "ListingView.others ResolutionsView.motions"),
    (PLACES_PER_ACCOUNT_MAX, "WaitingOrders.orders ParentOrders.orders MarginView.backstops"),
    (SUBACCOUNTS_PER_OWNER_MAX + 1, "OwnAccounts.accounts OwnMargins.margins Activity.accounts"),
    (
        OPEN_ORDERS_PER_ACCOUNT_MAX + PLACES_PER_ACCOUNT_MAX + ENDED_ORDERS_MAX,
        "AccountOrders.orders AccountOrders.waiting_orders",
    ),
    (PROOFS_KEPT_ITEMS_MAX, "Contradictions.proofs ScoreView.convictions"),
    (FIRST_FUND_ID, "ShopView.prices_min"),
    (PREMIUM_VARIANTS_ITEMS_MAX, "ShopListingView.variants"),
    (shop.SHIPPING_ITEMS_MAX, "ShopListingView.shipping"),
    (shop.NAMED_ARBITERS_ITEMS_MAX, "ShopListingView.arbiters"),
    (shop.LANGUAGES_ITEMS_MAX, "ArbiterView.languages"),
    (VALIDATORS_ITEMS_MAX + SCHEDULED_ITEMS_MAX + ENDED_ITEMS_MAX, "ProposalList.proposals"),
    (VALIDATORS_ITEMS_MAX, "ProposalView.operators"),
    (CHANGES_ITEMS_MAX, "ProposalView.changes"),
    (MARKETS_EVER_ITEMS_MAX, "ParameterList.parameters"),  # listed spot markets have none
    (ARGUMENTS_ITEMS_MAX, "FeedView.arguments"),
    (CHOICES_ITEMS_MAX, "FeedView.choices"),
    (VALIDATORS_ITEMS_MAX, "FeedReports.reports"),
    (CONTRACT_TICKS, "OutcomeBookView.bids OutcomeBookView.asks"),
    (POSITIONS_ITEMS_MAX + OPEN_ORDERS_PER_ACCOUNT_MAX, "OutcomeAccountView.positions"),
    (OPEN_ORDERS_PER_ACCOUNT_MAX, "OutcomeAccountView.orders"),
    (TIERS_ITEMS_MAX, "FeesView.tiers"),
    (PEERS_MAX, "Status.peers"),
    (ANNOUNCED_ITEMS_MAX, "P2pView.addresses"),
    (0, "ProtocolView.known_faults"),  # only earlier releases name any
    (KEYS_PER_ACCOUNT_MAX, "AccountView.keys"),
    (NAMES_PER_OWNER_ITEMS_MAX, "AccountView.resting_names"),
    (WITHDRAWAL_TREE_DEPTH_MAX, "ClaimView.proof"),
    (ACTIONS_ITEMS_MAX, "EnvelopeStatus.rejections"),
    (ENVELOPES_ITEMS_MAX, "Results.results"),
    (POSTS_ITEMS_MAX, "AllSaid.results"),
    (NAMES_ITEMS_MAX, "Names.names"),
    (
        MARKETS_EVER_ITEMS_MAX + 2 * len(FEATURE_OF),
        "Status.paused",
    ),  # markets, actions and features
    (ROOMS_ITEMS_MAX, "Rooms.rooms"),
    (LISTING_REPORTS_MAX, "ReportedListingView.reports"),
    (OTHERS_ITEMS_MAX, "ReportedListingView.dismissed_by"),
    (VALIDATORS_ITEMS_MAX, "ProposedTermsList.proposals ProposedTerms.operators"),
    (MODERATORS_ITEMS_MAX, "RoomView.moderators"),
    (HEADS_ITEMS_MAX, "Messages.heads"),
    (DECISIONS.in_room, "Decisions.messages"),
    (FILES_PER_ACCOUNT_MAX, "Files.files"),
    (LEASES_PER_OWNER_ITEMS_MAX, "LeasesOfAccount.leases"),
    (OWNER_POSITIONS_MAX, "AccountLiquidity.positions"),
    (SPONSORS_MAX, "LiquidityPoolView.rewards LiquidityPoolDetail.rewards"),
    (DEPTH_MARKETS_MAX, "MarketDepths.markets"),
    (proven.TOKENS_ITEMS_MAX, "ProvenStateView.tokens ProvenAccountView.balances"),
    (proven.MARKETS_ITEMS_MAX, "ProvenStateView.markets"),
    (OPEN_ORDERS_PER_ACCOUNT_MAX, "ProvenAccountView.open_orders"),
    # The best, the newest or the first ones, as the route says: nothing worse displaces them.
    (BOOK_LEVELS_MAX, "BookView.bids BookView.asks ProvenBook.bids ProvenBook.asks"),
    (BOOK_LEVELS_MAX, "GeckoBook.bids GeckoBook.asks"),
    (EARLIER_STATES_ITEMS_MAX, "ProvenStateView.earlier"),
    (SHOWN_BLOCKS_MAX, "ProvenStateView.pending"),
    (SHOWN_FILLS_MAX, "ProvenOrderDetail.fills"),
    (QUERY_ROWS_MAX, "Activity.fills"),
    (FOK_MAKERS_MAX, "MarketDepthView.bids MarketDepthView.asks"),
    (2 * SHOWN_BOUNDS_MAX, "LiquidityPoolDetail.bounds CurveView.bounds"),
    (SHOWN_REWARDS_MAX, "AccountLiquidity.rewards"),
    (SHOWN_ARBITERS_MAX, "ArbiterList.arbiters"),
    (POINTS_MAX, "ValueHistory.points"),
    (MISSES_ITEMS_MAX, "DutyView.missed"),
]
FIXED = """DirectoryView.nodes ChainView.endpoints VaultView.abi VaultView.guard_abi
    Errors.errors ProofView.path Horizons.archives GraphQLResult.extensions
    UdfConfig.supported_resolutions UdfConfig.symbols_types
    UdfSymbol.supported_resolutions UdfSymbol.intraday_multipliers
    IceServers.servers IceServer.urls LockProofView.path FeedProofView.path
    OwnerHoldings.holdings OwnerHoldings.expected OwnerHoldings.unread LedgerPage.unrealised
    RiskView.days PerpetualView.tiers OracleView.sources ValidatorView.unbonding ScoreView.duties
    ShopView.listings PurchaseView.reviews PurchasePartyView.steps"""
"""Their length follows from the program, or from the node's settings."""


def lists_in(shape: Any) -> set[str]:
    """The fields with lists or maps in a shape, at any depth."""
    found, seen, left = set(), set(), [("", inspect.type_info(shape))]
    while left:
        name, kind = left.pop()
        if isinstance(kind, inspect.Metadata):
            left.append((name, kind.type))
        elif isinstance(kind, inspect.UnionType):
            left += [(name, one) for one in kind.types]
        elif isinstance(kind, inspect.StructType) and kind.cls not in seen:
            seen.add(kind.cls)
            left += [(f"{kind.cls.__name__}.{one.name}", one.type) for one in kind.fields]
        elif isinstance(kind, inspect.CollectionType):
            found.add(name or f"[{kind.item_type.cls.__name__}]")
            left.append((name, kind.item_type))
        elif isinstance(kind, inspect.DictType) and name:
            found.add(name)
            left.append((name, kind.value_type))
    return found


def test_every_list_has_a_cursor_or_a_small_bound():
    bounded = {name for most, names in BOUNDS if most <= SMALL_ITEMS_MAX for name in names.split()}
    bounded.update(FIXED.split())
    seen, unbounded = set(), []
    for route in ROUTES:
        parameters = route.parameters.__struct_encode_fields__
        paged = {name for one in parameters for name in CURSORS.get(one, "").split()}
        found = {name for shape in answers(route) for name in lists_in(shape)}
        unbounded += [(route.path, name) for name in found - bounded - paged]
        seen |= found
    assert unbounded == [], "give the route a cursor, or name the list's bound in this file"
    assert seen == bounded.union(*(names.split() for names in CURSORS.values()))


async def test_newer_offers_of_strangers_hide_no_older_one(tmp_path, monkeypatch):
    monkeypatch.setattr(queries, "OFFERS_SHOWN_ITEMS_MAX", 2)
    alice, bob = Trader(1), Trader(2)
    async with serving(tmp_path) as world, Viewer.connect(http(world)) as viewer:
        await world.fund(alice, bob)
        await world.do(bob, *(Offer(sell(100 + i, 1), alice.address, 0) for i in range(6)))
        await world.do(alice, Offer(sell(99, 1), bob.address, 0))
        before = viewer.http_statistics().attempts
        found = await viewer.account_offers(alice.address)
        assert viewer.http_statistics().attempts == before + 3
    assert [offer.price for offer in found] == list(range(99, 106))


async def test_all_leases_of_a_file_can_be_read(tmp_path, monkeypatch):
    monkeypatch.setattr(routes, "LEASES_OF_FILE_ITEMS_MAX", 2)
    traders = [Trader(number) for number in (1, 2, 3, 4)]
    async with serving(tmp_path) as world, httpx.AsyncClient(trust_env=False) as client:
        await world.fund(*traders)
        for trader in traders:
            await world.do(trader, Lease(file(1), 1_000, bytes(32), 2))
        url = f"{http(world)}/v1/leases/{to_text(file(1))}"
        first = (await client.get(url)).json()
        second = (await client.get(url, params={"after": first["next"]})).json()
    found = [lease["account"] for lease in first["leases"] + second["leases"]]
    assert (found, second["next"]) == (sorted(trader.hex for trader in traders), None)


@pytest.mark.parametrize("step", [0, 1])
async def test_the_sdk_gives_up_a_list_that_does_not_end(step):
    async def get(_path, _shape, before=2**60):
        return OfferList([], before - step)

    with pytest.raises(NodeMisbehaved, match="does not end"):
        await pages.all_offers(SimpleNamespace(get=get, endpoints=["http://node"]), bytes(20))
