"""A new devnet charges the fees of money_examples.txt, and has the tiers of docs/trading/fees.md.

`->` ends a block and lists its fees, and `=>` shows a balance or a share of the fees.
"""

import re
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path

import pytest

from outcry.client import text, units
from outcry.devnet.creation import TOKENS
from outcry.devnet.markets import FEES, STANDARD
from outcry.exchange import Exchange
from outcry.exchange.types.actions import Action, CancelAll, Refer, Side, Withdraw
from outcry.exchange.types.events import Event, FeeShared, Filled
from outcry.exchange.types.genesis import PPM, rates
from tests.exchange.staking.staking_world import VALIDATORS, make_staking
from tests.exchange.world import NETWORK, Trader, World, codes, make_genesis, place

PAGE = (Path(__file__).parents[3] / "docs" / "trading" / "fees.md").read_text()
EXAMPLES = Path(__file__).with_name("money_examples.txt").read_text().split("\n\n")
XOM, USD = 0, 1
FUNDS = "10000000"
DAY_MS = 24 * 3_600_000
ORDER = re.compile(r"(?P<side>sell|buy)s (?P<size>[\d.]+) at (?P<price>[\d.]+)")
MONEY = re.compile(r"(?P<what>deposits|withdraws) (?P<amount>[\d.]+) (?P<token>USD|XOM)")


class Devnet(World):
    """Alice, Bob and Carol own nothing yet."""

    def __init__(self) -> None:
        rules = {"tokens": TOKENS, "markets": [STANDARD], "fees": FEES, "staking": make_staking()}
        super().__init__(funded=False, **rules)
        self.traders = {"alice": self.alice, "bob": self.bob, "carol": Trader(3)}
        self.asked = []

    def make_exchange(self, **changes):
        return Exchange(make_genesis(**changes), NETWORK, VALIDATORS)

    def shares(self) -> dict[str, tuple[int, ...]]:
        found = self.exchange.fees.statistics()
        return {"validators": found.validators, "fund": found.fund, "company": found.company}

    def ask(self, line: str) -> None:
        """Have somebody do something in the next block; who deposits first authorizes his key."""
        who, _, asked = line.partition(" ")
        trader, money = self.traders[who], MONEY.fullmatch(asked)
        if money and money["what"] == "deposits":
            token = (XOM, USD)[money["token"] == "USD"]
            self.chain.add(trader.address, token, units(money["amount"], TOKENS[token]))
            if not trader.sequence:
                self.asked.append(trader.authorize())
        else:
            last = self.exchange.height + 50
            self.asked.append(trader.envelope(action(asked, self, trader), last_valid=last))

    def end_block(self):
        asked, self.asked = self.asked, []
        return self.run(*asked, report=self.chain.entries)


@pytest.mark.parametrize("example", EXAMPLES)
def test_an_example_comes_out_as_printed(example):
    world = Devnet()
    names = {trader.address: name for name, trader in world.traders.items()}
    if "deposits" not in example:
        for name in names.values():
            for token in (TOKENS[XOM], TOKENS[USD]):
                world.ask(f"{name} deposits {FUNDS} {token.symbol}")
        world.end_block()
    before = after = world.shares()
    for line in example.splitlines():
        if line == "30 days pass":
            world.run(time_ms=world.exchange.time_ms + 30 * DAY_MS)
        elif has := re.fullmatch(r"=> (\w+) has .+", line):
            assert line == f"=> {has[1]} has {', '.join(owned(world, has[1]))}"
        elif line.startswith("=> "):
            who = line.split()[1]
            new = [now - old for now, old in zip(after[who], before[who], strict=True)]
            assert line == f"=> {who} get{'' if who == 'validators' else 's'} " + ", ".join(
                amount(new[token], token) for token in (USD, XOM)
            )
        elif line.startswith("-> "):
            before, result = world.shares(), world.end_block()
            after = world.shares()
            told = [*happened(result.events, names), *codes(result)]
            assert line == "-> " + (", ".join(told) or "nothing")
        else:
            world.ask(line)
    assert not world.asked


def happened(events: list[Event], names: dict[bytes, str]) -> Iterator[str]:
    for event in events:
        if isinstance(event, Filled):
            got, paid = (XOM, USD) if event.side is Side.BUY else (USD, XOM)
            yield f"{names[event.maker_account]} pays {amount(event.maker_fee, paid)}"
            yield f"{names[event.taker_account]} pays {amount(event.taker_fee, got)}"
        if isinstance(event, FeeShared):
            yield f"{names[event.account]} gets {amount(event.units, event.token)}"


def owned(world: Devnet, who: str) -> Iterator[str]:
    for token in (USD, XOM):
        free, reserved = world.balance(world.traders[who], token)
        if free or reserved:
            orders = f" and {text(reserved, TOKENS[token])} in orders" if reserved else ""
            yield amount(free, token) + orders


def amount(units: int, token: int) -> str:
    return f"{text(units, TOKENS[token])} {TOKENS[token].symbol}"


def action(asked: str, world: Devnet, trader: Trader) -> Action:
    if asked.startswith("names "):
        return Refer(world.traders[asked.removeprefix("names ")].address)
    if asked == "cancels":
        return CancelAll(None)
    if money := MONEY.fullmatch(asked):
        token = (XOM, USD)[money["token"] == "USD"]
        return Withdraw(token, units(money["amount"], TOKENS[token]), trader.address)
    found = ORDER.fullmatch(asked)
    assert found, asked
    side = Side[found["side"].upper()]
    lots = units(found["size"], TOKENS[XOM]) // STANDARD.lot_units
    per_lot = units(found["price"], TOKENS[USD]) * STANDARD.lot_units // 10 ** TOKENS[XOM].decimals
    return place(side, per_lot // STANDARD.tick_units, lots)


def test_the_table_of_tiers_is_that_of_a_new_devnet():
    rows = re.findall(r"^\| ([\d,]+ USD|less) \| (\S+) \| (\S+) \| (\S*) ?\|$", PAGE, re.M)
    makers = rates(STANDARD.maker_ppm, [tier.maker_discount_ppm for tier in FEES.tiers])
    takers = rates(STANDARD.taker_ppm, [tier.taker_discount_ppm for tier in FEES.tiers])
    steps = [("less", 0), *((f"{t.volume // 10**6:,} USD", t.rebate_ppm) for t in FEES.tiers)]
    assert rows == [
        (step, percent(maker), percent(taker), percent(rebate) if rebate else "")
        for (step, rebate), maker, taker in zip(steps, makers, takers, strict=True)
    ]


def percent(ppm: int) -> str:
    return f"{(Decimal(ppm) * 100 / PPM).normalize():f}%" if ppm else "0"


def test_there_is_one_for_each_rule():
    assert len(EXAMPLES) == 6
