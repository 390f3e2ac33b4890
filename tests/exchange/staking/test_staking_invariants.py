"""The invariants of stakes and rewards over random histories; every step is audited and
replayed."""

from collections import Counter
from typing import Any

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule

from outcry.exchange import BlockInput, BlockResult
from outcry.exchange.money.system_accounts import pool_address, reserve_address
from outcry.exchange.types.actions import CancelAll, Withdraw
from outcry.exchange.types.events import Deposited, Filled, Withdrawn
from outcry.features.staking.types import events
from outcry.features.staking.types.actions import Join, Leave, RotateKeys, TopUp, Unjail
from outcry.features.staking.types.delegation import FeesForfeited
from outcry.primitives.election.scores import SCORE_ONE
from outcry.primitives.text.intervals import HOUR_MS
from tests.exchange.staking.staking_world import STAKE_MIN, StakingWorld, make_keys
from tests.exchange.world import BASE, FEES, NETWORK, QUOTE, Trader, buy, sell

PPM = 1_000_000
TRADERS = st.integers(0, 7)
YEAR_MS = 365 * 24 * HOUR_MS
RESERVE, POOL = reserve_address(NETWORK), pool_address(NETWORK)


class Stakes(RuleBasedStateMachine):
    """Eight accounts do what they like; sets, verdicts and qualities are drawn freely.

    The books are kept again from events alone: `staked` per operator, `lost` to slashes, `fees`
    by token, and what epochs `paid` or `forfeited` of them.
    """

    def __init__(self) -> None:
        super().__init__()
        self.world = StakingWorld(reserve=40_000)
        self.staked: Counter[bytes] = Counter()
        self.lost: Counter[bytes] = Counter()
        self.jailed: set[bytes] = set()
        self.fees = [0, 0]
        self.shared = [0, 0]
        self.paid = [0, 0]
        self.forfeited = [0, 0]
        self.supply = [0, 0]
        self.due = 0  # stake tokens to be emitted since the first block, x 10**6 x a year in ms
        self.emitted = 0
        self.keys = 200
        for block in self.world.blocks:
            self.replay = self.world.make_exchange(**self.world.changes)
            self.hear(self.replay.apply(block))

    def hear(self, result: BlockResult) -> BlockResult:
        told, promised = [0, 0], [0, 0]
        for event in result.events:
            if isinstance(event, Deposited):
                self.supply[event.token] += event.units
            elif isinstance(event, Withdrawn):
                self.supply[event.token] -= event.units
            elif isinstance(event, events.StakeChanged):
                if event.change == "bonded":
                    self.staked[event.operator] += event.units
                elif event.change == "released":
                    earned = self.staked.pop(event.operator, 0)
                    assert event.units == earned - self.lost.pop(event.operator, 0)
            elif isinstance(event, events.Slashed):
                self.lost[event.operator] += event.units
                assert self.lost[event.operator] <= self.staked[event.operator]
            elif isinstance(event, Filled):
                got = (QUOTE, BASE) if event.side == 1 else (BASE, QUOTE)
                self.fees[got[0]] += event.maker_fee
                self.fees[got[1]] += event.taker_fee
            elif isinstance(event, events.Rewarded):
                told[event.token] += event.units
            elif isinstance(event, FeesForfeited):
                self.forfeited[event.token] += event.units
            elif isinstance(event, events.EpochClosed):
                promised = [event.fees[BASE] + event.emitted, event.fees[QUOTE]]
                self.paid = [old + new for old, new in zip(self.paid, event.fees, strict=True)]
                self.emitted += event.emitted
                assert self.emitted * YEAR_MS * PPM <= self.due
        assert told == promised
        return result

    def ask(self, number: int, *actions: Any) -> BlockResult:
        return self.hear(self.world.ask(self.world.traders[number], *actions))

    def close(self, *, after_ms: int = 10, **changes: Any) -> BlockResult:
        """An epoch is over `after_ms` after the last block."""
        exchange = self.world.exchange
        elapsed = exchange.time_ms + after_ms - exchange.staking.rewards.since_ms
        outside = self.supply[BASE] - self.free(RESERVE)  # slashes only make it less
        self.due += outside * 20_000 * elapsed
        return self.hear(self.world.begin(after_ms=after_ms, **changes))

    def free(self, address: bytes, token: int = BASE) -> int:
        view = self.world.exchange.account(address)
        assert view is not None
        return view.balances[token][0]

    def fresh_keys(self, trader: Trader, **changes: Any) -> Any:
        self.keys += 1
        return make_keys(self.keys, trader, **changes)

    @rule(number=TRADERS, stake=st.integers(STAKE_MIN - 1, 20_000))
    def join(self, number: int, stake: int) -> None:
        self.ask(number, Join(self.fresh_keys(self.world.traders[number]), stake))

    @rule(number=TRADERS, units=st.sampled_from([1, 999, 50_000, 10**7]))
    def top_up(self, number: int, units: int) -> None:
        self.ask(number, TopUp(units))

    @rule(number=TRADERS)
    def leave(self, number: int) -> None:
        self.ask(number, Leave())

    @rule(number=TRADERS)
    def jail_and_unjail(self, number: int) -> None:
        """Alone, the two rules seldom meet."""
        trader = self.world.traders[number]
        holders = [item.address for item in self.world.traders[:5]]
        self.close(holders=holders, jailed=(trader.address,))
        result = self.ask(number, Unjail())
        found = self.world.registration(trader)
        asked = any(isinstance(event, events.Unjailed) for event in result.events)
        assert asked == (found is not None and not found.leaving)

    @rule(number=TRADERS)
    def leave_for_good(self, number: int) -> None:
        """Out of the set, and on until the stake is back."""
        trader = self.world.traders[number]
        self.ask(number, Leave())
        found = self.world.registration(trader)
        if found is not None and not found.leaving:
            return  # a founder whose signature the vault needs
        holders = [b"" if item is trader else item.address for item in self.world.traders]
        for _ in range(3):
            self.close(holders=holders)
        assert self.world.registration(trader) is None

    @rule(number=TRADERS)
    def unjail(self, number: int) -> None:
        trader = self.world.traders[number]
        before = self.world.registration(trader)
        self.ask(number, Unjail())
        if before is None or not before.jailed:
            after = self.world.registration(trader)
            assert after == before

    @rule(number=TRADERS)
    def rotate(self, number: int) -> None:
        trader = self.world.traders[number]
        found = self.world.registration(trader)
        evm = found.node.evm if found else b"e" * 20
        result = self.ask(number, RotateKeys(self.fresh_keys(trader, evm=evm)))
        if any(isinstance(event, events.KeysRotated) for event in result.events):
            after = self.world.registration(trader)
            assert after is not None
            assert after.node.name == f"node-{self.keys}"

    @rule(first=TRADERS, second=TRADERS, price=st.integers(1, 4), lots=st.integers(1, 900))
    def trade(self, first: int, second: int, price: int, lots: int) -> None:
        self.ask(first, sell(price, lots))
        self.ask(second, buy(price, lots + 3))

    @rule(number=TRADERS)
    def cancel(self, number: int) -> None:
        self.ask(number, CancelAll(None))

    @rule(number=TRADERS, token=st.integers(0, 1), units=st.integers(1, 200_000))
    def withdraw(self, number: int, token: int, units: int) -> None:
        self.ask(number, Withdraw(token, units, b"t" * 20))

    @rule(
        number=TRADERS | st.sampled_from([RESERVE, POOL]),
        token=st.integers(0, 1),
        units=st.integers(1, 5_000),
    )
    def deposit(self, number: int | bytes, token: int, units: int) -> None:
        owner = self.world.traders[number].address if isinstance(number, int) else number
        world = self.world
        world.chain.add(owner, token, units)
        seen = world.chain.observation(world.exchange.inbox.next_index)
        block = BlockInput(
            world.exchange.height + 1,
            world.exchange.time_ms,
            (),
            tuple((place, seen) for place in range(8)),
        )
        self.hear(world.carry_out(block))
        assert world.exchange.inbox.next_index == len(world.chain.entries)

    @rule(
        members=st.sets(TRADERS, min_size=1).map(sorted),
        slashed=st.dictionaries(TRADERS, st.sampled_from([1, 1_000, 50_000, PPM]), max_size=3),
        jailed=st.sets(TRADERS, max_size=2),
        released=st.sets(TRADERS, max_size=2),
        qualities=st.dictionaries(TRADERS, st.integers(0, SCORE_ONE), max_size=5),
        hours=st.sampled_from([0, 1, 24, 24 * 30, 24 * 365]),
    )
    def begin(
        self,
        members: list[int],
        slashed: dict[int, int],
        jailed: set[int],
        released: set[int],
        qualities: dict[int, int],
        hours: int,
    ) -> None:
        world = self.world
        address = [trader.address for trader in world.traders]
        reserve = self.free(RESERVE) - self.forfeited[BASE]
        registered = {item.operator for item in world.exchange.staking.registrations()}
        result = self.close(
            slashes={address[number]: ppm for number, ppm in slashed.items()},
            jailed=tuple(address[number] for number in sorted(jailed)),
            released=tuple(address[number] for number in sorted(released)),
            qualities={address[number]: quality for number, quality in qualities.items()},
            holders=[address[number] if number in members else b"" for number in range(8)],
            after_ms=hours * HOUR_MS,
        )
        taken = sum(event.units for event in result.events if isinstance(event, events.Slashed))
        (closed,) = [event for event in result.events if isinstance(event, events.EpochClosed)]
        assert self.free(RESERVE) == reserve + self.forfeited[BASE] + taken - closed.emitted
        for number in jailed:
            assert (address[number] in registered) == any(
                isinstance(event, events.Jailed) and event.operator == address[number]
                for event in result.events
            )
        for number in released - jailed:
            found = world.registration(world.traders[number])
            assert found is None or not found.jailed
        assert all(
            event.operator in registered
            for event in result.events
            if isinstance(event, events.Released)
        )

    @invariant()
    def stakes_are_what_events_say(self) -> None:
        registered = set()
        for item in self.world.exchange.staking.registrations():
            registered.add(item.operator)
            held = item.stake + sum(units for units, _ in item.unbonding)
            assert held == self.staked[item.operator] - self.lost[item.operator] >= 0
        assert {operator for operator, units in self.staked.items() if units} <= registered

    @invariant()
    def every_unit_is_somewhere(self) -> None:
        accounts = self.world.exchange.accounts.by_index
        for token in (BASE, QUOTE):
            held = sum(a.wallets[token].free + a.wallets[token].reserved for a in accounts)
            if token == BASE:
                held += sum(a.bonded + a.unbonding for a in accounts)
            assert held == self.supply[token]

    @invariant()
    def fees_are_split_to_the_unit(self) -> None:
        for token in (BASE, QUOTE):
            share = self.fees[token] * 700_000 // PPM
            assert self.free(FEES, token) == self.fees[token] - share
            gifts = sum(
                item.units
                for item in self.world.chain.entries[: self.world.exchange.inbox.next_index]
                if item.account == POOL and item.token == token
            )
            gone = self.paid[token] + self.forfeited[token]
            assert self.free(POOL, token) == share + gifts - gone

    def teardown(self) -> None:
        again = self.world.make_exchange(**self.world.changes)
        for block in self.world.blocks:
            again.apply(block)
        assert again.root == self.world.exchange.root
        assert again.roster() == self.world.exchange.roster()
        assert again.staking.registrations() == self.world.exchange.staking.registrations()


Stakes.TestCase.settings = settings(
    max_examples=settings.default.max_examples // 3, stateful_step_count=60
)
test_stakes_and_rewards_keep_their_invariants_over_any_history = Stakes.TestCase
