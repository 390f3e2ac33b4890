"""The table of all actions: for each type one function that draws a likely instance.

    @generates(Pay, "money")
    def _pay(draw: Draw) -> Action: ...

A generator need not be right, because refusals are tested, too. But it has to succeed often enough
for the normal run. It may choose another `draw.account` as the sender, or draw an action that has
to come first. Extreme values are added afterwards, by `Draw.stretched`.
"""

from collections.abc import Callable
from random import Random
from typing import Any, Literal, NamedTuple, get_args

from msgspec.structs import replace

from outcry.exchange.orders.brackets import order_of
from outcry.exchange.orders.commitments import commitment, least_bonds
from outcry.exchange.orders.offers import Offers
from outcry.exchange.types import actions as core
from outcry.exchange.types import resolutions
from outcry.exchange.types.actions import Action, Lifetime, Side, Trigger
from outcry.exchange.types.registration import ValidatorKeys
from outcry.features.leases.types import EndLease, Lease
from outcry.features.listings import types
from outcry.features.loans.rules.lenders import YEAR_MINUTES
from outcry.features.loans.types import actions
from outcry.features.names.types import TakeName
from outcry.features.notes.types import actions as notes
from outcry.features.perpetuals.types import actions as perpetuals
from outcry.features.rooms.types import CloseRoom, SetRoom
from outcry.features.staking.types.actions import Join, Leave, RotateKeys, TopUp, Unjail
from outcry.primitives.bn254.field import to_word
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import BOX_BYTES, NO_RECIPIENT, SHIELD_BOX_BYTES
from outcry.primitives.notes.formulas import position_of
from outcry.primitives.notes.operations import (
    NO_COLLATERAL,
    Change,
    Conversion,
    Opening,
    Quote,
    by_slot,
)
from tests.all_features.scenario import (
    AUCTION_MARKET,
    BTC,
    ETH,
    OWNERS,
    TOKENS,
    USD,
    XOM,
    pool_terms,
)
from tests.all_features.values import SUBACCOUNTS, Draw, within
from tests.exchange.pool_world import RIGHT
from tests.exchange.staking.staking_world import STAKE_MIN, unproved
from tests.exchange.world import NETWORK

Generator = Callable[[Draw], Action]
Sender = Literal["trader", "owner", "validators"]

SEALED = bytes(80)
SECRETS = range(1, 9)  # of private positions, so that validators can expose them


class Row(NamedTuple):
    """How to draw an action, its `topic`, and its `weight` among the actions of that topic.

    The `sender` is a trader's account, any owner's main account, or most validators at once.
    """

    generate: Generator
    topic: str
    weight: float
    sender: Sender


ACTIONS: dict[type[Action], Row] = {}


def generates(
    kind: type[Action], topic: str, weight: float = 1, sender: Sender = "trader"
) -> Callable[[Generator], Generator]:
    """Enter a function into `ACTIONS`."""

    def enter(generate: Generator) -> Generator:
        ACTIONS[kind] = Row(generate, topic, weight, sender)
        return generate

    return enter


# ---- orders -----------------------------------------------------------------------------------

generates(core.Place, "orders", 2)(lambda draw: draw.order())
generates(core.Reduce, "orders")(lambda draw: draw.order(core.Reduce))
generates(core.Cancel, "orders", 2)(lambda draw: core.Cancel(*draw.own_order()))
generates(core.CancelClient, "orders")(lambda draw: core.CancelClient(draw.market, "x"))
generates(core.CancelAll, "orders", 0.3)(lambda draw: core.CancelAll(draw.one(None, draw.market)))
generates(core.CancelAfter, "orders", 0.3)(lambda draw: core.CancelAfter(draw.one(0, 5_000)))
generates(core.Fence, "orders", 0.2)(lambda _: core.Fence())
generates(core.Together, "orders")(lambda _: core.Together())


@generates(core.Replace, "orders", 2)
def _replace(draw: Draw) -> Action:
    draw.market, number = draw.own_order()
    terms = draw.price(), draw.lots(), draw.chance(0.2), draw.one(*core.SelfTrade)
    return core.Replace(draw.market, draw.one(number, number, "x"), *terms)


@generates(core.PlaceUntil, "orders")
def _place_until(draw: Draw) -> Action:
    return core.PlaceUntil(draw.any_order(), draw.later_ms())


