"""The actions with which an operator registers, changes and ends its validator."""

from typing import TYPE_CHECKING

from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.types.actions import Join, Leave, RotateKeys, TopUp
from outcry.features.staking.types.errors import (
    AlreadyRegistered,
    NotJailed,
    RegistrationLeaving,
    RotatedAlready,
    StakeTooSmall,
)
from outcry.features.staking.types.events import Joined, KeysRotated, Unjailed

if TYPE_CHECKING:
    from outcry.features.staking.rules.stakes import Staking


class OperatorActions:
    """Checks what operators ask for, and lets `Staking` move their units."""

    def __init__(self, staking: "Staking") -> None:
        self._staking, self._context = staking, staking.context
        self._registry, self._token = staking.registry, staking.token
        self._emit = staking.context.engine.emit

    def act(self, request: ActionContext) -> None:
        """Carry out an action. Errors: those of its handler; then nothing changed."""
        account, action, source = request.account, request.action, request.source
        if isinstance(action, Join):
            self._context.engine.meter.look(len(self._registry))
            self._join(account, action, source)
        elif isinstance(action, RotateKeys):
            self._rotate(account, action, source)
        elif isinstance(action, TopUp):
            self._top_up(account, action)
        elif isinstance(action, Leave):
            self._leave(account)
        else:
            self._unjail(account, source)

    def _join(self, account: Account, action: Join, source: bytes) -> None:
        """Register a validator.

        From: an envelope of its operator with scope STAKE; its proofs were checked on admission.
        Checks: no registration yet, stake, funds, unused name and keys, room.
        Effects: `Joined` and `StakeChanged`; at the limit another registration begins to end. It
            also asks for release from the jail in which an earlier registration may have ended.
        Errors: `AlreadyRegistered`, `StakeTooSmall`, `InsufficientFunds`, `KeyTaken`,
            `RegistryFull`.
        """
        operator, keys, stake = account.address, action.keys, action.stake
        if self._registry.get(operator) is not None:
            raise AlreadyRegistered(
                f"account 0x{operator.hex()} already has a validator; {AlreadyRegistered.advice}"
            )
        if stake < self._staking.stake_min:
            raise StakeTooSmall(
                f"a stake of {stake} units of token {self._token} is below the minimum; stake "
                f"{self._staking.stake_min} units of token {self._token} or more"
            )
        self._check_free(account, stake)
        node = keys.node_record()
        self._registry.check_unused(operator, keys.consensus, node)
        displaced = self._registry.displaced_by(stake, self._token, self._staking.epoch)
        if displaced is not None:
            self._staking.displace(displaced)
        registrant = Registrant(account, keys.consensus, node)
        registrant.unjail = True
        self._registry.add(registrant)
        self._emit(Joined(source, operator, keys.consensus, node, stake))
        self._staking.bond(account, stake, "join")

    def _top_up(self, account: Account, action: TopUp) -> None:
        """Stake more.

        From: an envelope of a registered operator with scope STAKE.
        Checks: the registration stays, funds.
        Effects: `StakeChanged`. What a genesis stake still lacks is less by as much.
        Errors: `NotRegistered`, `RegistrationLeaving`, `InsufficientFunds`.
        """
        registrant = self._staying(account)
        self._check_free(account, action.units)
        registrant.unbacked = max(0, registrant.unbacked - action.units)
        self._staking.bond(account, action.units, "topup")

    def _leave(self, account: Account) -> None:
        """End a registration; a jailed validator may leave, too.

        From: an envelope of a registered operator with scope STAKE.
        Checks: it is not leaving already.
        Effects: `LeaveAnnounced`; the stake follows when the validator is in no set.
        Errors: `NotRegistered`, `RegistrationLeaving`.
        """
        self._staking.end(self._staying(account), "leave")

    def _unjail(self, account: Account, source: bytes) -> None:
        """Ask to be released from jail.

        From: an envelope of a registered operator with scope STAKE.
        Checks: it is in jail and has not asked yet.
        Effects: `Unjailed`; the election that sees it may release the validator.
        Errors: `NotRegistered`, `RegistrationLeaving`, `NotJailed`.
        """
        registrant = self._staying(account)
        if not registrant.jailed:
            raise NotJailed("the validator is not in jail; do nothing")
        if registrant.unjail:
            raise NotJailed(f"the validator has already asked for its release; {NotJailed.advice}")
        registrant.unjail = True
        self._emit(Unjailed(source, registrant.operator))

    def _rotate(self, account: Account, action: RotateKeys, source: bytes) -> None:
        """Replace a validator's keys, name and address.

        From: an envelope of a registered operator with scope STAKE; the proofs of the new keys
            were checked on admission.
        Checks: the registration stays, once an epoch, the keys and the name are unused.
        Effects: `KeysRotated`; in force with the next set. The old keys stay reserved until then.
        Errors: `NotRegistered`, `RegistrationLeaving`, `RotatedAlready`, `KeyTaken`.
        """
        registrant, keys, epoch = self._staying(account), action.keys, self._staking.epoch
        if registrant.rotated_epoch == epoch:
            raise RotatedAlready(
                f"the keys were replaced in epoch {epoch} already; {RotatedAlready.advice}"
            )
        node = keys.node_record()
        self._registry.check_unused(account.address, keys.consensus, node)
        self._registry.rotate(registrant, keys.consensus, node, epoch)
        self._emit(KeysRotated(source, account.address, keys.consensus, node))

    def _staying(self, account: Account) -> Registrant:
        """Return the account's registration, or raise `NotRegistered` or `RegistrationLeaving`."""
        registrant = self._registry.known(account.address)
        if registrant.leaving:
            raise RegistrationLeaving(f"the validator is leaving; {RegistrationLeaving.advice}")
        return registrant

    def _check_free(self, account: Account, units: int) -> None:
        """Raise `InsufficientFunds` if the free balance does not cover the stake."""
        free = account.wallets[self._token].free
        if free < units:
            raise InsufficientFunds(
                f"{free} units of token {self._token} are free, and {units} units of token "
                f"{self._token} were to be staked; deposit more, or cancel orders"
            )
