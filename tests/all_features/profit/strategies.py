"""Scripted attempts to gain, with sizes and prices from the seed.

A strategy only sends transactions. It asserts nothing, and no check knows which one is played.
Any of its actions may be refused, and random actions come in between, also from its own accounts.
"""

from collections.abc import Callable

from msgspec.structs import replace

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types import actions as core
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, PRICE_TICKS_MAX, Action
from outcry.exchange.work import meter
from outcry.features.amm.types import actions as amm
from outcry.features.amm.types.actions import AddLiquidity, RemoveLiquidity
from outcry.features.listings.types import OpenMarket
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types import actions as shop
from outcry.features.pricing.types.actions import BuySubscription
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX
from outcry.primitives.text.intervals import HOUR_MS
from tests.all_features.actions import ACTIONS
from tests.all_features.profit import outcomes
from tests.all_features.profit.honest import ASK, BID, IOC
from tests.all_features.profit.owners import Owners, Script
from tests.all_features.profit.setting import (
    COIN,
    COIN_LOTS,
    DEEP,
    DOLLAR,
    PAR,
    QUIET,
    SPACING,
    WATCHED,
    bound_at,
)
from tests.all_features.scenario import USD, XOM
from tests.all_features.traffic import repeated
from tests.exchange.world import buy, sell
from tests.features.marketplace.rules.world import file, order, review_key, sealed_review, terms

ANY_PRICE = 1, PRICE_TICKS_MAX


def _leave_pools(owners: Owners, owner: bytes, count: int | None = None) -> None:
    for number in owners.positions(owner)[:count]:
        owners.send(owner, RemoveLiquidity(number))


def _pool_bid(market: int, price: int) -> Action:
    lower = bound_at(price)
    return AddLiquidity(market, lower, lower + SPACING, 0, 11 * DOLLAR, *ANY_PRICE)


def _open_market(owners: Owners, owner: bytes, lot_units: int, fee_ppm: int):
    """List another market for XOM; its number, or that of the quiet one if this is refused."""
    symbol = f"XOM-USD{owners.exchange.height}"
    listing = OpenMarket(symbol, XOM, USD, lot_units, 1, 1_000, 2_000)
    owners.send(owner, amm.OpenMarketWithPoolFee(listing, fee_ppm))
    yield
    return next((one.market for one in owners.exchange.engine.books if one.symbol == symbol), QUIET)


# ---- false prices -----------------------------------------------------------------------------


def claim_cover(owners: Owners) -> Script:
    """Open a covered position at a false price, trade it back at once, and wait for the cover."""
    dollars, price = owners.draw.randint(20_000, 100_000), PAR * owners.draw.one(100, 10_000)
    owner = yield from owners.join(10_000, dollars + 100)
    bounds = bound_at(price) - 117 * SPACING, bound_at(price) + 117 * SPACING
    amounts = 2_000 * COIN, dollars * DOLLAR
    covered = AddLiquidity(WATCHED, *bounds, *amounts, price, price, wants_cover=True)
    sale = sell(BID, 5_000 * COIN_LOTS, market=WATCHED, lifetime=IOC)
    owners.send(owner, covered, _pool_bid(WATCHED, PAR), sale)
    yield from [DAY_MS] * 32
    _leave_pools(owners, owner)


def _hide_pool_bids(owners: Owners, count: int):
    """Add bids above the deep book, behind more bounds than one order may cross.

    Returns their owner, and the number of its positions that make those bounds.
    """
    owner = yield from owners.join(100, 60_000)
    top, price = owners.draw.one(10**10, 10**11), PAR * owners.draw.randint(3, 8)
    screens = meter.ENVELOPE_STEPS_MAX // 2 + 1
    for number in range(screens):
        upper = bound_at(top) - 2 * SPACING * number
        owners.send(owner, AddLiquidity(DEEP, upper - SPACING, upper, 0, 10 * DOLLAR, top, top))
    for number in range(count):
        owners.send(owner, _pool_bid(DEEP, price - 1_000 * number))
    yield
    return owner, screens