@generates(core.Iceberg, "orders")
def _iceberg(draw: Draw) -> Action:
    order = draw.any_order(lifetime=Lifetime.GTC)
    timed = core.PlaceUntil(order, draw.later_ms())
    return core.Iceberg(draw.one(order, order, timed), max(1, order.size // draw.one(2, 5, 100)))


def _stop(draw: Draw, order: core.Place, when: Trigger, beyond: int) -> core.Conditional:
    distance = 1 + beyond * draw.one(0, 0, 1, 3, 10) // 1_000
    price = within(beyond + (distance if when is Trigger.RISES else -distance), 2**40)
    if draw.chance(0.6):
        order = replace(order, price=0, lifetime=Lifetime.IOC)
    return core.Conditional(order, when, price, draw.one(0, 0, distance), "")


@generates(core.Conditional, "triggers")
def _conditional(draw: Draw) -> Action:
    when, book = draw.one(*Trigger), draw.exchange.engine.books[draw.market]
    best = (book.asks if when is Trigger.RISES else book.bids).best
    stop = _stop(draw, draw.any_order(), when, draw.mark or (best.price if best else draw.spot))
    instead = draw.one("x", draw.own_order()[1]) if draw.chance(0.1) else 0
    return replace(stop, other=draw.one("", "", "", "x"), instead=instead)


@generates(core.Bracket, "triggers", 1.5)
def _bracket(draw: Draw) -> core.Bracket:
    lifetime = Lifetime.GTC if draw.chance(0.85) else Lifetime.IOC
    entry = draw.order(side=draw.one(Side.BUY, Side.BUY, Side.SELL), lifetime=lifetime)
    entry = draw.partly_filling(entry) if draw.chance(0.7) else entry
    side, name = entry.side.opposite, f"exit-{draw.getrandbits(16)}"
    kind = core.Reduce if draw.mark or side is Side.SELL else core.Place
    first = draw.order(kind, side=side, client_id=name)
    first = draw.one(first, replace(first, price=0, lifetime=Lifetime.IOC))
    when = Trigger.FALLS if side is Side.SELL else Trigger.RISES
    stop = _stop(draw, draw.order(kind, side=side, client_id=""), when, entry.price)
    exits = draw.one([first], [first], [stop], [first, replace(stop, other=name)])
    return core.Bracket(draw.one(entry, entry, core.PlaceUntil(entry, draw.later_ms())), exits)


def _parent(draw: Draw, lifetime: Lifetime) -> core.Place:
    """An order whose limit is usually on the other side of the book."""
    side = draw.one(Side.BUY, Side.SELL)
    price = draw.price(side.opposite)
    return draw.order(
        side=side, price=price, size=within(draw.lots() * draw.one(1, 20), 2**40), lifetime=lifetime
    )


@generates(core.Twap, "parents", 0.2)
def _twap(draw: Draw) -> Action:
    return core.Twap(_parent(draw, Lifetime.IOC), draw.one(2, 3, 5), draw.one(4_000, 20_000))


@generates(core.Participate, "parents", 0.4)
def _participate(draw: Draw) -> Action:
    return core.Participate(_parent(draw, Lifetime.IOC), draw.one(500_000, 100_000), 60_000)


@generates(core.AllOrNone, "parents", 0.1)
def _all_or_none(draw: Draw) -> Action:
    return core.AllOrNone(_parent(draw, Lifetime.FOK))


@generates(core.Commit, "auctions")
def _commit(draw: Draw) -> Action:
    draw.market = AUCTION_MARKET
    order, salt = draw.order(lifetime=draw.one(Lifetime.GTC, Lifetime.IOC)), draw.randbytes(32)
    draw.commitments = [*draw.commitments[-5:], (draw.account, order, salt)]
    quote, base = least_bonds(order, draw.exchange.markets[AUCTION_MARKET])
    name = commitment(NETWORK, draw.account.address, order, salt)
    return core.Commit(AUCTION_MARKET, name, (min(quote, AMOUNT_MAX), min(base, AMOUNT_MAX)))


@generates(core.Reveal, "auctions", 2)
def _reveal(draw: Draw) -> Action:
    if not draw.commitments or not draw.exchange.commitments.closed:
        return _commit(draw)
    draw.account, order, salt = draw.choice(draw.commitments)
    return core.Reveal(order, salt)


@generates(core.Offer, "offers")
def _offer(draw: Draw) -> Action:
    order = draw.order(lifetime=Lifetime.GTC)
    return core.Offer(order, draw.address(), draw.one(0, draw.later_ms()))


@generates(core.Accept, "offers")
def _accept(draw: Draw) -> Action:
    offers, takers = draw.exchange.context.the(Offers), [draw.trader() for _ in range(4)]
    received = [(taker, offer) for taker in takers for offer in offers.received(taker.address)]
    if not received:
        return core.Accept(*draw.own_order(), 1)
    draw.account, offer = draw.choice(received)
    return core.Accept(offer.market, offer.number, draw.one(1, offer.left))


@generates(types.OpenMarket, "listings", 0.5)
def _open_market(draw: Draw) -> Action:
    turn = draw.exchange.height // 12
    base, quote = ((XOM, USD), (USD, XOM), (BTC, ETH))[turn % 3]
    tokens = draw.exchange.genesis.tokens
    symbol = f"{tokens[base].symbol}-{tokens[quote].symbol}{turn + 2}"
    return types.OpenMarket(symbol, base, quote, draw.one(10**3, 10**6), 1, 1_000, 2_000)


@generates(types.CloseMarket, "listings", 0.3)
def _close_market(draw: Draw) -> Action:
    """Usually the oldest listed market, by somebody who has an order there."""
    idle = draw.listed()[:-1]
    if idle and draw.chance(0.9):
        draw.market, book = idle[0], draw.exchange.engine.books[idle[0]]
        orders = [*book.bids.orders(), *book.asks.orders()]
        orders = [one for one in orders if one.remaining < one.size] or orders
        draw.account = draw.choice(orders).account if orders else draw.account
    return types.CloseMarket(draw.market)


# ---- margin -----------------------------------------------------------------------------------


@generates(perpetuals.AddMargin, "margin", 2)
def _add_margin(draw: Draw) -> Action:
    token, dollar = draw.one(USD, USD, USD, draw.token()), draw.scenario.dollar
    if token != USD:
        return perpetuals.AddMargin(token, draw.randint(1, 30) * draw.one(10**5, 10**8))
    usual = draw.one(3, 40, 400, 40_000) * dollar + draw.randrange(dollar)
    return perpetuals.AddMargin(USD, draw.units(USD) if draw.chance(0.1) else usual)


@generates(perpetuals.RemoveMargin, "margin")
def _remove_margin(draw: Draw) -> Action:
    return perpetuals.RemoveMargin(draw.one(USD, USD, draw.token()), draw.one(0, 0, 10**5))


@generates(perpetuals.SetLeverage, "margin")
def _set_leverage(draw: Draw) -> Action:
    return perpetuals.SetLeverage(draw.perpetual_market(), draw.one(1, 10, 100, 100, 100))


@generates(perpetuals.Isolate, "margin")
def _isolate(draw: Draw) -> Action:
    tick_units, order = draw.exchange.markets[draw.perpetual_market()].tick_units, draw.order()
    units = order.size * draw.mark * tick_units // draw.one(70, 50, 8)
    return perpetuals.Isolate(order, within(units, AMOUNT_MAX), draw.one(10, 100, 100))


@generates(perpetuals.IsolateBracket, "margin")
def _isolate_bracket(draw: Draw) -> Action:
    tick_units, bracket = draw.exchange.markets[draw.perpetual_market()].tick_units, _bracket(draw)
    order = order_of(bracket.entry)
    units = within(order.size * draw.mark * tick_units // draw.one(50, 8), AMOUNT_MAX)
    return perpetuals.IsolateBracket(order, units, draw.one(10, 100), bracket.exits)


@generates(perpetuals.Leveraged, "margin")
def _leveraged(draw: Draw) -> Action:
    draw.perpetual_market()
    order = ACTIONS[draw.one(*get_args(perpetuals.OrderAction))].generate(draw)
    assert isinstance(order, perpetuals.OrderAction)
    units = draw.one(0, 400 * draw.scenario.dollar, draw.units(USD))
    return perpetuals.Leveraged(order, units, draw.one(1, 10, 100))


@generates(perpetuals.Backstop, "margin", 0.5)
def _backstop(draw: Draw) -> Action:
    draw.perpetual_market()
    return perpetuals.Backstop(draw.order(lifetime=Lifetime.GTC, price=draw.one(0, draw.price())))


# ---- money and people -------------------------------------------------------------------------


@generates(core.Withdraw, "money")
def _withdraw(draw: Draw) -> Action:
    units = draw.units(token := draw.token())
    return core.Withdraw(token, units, draw.address(), draw.one(0, 5, units // 2))


@generates(core.Transfer, "money")
def _transfer(draw: Draw) -> Action:
    return core.Transfer(token := draw.token(), draw.units(token), draw.one(*SUBACCOUNTS))


@generates(core.Pay, "money")
def _pay(draw: Draw) -> Action:
    return core.Pay(token := draw.token(), draw.units(token), draw.address())


@generates(core.RequestFullRollup, "money", 1)
def _request_full_rollup(draw: Draw) -> Action:
    return core.RequestFullRollup(token := draw.token(), draw.units(token))


generates(core.Refer, "money", 1, "owner")(lambda draw: core.Refer(draw.address()))
generates(core.CloseAccount, "money", 0.3)(lambda _: core.CloseAccount())
generates(TakeName, "people")(lambda draw: TakeName(draw.one("", "ann", "bob", "cyd")))
generates(CloseRoom, "people")(lambda draw: CloseRoom(draw.one("pit", "ring")))
generates(EndLease, "people")(lambda draw: EndLease(cid_of(draw.one(b"a", b"b"))))


@generates(SetRoom, "people")
def _set_room(draw: Draw) -> Action:
    moderators = [draw.address() for _ in range(draw.one(0, 1, 3))]
    return SetRoom(draw.one("pit", "ring"), "A room", draw.one(0, 1_000), 24, moderators)


@generates(Lease, "people")
def _lease(draw: Draw) -> Action:
    content, size = draw.one((b"a", 100), (b"b", 2**25))
    return Lease(cid_of(content), size, bytes(32), draw.one(1, 3))


# ---- validators -------------------------------------------------------------------------------


def _keys(draw: Draw) -> ValidatorKeys:
    return replace(unproved(draw.randrange(10, 40)), evm=draw.account.address, address="/dns4/a")


generates(Join, "staking", 1, "owner")(lambda draw: Join(_keys(draw), 5 * STAKE_MIN))
generates(RotateKeys, "staking", 1, "owner")(lambda draw: RotateKeys(_keys(draw)))
generates(TopUp, "staking", 1, "owner")(lambda draw: TopUp(draw.units(XOM)))
generates(Leave, "staking", 0.2, "owner")(lambda _: Leave())
generates(Unjail, "staking", 1, "owner")(lambda _: Unjail())
generates(resolutions.Abstain, "resolutions", 1, "owner")(lambda _: resolutions.Abstain())


@generates(resolutions.OpenPool, "resolutions", 0.3, "validators")
def _open_pool(draw: Draw) -> Action:
    return resolutions.OpenPool(pool_terms(Random(draw.one(0, 1))))


@generates(resolutions.Move, "resolutions", 0.3, "validators")
def _move(draw: Draw) -> Action:
    network = draw.one(NETWORK, b"1" * 32, b"2" * 32)
    return resolutions.Move(network, b"w" * 20, "https://next.example", draw.one(0, 30))


@generates(resolutions.Suspend, "resolutions", 0.5, "validators")
def _suspend(draw: Draw) -> resolutions.Suspend:
    usual = "market", draw.exchange.markets[0].symbol
    others = ("action", "AddLiquidity"), ("action", "Withdraw"), ("feature", "marketplace")
    return resolutions.Suspend(*(usual if draw.chance(0.8) else draw.one(*others)), 1)


@generates(resolutions.Resume, "resolutions", 0.3, "validators")
def _resume(draw: Draw) -> Action:
    return resolutions.Resume(draw.one(0, *(one.height for one in draw.exchange.pauses.in_force)))


# ---- private notes and loans ------------------------------------------------------------------


def spending(draw: Draw, token: int, out: int, recipient: bytes = NO_RECIPIENT) -> list[Any]:
    """The fields of a `Spend` that makes `out` units public beside its fee."""
    pool, fee = draw.exchange.notes, draw.one(10, 10, 15)
    nullifiers, leaves = (tuple(draw.scalar() for _ in range(3)) for _ in range(2))
    public = token, min(out + fee, AMOUNT_MAX), fee, recipient, draw.exchange.height + 50
    hidden = nullifiers, leaves, draw.scalar(), draw.scalar(), bytes(BOX_BYTES), RIGHT
    return [bytes(32) if pool is None else pool.log.root, *public, *hidden]


@generates(notes.Shield, "notes")
def _shield(draw: Draw) -> Action:
    token = draw.one(USD, draw.token())
    return notes.Shield(token, draw.units(token), draw.scalar(), bytes(SHIELD_BOX_BYTES))


@generates(notes.Spend, "notes")
def _spend(draw: Draw) -> Action:
    token, pool = draw.one(*TOKENS), draw.exchange.notes
    out = draw.one(0, 1, 10**4, 0 if pool is None else pool.log.hidden[token] // 5)
    return notes.Spend(*spending(draw, token, out, draw.address() if out else NO_RECIPIENT))


@generates(actions.Deal, "loans", 5)
def _deal(draw: Draw) -> Action:
    feature, dollar = draw.exchange.loans, draw.scenario.dollar
    if feature is None or not draw.exchange.notes.log.hidden[USD] or draw.chance(0.15):
        return _shield(draw)
    lenders, shares = feature.lenders, feature.terms.shares
    deed = draw.one("lend", "redeem", "borrow", "borrow", "pledge", "open")
    if deed == "lend":
        out = draw.one(1, 3_000 * dollar, 3_000 * dollar, draw.exchange.notes.log.hidden[USD] // 2)
        return actions.Deal(*spending(draw, USD, out), Conversion(shares))
    if deed == "redeem":
        out = max(0, lenders.shares // draw.one(1, 3, 100) - 10)
        return actions.Deal(*spending(draw, shares, out), Conversion(USD))
    if deed == "open":
        leaf = to_word(position_of(NO_COLLATERAL, 0, draw.choice(SECRETS), 0))
        opening = Opening(leaf, feature.watch.public or bytes(32), SEALED, bytes(16))
        return actions.Deal(*spending(draw, USD, 0), opening)
    token = USD if deed == "borrow" else draw.choice(feature.terms.collateral)
    size = draw.one(dollar, 500 * dollar, lenders.cash, lenders.cash // 3, lenders.owed)
    debt = cover.largest_standard(size, dollar) * draw.one(1, 1, -1) if token == USD else 0
    index = lenders.index
    if debt < 0:
        index += index // YEAR_MINUTES
    lent = max(-AMOUNT_MAX, min(cover.debt_units(debt, index), AMOUNT_MAX))
    terms = lent, debt, cover.borrowing_limit(lenders.index), NO_COLLATERAL
    change = Change(feature.terms.slot_of(token), draw.chance(0.8), *terms)
    return actions.Deal(*spending(draw, token, 0), change)


@generates(actions.Liquidate, "loans")
def _liquidate(draw: Draw) -> Action:
    feature, root, quote, debt = draw.exchange.loans, bytes(32), Quote(NO_COLLATERAL, 1), 1
    taken = NO_COLLATERAL
    if feature is not None and feature.quotes.recent:
        log, quote = draw.exchange.notes.log, draw.choice(list(feature.quotes.recent))
        root, debt = log.root, within(feature.lenders.owed // draw.one(1, 3, 100), AMOUNT_MAX)
        worth = debt * quote.index * draw.one(0, 20, 52, 52) // 100
        pledges = zip(feature.terms.collateral, quote.prices, strict=False)
        taken = by_slot([min(worth // (price or 1), log.hidden[one]) for one, price in pledges])
    round_ = actions.Liquidate(root, quote, [], taken, debt, draw.scalar(), 50)
    taking = actions.Taking(draw.scalar(), draw.scalar(), to_word(round_.sums), RIGHT)
    return replace(round_, takings=[taking])


@generates(actions.Bid, "loans")
def _bid(draw: Draw) -> Action:
    units = draw.one(0, 10, 5_000) * draw.scenario.dollar
    return actions.Bid(draw.one(ETH, BTC), draw.one(0, 30_000, 100_000, 500_000), units)


generates(actions.Enlist, "loans", 0.3, "owner")(lambda draw: actions.Enlist(draw.randbytes(32)))


@generates(actions.HandKey, "loans", 0.5, "owner")
def _hand_key(draw: Draw) -> Action:
    feature = draw.exchange.loans
    members = OWNERS if feature is None else feature.watch.members()
    return actions.HandKey(
        draw.one(b"1", b"2", b"3") * 32, SEALED, [(to, SEALED) for to in members]
    )


@generates(actions.Vouch, "loans", 0.5, "validators")
def _vouch(draw: Draw) -> Action:
    if draw.exchange.loans is None:
        return actions.Vouch([bytes(32)])
    watch = draw.exchange.loans.watch
    names = [*watch.applicants, *(key.name for key in watch.proposed.values())]
    return actions.Vouch(names[:8] or [bytes(32)])


@generates(actions.Expose, "loans", 0.3, "owner")
def _expose(draw: Draw) -> Action:
    return actions.Expose([to_word(secret) for secret in draw.sample(SECRETS, 2)])
