"""Each row of the tables in examples.md is what the exchange computes."""

import re
from decimal import Decimal
from pathlib import Path

import pytest

from outcry.exchange.types.actions import CancelAll, Withdraw
from outcry.features.perpetuals.types.actions import AddMargin, Backstop, RemoveMargin
from outcry.features.perpetuals.types.events import Funded, Liquidating
from tests.exchange.perpetual_world import (
    BTC,
    BTC_LOT,
    BTC_TOKEN,
    ETH,
    INSURANCE,
    USD,
    USD_TOKEN,
    WALLET,
    of,
)
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.world import buy, sell

PAGE = Path(__file__).with_name("examples.md")


def table(heading):
    """The numbers in the rows of an example, in units."""
    section = PAGE.read_text().split(f"## {heading}\n")[1].split("\n#")[0]
    rows = [line.strip("| ").split(" | ")[1:] for line in section.splitlines() if line[:2] == "| "]
    numbers = [row for row in rows if re.fullmatch(r"[0-9,.]+", row[0])]
    return [[int(Decimal(cell.replace(",", "")) * USD) for cell in row] for row in numbers]


def row(world, *traders):
    """The values of these, the insurance with the pots, and the fees."""
    funds, fees = world.perpetuals.funds(), world.exchange.fees.statistics().collected[USD_TOKEN]
    return [*(world.margin(one).value for one in traders), funds.insurance + funds.pots, fees]


def profit_and_partial_closing():
    world = BookedWorld()
    alice, bob = world.trader(1_000 * USD), world.trader(2_000 * USD)
    world.trade(alice, bob, 100, 600_000)
    yield row(world, alice, bob)
    for price, lots in ((630_000, 40), (625_000, 60)):
        world.set_price(price)
        world.trade(bob, alice, lots, price, taker=alice)
        yield row(world, alice, bob)
    world.must(alice, RemoveMargin(USD_TOKEN, 0))
    assert world.balance(alice, USD_TOKEN) == (WALLET + 1_251_595_000, 0)


def funding():
    """With minutes of a second, and a maker whose quotes make the premiums."""
    world = BookedWorld(funding_ms=1_000)
    alice, bob, carol, maker = (world.trader(units * USD) for units in (1_000, 1_000, 1_000, 9_000))

    def go_on(price, order, seconds):
        """Samples count from the next second on; so the last one of an hour begins the next."""
        world.must(maker, CancelAll(BTC), order(price, 1_000, market=BTC))
        return [world.tick() for _ in range(seconds)]

    go_on(607_200, buy, 60 - world.exchange.time_ms // 1_000)  # 1.2% above the mark
    world.must(maker, CancelAll(BTC))
    world.trade(alice, bob, 67, 600_000)
    world.trade(alice, carol, 33, 600_000)
    yield row(world, alice, bob, carol)
    paid = of(go_on(599_572, sell, 60), Funded)  # with that one sample, 0.0501% below
    assert [event.rate_ppm for event in paid if event.market == BTC] == [7_500] * 60
    yield row(world, alice, bob, carol)
    assert [event.rate_ppm for event in of(world.tick(), Funded) if event.market == BTC] == [-1]
    yield row(world, alice, bob, carol)


def partial_liquidation():
    world = BookedWorld(100_000 * USD)
    alice, bob, carol = (world.trader(units * USD) for units in (900, 9_000, 9_000))
    world.trade(alice, bob, 1_000, 600_000)
    yield row(world, alice, bob, carol)
    world.must(carol, Backstop(buy(0, 1_000, market=BTC)))
    (step,) = of(world.set_price(595_000), Liquidating)
    assert (step.equity, step.maintenance) == (310 * USD, 345 * USD)
    assert (step.size, step.price) == (185, 592_510)
    yield row(world, alice, bob, carol)
    world.set_price(610_000)
    for trader in (alice, carol):
        world.trade(bob, trader, world.size(trader), 610_000, taker=trader)
    yield row(world, alice, bob, carol)


def bankruptcy():
    world = BookedWorld(10 * USD)
    people = dave, erin, frank, grace = [world.trader(n * USD) for n in (80, 50, 900, 400)]
    for buyer, seller, lots in ((dave, erin, 40), (dave, frank, 60), (grace, frank, 50)):
        world.trade(buyer, seller, lots, 600_000)
    yield row(world, *people)
    world.set_price(588_000)
    assert [world.size(one) for one in people] == [0, 0, -50, 50]
    yield row(world, *people)
    world.trade(frank, grace, 50, 588_000)
    yield row(world, *people)


def the_end_of_the_network():
    world = BookedWorld(5_000 * USD)
    heidi, ivan = world.trader(100 * USD), world.trader(3_000 * USD)
    world.deposit(heidi.address, BTC_TOKEN, 20 * BTC_LOT)
    world.must(heidi, AddMargin(BTC_TOKEN, 20 * BTC_LOT))
    world.trade(heidi, ivan, 1_000, 300_000, ETH)
    for trader in (heidi, ivan):
        world.must(trader, Withdraw(USD_TOKEN, WALLET, trader.address))
    yield row(world, heidi, ivan)
    world.tick()
    (result,) = world.set_price(285_000, ETH)
    assert result.rollup is not None
    known = world.exchange.accounts.known
    leaves = [
        world.balances.leaf(known(at).index)[1] for at in (heidi.address, ivan.address, INSURANCE)
    ]
    assert [leaf[BTC_TOKEN] for leaf in leaves] == [19 * BTC_LOT, 0, BTC_LOT]
    yield [*(leaf[USD_TOKEN] for leaf in leaves), row(world)[-1]]


@pytest.mark.parametrize(
    "example",
    [profit_and_partial_closing, funding, partial_liquidation, bankruptcy, the_end_of_the_network],
)
@pytest.mark.exhaustive
def test_the_exchange_computes_what_the_page_says(example):
    assert list(example()) == table(example.__name__.replace("_", " ").capitalize())
