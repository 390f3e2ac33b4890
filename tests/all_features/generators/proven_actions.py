"""Generators for the terms of proven markets, and for their orders, which are really signed."""

from msgspec.structs import replace

from outcry.exchange import Exchange
from outcry.exchange.types.actions import Action, Lifetime, Pay, Side
from outcry.features.proven.rules import Proven
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.types.actions import (
    CancelProven,
    OperateState,
    PayProven,
    PlaceProven,
    ProvenConsent,
)
from outcry.features.proven.types.terms import (
    ProvenLocation,
    ProvenMarket,
    ProvenTerms,
    ProvenToken,
)
from outcry.features.states.types.ledger import HISTORY_PLACES
from outcry.features.states.types.slots import HEAD, TERMS, StateOrder, Target, account_key
from outcry.primitives.bn254.babyjubjub import JubjubKey
from tests.all_features.actions import generates
from tests.all_features.scenario import ETH, USD, XOM
from tests.all_features.values import PROVERS, Draw

LOCATION = ProvenLocation(b"s" * 20, b"b" * 20, 1)
STATE_TOKENS = (USD, XOM, ETH)
PAIRS = (("XOM-USD", 1, 0), ("ETH-XOM", 2, 1))
KEYS = {
    account_key(key.public, may_move=number > 0): key
    for number, key in enumerate(JubjubKey(bytes([seed]) * 32) for seed in range(5))
}
"""By what an account stores. The first is a broker's."""

_BITS = {**HEAD, **TERMS}
_UNSIGNED = ProvenConsent(bytes(16), bytes(24), bytes(160))


def proven_ledger(exchange: Exchange) -> ProvenLedger | None:
    """None before the first resolution."""
    feature = exchange.context.get(Proven)
    return None if feature is None else feature.ledger


def preferred_action(draw: Draw) -> type[Action] | None:
    """Under this main topic: the resolution, then so many orders that fills are netted."""
    feature = draw.exchange.context.get(Proven)
    if draw.scenario.topics[0] != "proven" or feature is None or draw.chance(0.45):
        return None
    return OperateState if feature.ledger is None or _may_succeed(draw) else PlaceProven


def _may_succeed(draw: Draw) -> bool:
    ledger = proven_ledger(draw.exchange)
    return bool(ledger and ledger.has_ended)


@generates(OperateState, "proven", 0.1, "validators")
def _operate(draw: Draw) -> Action:
    """Later terms have other fees and sizes, and may add a token with its market."""
    ledger = proven_ledger(draw.exchange)
    markets = [] if ledger is None else list(ledger.terms.markets)
    for pair in PAIRS[len(markets) : draw.one(1, 2)]:
        markets.append(ProvenMarket(*pair, draw.one(2, 37, 10**6), draw.one(2, 7), 0, 0, 0))
    fees = {"maker_ppm": draw.one(0, 31_000, 100_000), "taker_ppm": draw.one(1, 2_000, 73_000)}
    markets = [replace(one, **fees, minimum_units=draw.one(1, 20)) for one in markets]
    tokens = [ProvenToken(one, draw.one(1, 500)) for one in STATE_TOKENS[: len(markets) + 1]]
    slots = draw.one(4, 5, 11, 47, 752)
    sizes = draw.one(1, 5, 30), slots, draw.one(slots, 4 * slots, 12_000, 12_000)
    location = LOCATION if ledger is None else ledger.terms.location
    if _may_succeed(draw):
        location = replace(location, state=location.state % 1_000 + 1)
    return OperateState(ProvenTerms(location, tokens, markets, *sizes))