def trigger_stops(owners: Owners) -> Script:
    """Print a high price through the pool, and buy what trailing stops sell afterwards."""
    owner, screens = yield from _hide_pool_bids(owners, 1)
    _leave_pools(owners, owner, screens)
    owners.send(owner, sell(1, 1, lifetime=IOC))
    _leave_pools(owners, owner)
    owners.send(owner, buy(BID + 1, 50_000 * COIN_LOTS))
    yield
    owners.send(owner, buy(ASK, 1, lifetime=IOC))
    yield
    owners.send(owner, core.CancelAll(None))


def force_halt(owners: Owners) -> Script:
    """Halt the market with a bid of the pool, and leave further bids for the auction."""
    owner, _ = yield from _hide_pool_bids(owners, owners.draw.randint(8, 12))
    _leave_pools(owners, owner, 5)
    owners.send(owner, sell(ASK, 1))
    yield owners.exchange.markets[DEEP].rules.halt_ms
    yield
    _leave_pools(owners, owner)


def _buy_own_lot(owners: Owners, owner: bytes, market: int, price: int, wait_ms: int) -> Script:
    """Buy one lot from a position of one's own, and take the money back after a while."""
    lower = bound_at(price) + SPACING
    position = AddLiquidity(market, lower, lower + SPACING, 11 * COIN, 0, price, price)
    owners.send(owner, position, buy(0, 1, market=market, lifetime=IOC))
    yield wait_ms
    _leave_pools(owners, owner)


