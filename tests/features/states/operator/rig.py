"""An operator in the test's process, which takes one step at a time."""

import trio

from outcry.features.states.api import SignedStateOrder
from outcry.features.states.operator.operator import OperatorSettings, StateOperator
from outcry.features.states.types.markets import OperatorTerms, StateMarket
from outcry.features.states.types.slots import Source
from tests.features.states.world import USD, XOM, proof_of

MARKET = StateMarket("XOM-USD", XOM, USD, 1_000, 100, 1_000, 2_000, 100)
TERMS = OperatorTerms((MARKET,), (5, 5))
STEPS = "follow", "build", "commit", "follow", "prove", "follow", "claim"


class Rig:
    """It is also the operator's provers: by the trapdoor, after the circuit has accepted."""

    def __init__(self, world, folder):
        self.world, self.folder, self.said, self.operator = world, folder, [], None

    def restart(self, terms=TERMS, **settings):
        """Drop all that is not on disk."""
        self.close()
        settings = OperatorSettings(self.folder, **{"block_s": 0} | settings)
        own = self.world.operator
        self.operator = StateOperator(own.state, own.wallet, terms, settings, self.said.append)
        self.take("start")

    def close(self):
        if self.operator:
            self.operator.close()

    def take(self, *steps):
        for step in steps:
            if step == "prove":
                for block in self.operator.store.blocks("committed"):
                    trio.run(self.operator.prove, block, self)
            else:
                trio.run(getattr(self.operator, step))

    async def prove(self, claims, pieces, _on_progress):
        key = self.world.keys.pieces[len(pieces[0].slots)]
        return [proof_of(key, claim, piece) for claim, piece in zip(claims, pieces, strict=True)]

    def send(self, party, order):
        request = SignedStateOrder.of(order, party.key, self.world.state.domain)
        self.operator.desk.submit(request, self.operator.paused())
        return order

    def place(self, party, side, lots, **fields):
        return self.send(party, self.world.order(party, *MARKET.amounts(side, 20, lots), **fields))

    def view(self, order):
        return self.operator.desk.order(order.account, order.slot(Source.KEY, 0, 0).rank)

    def account(self, party):
        return self.operator.desk.account(party.account, self.operator.history.ledger, 2)
