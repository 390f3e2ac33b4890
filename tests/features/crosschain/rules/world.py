"""An exchange with a bonded solver and a trader, and swaps between them."""

from msgspec.structs import replace

from outcry.exchange import BlockInput
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.scopes import Scope
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.rules import Locks
from outcry.features.crosschain.types.actions import OpenLock, SetSolverBond
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.codec import AMOUNT_MAX
from tests.exchange.staking.staking_world import FUNDS, StakingWorld
from tests.exchange.world import DOMAIN, NETWORK, codes

XOM, USD = 0, 1
TOKENS = [Token("XOM", 2, 1), Token("USD", 2, 1)]  # a unit of each is a cent
EVM, SOLANA = "eip155:8453", "solana:5eykt4UsFv8P8NJdTREpY1vzqKqZKvdp"
UNITS, BOND, TURN_MS = 10_000, 20_000, 4_000


class Swap:
    """The terms of one swap, with the `people` and `shares` of both sides."""

    def __init__(self, world, direction="deposit", trader=None, **changes):
        trader, solver, exchange = trader or world.trader, world.solver, world.exchange
        sides, elsewhere = (trader.address, solver.address), (EVM, "", "100", "0", "")
        times = TURN_MS, exchange.time_ms + 30_000, exchange.root
        self.terms = replace(
            LockTerms(direction, *sides, USD, UNITS, *elsewhere, *times), **changes
        )
        self.world, self.id = world, self.terms.lock_id(NETWORK)
        traders, solvers = (KeyShare(NETWORK, one.owner, self.terms) for one in (trader, solver))
        self.people = {traders.side: trader, solvers.side: solver}
        self.shares = {traders.side: traders, solvers.side: solvers}
        request = traders.request(DOMAIN, TOKENS[min(USD, self.terms.token)])
        self.opening = OpenLock(request, solvers.proven(), AMOUNT_MAX)

    @property
    def lock(self):
        return self.world.locks.table.find(self.id)

    @property
    def turn(self):
        return self.lock.turn(self.world.locks.clock_ms)

    def open(self, **changes):
        return self.world.refusals(self.world.solver, replace(self.opening, **changes))

    def send(self, side, move):
        """The refusals of a side's take or step."""
        share = self.shares[side]
        action = share.take() if move == "take" else share.step(self.lock, move)
        return self.world.refusals(self.people[side], action)

    def wait_for_turn(self, number):
        while self.turn.number < number:
            self.world.wait(self.turn.ends_ms - self.world.locks.clock_ms)

    def gains(self):
        """The free dollars that owner and payer have more than at first."""
        return tuple(
            self.world.balance(self.people[one], USD)[0] - FUNDS for one in ("owner", "payer")
        )


class LockWorld(StakingWorld):
    def __init__(self):
        super().__init__()
        self.solver, self.trader, self.stranger, _ = self.outsiders
        self.run(*(trader.authorize(~Scope(0)) for trader in self.outsiders[:3]))
        assert not self.refusals(self.solver, SetSolverBond(BOND))

    def make_exchange(self, **changes):
        return super().make_exchange(tokens=TOKENS, **changes)

    @property
    def locks(self):
        return self.exchange.context.the(Locks)

    @property
    def record(self):
        return self.locks.solvers.records[self.solver.address]

    def refusals(self, trader, *actions):
        return codes(self.ask(trader, *actions))

    def opened(self, *given, **changes):
        swap = Swap(self, *given, **changes)
        assert not swap.open()
        return swap

    def wait(self, ms):
        return self.run(time_ms=self.exchange.time_ms + ms)

    def pause(self, pause):
        exchange = self.exchange
        self.carry_out(BlockInput(exchange.height + 1, exchange.time_ms, (), pauses=(pause,)))
