"""An exchange with all features, in which large states are built and whole blocks are timed."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import islice
from time import process_time
from typing import Any

from benchmarks.work.timing import Sample, kind_of, refused_ids, without_collector
from outcry.exchange import BlockInput, BlockResult, Exchange
from outcry.exchange.protocol import NEWEST
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Action
from outcry.exchange.types.genesis import PoolTerms
from outcry.exchange.types.scopes import SCOPE_ALL
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.blocks import Verdicts
from tests.exchange.perpetual_world import TOKENS, PerpetualWorld
from tests.exchange.pool_world import KEYS
from tests.exchange.staking.staking_world import VALIDATORS, VAULT, make_staking
from tests.exchange.world import NETWORK, Trader, codes, make_genesis

WEALTH_UNITS = 10**15  # of each token, for each owner
RUNS = 3
BLOCK_ENVELOPES = 3


class _AllHold(Verdicts):
    """The verdicts that a node has reached before the block, if all proofs are right."""

    def __getitem__(self, _name: bytes) -> bool:
        return True


class LargeWorld(PerpetualWorld):
    """A world without audits, whose meter counts but refuses nothing.

    `share` is the part of each size that is built; tests make it small.
    """

    def __init__(self, share: float) -> None:
        self._share, self._seconds = share, 0.0
        pool = PoolTerms(KEYS, [10] * len(TOKENS), [AMOUNT_MAX] * len(TOKENS))
        rules = {"staking": make_staking(), "vault_version": 2, "pool": pool}
        super().__init__(WEALTH_UNITS, version=NEWEST, **rules)
        self.exchange.engine.meter.is_enforced = False

    def make_exchange(self, **changes: Any) -> Exchange:
        return Exchange(make_genesis(**changes), NETWORK, VALIDATORS, VAULT)

    def carry_out(self, block: BlockInput) -> BlockResult:
        block = replace(block, version=self.version, proofs=_AllHold())
        with without_collector():
            began = process_time()
            result = self.exchange.apply(block)
            self._seconds = process_time() - began
        return result

    def many(self, count: int) -> range:
        """A range of the share of `count`, and of at least one."""
        return range(max(1, int(count * self._share)))

    def owner(self, number: int = 0) -> Trader:
        """A new owner, or the one with this number, with all tokens and a key for everything."""
        self._people += 1
        owner = Trader(number or 1_000 + self._people)
        paid = [self.chain.add(owner.address, token, WEALTH_UNITS) for token in range(len(TOKENS))]
        self.run(owner.authorize(SCOPE_ALL), report=paid, time_ms=self.exchange.time_ms)
        return owner

    def build(self, owner: Trader, actions: Iterable[Action], subaccount: int = 0) -> None:
        """Carry out any number of actions, all of which have to succeed."""
        remaining = iter(actions)
        while batch := list(islice(remaining, ACTIONS_ITEMS_MAX)):
            refusals = codes(self.act(owner, *batch, subaccount=subaccount))
            assert not refusals, f"{batch[0]} or a later action was refused with {refusals[0]}"

    def time(
        self,
        owner: Trader,
        make: Callable[[], Sequence[Action]],
        envelopes: int = BLOCK_ENVELOPES,
        runs: int = RUNS,
    ) -> Sample:
        """Time blocks with envelopes of one owner, whose actions `make` returns."""
        return self._time([owner] * envelopes, make, runs)

    def time_crowd(self, owners: Sequence[Trader], action: Action) -> Sample:
        """Time blocks in which each owner sends an envelope with only this action."""
        return self._time(owners, lambda: [action], RUNS)

    def _time(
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
        return self.time(owner, lambda: [action] * ACTIONS_ITEMS_MAX)
