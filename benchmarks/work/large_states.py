"""The large states in which actions have their longest loops, and the envelopes that run them."""

from collections.abc import Callable, Iterator
from itertools import count, cycle, islice, product
from typing import get_args

from msgspec.structs import replace

from benchmarks.work.full_registers import (
    longest_pieces,
    many_applicants,
    many_candidates,
    many_keys,
    many_listings,
    many_proposals,
    many_stops,
)
from benchmarks.work.outcomes import many_outcomes
from benchmarks.work.timing import Sample
from benchmarks.work.world import PRICE, WEALTH_UNITS, LargeWorld
from outcry.exchange.types import actions as core
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Lifetime, Side, Together
from outcry.exchange.types.genesis import MarketRules, Token
from outcry.exchange.types.resolutions import Suspend
from outcry.exchange.types.service_prices import DOLLAR
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX
from outcry.exchange.types.tokens import AdmittedToken
from outcry.features.amm.types import actions as amm
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.actions import OpenLock, SetSolverBond
from outcry.features.crosschain.types.terms import LockTerms
from outcry.features.leases.types import Lease
from outcry.features.listings.types import OpenMarket
from outcry.features.loans.types.actions import Bid
from outcry.features.marketplace.rules.feature import Marketplace
from outcry.features.marketplace.types.actions import SetListing, Variant
from outcry.features.marketplace.types.featured import BidForPlacement
from outcry.features.marketplace.types.terms import Category
from outcry.features.notes.types.actions import Shield, Spend
from outcry.features.perpetuals.types import actions as perpetuals
from outcry.features.proven.types.actions import OperateState
from outcry.features.proven.types.terms import ProvenMarket, ProvenTerms, ProvenToken
from outcry.features.rooms.types import SetRoom
from outcry.features.tokens.types.actions import ListPerpetual, ProposeToken
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import root_of, tick_at
from outcry.primitives.notes.entries import SHIELD_BOX_BYTES
from tests.all_features.actions import spending
from tests.all_features.generators.lock_actions import CHAINS
from tests.all_features.generators.proven_actions import LOCATION
from tests.all_features.scenario import scenario_of
from tests.all_features.values import Draw
from tests.exchange.perpetual_world import (
    BTC,
    ETH_TOKEN,
    FIRST,
    MARKETS,
    SPOT,
    TOKENS,
    USD,
    USD_TOKEN,
    XOM,
    reduce,
)
from tests.exchange.world import DOMAIN, FEES, NETWORK, Trader, buy, sell
from tests.features.marketplace.rules.world import file, order, terms

FULL = range(ACTIONS_ITEMS_MAX)
CANCELS_FIRST = "3,800 markets in which cancellations come first"


def resting_orders(world: LargeWorld) -> Sample:
    """The reference: full envelopes of orders that come to rest."""
    return world.time(world.owner(), lambda: [buy(100 + at, 1) for at in FULL])


def _owner_of_subaccounts(world: LargeWorld) -> Trader:
    owner, numbers = world.owner(), range(1, SUBACCOUNTS_PER_OWNER_MAX + 1)
    world.build(owner, (core.Transfer(USD_TOKEN, USD, number) for number in numbers))
    return owner


def _refused_closing(world: LargeWorld, owner: Trader) -> Sample:
    """Closing is refused by its last check while all of an owner's withdrawals wait."""
    for _ in range(2):  # the first ones may leave with a rollup block that is due
        world.act(owner, *[core.Withdraw(USD_TOKEN, USD, owner.address)] * ACTIONS_ITEMS_MAX)
    return world.time(owner, lambda: [core.CloseAccount()])


def _closing(world: LargeWorld) -> Sample:
    owners = [_owner_of_subaccounts(world) for _ in range(3)]
    samples = (world.time(owner, lambda: [core.CloseAccount()], 1, runs=1) for owner in owners)
    return min(samples, key=lambda sample: sample.unit_us)