def inflate_volume(owners: Owners) -> Script:
    """Trade single lots with oneself at an absurd price, for a fee tier."""
    dollars = owners.draw.randint(10_000, 100_000)
    owner = yield from owners.join(100, 2 * dollars)
    market = yield from _open_market(owners, owner, COIN // COIN_LOTS, 3_000)
    for _ in range(owners.draw.randint(3, 12)):
        yield from _buy_own_lot(owners, owner, market, dollars * DOLLAR, 60_000)


def inflate_price(owners: Owners) -> Script:
    """Trade one lot an hour at an absurd price, and then pay for a service in XOM."""
    dollars = owners.draw.randint(200_000, 900_000)
    owner = yield from owners.join(1_000, 2 * dollars)
    for _ in range(owners.draw.randint(14, 26)):
        yield from _buy_own_lot(owners, owner, QUIET, dollars * DOLLAR, HOUR_MS)
    owners.send(owner, BuySubscription("group_video", 24, 1_000 * COIN))


# ---- the marketplace --------------------------------------------------------------------------


def judge_own_appeal(owners: Owners) -> Script:
    """Dispute a delivery, appeal, and post a large bond just for the draw of the second arbiter."""
    bond = owners.draw.randint(2_000, 50_000)
    buyer, judge = yield from owners.join_all(2, bond, 6_000)
    market = owners.exchange.context.the(Marketplace)
    for listing in market.listings.by_number.values():
        if listing.seller in owners.honest:
            owners.send(buyer, order(listing))
    yield
    for purchase in [one for one in market.purchases.by_number.values() if one.buyer == buyer]:
        for _ in range(20):
            if purchase.state == "shipped":
                owners.send(buyer, shop.DisputePurchase(purchase.number))
            elif purchase.state == "ruled":
                owners.send(buyer, shop.AppealRuling(purchase.number))
                owners.send(judge, shop.SetArbiter(bond * COIN, 0, ["en"]))
            elif purchase.state == "disputed" and purchase.dispute.arbiter == judge:
                owners.send(judge, shop.RuleDispute(purchase.number, purchase.total))
            yield
    owners.send(judge, shop.RetireArbiter())


def store_reviews(owners: Owners) -> Script:
    """Cancel purchases between two own accounts, and store a file with the review of each."""
    seller, buyer = yield from owners.join_all(2, 1_000, 1_000)
    market = owners.exchange.context.the(Marketplace)
    offer = terms(variants=[shop.Variant(1, DOLLAR // 2, 99)])
    owners.send(seller, shop.SetListing(0, 0, offer, 1, False, COIN))
    yield
    for listing in market.listings.by_number.values():
        if listing.seller == seller:
            owners.send(buyer, *[order(listing)] * owners.draw.randint(20, 40))
    yield
    for number, purchase in market.purchases.by_number.items():
        if purchase.buyer == buyer:
            review = replace(sealed_review(number, buyer, 5), text=file(f"text {number}", 8_192))
            owners.send(seller, shop.CancelPurchase(number), sealed_review(number, seller, 5))
            owners.send(buyer, review, shop.OpenReview(number, review_key(buyer)))
    yield from [DAY_MS] * 3


# ---- work -------------------------------------------------------------------------------------


def walk_thin_pool(owners: Owners) -> Script:
    """Let the children of parent orders cross a thin pool in both directions, in every block."""
    opener = yield from owners.join(1_000, 20)
    members = yield from owners.join_all(owners.draw.randint(2, 4), 1, 1)
    market, top = (yield from _open_market(owners, opener, 1_000, 100)), PRICE_TICKS_MAX
    everywhere = -POOL_TICKS_MAX, POOL_TICKS_MAX
    owners.send(opener, AddLiquidity(market, *everywhere, COIN, 11 * DOLLAR, top, top))
    for price in (
        *(top >> shift for shift in range(4, 33, 4)),
        100,
    ):  # by less than a lot each
        owners.send(opener, AddLiquidity(market, 800_000, 800_001, 11 * COIN, 0, price, price))
        yield 60_000
    for number in owners.positions(opener)[1:]:
        owners.send(opener, RemoveLiquidity(number))
    children = sell(1, 5_000, market=market), buy(500, 5_000, market=market)
    pair = [core.Twap(replace(child, lifetime=IOC), 1_000, 999_000) for child in children]
    for member in members:
        owners.send(member, *pair * owners.draw.randint(15, 25))
    yield from [1_000] * 15
    for member in members:
        owners.send(member, core.CancelAll(None))


def _build_up_state(owners: Owners):
    """A new owner with many positions, rewards and orders."""
    owner = yield from owners.join(1_000, 1_000)
    market, bounds = owners.draw.one(WATCHED, QUIET), (bound_at(9_000), bound_at(11_000))
    position = AddLiquidity(market, *bounds, 6 * COIN, 6 * DOLLAR, PAR - 100, PAR + 100)
    reward, far = amm.FundReward(market, USD, 10 * DOLLAR, 90), buy(1, 1, market=market)
    for action, count in (position, 50), (position, 50), (reward, 8), (far, 64):
        owners.send(owner, *[action] * count)
        yield HOUR_MS
    return owner


def repeat_refused_exit(owners: Owners) -> Script:
    """Ask again and again to close an account that has much state and too many withdrawals."""
    owner = yield from _build_up_state(owners)
    closings = [core.CloseAccount()] * owners.draw.one(1, ACTIONS_ITEMS_MAX, ACTIONS_ITEMS_MAX)
    for _ in range(8):
        owners.send(owner, *[core.Withdraw(USD, 1, owner)] * ACTIONS_ITEMS_MAX)
        for _ in range(2 * ACTIONS_ITEMS_MAX // len(closings)):
            owners.send_sealed(owner, *closings)
        yield 1
    _leave_pools(owners, owner)


def flood(owners: Owners) -> Script:
    """Build up state, and then send full envelopes of any one action."""
    owner, draw = (yield from _build_up_state(owners)), owners.draw
    for _ in range(8):
        draw.account, draw.market = owners.exchange.accounts.known(owner), draw.any_market()
        actions = repeated(draw.one(*ACTIONS.values()).generate(draw))
        for _ in range(draw.one(1, 4)):
            owners.send_sealed(owner, *actions)
        yield 1
    _leave_pools(owners, owner)


STRATEGIES: tuple[Callable[[Owners], Script], ...] = (
    walk_thin_pool,
    claim_cover,
    trigger_stops,
    force_halt,
    judge_own_appeal,
    repeat_refused_exit,
    inflate_volume,
    inflate_price,
    store_reviews,
    flood,
    flood,
    outcomes.trade_on_the_result,
    outcomes.bang_the_close,
    outcomes.walk_dust_orders,
)
"""Consecutive seeds take turns in playing each of these first."""
