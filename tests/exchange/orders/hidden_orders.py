"""The same auctions twice: with orders that are hidden until the book has closed, and with none.

A round is what comes before an auction. Each of its steps is who acts, what he does, and None; or
who commits to an order, the order, and whether he reveals it.
"""

from collections import Counter
from dataclasses import dataclass, field
from itertools import pairwise

import msgspec

from outcry.exchange.orders.commitments import BLOCK_MS_MAX, commitment
from outcry.exchange.types.actions import Action, Commit, Place, Reveal, SelfTrade
from outcry.exchange.types.events import ActionRejected, Closed, Event, Filled, Placed
from outcry.exchange.types.genesis import REVEAL_MS_MIN, Market, MarketRules
from tests.exchange.world import NETWORK, World

Step = tuple[int, Action, bool | None]
Round = list[Step]

AUCTION_MS = 10 * REVEAL_MS_MIN
BONDS = 1_000, 700  # quote and base units
_ASKED = ("source", "position")


@dataclass
class Run:
    """Rounds that were carried out; `lost` are the commitments that must have cost their bonds."""

    world: World
    events: list[Event] = field(default_factory=list)
    lost: Counter[int] = field(default_factory=Counter)
    salts: int = 0

    @property
    def told(self) -> list[tuple[object, ...]]:
        """What became of orders, without what asked for it."""
        return [
            tuple(getattr(event, name) for name in event.__struct_fields__ if name not in _ASKED)
            for event in self.events
            if isinstance(event, Placed | Filled | Closed | ActionRejected)
        ]

    def do(self, *asked: tuple[int, Action], pause_ms: int = 1) -> tuple[Event, ...]:
        """One block."""
        world = self.world
        traders = world.alice, world.bob
        envelopes = [traders[who].envelope(action, last_valid=1_000) for who, action in asked]
        done = world.run(*envelopes, time_ms=world.exchange.time_ms + pause_ms).events
        self.events += done
        return done

    def reach_auction(self) -> None:
        self.do(pause_ms=AUCTION_MS - self.world.exchange.time_ms % AUCTION_MS)

    def send(self, step: Step) -> Round:
        """Act, or commit to it; the steps with which that is revealed."""
        who, action, is_revealed = step
        if is_revealed is None:
            self.do((who, action))
            return []
        assert isinstance(action, Place)
        self.salts += 1
        salt, address = self.salts.to_bytes(32, "big"), (self.world.alice, self.world.bob)[who]
        name = commitment(NETWORK, address.address, action, salt)
        self.do((who, Commit(0, name, BONDS)))
        return [(who, Reveal(action, salt), None)] if is_revealed else []


def _run(rules: MarketRules) -> Run:
    return Run(World(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 1_000, 2_000, rules)]))


def run_hidden(rounds: list[Round]) -> Run:
    """Half of a round comes while the book is closed for the one before; then come the reveals."""
    run = _run(MarketRules(AUCTION_MS, reveal_ms=REVEAL_MS_MIN, bond_units=1))
    closed, reveals, sent = run.world.exchange.commitments.closed, [], 0
    for steps, following in pairwise([*rounds, []]):
        reveals += [reveal for step in steps[sent:] for reveal in run.send(step)]
        run.reach_auction()
        sent = len(following) // 2 if closed else 0
        due, reveals = reveals, [item for step in following[:sent] for item in run.send(step)]
        for who, reveal, _ in reversed(due):
            run.do((who, reveal))
        while closed:
            run.do(pause_ms=BLOCK_MS_MAX)
    return run


def run_known(rounds: list[Round]) -> Run:
    """Hidden orders are placed last before the auction, and those never revealed are left out."""
    run = _run(MarketRules(AUCTION_MS))
    for steps in rounds:
        for who, action, is_revealed in steps:
            if is_revealed is None:
                run.do((who, action))
        for who, action, is_revealed in steps:
            if is_revealed:
                order = msgspec.structs.replace(action, self_trade=SelfTrade.CANCEL_INCOMING)
                events = run.do((who, order))
                run.lost[who] += any(isinstance(event, ActionRejected | Closed) for event in events)
            run.lost[who] += is_revealed is False
        run.reach_auction()
    return run
