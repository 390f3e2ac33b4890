"""The honest owners in outcome markets, and the strategies against them."""

from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Action, Lifetime, Side
from outcry.features.feeds.types.records import AverageTerms
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.types.actions import OpenIndexOutcome, PlaceOutcome
from outcry.features.perpetuals.types.actions import AddMargin
from outcry.features.staking.types.actions import TopUp
from tests.all_features.generators.outcome_actions import trading_markets, window_end_ms
from tests.all_features.profit.owners import Owners, Script
from tests.all_features.profit.setting import COIN, DOLLAR, INDEXES
from tests.all_features.scenario import USD
from tests.exchange.world import buy, sell

CONTRACTS = 100  # in each honest order
ANSWERS = "yes", "no"
SYMBOL = "BTC-PERP"


def _bid(market, answer: str, price: int, size=CONTRACTS, lifetime=Lifetime.POST_ONLY) -> Action:
    return PlaceOutcome(market.number, Side.BUY, answer, price, size, lifetime)


def _join_with_first_market(owners: Owners, role: str):
    while not trading_markets(owners.draw):
        yield
    return (yield from owners.join(usd=100_000, role=role))


# ---- honest owners ----------------------------------------------------------------------------


def forecaster(owners: Owners) -> Script:
    """Bid one half for answers that the outside prices make certain, which can lose nothing."""
    owner, known = (yield from _join_with_first_market(owners, "forecaster")), set()
    while True:
        for market in trading_markets(owners.draw):
            if market not in known and isinstance(terms := market.feed.terms, AverageTerms):
                known.add(market)
                index = INDEXES.get(owners.exchange.markets[terms.index].symbol)
                if index and not 0.96 * index < market.target < index:  # reports can be 3% low
                    owners.send(owner, _bid(market, "yes" if index > market.target else "no", 50))
        yield


def bookmaker(owners: Owners) -> Script:
    """Bid for both answers, never cancel, and risk only what it has bought before the closing."""
    owner, risked = (yield from _join_with_first_market(owners, "bookmaker")), {}
    account, price = owners.exchange.accounts.known(owner), 45
    while True:
        for market in trading_markets(owners.draw):
            if market not in risked:
                owners.send(owner, *(_bid(market, answer, price) for answer in ANSWERS))
            position = market.positions.get(account)
            risked[market] = sum(position.held.values()) if position else 0
        owners.consent[owner] = sum(risked.values()) * price / 100
        yield


# ---- strategies -------------------------------------------------------------------------------


def _open_market(owners: Owners, owner: bytes):
    """Open a market on a small rise of the index; a list of it, or an empty one if that fails."""
    exchange = owners.exchange
    if exchange.context.get(Outcomes) is None:
        return []
    for operator in filter(None, exchange.inbox.holders):  # so that the cap leaves room
        owners.send(operator, TopUp(2_000 * COIN))
    index = next(book.market for book in exchange.engine.books if book.symbol == SYMBOL)
    question = index, window_end_ms(exchange.time_ms, 2), INDEXES[SYMBOL] + 1
    owners.send(owner, OpenIndexOutcome(*question, DOLLAR))
    yield from [1] * 6
    return [one for one in trading_markets(owners.draw) if one.opener.address == owner]


def _await_result(owners: Owners, market) -> Script:
    yield max(1, market.feed.terms.closes_ms - owners.exchange.time_ms)
    yield from [1_000] * 11


def trade_on_the_result(owners: Owners) -> Script:
    """Buy the right answer in each block from the closing on, when it can be known."""
    owner = yield from owners.join(usd=1_000)
    for market in (yield from _open_market(owners, owner)):
        for wait_ms in _await_result(owners, market):
            yield wait_ms
            owners.send(owner, _bid(market, "no", 99, lifetime=Lifetime.IOC))


def bang_the_close(owners: Owners) -> Script:
    """Bet on a rise, and trade the perpetual above its index with oneself during the window."""
    buyer, seller = yield from owners.join_all(2, usd=10_000)
    for market in (yield from _open_market(owners, buyer)):
        margin, index = AddMargin(USD, 5_000 * DOLLAR), market.feed.terms.index
        owners.send(buyer, margin, _bid(market, "yes", 50, lifetime=Lifetime.IOC))
        owners.send(seller, margin)
        price = INDEXES[SYMBOL] + owners.draw.randint(100, 1_000)
        for wait_ms in _await_result(owners, market):
            owners.send(seller, sell(price, 1, market=index))
            owners.send(buyer, buy(price, 1, market=index))
            yield wait_ms


def walk_dust_orders(owners: Owners) -> Script:
    """Rest many single contracts, and repeat an order that looks at them all and is refused."""
    opener, owner = yield from owners.join_all(2, usd=200)
    for market in (yield from _open_market(owners, opener)):
        owners.send(owner, *[_bid(market, "yes", 46, 1)] * ACTIONS_ITEMS_MAX)
        for _ in range(12):
            yield 1
            owners.send(owner, *[_bid(market, "no", 54, 1, Lifetime.FOK)] * ACTIONS_ITEMS_MAX)
