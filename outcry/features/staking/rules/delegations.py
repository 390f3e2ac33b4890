"""Delegated stake, and stake that unbonds in part (docs/internals/elections.md).

Delegated units stay reserved in their owner's wallet, so rollup blocks and the emergency exit have
them like any other balance. Pay and slashes reach a wallet when its delegation is *settled*: at its
owner's actions, after a slash, and otherwise in turn, a bounded number in each epoch and block.

The emergency exit lacks rewards that were not settled yet. Otherwise each epoch would change the
leaves of all delegators on the chain. A slash reaches the exit with the first full rollup block
after its settlement.
"""

from collections import Counter, OrderedDict, deque
from heapq import heappop, heappush
from itertools import islice
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.rules.pools import (
    Delegation,
    DelegationRecord,
    PoolRecord,
    StakePool,
    Unbonding,
)
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.delegation import (
    DELEGATIONS_ITEMS_MAX,
    UNBONDINGS_ITEMS_MAX,
    Delegate,
    DelegationChanged,
    DelegationRefused,
    Unbond,
    delegation_min,
)
from outcry.features.staking.types.errors import StakeTooSmall
from outcry.features.staking.types.events import Rewarded
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

EPOCH_SETTLEMENTS_MAX: Final = 1_024  # delegations that are paid in turn; others wait for theirs
SETTLEMENT_UNITS_MAX: Final = 512  # delegations and their tokens in one block; the rest waits
COUNTED_EPOCHS: Final = 2  # stake that unbonds has already elected this set and the next one
DELEGATION: Final = "delegation"  # the source of a delegator's `Rewarded`

Key = tuple[Unsigned, Unsigned]


class DelegationsRecord(Record):
    """The stored `Delegations`: those that were settled longest ago first, and its queues."""

    pools: list[PoolRecord]
    delegations: list[DelegationRecord]
    waiting: list[Key]
    due: list[Key]