def deep_book(world: LargeWorld) -> Iterator[Sample]:
    """Time orders and groups that walk a deep book, or all orders of their account."""
    for _ in world.many(20):
        world.build(world.owner(), (sell(PRICE + at, 1) for at in world.many(1_000)))
    owner, too_large = _owner_of_subaccounts(world), buy(2 * PRICE, 101, lifetime=Lifetime.FOK)
    yield world.repeat(owner, too_large)
    yield world.repeat(owner, amm.Convert(USD_TOKEN, [SPOT], USD, AMOUNT_MAX, False))
    yield world.repeat(owner, amm.ConvertAndPay(USD_TOKEN, [SPOT], USD, AMOUNT_MAX, False, FEES))
    yield world.time(owner, lambda: [buy(2 * PRICE, 500, lifetime=Lifetime.IOC)])
    yield world.repeat(owner, buy(2 * PRICE, 1, lifetime=Lifetime.IOC))
    yield world.time(owner, lambda: [Together(), *[amm.FlashLoan(XOM, 1)] * 63])
    world.build(owner, (buy(1 + at, 1) for at in world.many(900)))
    yield world.time(owner, lambda: [Together(), core.CancelAll(SPOT), core.Cancel(SPOT, 0)])
    yield world.time(owner, lambda: [Together(), *[buy(1, 1)] * 62, core.Cancel(SPOT, 0)])
    stop = core.Conditional(buy(1, 1), core.Trigger.RISES, 3 * PRICE, 0, "")
    world.build(owner, [stop] * 50)
    yield world.repeat(owner, core.CancelAll(BTC))
    yield world.repeat(owner, core.Withdraw(USD_TOKEN, USD, owner.address))
    yield world.repeat(owner, core.RequestFullRollup(USD_TOKEN, 0))


def many_markets(world: LargeWorld) -> Iterator[Sample]:
    """Time the actions that go through all markets or rooms."""
    owner, first = world.owner(), len(world.exchange.markets)
    openings = (
        OpenMarket(f"XOM-USD{at}", XOM, USD_TOKEN, 10**6, 1, 1_000, 2_000) for at in count(2)
    )
    world.build(owner, islice(openings, len(world.many(3_800))))
    world.build(owner, (SetRoom(f"room{at}", "", 0, 24, []) for at in world.many(200)))
    world.build(owner, (buy(1, 1, market=first + at) for at in world.many(1_000)))
    yield world.repeat(owner, core.CancelAll(SPOT))
    yield world.repeat(owner, core.Cancel(len(world.exchange.markets) - 1, 0))
    yield world.time(owner, lambda: [core.Cancel(SPOT, 0)], 200)
    world.build(owner, [core.CancelAll(None)])
    yield world.repeat(owner, core.CancelAll(None))
    yield world.repeat(owner, core.Fence())
    yield _closing(world)
    yield world.repeat(world.operators[0], ListPerpetual("BTC", 0, 1))
    yield world.time(world.operators[1], lambda: [Suspend("market", "NONE", 1)] * 8, 1)
    yield world.time(owner, lambda: list(islice(openings, ACTIONS_ITEMS_MAX)), 1)


def many_icebergs(world: LargeWorld) -> Iterator[Sample]:
    """Time fill-or-kill orders that walk the longest queue, also of their own account's orders."""
    maker = world.owner()
    world.build(maker, (core.Iceberg(sell(PRICE, 20), 1) for _ in world.many(1_000)))
    for taker, lots in product((maker, world.owner()), (1_500, 30_000)):
        yield world.repeat(taker, buy(PRICE, lots, lifetime=Lifetime.FOK))


def _add_tokens(world: LargeWorld) -> list[int]:
    numbers = [5 + at for at in world.many(180)]
    for number in numbers:
        token = Token(f"T{number}X", 6)
        world.exchange.context.add_token(AdmittedToken(number, token, number.to_bytes(20), 1, 1))
    return numbers