@generates(PlaceProven, "proven", 4)
def _place(draw: Draw) -> Action:
    ledger, account = _sender(draw)
    if ledger is None:
        return PlaceProven(_UNSIGNED, Lifetime.GTC)
    market, side = ledger.sequencer.terms.markets[draw.one(0, 0, -1)], draw.one(*Side)
    ticks = max(1, min(draw.spot, 10**6) // 100 + draw.randint(-2, 2))
    sells, _, lot_cost, _ = market.amounts(side, ticks, 1)
    affordable = ledger.sequencer.account(account).wallet(sells).free // lot_cost
    lots = draw.one(1, 2, 3, 7, 20, 100, affordable // draw.one(1, 3))
    sells, buys, most, least = market.amounts(side, ticks, lots)
    amounts = sells, buys, most + draw.one(0, 0, 0, 1, -1), least + draw.one(0, 0, 0, 1, -1)
    lifetime = Lifetime.GTC if draw.chance(0.6) else draw.one(*Lifetime)
    return PlaceProven(_consent(draw, ledger, StateOrder(account, *amounts, 0, 0)), lifetime)


@generates(PayProven, "proven", 1.2)
def _pay(draw: Draw) -> Action:
    """Or a gift to the provers."""
    if draw.chance(0.15):
        return Pay(draw.token(), draw.one(1, 1_001), PROVERS)
    ledger, account = _sender(draw)
    if ledger is None:
        return PayProven(_UNSIGNED)
    token = draw.randrange(len(ledger.terms.tokens))
    free = ledger.sequencer.account(account).wallet(token).free
    fee = ledger.terms.tokens[token].fee_units
    most = draw.one(fee, fee + 70, free // 9, free + draw.one(0, 1))
    target = draw.one(Target.OWN, Target.PAYEE, Target.PAYEE, Target.WALLET)
    other = draw.one(*ledger.owners, draw.one(0, 99)) if target is Target.PAYEE else 0
    order = StateOrder(account, token, token, most, most - fee + draw.one(0, 0, 0, -9, 1), 0, 0)
    return PayProven(_consent(draw, ledger, order._replace(target=target, other=other)))


@generates(CancelProven, "proven", 0.5)
def _cancel(draw: Draw) -> Action:
    ledger, account = _sender(draw)
    orders = [] if ledger is None else ledger.sequencer.orders_of(account)
    return CancelProven(account, draw.one(None, 1, *(one.rank for one in orders)))


def _sender(draw: Draw) -> tuple[ProvenLedger | None, int]:
    """The ledger, if it has accounts, and one of them; usually it is the sender's."""
    ledger = proven_ledger(draw.exchange)
    if ledger is None or not ledger.owners:
        return None, 1
    if draw.chance(0.95) and (own := ledger.accounts.get(draw.account.owner.address)):
        draw.account = draw.account.owner
        return ledger, draw.one(*own)
    return ledger, draw.one(*ledger.owners)


def _consent(draw: Draw, ledger: ProvenLedger, order: StateOrder) -> ProvenConsent:
    """Give an order a number, times and perhaps an extreme field, and sign it."""
    live, now_s = ledger.sequencer.account(order.account), draw.exchange.time_ms // 1_000
    fence, number = divmod(live.next_rank() + draw.randrange(20), 1 << HEAD["number"])
    if draw.chance(0.1):
        number = draw.one(0, *live.open, *live.ranks) + draw.one(0, HISTORY_PLACES)
    fields = order._asdict() | {
        "number": number,
        "fence": fence + (draw.one(1, -1) if draw.chance(0.06) else 0),
        "since": now_s + draw.randint(-3, 1) if draw.chance(0.1) else 0,
        "until": now_s + draw.one(1, 4, 20, 86_400, 86_400, 86_400),
        "whole": int(draw.chance(0.1)),
    }
    if draw.chance(draw.scenario.rates.extreme):
        name = draw.one(*_BITS)
        fields[name] = draw.one(0, 1, draw.getrandbits(_BITS[name]), 1 << _BITS[name])
    fitting = {name: max(0, min(fields[name], (1 << bits) - 1)) for name, bits in _BITS.items()}
    key = KEYS[live.key if live.key in KEYS and draw.chance(0.97) else draw.one(*KEYS)]
    return ProvenConsent.sign(StateOrder(**fitting), key, ledger.domain)
