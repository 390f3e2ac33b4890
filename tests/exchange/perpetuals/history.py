"""Some people do what they like in perpetual markets, while prices jump and validators fail.

seen = play(seed)           # raises `Broken` if an invariant does not hold
"""

from contextlib import nullcontext
from random import Random

from outcry.exchange import EntryKind
from outcry.exchange.types import actions as asked
from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side, Trigger
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.perpetuals.types.actions import (
    AddMargin,
    Backstop,
    Isolate,
    RemoveMargin,
    SetLeverage,
)
from tests.exchange.perpetual_world import (
    BTC,
    BTC_TOKEN,
    ETH,
    FIRST,
    USD,
    USD_TOKEN,
    XOM,
    XOM_PERP,
    PerpetualWorld,
    reduce,
    stop,
)
from tests.exchange.perpetuals.books import COLLATERAL, TICK_UNITS, Books, Broken, invariant

STEPS = 70
JUMPS = ((2, 4, 6), (4, 6, 8, 8, 30), (5, 30, 95, 300, 900))  # of 1000, in prices


class BookedWorld(PerpetualWorld):
    """Every block is entered into the second books."""

    def __init__(self, *arguments, **changes):
        self.books = Books()
        super().__init__(*arguments, **changes)

    def carry_out(self, block):
        try:
            result = super().carry_out(block)
        except StateCorrupt as fault:
            raise Broken(1, fault.sentence) from fault
        except (ArithmeticError, LookupError, StopIteration, ValueError) as error:
            raise Broken(15, f"a block raises {error!r}") from error
        marks = {number: item.mark for number, item in self.perpetuals.clearing.contracts.items()}
        self.books.enter(result.events, marks)
        self.books.compare(self)
        if result.rollup is not None:
            self.books.compare_leaves(self)
        return result


def play(seed):
    """One history; how often which events were seen."""
    history = History(Random(seed), fund_shrinks=seed % 5 != 4)
    for _ in range(STEPS):
        history.step()
    return history.world.books.seen