def many_rewards(world: LargeWorld) -> Iterator[Sample]:
    """Time positions and trades in a pool that has had a reward in every token."""
    owner, additions = world.owner(), _additions()
    world.build(owner, islice(additions, 50))
    for token in _add_tokens(world):
        world.deposit(owner.address, token, WEALTH_UNITS)
        world.build(owner, [amm.FundReward(SPOT, token, 10**9, 1)])
        world.tick(ms=4 * 3_600_000)  # so that earlier rewards end, and make room
    yield world.time(owner, lambda: list(islice(additions, 5)))
    there_and_back = [side(0, 10**5, lifetime=Lifetime.IOC) for side in (buy, sell)]
    yield world.time(owner, lambda: there_and_back)
    yield world.repeat(owner, buy(0, 1, lifetime=Lifetime.IOC))
    yield world.repeat(owner, amm.Collect(1))
    yield world.time(owner, lambda: [Together(), amm.Collect(1), core.Cancel(SPOT, 0)], 50)
    more = next(additions)
    limits = more.base, more.quote, more.lowest, more.highest
    yield world.repeat(owner, amm.DecreaseLiquidity(1, 1))
    yield world.repeat(owner, amm.IncreaseLiquidity(SPOT, 1, *limits))
    numbers = count(1)
    yield world.time(owner, lambda: [amm.RemoveLiquidity(next(numbers))])


def many_tokens(world: LargeWorld) -> Iterator[Sample]:
    """Time the actions that go through all symbols or wallets."""
    _add_tokens(world)
    yield world.time_sweep([world.owner() for _ in FULL])
    owner = _owner_of_subaccounts(world)
    yield world.time(owner, lambda: [ProposeToken("A1234567", b"a" * 20, 6)] * 8, 1)
    yield world.time(owner, lambda: [ProposeToken("ALL", b"a" * 20, 6)] * 8, 1)
    yield world.time(world.operators[0], lambda: [ListPerpetual("ALL", 0, 1)] * 8, 1)
    yield world.time(owner, lambda: [core.Transfer(XOM, 1, 1 + at % 16) for at in FULL])
    yield world.repeat(owner, perpetuals.Isolate(buy(FIRST[BTC], 1, market=BTC), USD, 10))
    yield world.time_crowd([world.owner() for _ in FULL], core.CancelAfter(0))
    tokens = [ProvenToken(token, 1) for token in world.exchange.context.tokens]
    markets = [ProvenMarket(f"T{at}X-XOM", at, 0, 2, 2, 1, 1, 1) for at in range(1, len(tokens))]
    proven = ProvenTerms(LOCATION, tokens, markets[:64], 1, 4, 4)
    yield world.repeat(world.operators[0], OperateState(proven))
    yield _refused_closing(world, owner)
    yield _closing(world)


def many_accounts(world: LargeWorld) -> Iterator[Sample]:
    """Time blocks that change many leaves of the account tree."""
    addresses = world.open_accounts(20_000)
    draw, owner = Draw(scenario_of(0), world.exchange), world.owner()
    yield world.time(owner, lambda: [core.Pay(XOM, 1, draw.choice(addresses)) for _ in FULL])
    world.build(owner, [buy(1, 1)])
    senders = [world.owner(address) for address in addresses[::200]]
    yield world.time_sweep(senders)
    for action in buy(1, 1), core.Cancel(SPOT, 0):
        yield world.time_crowd(senders, action)


def _additions() -> Iterator[core.Action]:
    """Ever wider positions around the price."""
    middle, widths = tick_at(root_of(PRICE, MARKETS[SPOT].lot_units)) // 60 * 60, count(120, 60)
    amounts = 10**10, 100 * USD, PRICE - 1, PRICE + 1
    return (amm.AddLiquidity(SPOT, middle - one, middle + one, *amounts) for one in widths)


