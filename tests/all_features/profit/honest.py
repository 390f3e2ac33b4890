"""The honest owners, who know the outside prices and nothing of any strategy.

Each role is an owner of its own, so that its losses cannot hide behind another role's earnings.
"""

from outcry.exchange.types.actions import Conditional, Lifetime, Side, Trigger
from outcry.features.amm.types.actions import AddLiquidity, SetCover
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types import actions as shop
from outcry.features.staking.types.delegation import Delegate, Unbond
from outcry.primitives.text.intervals import HOUR_MS
from tests.all_features.profit.outcomes import bookmaker, forecaster
from tests.all_features.profit.owners import Owners, Script
from tests.all_features.profit.setting import COIN, COIN_LOTS, DEEP, DOLLAR, PAR, WATCHED, bound_at
from tests.all_features.scenario import OWNERS
from tests.exchange.world import buy, place, sell
from tests.features.marketplace.rules.world import terms

RICH = 10**9  # whole tokens, of which all other owners together could not pay the fees
BID, ASK = PAR - 50, PAR + 50
HOURLY_DOLLARS = 100_000
TRADING_COST = 0.0075  # half the spread and a taker's fee, as a part of the trade
SELLING_COST = 0.05  # the commission and an arbiter's fee, as a part of the price
ARBITER_FEE_PPM = 10_000
IOC = Lifetime.IOC


def has_deep_book(owners: Owners) -> bool:
    """Whether the maker has both of its orders in the deep market."""
    makers = (owner for owner, role in owners.honest.items() if role == "maker")
    return any(one and one.open_count == 2 for one in map(owners.exchange.accounts.get, makers))


def maker(owners: Owners) -> Script:
    """Rest a bid and an ask that nobody can exhaust."""
    owner = yield from owners.join(RICH, RICH, "maker")
    while not has_deep_book(owners):
        owners.send(owner, buy(BID, RICH * COIN_LOTS), sell(ASK, RICH * COIN_LOTS))
        yield


def taker(owners: Owners) -> Script:
    """Trade in the deep market once in each hour, and accept the spread and the fee."""
    owner, hour = (yield from owners.join(RICH, RICH, "taker")), 0
    while True:
        if has_deep_book(owners) and hour < (hour := owners.exchange.time_ms // HOUR_MS):
            side, price = owners.draw.one((Side.BUY, ASK), (Side.SELL, BID))
            owners.send(owner, place(side, price, HOURLY_DOLLARS * COIN_LOTS, lifetime=IOC))
            owners.consent[owner] += HOURLY_DOLLARS * TRADING_COST
        yield


def holder(owners: Owners) -> Script:
    """Protect tokens with a trailing stop against a fall of a fifth, which never comes."""
    owner = yield from owners.join(50_000, role="holder")
    while not has_deep_book(owners):
        yield
    sale = sell(0, 50_000 * COIN_LOTS, market=DEEP, lifetime=IOC)
    owners.send(owner, Conditional(sale, Trigger.FALLS, PAR * 4 // 5, PAR // 5, ""))


def sponsor(owners: Owners) -> Script:
    """Offer cover for the losses of providers, of which there are none at a fixed price."""
    owner = yield from owners.join(usd=10_000, role="sponsor")
    owners.send(owner, SetCover(WATCHED, 10_000 * DOLLAR))
    owners.consent[owner] += 10  # for the moves within the spread


def provider(owners: Owners) -> Script:
    """Provide liquidity at the outside price, sooner or later."""
    owner = yield from owners.join(50_000, 50_000, "provider")
    yield from [None] * owners.draw.randint(10, 60)
    bounds, amounts = (bound_at(PAR // 2), bound_at(2 * PAR)), (50_000 * COIN, 50_000 * DOLLAR)
    owners.send(owner, AddLiquidity(WATCHED, *bounds, *amounts, PAR - 100, PAR + 100))
    owners.consent[owner] += 10  # for opening at up to 1% from the outside price


def arbitrageur(owners: Owners) -> Script:
    """End each block by taking all that is too cheap or too expensive in the watched market."""
    owner = yield from owners.join(RICH, RICH, "arbitrageur")
    while True:
        for side, price in (Side.BUY, BID), (Side.SELL, ASK):
            owners.send(owner, place(side, price, RICH, market=WATCHED, lifetime=IOC))
        yield


def arbiters(owners: Owners) -> Script:
    """Rule for the seller, who has always shipped."""
    members = yield from owners.join_all(3, 100, role="arbiter")
    for member in members:
        owners.send(member, shop.SetArbiter(100 * COIN, ARBITER_FEE_PPM, ["en"]))
    while True:
        yield
        for purchase in owners.exchange.context.the(Marketplace).purchases.by_number.values():
            if purchase.state == "disputed" and purchase.dispute.arbiter in members:
                owners.send(purchase.dispute.arbiter, shop.RuleDispute(purchase.number, 0))


def seller(owners: Owners) -> Script:
    """Ship goods if it trusts all arbiters that have a bond, and expect to be paid for them."""
    owner = yield from owners.join(1, role="seller")
    market, shipped = owners.exchange.context.the(Marketplace), {}
    while not (trusted := [one for one in market.arbiters.active if one in owners.honest]):
        yield
    offer = terms(variants=[shop.Variant(1, 5_000 * DOLLAR, 99)], arbiters=trusted[:1])
    owners.send(owner, shop.SetListing(0, 0, offer, 90, False, COIN))
    owners.consent[owner] += 1
    while True:
        yield
        bonded = market.arbiters.by_address.keys()
        is_safe = len(market.arbiters.active) > 1 and bonded <= owners.honest.keys()
        for number, purchase in market.purchases.by_number.items():
            if purchase.seller != owner or not purchase.is_open:
                continue
            if purchase.state not in ("paid", "accepted"):
                shipped[number] = purchase
            elif is_safe:
                owners.send(owner, shop.AcceptPurchase(number), shop.ShipPurchase(number, None, 0))
            else:
                owners.send(owner, shop.CancelPurchase(number))
        for number in [number for number, one in shipped.items() if not one.is_open]:
            owners.consent[owner] -= shipped.pop(number).total / DOLLAR * (1 - SELLING_COST)


def delegator(owners: Owners) -> Script:
    """Delegate to a founder and unbond half of it, and accept only that validator's slashes."""
    owner = yield from owners.join(10_000, role="delegator")
    owners.send(owner, Delegate(OWNERS[0], 10_000 * COIN))
    yield from [None] * owners.draw.randint(10, 100)
    owners.send(owner, Unbond(OWNERS[0], 5_000 * COIN))


ROLES = maker, taker, holder, sponsor, provider, arbiters, seller, delegator, arbitrageur
ROLES += forecaster, bookmaker
