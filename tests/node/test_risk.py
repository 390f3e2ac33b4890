"""An account's value and risk are what anybody computes from its history, the slow way."""

import random
from types import SimpleNamespace

import httpx
import numpy as np
import pytest

from outcry.exchange import Event
from outcry.exchange.money.system_accounts import reserve_address
from outcry.exchange.types.actions import CancelAll
from outcry.features.staking.types.events import Rewarded
from outcry.node.execution.flows import has_postings
from outcry.node.keys import create_keys
from outcry.node.risk import Holder, Measure, PriceSources, assess, usual_reference
from outcry.node.risk.measures import maximum_drawdown, sharpe_ratio, value_at_risk
from outcry.storage import DAY_MS
from tests.node.api.api_world import LocalNode, Trader, buy, open_world, operator, sell, withdraw
from tests.node.api.test_api_stream import serving
from tests.sizes import sized

USD, BTC, ETH = 0, 1, 2
TICK_PER_UNIT = 100 / 10_000  # of USD for one of BTC or ETH, at a price of one tick
HOURS_MS = 3_600_000


class Diary:
    """What somebody notes who sees every block: balances, prices, and who paid in or out."""

    def __init__(self, world, trader):
        self.world, self.trader = world, trader
        self.pages = []
        self.flows = []
        self.prices = {USD: 1.0}

    async def block(self):
        update = await self.world.block()
        for event in update.events:
            name = type(event).__name__
            if name == "Filled":
                self.prices[event.market + 1] = event.price * TICK_PER_UNIT
            elif name in ("Deposited", "Withdrawn") and event.account == self.trader.address:
                sign = 1 if name == "Deposited" else -1
                self.flows.append((update.time_ms, event.token, sign * event.units))
        account = self.world.node.exchange.account(self.trader.address)
        held = [sum(pair) for pair in account.balances] if account else [0, 0, 0]
        self.pages.append((update.time_ms, held, dict(self.prices)))

    def at(self, time_ms):
        """Balances and prices when `time_ms` began."""
        before = [page for page in self.pages if page[0] < time_ms]
        return before[-1][1:] if before else ([0, 0, 0], {USD: 1.0})

    def gains(self):
        """The return of each day with a balance, in order."""
        now_ms = self.pages[-1][0]
        first_prices = {}
        for _, _, prices in self.pages:
            first_prices = prices | first_prices
        found = []
        for start_ms in range(self.pages[0][0] // DAY_MS * DAY_MS, now_ms + 1, DAY_MS):
            (opening, before), (closing, after) = self.at(start_ms), self.at(start_ms + DAY_MS)
            before, after = first_prices | before, first_prices | after
            come = left = 0.0
            for token, price in before.items():
                moves = [
                    u for t, k, u in self.flows if t // DAY_MS * DAY_MS == start_ms and k == token
                ]
                peak = max(np.cumsum([0, *moves]))
                come += peak * price
                left += (peak - sum(moves)) * after[token]
            invested = sum(opening[token] * price for token, price in before.items()) + come
            worth = sum(closing[token] * price for token, price in after.items())
            if invested:
                found.append((worth + left) / invested - 1)
        return found


def assessed(world, trader, reference=USD):
    exchange = world.node.exchange
    balances = exchange.account(trader.address).balances
    holder = Holder(trader.address, balances, exchange.height, exchange.time_ms)
    return assess(world.node.index, PriceSources.of(exchange), holder, reference)


@pytest.fixture
def slow_days(monkeypatch):
    """Three blocks and a bit a day."""
    monkeypatch.setattr("tests.node.api.api_world.BLOCK_MS", 7 * HOURS_MS)


@pytest.mark.usefixtures("slow_days")
@pytest.mark.parametrize("seed", range(sized(1, 3)))
@pytest.mark.exhaustive
async def test_returns_are_those_of_whoever_saw_every_block(tmp_path, seed):
    chance = random.Random(seed)
    alice, bob = Trader(1), Trader(2)
    async with open_world(tmp_path, staked=False) as world:
        diary = Diary(world, alice)
        await world.fund(bob)
        world.deposit(alice, USD, 10**9)
        await diary.block()
        await world.submit(world.authorization(alice))
        await diary.block()
        for _ in range(90):
            price = chance.randint(80, 120)
            for market in chance.sample([0, 1], chance.randint(0, 2)):
                maker, taker = chance.sample([alice, bob], 2)
                size = chance.randint(1, 9) * 1_000
                sides = chance.sample([buy, sell], 2)
                orders = [side(price, size, market=market) for side in sides]
                await world.submit(maker.sign(world.network, CancelAll(None), orders[0]))
                await world.submit(taker.sign(world.network, orders[1]))
            if chance.random() < 0.2:
                world.deposit(alice, chance.choice([USD, BTC]), chance.randint(1, 10**9))
            if chance.random() < 0.2:
                units = chance.randint(1, 10**8)
                await world.submit(alice.sign(world.network, withdraw(USD, units, bytes(20))))
            await diary.block()
        found = assessed(world, alice)
    gains, prices = diary.gains(), diary.prices
    held = diary.pages[-1][1]
    assert [day.gain for day in found.days] == pytest.approx(gains)
    assert found.value == pytest.approx(sum(held[token] * prices[token] for token in prices))
    worth = np.cumprod([1, *(1 + np.array(gains))])
    falls = [1 - later / worth[i] for i in range(len(worth)) for later in worth[i:]]
    assert found.maximum_drawdown.figure == pytest.approx(max(falls))
    over = np.array(gains[:-1])
    assert found.sharpe_ratio.days == len(over) >= 20
    assert found.sharpe_ratio.figure == pytest.approx(over.mean() / over.std(ddof=1) * 365**0.5)
    risks = past_changes(diary, held)
    assert found.value_at_risk.days == len(risks) >= 20
    assert found.value_at_risk.figure == pytest.approx(-sorted(risks)[len(risks) // 20 - 1])


def past_changes(diary, held):
    """What every whole day since all tokens had a price would do to these holdings."""
    today_ms = diary.pages[-1][0] // DAY_MS * DAY_MS
    now = diary.prices
    value = sum(held[token] * price for token, price in now.items())
    found = []
    for start_ms in range(diary.pages[0][0] // DAY_MS * DAY_MS, today_ms, DAY_MS):
        before, after = diary.at(start_ms)[1], diary.at(start_ms + DAY_MS)[1]
        if before.keys() == now.keys():
            changed = sum(held[t] * now[t] * after[t] / before[t] for t in now)
            found.append(changed / value - 1)
    return found


@pytest.mark.usefixtures("slow_days")
async def test_money_that_comes_and_goes_is_no_profit(tmp_path):
    alice = Trader(1)
    async with open_world(tmp_path, staked=False) as world:
        await world.fund(alice)
        for units in (5, 7 * 10**11, 10**12):
            world.deposit(alice, USD, units)
            await world.do(alice, withdraw(USD, units, bytes(20)))
            await world.do(alice, withdraw(USD, 10**10, bytes(20)))
        found = assessed(world, alice)
    assert {day.gain for day in found.days} == {0.0}
    assert found.maximum_drawdown == Measure(0.0, len(found.days))


@pytest.mark.usefixtures("slow_days")
async def test_stakes_and_what_they_earn_are_no_profit(tmp_path):
    who = operator(0)
    async with open_world(tmp_path) as world:
        world.deposit(who, ETH, 10**13)
        world.deposit(SimpleNamespace(address=reserve_address(world.network)), ETH, 10**15)
        for _ in range(4):
            await world.block()
        world.next_epoch()
        events = (await world.block()).events
        found = assessed(world, who, ETH)
        account = world.node.exchange.account(who.address)
    assert account.bonded > 0
    (earned,) = [event.units for event in events if isinstance(event, Rewarded)]
    assert found.value == sum(account.balances[ETH]) == 10**13 - account.bonded + earned
    assert {day.gain for day in found.days} == {0.0}


async def test_a_token_without_a_traded_market_has_no_value(tmp_path):
    alice, bob = Trader(1), Trader(2)
    async with open_world(tmp_path) as world:
        await world.fund(alice, bob)
        assert [item.value for item in assessed(world, alice).holdings] == [10**12, None, None]
        await world.do(alice, sell(200, 5))
        await world.do(bob, buy(200, 5))
        found = assessed(world, bob, ETH)
        assert [item.value for item in found.holdings] == [None, None, 10**12]
        await world.do(alice, sell(50, 5, market=1))
        await world.do(bob, buy(50, 5, market=1))
        found = assessed(world, bob, ETH)
    usd, btc, eth = found.holdings
    assert usd.value == pytest.approx(usd.units / (50 * TICK_PER_UNIT))
    assert btc.value == pytest.approx(btc.units * 200 / 50), "by way of USD"
    assert found.exposure == pytest.approx(usd.value + btc.value)
    assert found.value == pytest.approx(found.exposure + eth.value)


async def test_an_index_that_lacks_the_newest_block_is_waited_for(tmp_path):
    alice = Trader(1)
    async with open_world(tmp_path) as world:
        await world.fund(alice)
        sources = PriceSources.of(world.node.exchange)
        held, height, now_ms = (
            [(10**12, 0)] * 3,
            world.node.exchange.height,
            world.node.exchange.time_ms,
        )
        index = world.node.index
        assert assess(index, sources, Holder(alice.address, held, height, now_ms), USD)
        assert assess(index, sources, Holder(alice.address, held, height + 1, now_ms), USD) is None
        assert assess(index, sources, Holder(alice.address, held, 0, now_ms), USD) is None


async def test_a_restarted_node_knows_what_it_has_kept_of_the_day(tmp_path):
    """It would refuse its own next block otherwise: a day of an account begins only once."""
    alice, bob = Trader(1), Trader(2)
    async with open_world(tmp_path, staked=False) as world:
        await world.fund(alice, bob)
        await world.do(alice, sell(200, 5))
        await world.do(bob, buy(200, 5))
        node = world.node
        restarted = LocalNode(node.genesis, [create_keys()], node.index, node.config.api)
        assert restarted.ledger.replay() == node.ledger.height
        days = [
            [wallet.day for account in one.exchange.accounts.by_index for wallet in account.wallets]
            for one in (node, restarted)
        ]
    assert days[0] == days[1]
    assert max(days[0]) == node.exchange.time_ms // DAY_MS


async def test_a_node_tells_an_accounts_risk(tmp_path):
    async with serving(tmp_path) as world:
        alice, bob = Trader(1), Trader(2)
        await world.fund(alice, bob)
        await world.do(alice, sell(200, 5), sell(300, 5))
        await world.do(bob, buy(200, 5))
        url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
        async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
            path = f"/v1/accounts/{alice.hex}/risk"
            told = (await client.get(path)).json()
            unknown = await client.get(path + "?reference=XX")
            nobody = await client.get(f"/v1/accounts/{Trader(9).hex}/risk")
    assert (unknown.status_code, unknown.json()["error"]["code"]) == (404, "E202")
    assert (nobody.status_code, nobody.json()["error"]["code"]) == (404, "E108")
    btc = (10**12 - 5 * 10_000) * 200 * TICK_PER_UNIT
    assert (told["reference"], told["exposure"]) == ("USD", btc)
    assert told["in_orders"] == 5 * 300 * 100 * 200 // 300
    assert told["holdings"][ETH] == {
        "token": ETH, "symbol": "ETH", "units": 10**12, "value": None, "share_ppm": None
    }  # fmt: skip
    few = "needs 20 days with prices, has 0"
    assert told["value_at_risk"] == {"figure": None, "days": 0, "reason": few}
    assert told["maximum_drawdown"]["days"] == len(told["days"]) == 1


def test_the_usual_reference_is_what_most_markets_are_quoted_in():
    class Quoted:
        def __init__(self, quote):
            self.quote = quote

    assert usual_reference([Quoted(quote) for quote in (3, 1, 2, 1, 2)]) == 1


def test_money_moves_only_by_events_that_were_judged():
    """Who adds one with `units` decides whether it is a flow (node.flows), or a gain or loss."""
    moving = {kind for kind in Event.__subclasses__() if "units" in kind.__struct_fields__}
    judged = {"FeeShared", "Forfeited", "Leased", "Slashed"}
    judged |= {"RewardsAccrued", "FeesForfeited"}  # between accounts that belong to nobody
    judged |= {"FundingSettled", "DebtCancelled", "LossShared"}  # within margin, which is left out
    assert {kind.__name__ for kind in moving if not has_postings(kind)} == judged


def test_one_day_in_twenty_is_as_bad_as_the_value_at_risk():
    changes = [number / 100 for number in range(-10, 30)]
    assert value_at_risk(changes) == Measure(0.09, 40)
    assert value_at_risk(changes[:39]) == Measure(0.10, 39)
    assert value_at_risk(changes[20:]) == Measure(0.0, 20), "who cannot lose has nothing at risk"


@pytest.mark.parametrize(
    ("measure", "given"),
    [
        (value_at_risk, [0.1] * 19),
        (sharpe_ratio, [0.1, 0.2] * 9),
        (sharpe_ratio, [0.0] * 30),
        (maximum_drawdown, []),
    ],
)
def test_what_too_little_is_known_for_has_a_reason_and_no_figure(measure, given):
    found = measure(given)
    assert found.figure is None
    assert found.reason.startswith("needs ")
    assert found.days == len(given)
