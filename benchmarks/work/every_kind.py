"""Sends every kind of action into a large state, to find the loops that no case was written for."""

from collections.abc import Iterator
from itertools import product

from benchmarks.work.arguments import copies_max, longest
from benchmarks.work.timing import Sample
from benchmarks.work.world import PRICE, LargeWorld
from outcry.exchange.admission import are_exits
from outcry.exchange.types.actions import Action, CloseAccount
from tests.all_features.actions import ACTIONS
from tests.all_features.scenario import TOKENS, scenario_of
from tests.all_features.values import Draw
from tests.exchange.world import Trader

ENVELOPE_WEIGHT = 600  # of all actions in an envelope, which is enough to time it
SINGLE_ENVELOPES = 4  # in a block, if one action fills an envelope


class _GenesisDraw(Draw):
    """Random values with the tokens of the genesis, of which the owners have plenty."""

    def token(self) -> int:
        return self.one(*TOKENS)


def every_kind(world: LargeWorld) -> Iterator[Sample]:
    """Time the driver's action of each kind, also with its longest arguments.

    The sender is the owner who has built the most, in the market where it has the most orders,
    and a validator as well if the action is for validators. Exits come last, because they make the
    state smaller.
    """
    owner, validator = world.busiest, world.operators[0]
    account = world.exchange.accounts.known(owner.address)
    market = max(account.markets, key=lambda one: len(account.open_orders(one)), default=0)
    draw, cases = _GenesisDraw(scenario_of(0), world.exchange), list[tuple[Trader, Action]]()
    draw.spot = PRICE
    for row in ACTIONS.values():
        draw.account, draw.market = account, market
        action = row.generate(draw)
        senders = [owner] if row.sender == "trader" else [owner, validator]
        variants = [action] if longest(action) == action else [action, longest(action)]
        cases += product(senders, variants)
    cases.sort(key=lambda case: are_exits([case[1]]))
    for sender, action in cases:
        if not action.is_slow and action != CloseAccount():  # these have cases of their own
            copies = [action] * min(copies_max(action), ENVELOPE_WEIGHT // action.weight)
            envelopes = 1 if len(copies) > 1 else SINGLE_ENVELOPES
            yield world.time(sender, copies.copy, envelopes, runs=2)