def interleaved_pool(world: LargeWorld) -> Iterator[Sample]:
    """Time the plans of orders that turn from the book to the pool at each price."""
    maker, taker = world.owner(), world.owner()
    world.build(maker, islice(_additions(), 20, 21))
    world.build(maker, (buy(PRICE - 40 - 5 * at, 1) for at in world.many(100)))
    unfillable = sell(PRICE // 2, 10**9, lifetime=Lifetime.FOK)
    yield world.time(taker, lambda: [unfillable] * 2)
    yield world.repeat(taker, unfillable)


def many_positions(world: LargeWorld) -> Iterator[Sample]:
    """Time trades across many bounds, and the actions that go through positions."""
    additions = cycle(islice(_additions(), 5_000))
    for _ in world.many(98):
        world.build(owner := _owner_of_subaccounts(world), islice(additions, len(world.many(100))))
    tokens = count()
    yield world.time(owner, lambda: [amm.FundReward(SPOT, next(tokens), 10**10, 90)], 1)
    world.build(owner, [amm.FundReward(SPOT, USD_TOKEN, 10**10, 90)] * 5)
    yield world.repeat(owner, amm.FundReward(SPOT, XOM, 10**9, 90))
    yield world.time(world.owner(), lambda: list(islice(additions, 10)))
    there_and_back = [side(0, 10**6, lifetime=Lifetime.IOC) for side in (buy, sell)]
    yield world.time(owner, lambda: there_and_back)
    yield world.repeat(owner, buy(0, 1, lifetime=Lifetime.IOC))
    yield world.time(owner, lambda: [buy(0, 10**9, lifetime=Lifetime.FOK)])
    yield world.time(owner, lambda: [amm.Convert(USD_TOKEN, [SPOT], 10**10, AMOUNT_MAX, False)])
    yield _refused_closing(world, owner)


def margined_orders(world: LargeWorld) -> Iterator[Sample]:
    """Time the margin checks of an account with many orders, and of its takers."""
    maker, taker, mark = world.owner(), world.owner(), FIRST[BTC]
    for owner in maker, taker:
        world.build(owner, [perpetuals.AddMargin(USD_TOKEN, WEALTH_UNITS // 2)])
    for market, price in FIRST.items():
        world.trade(taker, maker, 1_000, price, market)
        world.build(maker, (sell(price + at, 1, market=market) for at in world.many(190)))
    yield world.repeat(maker, buy(mark - 1, 1, market=BTC, lifetime=Lifetime.IOC))
    yield world.repeat(maker, perpetuals.SetLeverage(BTC, 10))
    yield world.repeat(maker, perpetuals.RemoveMargin(USD_TOKEN, AMOUNT_MAX))
    yield world.time(taker, lambda: [buy(0, 21, market=BTC, lifetime=Lifetime.FOK)] * 8)
    yield world.time(taker, lambda: [buy(0, 20, market=BTC, lifetime=Lifetime.IOC)])
    bids = [buy(mark - 1, 1, market=BTC)] * 62
    yield world.time(taker, lambda: [Together(), *bids, core.Cancel(BTC, 0)])
    world.build(taker, (reduce(Side.SELL, mark + 500, 1) for _ in world.many(150)))
    yield world.time(taker, lambda: [reduce(Side.SELL, mark + 500, 1)] * 5)


def private_notes(world: LargeWorld) -> Iterator[Sample]:
    """Time private payments with the hashing of their tree, and bids for collateral."""
    draw, owner, box = Draw(scenario_of(0), world.exchange), world.owner(), bytes(SHIELD_BOX_BYTES)
    yield world.time(owner, lambda: [Shield(USD_TOKEN, USD, draw.scalar(), box) for _ in range(16)])
    yield world.time(owner, lambda: [Spend(*spending(draw, USD_TOKEN, 0)) for _ in range(8)])
    for at in world.many(256):
        world.build(world.owner(), [Bid(ETH_TOKEN, 5_000 << at % 4, 1_000 * USD)])
    yield world.repeat(owner, Bid(ETH_TOKEN, 30_000, 1_000 * USD))


def full_shop(world: LargeWorld) -> Iterator[Sample]:
    """Time leases, listings with all variants, and bids among many others."""
    owner, seller = world.owner(), world.owner()
    leases = (Lease(file(str(at)).cid, 100, bytes(32), 1) for at in count())
    world.build(owner, islice(leases, len(world.many(150))))
    yield world.time(owner, lambda: list(islice(leases, 10)))
    variants = [Variant(at, 10 * USD, 1) for at in range(100)]
    for number, (category, _) in enumerate(product(get_args(Category), world.many(19)), 1):
        offered = terms(category=category, variants=variants)
        listing = SetListing(0, 0, offered, 90, True, AMOUNT_MAX)
        world.build(seller, [listing, bid := BidForPlacement(number, 500 * DOLLAR, AMOUNT_MAX)])
    yield world.repeat(seller, bid)
    yield world.time(seller, lambda: [listing] * 8)
    last = world.exchange.context.the(Marketplace).listings.by_number[number]
    choices = cycle(range(len(variants)))
    yield world.time(owner, lambda: [order(last, variant=next(choices)) for _ in range(10)])


def signed_locks(world: LargeWorld) -> Iterator[Sample]:
    """Time locks on both curves with real signatures, which random histories lack."""
    solver, trader, salts = world.owner(), world.owner(), count()
    world.build(solver, [SetSolverBond(WEALTH_UNITS // 2)])
    takes: list[core.Action] = []

    def opening(chain: str) -> core.Action:
        money = trader.address, solver.address, USD_TOKEN, USD, chain, "", "1", "0", ""
        times = 60_000, world.exchange.time_ms + 30_000, next(salts).to_bytes(32)
        agreed = LockTerms("deposit", *money, *times)
        traders, solvers = (KeyShare(NETWORK, one.owner, agreed) for one in (trader, solver))
        takes.append(traders.take())
        return OpenLock(traders.request(DOMAIN, TOKENS[USD_TOKEN]), solvers.proven(), AMOUNT_MAX)

    for chain in CHAINS:
        yield world.time(solver, lambda chain=chain: [opening(chain)])
        wrong = replace(takes[0], share=bytes([1]) * 32)
        yield world.time(trader, lambda wrong=wrong: [wrong], 50)
        yield world.time(trader, lambda: [takes.pop()])


STATES: dict[str, Callable[[LargeWorld], Iterator[Sample]]] = {
    "20,000 orders": deep_book,
    "3,800 markets, 200 rooms": many_markets,
    "180 tokens": many_tokens,
    "20,000 accounts": many_accounts,
    "9,800 liquidity positions": many_positions,
    "a pool between 100 prices of the book": interleaved_pool,
    "570 perpetual orders of one account": margined_orders,
    "notes with their trees, 256 bids": private_notes,
    "150 leases of one owner, all featured places": full_shop,
    "locks with wallets' signatures": signed_locks,
    "4,096 registrations, 504 votes": many_candidates,
    "256 arbiters and showings, 63 issuers, 64 proposed tokens": many_applicants,
    "15 accepted proposals": many_proposals,
    "a challenge of an attester": longest_pieces,
    "32 keys of each owner": many_keys,
    "5,000 listings of one seller, 1,000 purchases": many_listings,
    "10,000 trailing stops": many_stops,
    "1,000 icebergs at one price": many_icebergs,
    "rewards in 180 tokens": many_rewards,
    "900 feeds, 3,800 outcome markets": many_outcomes,
    CANCELS_FIRST: many_markets,
}
GENESIS_CHANGES = {
    CANCELS_FIRST: {"markets": [replace(MARKETS[SPOT], rules=MarketRules(cancels_first=True))]}
}
"""How the genesis of a state differs from the usual one."""
