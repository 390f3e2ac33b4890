"""Each kind of market and order trades as its example in market_examples.txt says.

An example begins with its market. `->` ends a block, and lists its trades and refusals.
"""

import re
from pathlib import Path

import pytest
from msgspec.structs import astuple, replace

from outcry.devnet.markets import read_markets
from outcry.exchange.types import actions
from outcry.exchange.types.events import Filled
from outcry.exchange.types.genesis import Market
from tests.exchange.world import BASE, QUOTE, Trader, World, codes, place, sell

EXAMPLES = Path(__file__).with_name("market_examples.txt").read_text().split("\n\n")
BLOCK_MS = 1_000
LOT_UNITS = 1_000  # as in a real market, the fee for one lot is a whole unit
CHANGE = re.compile(r"changes (?P<name>\w+) to (?P<size>\d+) at (?P<price>\d+)")
OFFER = re.compile(r"offers (?P<to>\w+) (?P<size>\d+) at (?P<price>\d+)")
ACCEPT = re.compile(r"accepts (?P<size>\d+) of it")
ORDER = re.compile(
    r"(?P<side>buy|sell)s (?P<size>\d+) at (?P<price>\d+|market)"
    r"(?P<reduces> reduce-only)?(?: (?P<lifetime>ioc|fok|post-only))?(?: as (?P<name>\w+))?"
    r"(?: then leaves at (?P<profit>\d+) or (?P<stop>\d+))?"
    r"(?: when it (?P<when>falls|rises) to (?P<trigger>\d+))?"
    r"(?: trailing (?P<trail>\d+))?(?: or (?P<other>\w+))?"
    r"(?: showing (?P<visible>\d+))?"
)

PARENT = re.compile(
    r"(?P<order>.+)(?: in (?P<slices>\d+) slices over (?P<span>\d+) s"
    r"| as (?P<percent>\d+)% of the volume|, all or none)"
)


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda text: text.partition("\n")[0])
def test_an_example_comes_out_as_printed(example):
    title, *lines = example.splitlines()
    rules = read_markets([title.replace("XOM-USD", "PLAIN")])[-1].rules
    world = World(markets=[Market("BASE-QUOTE", 0, 1, LOT_UNITS, 2, 1_000, 2_000, rules)])
    traders = {"alice": world.alice, "bob": world.bob, "carol": Trader(3), "dave": Trader(4)}
    for token in (BASE, QUOTE):
        world.chain.add(traders["carol"].address, token, 1_000_000)
    world.chain.add(traders["dave"].address, BASE, 20 * LOT_UNITS)
    authorizations = [traders[name].authorize() for name in ("carol", "dave")]
    world.run(*authorizations, report=world.chain.entries)
    said = []
    for line in lines:
        if line.startswith("->"):
            result = world.run(*said, time_ms=world.exchange.time_ms + BLOCK_MS)
            trades = [f"{e.size} at {e.price}" for e in result.events if isinstance(e, Filled)]
            assert line == "-> " + (", ".join(trades + codes(result)) or "nothing")
            said = []
        else:
            who, _, asked = line.partition(" ")
            said.append(traders[who].envelope(action(asked, traders)))
    assert not said


def action(asked: str, traders: dict[str, Trader]) -> actions.Action:
    """What a line asks for. The first offer of an example is order number 2."""
    if offer := OFFER.fullmatch(asked):
        order = sell(int(offer["price"]), int(offer["size"]))
        return actions.Offer(order, traders[offer["to"]].address, 0)
    if accepted := ACCEPT.fullmatch(asked):
        return actions.Accept(0, 2, int(accepted["size"]))
    if asked == "cancels":
        return actions.CancelAll(None)
    if change := CHANGE.fullmatch(asked):
        price, size = int(change["price"]), int(change["size"])
        return actions.Replace(
            0, change["name"], price, size, False, actions.SelfTrade.CANCEL_RESTING
        )
    if parent := PARENT.fullmatch(asked):
        return _parent(parent)
    found = ORDER.fullmatch(asked)
    assert found, asked
    order = _order(found)
    if found["profit"]:
        profit = sell(int(found["profit"]), order.size, client_id="profit")
        stop = sell(0, order.size, lifetime=actions.Lifetime.IOC)
        late = actions.Conditional(stop, actions.Trigger.FALLS, int(found["stop"]), 0, "profit")
        return actions.Bracket(order, [profit, late])
    if found["when"]:
        when, price = actions.Trigger[found["when"].upper()], int(found["trigger"])
        return actions.Conditional(
            order, when, price, int(found["trail"] or 0), found["other"] or ""
        )
    return actions.Iceberg(order, int(found["visible"])) if found["visible"] else order


def _parent(found: re.Match[str]) -> actions.ParentAction:
    asked = ORDER.fullmatch(found["order"])
    assert asked, found["order"]
    order = _order(asked)
    if found["slices"]:
        order = replace(order, lifetime=actions.Lifetime.IOC)
        return actions.Twap(order, int(found["slices"]), int(found["span"]) * 1_000)
    if found["percent"]:
        order = replace(order, lifetime=actions.Lifetime.IOC)
        return actions.Participate(order, int(found["percent"]) * 10_000, 3_600_000)
    return actions.AllOrNone(replace(order, lifetime=actions.Lifetime.FOK))


def _order(found: re.Match[str]) -> actions.Place:
    is_market = found["price"] == "market"
    lifetime = found["lifetime"] or ("ioc" if is_market else "gtc")
    order = place(
        actions.Side[found["side"].upper()],
        0 if is_market else int(found["price"]),
        int(found["size"]),
        lifetime=actions.Lifetime[lifetime.replace("-", "_").upper()],
        client_id=found["name"] or "",
    )
    return actions.Reduce(*astuple(order)) if found["reduces"] else order


def test_there_is_one_for_each_way():
    assert len(EXAMPLES) == 16
