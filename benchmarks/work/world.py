"""An exchange with all features, in which large states are built and whole blocks are timed."""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import islice, product
from time import process_time
from typing import Any

from benchmarks.work.arguments import copies_max
from benchmarks.work.timing import Sample, kind_of, refused_ids, without_collector
from outcry.exchange import Admitted, BlockInput, BlockResult, Exchange
from outcry.exchange.envelope import Authorization, Envelope
from outcry.exchange.types.actions import Action
from outcry.exchange.types.genesis import OperatorGenesis, PoolTerms
from outcry.exchange.types.scopes import NOBODY, SCOPE_ALL
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.blocks import Verdicts
from tests.all_features.scenario import OWNERS
from tests.all_features.traffic import admitted, key_of
from tests.exchange.perpetual_world import TOKENS, XOM, PerpetualWorld
from tests.exchange.pool_world import KEYS
from tests.exchange.staking.staking_world import VALIDATORS, VAULT, make_staking
from tests.exchange.world import NETWORK, Trader, buy, codes, make_genesis, sell

WEALTH_UNITS = 10**15  # of each token, for each owner
DRIVER_UNITS = 10**13  # likewise for the owners who trade in random histories
PRICE = 10_000  # ticks of the spot market
RUNS = 3
BLOCK_ENVELOPES = 3


class _AllHold(Verdicts):
    """The verdicts that a node has reached before the block, if all proofs are right."""

    def __getitem__(self, _name: bytes) -> bool:
        return True


class LargeWorld(PerpetualWorld):
    """A world without audits, whose meter counts but refuses nothing.

    `share` is the part of each size that is built; tests make it small. Transactions have no
    signatures, and use the keys of the driver in `tests/all_features`.
    """

    def __init__(self, share: float, **changes: Any) -> None:
        self._share, self._seconds = share, 0.0
        pool = PoolTerms(KEYS, [10] * len(TOKENS), [AMOUNT_MAX] * len(TOKENS))
        stakes = [OperatorGenesis(address, 10_000) for address in OWNERS[: len(VALIDATORS)]]
        rules = {
            "staking": make_staking(operators=stakes),
            "pool": pool,
        }
        super().__init__(WEALTH_UNITS, **rules | changes)
        self.exchange.engine.meter.is_enforced = False
        self._built = Counter[Trader]()
        self.operators = [self.owner(address, DRIVER_UNITS) for address in OWNERS][: len(stakes)]

    def make_exchange(self, **changes: Any) -> Exchange:
        return Exchange(make_genesis(**changes), NETWORK, VALIDATORS, VAULT)

    def carry_out(self, block: BlockInput) -> BlockResult:
        block = replace(block, proofs=_AllHold())
        with without_collector():
            began = process_time()
            result = self.exchange.apply(block)
            self._seconds = process_time() - began
        return result

    def many(self, count: int) -> range:
        """A range of the share of `count`, and of at least one."""
        return range(max(1, int(count * self._share)))

    def owner(self, address: bytes = b"", units: int = WEALTH_UNITS) -> Trader:
        """A new owner with these units of each token, and a key for everything."""
        self._people += 1
        owner = Trader(1_000 + self._people)
        owner.address = address or owner.address
        paid = [self.chain.add(owner.address, token, units) for token in range(len(TOKENS))]
        self.run(self.authorization(owner), report=paid, time_ms=self.exchange.time_ms)
        return owner

    def open_accounts(self, count: int) -> list[bytes]:
        """Open the share of `count` accounts by deposits, and return their addresses."""
        addresses = [(10**6 + at).to_bytes(20) for at in self.many(count)]
        for first in range(0, len(addresses), 64):
            self.run(report=[self.chain.add(one, XOM, 10**8) for one in addresses[first:][:64]])
        return addresses

    def authorization(self, owner: Trader, number: int = 0) -> Admitted:
        """The authorization of an owner's key with this number, for everything."""
        powers = key_of(owner.address, number), NOBODY, SCOPE_ALL, AMOUNT_MAX
        return admitted(Authorization(NETWORK, owner.address, 0, *powers, number, bytes(65)))

    def envelope(self, trader: Trader, *actions: Action, subaccount: int = 0) -> Admitted:
        trader.nonce += 1
        sender = trader.at(subaccount), key_of(trader.address), trader.nonce - 1
        last_valid = self.exchange.height + 100
        return admitted(Envelope(NETWORK, *sender, last_valid, codec.encode(actions), bytes(64)))

    @property
    def busiest(self) -> Trader:
        """The owner who has built the most, and has not closed its account."""
        return max(filter(self._has_key, self._built), key=self._built.__getitem__)

    def _has_key(self, owner: Trader) -> bool:
        return bool(self.exchange.accounts.known(owner.address).keys[key_of(owner.address)].scope)

    def build(self, owner: Trader, actions: Iterable[Action], subaccount: int = 0) -> None:
        """Carry out any number of actions, all of which have to succeed."""
        remaining = iter(actions)
        for first in remaining:
            batch = [first, *islice(remaining, copies_max(first) // 2)]
            refusals = codes(self.act(owner, *batch, subaccount=subaccount))
            assert not refusals, f"{first} or a later action was refused with {refusals[0]}"
            self._built[owner] += 0 if owner in self.operators else len(batch)

    def resolve(self, motions: Iterable[Action]) -> None:
        """Let all operators vote for each motion."""
        for motion, operator in product(motions, self.operators):
            self.build(operator, [motion])

    def time(
        self,
        owner: Trader,
        make: Callable[[], Sequence[Action]],
        envelopes: int = BLOCK_ENVELOPES,
        runs: int = RUNS,
    ) -> Sample:
        """Time blocks with envelopes of one owner, whose actions `make` returns."""
        return self.time_senders([owner] * envelopes, make, runs)

    def time_crowd(self, owners: Sequence[Trader], action: Action) -> Sample:
        """Time blocks in which each owner sends an envelope with only this action."""
        return self.time_senders(owners, lambda: [action], RUNS)

    def time_sweep(self, makers: Sequence[Trader]) -> Sample:
        """Time an order that trades with each of these owners."""

        def taking() -> list[Action]:
            self.run(*(self.envelope(maker, sell(PRICE, 1)) for maker in makers))
            return [buy(PRICE, len(makers))]

        return self.time(self.owner(), taking, 1)

    def time_senders(
        self, senders: Sequence[Trader], make: Callable[[], Sequence[Action]], runs: int
    ) -> Sample:
        """The best of several blocks, less the time of an empty block."""
        meter, samples, empty = self.exchange.engine.meter, [], []
        for _ in range(runs):
            items = [self.envelope(owner, *make()) for owner in senders]
            for _ in range(2):
                self.run(time_ms=self.exchange.time_ms)
                empty.append(self._seconds)
            before, result = meter.work, self.run(*items, time_ms=self.exchange.time_ms)
            what = kind_of(items[0]), items[0].id in refused_ids(items, result)
            actions = sum(len(item.actions) for item in items if item.id not in result.waiting)
            samples.append(Sample(*what, actions, self._seconds, meter.work - before))
            while result.waiting:
                result = self.run(time_ms=self.exchange.time_ms)
        best = min(samples, key=lambda sample: sample.unit_us)
        return best._replace(seconds=best.seconds - min(empty))

    def repeat(self, owner: Trader, action: Action) -> Sample:
        """Time envelopes that are full of one action."""
        return self.time(owner, lambda: [action] * copies_max(action))
