"""Stakes of validators: locked, slashed, released, and rewarded, to the unit.

    staking.act(ActionContext(account, Join(keys, stake), source, position))
    staking.begin_epoch(EpochInput(...))                 # before all else in that block

A stake is *bonded*: units of the stake token that have left the free balance of the operator's
account. A registration that is to end stays until its validator is in no set any more; then its
units are *unbonding*. They are free after `unbonding_epochs` and `unbonding_ms`, once the vault has
the rollup block that names its successors: before that its signature still counts there. Until then
all of them can be slashed. A validator that never was in a set waits as well, because it may have
elected or displaced others. Only where `unbonding_ms` is 0 are its units free with the next epoch.

Operators of the genesis are registered from the start, with nothing staked: what deposits bring
to their accounts is bonded up to the stake that the genesis names. So those stakes, too, are
backed by what the vault holds.

Who is in a set, and who deserves what, is decided elsewhere and comes with `EpochInput`.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from msgspec import field, structs

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput, VerdictInput
from outcry.exchange.types.faults import EpochInvalid, InsufficientFunds, StateCorrupt
from outcry.exchange.types.genesis import PPM, UNBONDING_DAYS
from outcry.exchange.types.network import FIRST_EPOCH, check_founders
from outcry.exchange.types.registration import RegistrationView
from outcry.exchange.validators import ValidatorRegistry
from outcry.features.staking.rules.operator_actions import OperatorActions
from outcry.features.staking.rules.registry import Registrant, Registry, RegistryRecord, view
from outcry.features.staking.rules.rewards import Rewards
from outcry.features.staking.types.actions import Join, Leave, RotateKeys, TopUp, Unjail
from outcry.features.staking.types.events import (
    Jailed,
    LeaveAnnounced,
    Released,
    Slashed,
    StakeChanged,
)
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form, Section, decode

BACKING_EPOCHS_MAX = 16  # so long a genesis stake counts that deposits have not brought yet
_DISPLACED, _CONVICTED = "displaced", "convicted"


class StakesRecord(Record):
    """The stored `Staking`: registrations in `epoch`, and the block time rewards are emitted to.

    `releases` has, by operator, the block time until which a stake unbonds.
    """

    epoch: Unsigned
    since_ms: Unsigned | None
    registry: RegistryRecord
    releases: list[tuple[Bytes20, Unsigned]] = field(default_factory=list)


def _with_release_times(sections: Mapping[str, Section]) -> StakesRecord:
    """Convert the stakes of release 0.4.0, which stored `releases` in a section of their own."""
    stakes = decode(sections["stakes"].data, StakesRecord)
    (releases,) = decode(sections["long_unbonding"].data, tuple[list[tuple[bytes, int]]])
    return structs.replace(stakes, releases=releases)


@dataclass(frozen=True, slots=True)
class StakingStatistics:
    """What is staked after the last block.

    epoch          the present epoch
    registrations  registered validators
    leaving        registered validators that are leaving
    jailed         registered validators that are jailed
    bonded         units of the stake token that are bonded
    unbonding      units of the stake token that are unbonding
    reserve        units of the stake token in the reserve for rewards
    pool           fees that wait to be paid, by token
    """

    epoch: int
    registrations: int
    leaving: int
    jailed: int
    bonded: int
    unbonding: int
    reserve: int
    pool: tuple[int, ...]


class Staking(StakedFeature, ValidatorRegistry):
    """All stakes of an exchange in epoch `epoch`, in units of token `token`; `stake_min` at least.

    Errors: `InvalidGenesis` if there are stakes, but not of these validators.
    """

    actions = (Join, TopUp, Leave, Unjail, RotateKeys)
    exits = (Leave,)
    form = Form("stakes", 2, StakesRecord, older={1: _with_release_times})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        genesis = context.genesis.staking
        assert genesis is not None
        check_founders(context.validators, len(genesis.operators))
        self.epoch = FIRST_EPOCH
        self.token = genesis.token
        self.stake_min = genesis.stake_min
        self.rewards = Rewards(context, genesis)
        self.unbonding_epochs = genesis.unbonding_epochs
        self.unbonding_ms = UNBONDING_DAYS * context.genesis.validator_day_ms
        self.on_slash: Callable[[bytes, int], None] | None = None
        """Hears of each slash, with its operator and ppm; set by the delegations."""
        self.has_pooled_stake: Callable[[Registrant], bool] = lambda _: False
        """Says whether a slash would take delegated or partly unbonded units; set likewise."""
        self.registry = Registry()
        self._actions = OperatorActions(self)
        self._emit = context.engine.emit
        self._moved: set[Account] = set()  # whose stake changed since it was counted
        self._elects = False  # whether the next set is elected after this block
        for operator, validator in zip(genesis.operators, context.validators, strict=True):
            account = context.accounts.open(operator.account)
            registrant = Registrant(account, validator.consensus, validator.node_record())
            registrant.is_genesis = registrant.is_listed = True
            registrant.last_epoch = FIRST_EPOCH
            registrant.unbacked = operator.stake
            self.registry.add(registrant)
            context.touched.add(account)

    def other_funds(self) -> list[tuple[bytes, int, int]]:
        """A stake also counts for the account with which its node sends its duties."""
        return [(one.node.evm, self.token, one.account.bonded) for one in self.registry.all()]

    # ---- what operators ask for ---------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Carry out what an operator asks for.

        Errors: the `ActionFault` of the action's own handler; then nothing changed.
        """
        self._actions.act(request)

    def retire(self, request: ActionContext) -> None:
        found = self.registration(request.account.address)
        if found is not None and not found.leaving:
            self.act(replace(request, action=Leave()))

    def check_means(self, account: Account) -> None:
        """Whether an account has a registration, or what the smallest stake takes, be it in open
        orders. Errors: `InsufficientFunds`."""
        wallet = account.wallets[self.token]
        units = wallet.free + wallet.reserved
        if units < self.stake_min and self.registry.get(account.address) is None:
            raise InsufficientFunds(
                f"the account has {units} units of token {self.token}, and a validator needs "
                f"{self.stake_min} units of token {self.token}; deposit more"
            )

    # ---- where units go -----------------------------------------------------------------------

    def credited(self, account: Account, token: int, units: int) -> None:
        """Bond what a deposit brought to an operator of the genesis, up to its genesis stake."""
        registrant = self.registry.get(account.address)
        if token != self.token or registrant is None or registrant.leaving:
            return
        bonding = min(units, registrant.unbacked)
        if bonding:
            registrant.unbacked -= bonding
            self.bond(account, bonding, "genesis")

    def bond(self, account: Account, units: int, reason: str) -> None:
        """Move free units into an operator's stake. Effects: `StakeChanged`."""
        self.context.money.take(account, self.token, units)
        account.bonded += units
        self._touch(account)
        self._emit(StakeChanged(account.address, units, "bonded", reason))

    def unbond(self, account: Account, units: int) -> None:
        """Move bonded units to the free balance, where the caller reserves them."""
        account.bonded -= units
        self.context.money.give(account, self.token, units)
        self._touch(account)

    def end(self, registrant: Registrant, reason: str) -> None:
        """Begin to end a registration."""
        registrant.leaving = reason
        self._emit(LeaveAnnounced(registrant.operator, reason))

    def displace(self, registrant: Registrant) -> None:
        """Make room for a larger stake; at once if no election has seen this one."""
        if not registrant.leaving:
            self.end(registrant, _DISPLACED)
        if not registrant.is_listed:
            self._release(registrant)

    def _release(self, registrant: Registrant) -> None:
        """Give back what is left of a stake, and forget the registration."""
        account = registrant.account
        units = account.bonded + account.unbonding
        account.bonded = account.unbonding = 0
        self.context.money.give(account, self.token, units)
        self.registry.remove(registrant)
        self._touch(account)
        self._emit(StakeChanged(account.address, units, "released", registrant.leaving))

    def _touch(self, account: Account) -> None:
        self.context.touched.add(account)
        self._moved.add(account)

    # ---- epochs and blocks --------------------------------------------------------------------

    def check(self, given: EpochInput) -> None:
        """Whether `given` can begin the next epoch; changes nothing. Errors: `EpochInvalid`."""
        if wrong := given.contradiction(self.epoch):
            raise EpochInvalid(wrong)

    def begin_epoch(self, given: EpochInput) -> None:
        """Begin an epoch: releases, verdicts, then stakes whose time has come.

        From: the first block executed in the epoch, before anything else in it.
        Checks: `check`, before anything of the block was carried out.
        Effects: `Released`, `Slashed`, `Jailed`, `StakeChanged`.
        """
        rollup = self.context.the(Rollups).number + 1  # names this epoch's set; this block cuts it
        settled = self.context.the(Inbox).settled
        self.epoch = given.epoch
        for operator in given.released:  # decided before the verdicts, which may jail it again
            registrant = self.registry.get(operator)
            if registrant is not None:
                registrant.jailed = registrant.unjail = False
                self._emit(Released(operator, self.epoch))
        for verdict in given.verdicts:
            self._punish(verdict)
        holders = set(given.holders)
        for registrant in self.registry.all():
            self._age(registrant, registrant.operator in holders, rollup, settled)
        self.registry.forget_keys(self.epoch)
        self._elects = True

    def _punish(self, verdict: VerdictInput) -> None:
        """Slash and jail an operator that still has a registration.

        It loses its part of all units, bonded and unbonding, rounded down once.
        """
        registrant = self.registry.get(verdict.operator)
        if registrant is None:
            return
        self._slash(registrant.account, verdict.slash_ppm)
        if verdict.jailed:
            registrant.jailed, registrant.unjail = True, False
            self._emit(Jailed(verdict.operator, self.epoch))

    def _slash(self, account: Account, ppm: int) -> None:
        """Move a part of all that an account has staked to the reserve, rounded down once."""
        units = (account.bonded + account.unbonding) * ppm // PPM
        if units:
            bonded = min(units, account.bonded)
            account.bonded -= bonded
            account.unbonding -= units - bonded
            self.context.money.give(self.rewards.reserve, self.token, units)
            self._touch(account)
            self._emit(Slashed(account.address, units, ppm))
        if self.on_slash is not None:
            self.on_slash(account.address, ppm)

    def accountable(self, anchor: bytes) -> list[bytes]:
        """The operators with something staked who have, or had, an anchor key."""
        return [
            item.operator
            for item in self.registry.accountable(anchor)
            if item.account.bonded + item.account.unbonding or self.has_pooled_stake(item)
        ]

    def convict(self, operator: bytes) -> None:
        """Take everything that a registered operator has staked, and end its registration.

        Effects: `Slashed`, `LeaveAnnounced`.
        """
        registrant = self.registry.known(operator)
        self._slash(registrant.account, PPM)
        registrant.unbacked = 0
        if not registrant.leaving:
            self.end(registrant, _CONVICTED)

    def _age(self, registrant: Registrant, is_member: bool, rollup: int, settled: int) -> None:
        """What the beginning of an epoch means for one registration."""
        if is_member:
            registrant.last_epoch = self.epoch
        elif registrant.leaving and registrant.release_epoch is None:
            if registrant.last_epoch is None and not self.unbonding_ms:
                self._release(registrant)
                return
            account, units = registrant.account, registrant.account.bonded
            registrant.release_epoch = self.epoch + self.unbonding_epochs
            registrant.release_ms = self.unbonding_ms and self.context.time_ms + self.unbonding_ms
            registrant.successors = rollup
            registrant.is_listed = True  # or a newcomer in this block would release it
            account.bonded, account.unbonding = 0, units
            self._touch(account)
            self._emit(StakeChanged(account.address, units, "unbonding", registrant.leaving))
        release_epoch = registrant.release_epoch
        is_over = release_epoch is not None and release_epoch <= self.epoch
        is_over = is_over and registrant.release_ms <= self.context.time_ms
        if is_over and registrant.successors <= settled:
            self._release(registrant)

    def end_block(self) -> None:
        """Rewards begin with the first block.

        After the block that begins an epoch the next set is elected. Whoever is registered then
        may be in that set, and its stake is not free at once any more.
        """
        if self._elects:
            self._elects = False
            for registrant in self.registry.all():
                registrant.is_listed = True
        if self.rewards.since_ms is None:
            self.rewards.since_ms = self.context.time_ms

    # ---- what must hold -----------------------------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        """Count the staked units as held. Errors: `StateCorrupt` if a stake is negative."""
        token = self.token
        for account in self._moved:
            if account.bonded < 0 or account.unbonding < 0:
                raise StateCorrupt(
                    f"account {account.index} has {account.bonded} bonded and "
                    f"{account.unbonding} unbonding units"
                )
            staked = account.bonded + account.unbonding
            held[token] += staked - account.staked
            account.staked = staked
        self._moved.clear()

    def audit(self) -> None:
        """Raise `StateCorrupt` if a stake has no registration."""
        for account in self.context.accounts.by_index:
            registrant = self.registry.get(account.address)
            unbonding = registrant is not None and registrant.release_epoch is not None
            if min(account.bonded, account.unbonding) < 0:
                raise StateCorrupt(f"account {account.index} has staked less than nothing")
            if (account.bonded and (registrant is None or unbonding)) or (
                account.unbonding and not unbonding
            ):
                raise StateCorrupt(f"account {account.index} has a stake without a registration")

    def record(self) -> StakesRecord:
        registry = self.registry
        releases = [(item.operator, item.release_ms) for item in registry.all() if item.release_ms]
        return StakesRecord(self.epoch, self.rewards.since_ms, registry.record(), releases)

    def restore(self, record: StakesRecord) -> None:
        self.epoch, self.rewards.since_ms = record.epoch, record.since_ms
        self.registry.restore(record.registry, self.context.accounts)
        for operator, release_ms in record.releases:
            self.registry.known(operator).release_ms = release_ms

    # ---- questions ----------------------------------------------------------------------------

    def counters(self) -> tuple[int | bytes | None, ...]:
        """What the state root binds of stakes and rewards besides the accounts."""
        return (self.epoch, self.rewards.since_ms, b"")  # the empty bytes are part of the format

    def stake_of(self, registrant: Registrant) -> int:
        """A validator's own stake, in the first epochs with what the genesis has promised."""
        is_early = self.epoch <= BACKING_EPOCHS_MAX
        return registrant.account.bonded + (registrant.unbacked if is_early else 0)

    def registrations(self) -> list[RegistrationView]:
        """All registrations in the order in which they were made."""
        return [view(item) for item in self.registry.all()]

    def registration(self, operator: bytes) -> RegistrationView | None:
        """The registration of `operator`, if there is one."""
        item = self.registry.get(operator)
        return None if item is None else view(item)

    def statistics(self) -> StakingStatistics:
        """Sums after the last block."""
        found = self.registry.all()
        reserve = self.rewards.reserve.wallets[self.token].free
        return StakingStatistics(
            self.epoch,
            len(found),
            sum(bool(item.leaving) for item in found),
            sum(item.jailed for item in found),
            sum(item.account.bonded for item in found),
            sum(item.account.unbonding for item in found),
            reserve,
            tuple(wallet.free for wallet in self.rewards.pool.wallets),
        )