class Delegations(StakedFeature):
    """All delegations, and their `pools` by the number of the validator's registration."""

    actions = (Delegate, Unbond)
    exits = (Unbond,)
    needs = ("stakes", "epochs")
    form = Form("delegations", 1, DelegationsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._staking = context.the(Staking)
        self._staking.on_slash = self._note_slash
        self._staking.has_pooled_stake = self._has_pooled_stake
        self._registry, self._token = self._staking.registry, self._staking.token
        self.pools: dict[int, StakePool] = {}
        self._all = OrderedDict[Key, Delegation]()
        self._by_account: dict[Account, list[Delegation]] = {}
        self._bonds = Counter[tuple[Account, int]]()
        self._waiting: dict[Key, None] = {}  # to be settled in the next epoch
        self._due = deque[Key]()  # to be settled in the next blocks
        self._releases: list[tuple[int, int, Key]] = []  # a heap by block time and epoch
        self._held_height = 0

    def of(self, account: Account) -> list[Delegation]:
        """An account's delegations, in the order in which their validators have registered."""
        return sorted(self._by_account.get(account, ()), key=lambda item: item.key)

    # ---- what owners ask for ------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Carry out an action. Errors: those of its handler; then nothing changed."""
        account, action, source = request.account, request.action, request.source
        self.context.engine.meter.look(len(self.context.tokens))
        if isinstance(action, Delegate):
            self._delegate(account, action, source)
        elif isinstance(action, Unbond) and action.operator == account.address:
            self._unbond_own(account, action, source)
        elif isinstance(action, Unbond):
            self._undelegate(account, action, source)

    def _delegate(self, account: Account, action: Delegate, source: bytes) -> None:
        """Add to a delegation.

        From: any account but the operator's, with scope STAKE.
        Checks: the validator stays, the minimum, funds, room.
        Effects: those of a settlement, and `DelegationChanged`.
        Errors: `UnknownCandidate`, `DelegationRefused`, `StakeTooSmall`, `InsufficientFunds`.
        """
        registrant = self._registry.candidate(action.operator)
        if registrant.account is account:
            raise DelegationRefused(
                "an operator cannot delegate to itself; add stake with outcry validator top-up"
            )
        found = self._all.get((registrant.number, account.index))
        staked = 0 if found is None else _staked_after_slashes(found)
        self._check_minimum(staked + action.units)
        self.context.money.check_free(account, self._token, action.units, "the delegation")
        self._check_room(account, found)
        item = found or self._open(account, registrant)
        self._settle(item)
        if not item.waiting:
            self._waiting[item.key], item.waits_epoch = None, self._staking.epoch
        self._restake(item, item.earning, item.waiting + action.units)
        self._add_units(item, action.units)
        self._announce(source, item, action.units, "delegated")

    def _undelegate(self, account: Account, action: Unbond, source: bytes) -> None:
        """Begin to unbond a delegation, or a part of it.

        From: the delegator, with scope STAKE.
        Checks: so much is delegated; for a part, the minimum for the rest, and room.
        Effects: those of a settlement, and `DelegationChanged`.
        Errors: `DelegationRefused`, `StakeTooSmall`.
        """
        registrant = self._registry.get(action.operator)
        item = None if registrant is None else self._all.get((registrant.number, account.index))
        staked = 0 if item is None else _staked_after_slashes(item)
        units = action.units or staked
        if item is None or not 0 < units <= staked:
            raise DelegationRefused(
                f"the account has delegated {staked} units of token {self._token} to "
                f"0x{action.operator.hex()}; {DelegationRefused.advice}"
            )
        if units < staked:
            self._check_minimum(staked - units)
            self._check_room(account, item)
        self._settle(item)
        self._unstake(item, units, source)

    def _unbond_own(self, account: Account, action: Unbond, source: bytes) -> None:
        """Begin to unbond a part of a validator's own stake.

        From: a registered operator, with scope STAKE.
        Checks: the registration stays, and keeps the minimum stake; room.
        Effects: `DelegationChanged`. The units unbond in the pool, where slashes reach them.
        Errors: `UnknownCandidate`, `StakeTooSmall`, `DelegationRefused`.
        """
        registrant, stake_min = self._registry.candidate(account.address), self._staking.stake_min
        units = action.units or max(1, account.bonded - stake_min)
        if account.bonded - units < stake_min:
            raise StakeTooSmall(
                f"a validator has to keep {stake_min} units of token {self._token}; unbond less, "
                "or end it with outcry validator leave"
            )
        found = self._all.get((registrant.number, account.index))
        self._check_room(account, found)
        item = found or self._open(account, registrant)
        self._settle(item)
        self._staking.unbond(account, units)
        self._add_units(item, units)
        self._begin_unbonding(item, units, source)

    def leave(self, account: Account, source: bytes) -> None:
        """Begin to unbond all delegations of an account that is closed."""
        for item in self.of(account):
            self._settle(item)
            self._unstake(item, item.staked, source)
            self._drop_if_empty(item)

    def _check_minimum(self, units: int) -> None:
        units_min = delegation_min(self._staking.stake_min)
        if units < units_min:
            raise StakeTooSmall(
                f"a delegation of {units} units of token {self._token} is below the minimum; keep "
                f"{units_min} units of token {self._token} or more with this validator, or nothing"
            )

    def _check_room(self, account: Account, item: Delegation | None) -> None:
        """Check that there is room for a new delegation, or for a change of `item`."""
        if item is None and len(self.of(account)) >= DELEGATIONS_ITEMS_MAX:
            raise DelegationRefused(
                f"the account has stake with {DELEGATIONS_ITEMS_MAX} validators; choose one of "
                "them, or wait until a delegation has unbonded"
            )
        if item is not None and len(item.unbonding) >= UNBONDINGS_ITEMS_MAX:
            raise DelegationRefused(
                f"{len(item.unbonding)} amounts are unbonding from this validator; wait until "
                "the first of them is free"
            )

    # ---- one delegation -----------------------------------------------------------------------

    def _open(self, account: Account, registrant: Registrant) -> Delegation:
        number = registrant.number
        pool = self.pools.setdefault(number, StakePool(number, registrant.operator))
        return self._add(Delegation(account, pool, pool.indexes, len(pool.slashes)))

    def _add(self, item: Delegation) -> Delegation:
        self._all[item.key] = item.pool.delegations[item.account.index] = item
        self._by_account.setdefault(item.account, []).append(item)
        self._count(item.pool, item.earning, item.staked)
        return item

    def _drop_if_empty(self, item: Delegation) -> None:
        """Forget a delegation without units. What rounding left in an empty pool is fees again."""
        account, pool = item.account, item.pool
        if item.staked or item.unbonding:
            return
        del self._all[item.key], pool.delegations[account.index]
        self._by_account[account].remove(item)
        if not self._by_account[account]:
            del self._by_account[account], self._bonds[account, self._token]
        if not pool.delegations:
            for token, units in self.pools.pop(pool.number).unpaid.items():
                self.context.money.release(self._staking.rewards.pool, token, units)

    def _settle(self, item: Delegation) -> None:
        """Apply its pool's pay and slashes. Effects: `Rewarded`, `DelegationChanged`."""
        money, rewards, pool = self.context.money, self._staking.rewards, item.pool
        for token, units in item.rewards():
            pool.unpaid[token] -= units
            money.release(rewards.pool, token, units)
            money.pay(rewards.pool, item.account, token, units)
            self.context.engine.emit(Rewarded(item.account.address, token, units, DELEGATION))
        if item.slashes < len(pool.slashes):
            before, item.unbonding = item.units, item.slashed_unbonding()
            self._restake(item, item.after_slashes(item.earning), item.after_slashes(item.waiting))
            lost = before - item.units
            self._reserve(item.account, -lost)
            money.pay(item.account, rewards.reserve, self._token, lost)
            self._announce(NO_SOURCE, item, lost, "slashed")
        item.indexes, item.slashes = pool.indexes, len(pool.slashes)
        self._all.move_to_end(item.key)

    def _restake(self, item: Delegation, earning: int, waiting: int) -> None:
        """Change the staked units of a delegation whose pay is settled."""
        self._count(item.pool, earning - item.earning, earning + waiting - item.staked)
        item.earning, item.waiting = earning, waiting

    def _count(self, pool: StakePool, earning: int, staked: int) -> None:
        pool.earning += earning
        if (registrant := self._registrant(pool)) is not None:
            registrant.delegated += staked

    def _registrant(self, pool: StakePool) -> Registrant | None:
        found = self._registry.get(pool.operator)
        return found if found is not None and found.number == pool.number else None

    def _unstake(self, item: Delegation, units: int, source: bytes) -> None:
        """Let staked units unbond, first those that do not earn yet."""
        if units:
            waiting = max(0, item.waiting - units)
            self._restake(item, item.staked - units - waiting, waiting)
            self._begin_unbonding(item, units, source)

    def _begin_unbonding(self, item: Delegation, units: int, source: bytes) -> None:
        staking = self._staking
        time_ms = self.context.time_ms + staking.unbonding_ms
        epoch = staking.epoch + COUNTED_EPOCHS + staking.unbonding_epochs
        item.unbonding.append(Unbonding(units, time_ms, epoch))
        heappush(self._releases, (time_ms, epoch, item.key))
        self._announce(source, item, units, "unbonding")

    def _add_units(self, item: Delegation, units: int) -> None:
        item.pool.is_wiped = False
        self._reserve(item.account, units)

    def _reserve(self, account: Account, units: int) -> None:
        """Reserve units of the stake token, or free them if `units` is negative."""
        self.context.money.change(account, self._token, -units, units)
        self._bonds[account, self._token] += units

    def _announce(self, source: bytes, item: Delegation, units: int, change: str) -> None:
        if units:
            parties = item.account.address, item.pool.operator
            self.context.engine.emit(DelegationChanged(source, *parties, units, change))

    # ---- epochs and blocks --------------------------------------------------------------------

    def _has_pooled_stake(self, registrant: Registrant) -> bool:
        pool = self.pools.get(registrant.number)
        return pool is not None and not pool.is_wiped

    def _note_slash(self, operator: bytes, ppm: int) -> None:
        registrant = self._registry.known(operator)
        if ppm and self._has_pooled_stake(registrant):
            pool = self.pools[registrant.number]
            pool.slashes.append(ppm)
            pool.is_wiped = ppm == PPM
            self._settle_soon(pool)

    def _settle_soon(self, pool: StakePool) -> None:
        self._due.extend((pool.number, index) for index in sorted(pool.delegations))

    def begin_epoch(self, _epoch: EpochInput) -> None:
        """Queue the delegations that have their turn, begin to earn, or have to unbond."""
        self._due.extend(islice(self._all, max(0, EPOCH_SETTLEMENTS_MAX - len(self._due))))
        self._due.extend(self._waiting)
        self._waiting = {}
        for pool in self.pools.values():
            registrant = self._registrant(pool)
            if not pool.is_closed and (registrant is None or registrant.release_epoch is not None):
                pool.is_closed = True
                self._settle_soon(pool)

    def hold(self) -> None:
        """Do no scheduled work in this block, because pools still await the last epoch's pay."""
        self._held_height = self.context.height

    def end_block(self) -> None:
        """Release the units whose time has come, and settle the delegations that are due."""
        work = 0
        while work < SETTLEMENT_UNITS_MAX and self._held_height != self.context.height:
            if self._next_release_ms() <= self.context.time_ms:
                work += self._release(self._all[heappop(self._releases)[-1]])
            elif self._due:
                item = self._all.get(self._due.popleft())
                work += 1 if item is None else self._update(item)
            else:
                return

    def _release(self, item: Delegation) -> int:
        """Free the oldest unbonding units of a delegation, and return the work."""
        self._settle(item)
        units = item.unbonding.pop(0).units
        self._reserve(item.account, -units)
        self._announce(NO_SOURCE, item, units, "released")
        return self._update(item)

    def _update(self, item: Delegation) -> int:
        """Settle a delegation, let it earn or unbond if that is due, and return the work."""
        self._settle(item)
        if item.pool.is_closed:
            self._unstake(item, item.staked, NO_SOURCE)
        elif item.waits_epoch < self._staking.epoch:
            self._restake(item, item.staked, 0)
        self._drop_if_empty(item)
        return 2 + len(item.indexes)

    def _next_release_ms(self) -> int:
        is_in_epoch = self._releases and self._releases[0][1] <= self._staking.epoch
        return self._releases[0][0] if is_in_epoch else NEVER

    def due_ms(self) -> int:
        return NOW if self._due else self._next_release_ms()

    # ---- what must hold, and what is stored ---------------------------------------------------

    def bonds(self) -> Counter[tuple[Account, int]]:
        return self._bonds

    def reserved(self) -> Counter[tuple[Account, int]]:
        found = Counter[tuple[Account, int]]()
        for item in self._all.values():
            found[item.account, self._token] += item.units
        for pool in self.pools.values():
            for token, units in pool.unpaid.items():
                found[self._staking.rewards.pool, token] += units
        return found

    def audit(self) -> None:
        """Raise `StateCorrupt` if a pool's sums are wrong, or it owes more pay than it has."""
        for pool in self.pools.values():
            items, registrant = pool.delegations.values(), self._registrant(pool)
            owed = Counter[int]()
            for item in items:
                owed.update(dict(item.rewards()))
            if owed - pool.unpaid:
                raise StateCorrupt(f"stake pool {pool.number} owes more pay than it has")
            if pool.earning != sum(item.earning for item in items) or (
                registrant and registrant.delegated != sum(item.staked for item in items)
            ):
                raise StateCorrupt(f"the delegations of stake pool {pool.number} do not add up")

    def record(self) -> DelegationsRecord:
        return DelegationsRecord(
            [pool.record() for pool in self.pools.values()],
            [item.record() for item in self._all.values()],
            list(self._waiting),
            list(self._due),
        )

    def restore(self, record: DelegationsRecord) -> None:
        self.pools = {kept.number: StakePool.restored(kept) for kept in record.pools}
        self._waiting, self._due = dict.fromkeys(record.waiting), deque(record.due)
        for kept in record.delegations:
            account = self.context.accounts.by_index[kept.account]
            item = self._add(Delegation.restored(kept, account, self.pools[kept.pool]))
            self._bonds[account, self._token] += item.units
            self._releases += [(one.time_ms, one.epoch, item.key) for one in item.unbonding]
        self._releases.sort()


def _staked_after_slashes(item: Delegation) -> int:
    return item.after_slashes(item.earning) + item.after_slashes(item.waiting)