class History:
    """If its `fund_shrinks`, trades reach the highest leverage, and leave debts to traders."""

    def __init__(self, draw, fund_shrinks):
        self.draw, self.fund_shrinks = draw, fund_shrinks
        insurance = draw.choice((0, 10, 1_000, 50_000)) * USD
        self.world = world = BookedWorld(insurance, funding_ms=draw.choice((1_000, 3_000)))
        self.jumps = draw.choice(JUMPS)
        self.markets = draw.choice(([BTC], [BTC, ETH], [BTC, ETH, XOM_PERP]))
        self.people = [
            world.trader(draw.choice((40, 400, 4_000, 40_000)) * USD + draw.randrange(USD), times)
            for times in draw.choices((5, 100, 100, 100), k=draw.randint(2, 6))
        ]
        for trader in self.people[:2]:
            for token, (_, lot, _) in COLLATERAL.items():
                world.deposit(trader.address, token, 10_000 * lot)
            world.act(
                trader, AddMargin(BTC_TOKEN, draw.choice((1, 10, 100)) * COLLATERAL[BTC_TOKEN][1])
            )
        rich = world.trader(10**6 * USD)
        for market in self.markets if draw.random() < 0.5 else ():
            offers = [
                Place(market, side, 0, 2_000, Lifetime.GTC, SelfTrade(1), "") for side in Side
            ]
            world.must(rich, *map(Backstop, offers))

    def step(self):
        draw = self.draw
        kinds = {self.trade: 10, self.order: 8, self.move: 3, self.hunt: 4}
        kinds |= {self.fail: 1, self.money: 3, self.gift: 1}
        draw.choices(list(kinds), list(kinds.values()))[0]()

    # ---- prices -------------------------------------------------------------------------------

    def move(self):
        """A jump, with somebody's envelope in the same block; far ones go through a halt."""
        draw, world = self.draw, self.world
        for market in draw.sample(self.markets, draw.randint(1, len(self.markets))):
            part = draw.choice(self.jumps)
            moved = world.prices[market] * draw.randint(1000 - part, 1000 + part) // 1000
            world.prices[market] = min(max(1, moved), 10**8)
        trader = draw.choice(self.people)
        world.tick(world.envelope(trader, RemoveMargin(USD_TOKEN, 0)) if draw.random() < 0.1 else
                   world.envelope(trader, *self.actions(trader)))  # fmt: skip
        while any(world.market(at).state == "halted" for at in FIRST) and draw.random() < 0.9:
            self.order() if draw.random() < 0.3 else world.tick()

    def hunt(self):
        """The price goes to where somebody is liquidated, or a little further."""
        draw, world = self.draw, self.world
        held = [item for trader in self.people for item in world.margin(trader).positions]
        near = [item for item in held if item.liquidation_price]
        if near:
            item = min(near, key=lambda item: abs(item.liquidation_price / item.mark - 1))
            beyond = draw.choice((0, 5, 20, 40, 100)) * (-1 if item.size > 0 else 1)
            price = item.liquidation_price * (10_000 + beyond) // 10_000
            world.prices[item.market] = min(max(1_000, price), 10**8)
            world.tick()
            while world.market(item.market).state == "halted":
                world.tick()
            if draw.random() < 0.2:
                self.rescue(item)

    def rescue(self, position):
        """Those who are being liquidated add margin; then somebody wants their lots."""
        world, side = self.world, Side.BUY if position.size > 0 else Side.SELL
        for trader in self.people:
            if world.margin(trader).health == "liquidating":
                world.act(trader, AddMargin(USD_TOKEN, world.margin(trader).maintenance))
        terms = position.market, side, 0, abs(position.size), Lifetime.IOC
        world.act(self.draw.choice(self.people), Place(*terms, SelfTrade.CANCEL_RESTING, ""))

    def fail(self):
        """One validator lies, a market's sources fail, or the chain stands still."""
        draw, world = self.draw, self.world
        kind, prices = draw.random(), world.prices
        if kind < 0.4:
            world.tick(said=[prices] * 3 + [{at: draw.choice((0, 1, 10**9)) for at in prices}])
            for at, price in prices.items():
                view = world.market(at)
                invariant(
                    16, view.index == price or view.state == "ended", f"the index is {view.index}"
                )
        elif kind < 0.9:
            lost = draw.choice(self.markets)
            known = {at: price for at, price in prices.items() if at != lost}
            world.tick(said=[known] * 4, ms=4_000)
        else:
            world.tick(ms=15_000)

    # ---- people -------------------------------------------------------------------------------

    def price(self, market):
        draw = self.draw
        near, far = draw.randint(9_990, 10_010), draw.randint(9_000, 11_000)
        return max(1, self.world.market(market).mark * draw.choice((near, near, far)) // 10_000)

    def lots(self, market, *traders):
        """As many as somebody has, or can afford at some leverage."""
        draw, world = self.draw, self.world
        size, worth = (
            abs(world.size(traders[0], market)),
            world.market(market).mark * TICK_UNITS[market],
        )
        times = draw.choice((1, 5, 8) if market == XOM_PERP else (1, 20, 60, 75))
        reach = min(world.margin(trader).equity for trader in traders) * times // worth
        return max(1, draw.choice((size, size // 3, 2 * size, reach, reach, reach)))

    def trade(self):
        draw, market = self.draw, self.draw.choice(self.markets)
        maker, taker = draw.sample(self.people, 2)
        side, price, lots = (
            draw.choice(list(Side)),
            self.price(market),
            self.lots(market, maker, taker),
        )
        if draw.random() < 0.7:
            price = self.world.market(market).mark
        turns = (maker, side, Lifetime.GTC), (taker, side.opposite, Lifetime.IOC)
        with self.world.large_fund() if self.fund_shrinks else nullcontext():
            for trader, way, lifetime in turns:
                order = Place(market, way, price, lots, lifetime, SelfTrade.CANCEL_RESTING, "")
                self.world.act(trader, order)

    def gift(self):
        """The weakest tries to close at a poor price, with a friend on the other side."""
        world = self.world
        held = [(world.margin(one), one) for one in self.people if world.margin(one).positions]
        if held:
            margin, trader = min(held, key=lambda item: item[0].equity / item[0].maintenance)
            item, friend = margin.positions[0], self.draw.choice(self.people)
            side, part = (Side.BUY, 96) if item.size > 0 else (Side.SELL, 104)
            terms = item.market, side, item.mark * part // 100, abs(item.size)
            world.act(friend, Place(*terms, Lifetime.GTC, SelfTrade.CANCEL_RESTING, ""))
            world.act(trader, reduce(side.opposite, market=item.market))

    def order(self):
        trader = self.draw.choice(self.people)
        self.world.act(trader, *self.actions(trader), subaccount=self.draw.choice((0,) * 9 + (16,)))

    def actions(self, trader):
        """Of any kind."""
        draw, world, market = self.draw, self.world, self.draw.choice(self.markets)
        side, when = draw.choice(list(Side)), draw.choice(list(Trigger))
        price, lots, mode = (
            self.price(market),
            self.lots(market, trader),
            draw.choice(list(SelfTrade)),
        )

        def order(lifetime=Lifetime.GTC, at=price, name=""):
            return Place(market, side, at, lots, lifetime, mode, name)

        held = [item.order for item in world.exchange.open_orders(trader.address, market)] or [1]
        exits = [reduce(side.opposite, self.price(market), lots, market, "profit")]
        exits.append(stop(side.opposite, when, self.price(market), lots, market))
        replaced = asked.Replace(market, draw.choice(held), price, lots, False, mode)
        other = draw.choice(self.people).address
        offers = [item.offer for item in world.exchange.offers(trader.address)] or [1]
        return draw.choice([
            [order()], [order()], [order(draw.choice(list(Lifetime)))],
            [order(draw.choice((Lifetime.IOC, Lifetime.FOK)), 0)],
            [reduce(side, draw.choice((0, price)), lots, market)],
            [reduce(side, draw.choice((0, price)), market=market)],
            [stop(side, when, price, market=market, trail=draw.choice((0, price // 200)))],
            [asked.Conditional(order(Lifetime.IOC, 0), when, price, 0, "")],
            [asked.Bracket(order(), exits)],
            [asked.Iceberg(order(), max(1, lots // 3))],
            [asked.PlaceUntil(order(), world.exchange.time_ms + 3_000)],
            [asked.Twap(order(Lifetime.IOC), 3, 4_000)],
            [asked.Participate(order(Lifetime.IOC), 500_000, 9_000)],
            [asked.AllOrNone(order(Lifetime.FOK))],
            [asked.Offer(order(), other, 0)], [asked.Accept(market, draw.choice(offers), 1)],
            [replaced], [asked.Together(), replaced, order(name="a")],
            [asked.Together(), asked.CancelAll(market), order(), reduce(side, price, lots, market)],
            [asked.Cancel(market, draw.choice(held))], [asked.CancelAll(None)],
            [Backstop(order(at=draw.choice((0, 0, price))))], [Backstop(order(at=0))],
            [Isolate(order(), draw.choice((10, 100, 1_000)) * USD, draw.choice((10, 100)))],
            [SetLeverage(market, draw.choice((2, 10, 100)))],
        ])  # fmt: skip

    def money(self):
        draw, world, trader = self.draw, self.world, self.draw.choice(self.people)
        token = draw.choice((USD_TOKEN, USD_TOKEN, BTC_TOKEN, XOM))
        units = draw.randint(1, 10**9)
        if token != USD_TOKEN:
            units = draw.randint(1, 30) * COLLATERAL[token][1]
        if draw.random() < 0.1:
            kind = draw.choice((EntryKind.WITHDRAW, EntryKind.CLOSE))
            world.tick(report=[world.chain.add(trader.address, token, 0, kind)])
            world.deposit(trader.address, USD_TOKEN, 10_000 * USD, trader.authorize())
            return
        wanted = AddMargin(token, units), RemoveMargin(token, units), RemoveMargin(token, 0)
        world.act(trader, draw.choice((wanted[0], *wanted)))
