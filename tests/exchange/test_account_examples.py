"""Subaccounts, brokers and closing work as the examples in account_examples.txt say.

`alice/2` is a subaccount. `->` ends a block, and lists its trades and refusals.
"""

import re
from pathlib import Path

import pytest

from outcry.exchange import Admitted
from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import Action, CloseAccount, SelfTrade, Side, Transfer
from outcry.exchange.types.events import Filled
from outcry.exchange.types.genesis import Market
from tests.exchange.world import QUOTE, Trader, World, codes, place

EXAMPLES = Path(__file__).with_name("account_examples.txt").read_text().split("\n\n")
LINE = re.compile(r"(?:(?P<broker>dora) for )?(?P<owner>\w+)(?:/(?P<number>\d+))? (?P<asked>.+)")
ORDER = re.compile(r"(buy|sell)s (\d+) at (\d+)( apart)?")
MODES = {"": SelfTrade.CANCEL_RESTING, " apart": SelfTrade.CANCEL_INCOMING_OWNER}
DORA = Trader(4)


@pytest.mark.parametrize("example", EXAMPLES, ids=range(len(EXAMPLES)))
def test_an_example_comes_out_as_printed(example: str) -> None:
    world = World(markets=[Market("BASE-QUOTE", 0, 1, 1, 1, 0, 0)])
    said = []
    for line in example.splitlines():
        if line.startswith("->"):
            result = world.run(*said)
            trades = [f"{e.size} at {e.price}" for e in result.events if isinstance(e, Filled)]
            assert line == "-> " + (", ".join(trades + codes(result)) or "nothing")
            said = []
        else:
            said.append(envelope(world, line))
    assert not said


def envelope(world: World, line: str) -> Admitted:
    found = LINE.fullmatch(line)
    assert found, line
    owner = {"alice": world.alice, "bob": world.bob}[found["owner"]]
    if allowed := re.fullmatch(r"lets dora trade for (\d+)", found["asked"]):
        whose = {"subaccount": int(allowed[1]), "broker": DORA.address}
        return owner.authorize(Scope.TRADE, key=DORA.key, **whose)
    key = DORA.key if found["broker"] else owner.key
    return owner.envelope(action(found["asked"]), key=key, subaccount=int(found["number"] or 0))


def action(asked: str) -> Action:
    if asked == "closes":
        return CloseAccount()
    if moved := re.fullmatch(r"moves (\d+) to (\d+)", asked):
        return Transfer(QUOTE, int(moved[1]), int(moved[2]))
    order = ORDER.fullmatch(asked)
    assert order, asked
    side, size, price, apart = order.groups("")
    return place(Side[side.upper()], int(price), int(size), self_trade=MODES[apart])


def test_there_is_one_for_each_rule() -> None:
    assert len(EXAMPLES) == 4
