"""The trees of all validators, by which the third vault's guard weighs their votes.

Once a day the stakes are collected. If they have changed, the following blocks hash them, and the
next rollup block states the root. Where days have no length, that happens once in an epoch.

Voters decide on jail, admission and scores, so none of these matters here.

A replaced tree still judges rollup blocks for days, so snapshots keep it. But voters can make block
time run fast, and a vote needs its tree. So nodes also store all trees (`node.execution.marks`).
That takes 72 MB a year with 4,096 validators.
"""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.overdue import OverdueRollups
from outcry.exchange.money.rollups import SILENCE_MS_MAX, Rollups
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.exchange.types.vault_terms import TREE_USE_DAYS_MAX, first_stakers
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.codec import AMOUNT_MAX, Bytes32, Record, Unsigned
from outcry.primitives.evm.guard import (
    SAME_TREE,
    Staker,
    ValidatorTree,
    pack_stakers,
    unpack_stakers,
)
from outcry.primitives.sections import Form

LEAVES_PER_BLOCK_MAX: Final = 128  # the other leaves of a tree wait for the next block
KEPT_DAYS: Final = TREE_USE_DAYS_MAX + 1  # of 24 hours on any network, after a tree was replaced
KEPT_BYTES_MAX: Final = 4 << 20  # with more, the next tree waits; only short days can cause that


class ValidatorTreesRecord(Record):
    """The stored `ValidatorTrees`. Validators are packed as in `primitives.evm.guard`.

    clock_ms  the block time that has passed while the vault kept up
    due       the block time, or else the epoch, at which the stakes are collected next
    kept      the root and the validators of each stated tree, the newest last
    expiries  for the root of each replaced one, the `clock_ms` at which it is forgotten
    draft     the validators of the next tree, and how many of them are hashed
    """

    clock_ms: Unsigned
    due: Unsigned | None
    kept: list[tuple[Bytes32, bytes]]
    expiries: list[tuple[Bytes32, Unsigned]]
    draft: tuple[bytes, Unsigned] | None


class ValidatorTrees(StakedFeature):
    """The packed validators of the trees that are `kept`, by root. The genesis has the founders."""

    form = Form("validator_trees", 1, ValidatorTreesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._staking, self._overdue = context.the(Staking), context.the(OverdueRollups)
        self._day_ms = context.genesis.validator_day_ms
        self._founders = pack_stakers(first_stakers(context.genesis, context.validators))
        self._clock_ms = 0
        self._due: int | None = None
        self.kept: dict[bytes, bytes] = {}
        self._expiries: dict[bytes, int] = {}
        self._draft: ValidatorTree | None = None
        self._packed_draft = b""
        context.the(Rollups).state_tree = self._state

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return super().is_in(genesis) and genesis.has_guard

    def end_block(self) -> None:
        context = self.context
        if not self._overdue.is_any_overdue():  # the guard counts a tree's age from its commit
            self._clock_ms += min(context.time_ms - context.before_ms, SILENCE_MS_MAX)
        if self._due is None:
            self._postpone()
        elif self._draft is None and self._now() >= self._due:
            self._postpone()
            self._forget_expired()
            self._collect()
        if self._draft is not None:
            self._draft.hash_more(LEAVES_PER_BLOCK_MAX)

    def due_ms(self) -> int:
        return NEVER if self._draft is None or self._draft.is_complete else NOW

    def _now(self) -> int:
        return self.context.time_ms if self._day_ms else self._staking.epoch

    def _postpone(self) -> None:
        self._due = self._now() + (self._day_ms or 1)

    def _forget_expired(self) -> None:
        for root in [root for root, at_ms in self._expiries.items() if at_ms <= self._clock_ms]:
            del self.kept[root], self._expiries[root]

    def _collect(self) -> None:
        """Begin a draft if the stakes have changed. An empty tree would disarm the guard."""
        stakers = [
            Staker(one.node.evm, one.operator, stake)
            for one in self._staking.registry.all()
            if (stake := self._stake(one))
        ]
        packed, newest = pack_stakers(stakers), next(reversed(self.kept.values()), self._founders)
        if stakers and packed != newest and sum(map(len, self.kept.values())) <= KEPT_BYTES_MAX:
            self._draft, self._packed_draft = ValidatorTree(stakers, hashed=0), packed

    def _stake(self, one: Registrant) -> int:
        """Unbonding units count only if they stay locked for as long as this tree can be used."""
        units = self._staking.stake_of(one) + one.delegated
        if one.account.unbonding:
            locked_ms = max(0, one.release_ms - self.context.time_ms)
            units += one.account.unbonding if locked_ms >= KEPT_DAYS * self._day_ms else 0
        return min(units, AMOUNT_MAX)

    def _state(self) -> bytes:
        """The root for the rollup block that is being cut."""
        if self._draft is None or not self._draft.is_complete:
            return SAME_TREE
        root, self._draft = self._draft.root, None
        if self.kept:
            self._expiries[next(reversed(self.kept))] = self._clock_ms + KEPT_DAYS * DAY_MS
        if root in self.kept:  # an earlier tree has returned
            del self.kept[root], self._expiries[root]
        self.kept[root] = self._packed_draft
        self._postpone()
        return root

    def record(self) -> ValidatorTreesRecord:
        draft = None if self._draft is None else (self._packed_draft, self._draft.hashed)
        kept, expiries = list(self.kept.items()), list(self._expiries.items())
        return ValidatorTreesRecord(self._clock_ms, self._due, kept, expiries, draft)

    def restore(self, record: ValidatorTreesRecord) -> None:
        self._clock_ms, self._due = record.clock_ms, record.due
        self.kept, self._expiries = dict(record.kept), dict(record.expiries)
        if record.draft is not None:
            self._packed_draft, hashed = record.draft
            self._draft = ValidatorTree(unpack_stakers(self._packed_draft), hashed)
