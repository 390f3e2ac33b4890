"""The episodes of a day of trading. Most leave orders and positions to the next ones."""

from playwright.sync_api import expect

from outcry import Lifetime, Trigger
from tests.page.trading import Form, press, rows, show

SPOT, BTC, ETH, XOM = MARKETS = "XOM-USD", "BTC-PERP", "ETH-PERP", "XOM-PERP"


def linked_exits(day):
    """An entry with both exits, more of the position, and a mark that reaches one exit."""
    mark = day.quote(ETH)
    sign, trade = day.random.choice([(1, day.me.buy), (-1, day.me.sell)])
    day.do(trade(ETH, day.size(), take_profit=mark + 40 * sign, stop_loss=mark - 40 * sign))
    day.do(trade(ETH, day.size()))
    reached = mark + day.random.choice([45, -45])
    day.quote(ETH, reached)
    day.move(ETH, reached)


def reversal(day):
    """One trade that turns a position round, and then a trailing stop."""
    day.quote(ETH)
    held = day.me.perpetuals.position(ETH)
    lots = held.size if held else 0
    sign, trade = (-1, day.me.sell) if lots > 0 else (1, day.me.buy)
    day.do(trade(ETH, day.me.grid(ETH).size_text(abs(lots) + 50)))
    day.do(day.me.trail(ETH, "sell" if sign > 0 else "buy", "0.02", 30))
    day.move(ETH, day.marks[ETH] + 10 * sign)


def amendments(day):
    """A spot entry with exits, which is partly filled, made smaller, moved and cancelled."""
    me, other = day.me, day.other
    day.do(me.buy(SPOT, 100, "0.99", take_profit=2, stop_loss="0.5"))
    day.do(other.sell(SPOT, day.random.randint(10, 40), "0.99"), other)
    for size, price in ((80, "0.99"), (90, "0.98")):
        day.do(me.replace(SPOT, me.orders(SPOT)[0].order, size, price))
    day.do(me.cancel(SPOT, me.orders(SPOT)[0].order))


def on_the_page(day):
    """An order is placed with the form. It, an offer and a backstop offer are cancelled."""
    page, me = day.page, day.me
    me.confirm(me.offer(SPOT, "sell", 20, 4, day.other.address))
    day.do(me.perpetuals.backstop(ETH, "buy", day.size()))
    show(page, "Orders")
    form = Form(page)
    form.choose("Sell")
    form.place(price="3", size=str(day.random.randint(10, 40)))
    for texts in (("3.0000", "Open"), ("4.0000", "Waiting"), (ETH, "Backstop", "Waiting")):
        press(rows(page, "Orders", *texts), "Cancel")
        expect(rows(page, "Orders", *texts[:-1]).first).to_contain_text("Cancelled")
    day.check()


def expiry(day):
    day.do(day.me.buy(SPOT, 50, "0.6", good_for_s=2))
    day.do(day.me.buy(SPOT, 50, "0.7", lifetime=Lifetime.IOC))
    day.wait(3)


def parent_order(day):
    mark = day.quote(ETH)
    order = day.me.order(ETH, "buy", day.size(), mark + day.random.choice([5, -5]))
    day.do(day.me.batch([day.me.twap(order, 2, 2)]))
    day.wait(3)


def refused_stop(day):
    mark = day.quote(ETH)
    day.do(day.me.place_when(day.me.order(ETH, "buy", 500, mark), Trigger.RISES, mark + 2))
    day.move(ETH, mark + 3)


def private_offer(day):
    market, size, price = day.random.choice([(SPOT, 40, 1), (ETH, day.size(), day.marks[ETH])])
    day.do(day.me.offer(market, "sell", 2 * size, price, day.other.address))
    day.do(day.other.accept(day.other.offers()[-1], size), day.other)


def liquidation(day):
    """An isolated position is warned of, and then sold in the book."""
    mark = day.risk(day.me)
    day.move(BTC, mark - mark * 45 // 10_000)
    day.quote(BTC, mark - mark * 75 // 10_000)
    day.move(BTC, mark - mark * 75 // 10_000)
    day.crash()


def deleveraging(day):
    mark = day.risk(day.me)
    day.move(BTC, mark - mark * 45 // 10_000)
    day.crash()


def backstop(day):
    """The trader takes a part of a liquidation, and is the other side of the rest."""
    day.do(day.me.perpetuals.backstop(BTC, "buy", "0.01"))
    day.risk(day.loser, against=day.me)
    day.crash()


def lost_connection(day):
    with day.offline():
        day.risk(day.me)
        day.crash()


def quiet_hours(day):
    """Markets halt for so long a step, and open again."""
    day.wait(1, step=day.random.randint(3, 9) * 3_600)
    day.node.advance(15)
    day.do(day.me.cancel_all(day.random.choice([SPOT, ETH])))


def end_of_market(day):
    day.other.confirm(day.other.buy(XOM, 100, 1))
    day.do(day.me.sell(XOM, 100))
    day.do(day.me.perpetuals.protect(XOM, stop_loss=2))
    day.move(XOM, "0.001")
    day.node.advance(15)
    day.check()


TELLING = [linked_exits, on_the_page, lost_connection]
REPEATABLE = [
    linked_exits,
    reversal,
    amendments,
    on_the_page,
    expiry,
    parent_order,
    refused_stop,
    private_offer,
    liquidation,
    deleveraging,
    backstop,
    lost_connection,
    quiet_hours,
]
