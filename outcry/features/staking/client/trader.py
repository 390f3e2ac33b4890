"""The actions of operators and delegators."""

from collections.abc import Sequence
from typing import Final

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.namespace import TraderNamespace
from outcry.client.wallet import AUTHORIZED_S, parse_address
from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import InsufficientFunds
from outcry.exchange.types.genesis import PPM
from outcry.exchange.types.registration import ValidatorKeys
from outcry.features.staking.client.terms import validator_sheet
from outcry.features.staking.client.viewer import StakingViewer
from outcry.features.staking.types.actions import Join, Leave, RotateKeys, TopUp, Unjail
from outcry.features.staking.types.admission import AdmitValidator, SetAdmission
from outcry.features.staking.types.ballots import CHOICES_ITEMS_MAX, SetBallot
from outcry.features.staking.types.delegation import Delegate, SetCommission, Unbond
from outcry.features.staking.types.errors import AlreadyRegistered, BallotSize

_ADDRESS_CHARS: Final = 42  # no name is that long


def check_ballot_size(choices: int) -> None:
    """Raise `BallotSize` unless a ballot can have so many choices."""
    if not 0 < choices <= CHOICES_ITEMS_MAX:
        raise BallotSize(
            f"the ballot has {choices} choices; name 1 to {CHOICES_ITEMS_MAX} validators"
        )


class StakingTrader(StakingViewer, TraderNamespace):
    """`trader.validators`: the actions of a validator's operator, and of a delegator."""

    async def join(
        self, keys: ValidatorKeys, stake: Amount, *, ballot: Sequence[str | bytes] | None = None
    ) -> Submission:
        """Register a validator, using `keys` from `prove_keys`.

        The trading key needs the `stake` scope. A `ballot` is cast in the same block, as with
        `set_ballot`. Without one, the validator approves itself and the founders.
        """
        actions: list[Action] = [Join(keys, await self.check_stake(stake))]
        if ballot is not None:
            actions.append(await self._ballot(ballot, keys.name))
        return await self._client.batch(actions)

    async def set_ballot(self, choices: Sequence[str | bytes]) -> Submission:
        """Approve these validators as voters, and no others. Each is a name or an address.

        The account's validator stands for a seat only if it is among them.

        Errors: `NoDelegation`, `BallotSize`.
        """
        return await self._client.batch([await self._ballot(choices)])

    async def set_commission(self, percent: Amount) -> Submission:
        """Set the validator's share of its delegators' pay. A rise applies after a notice.

        Errors: `NoDelegation`.
        """
        await self.overview()
        return await self._client.batch([SetCommission(amounts.ppm_or_zero(percent, PPM))])

    async def delegate(self, validator: str | bytes, amount: Amount) -> Submission:
        """Delegate free stake tokens to the validator with this name or address.

        The trading key needs the `stake` scope.

        Errors: `NoDelegation`, `InsufficientFunds`.
        """
        await self.overview()
        units = await self.check_stake(amount, joins=False)
        return await self._client.batch([Delegate(await self._confirmed(validator), units)])

    async def unbond(self, validator: str | bytes, amount: Amount | None = None) -> Submission:
        """Begin to unbond an amount that is delegated to a validator, by default all of it.

        An operator that names its own validator unbonds its stake, down to the minimum.

        Errors: `NoDelegation`.
        """
        await self.overview()
        units = 0 if amount is None else amounts.units(amount, self._client.stake_token)
        return await self._client.batch([Unbond(await self._operator(validator), units)])

    async def _ballot(
        self, choices: Sequence[str | bytes], own_name: str | None = None
    ) -> SetBallot:
        distinct = [choices] if isinstance(choices, str) else list(dict.fromkeys(choices))
        check_ballot_size(len(distinct))
        await self.overview()
        own = self._client.address
        return SetBallot(
            [await self._confirmed(own if one == own_name else one) for one in distinct]
        )

    async def _confirmed(self, who: str | bytes) -> bytes:
        """The operator who gets a stake or a vote. Errors: `TermsUnconfirmed` for a later name."""
        operator = await self._operator(who)
        if isinstance(who, str) and len(who) != _ADDRESS_CHARS and operator != self._client.address:
            await self._client._terms.require(validator_sheet(self._client, who, operator))
        return operator

    async def _operator(self, who: str | bytes) -> bytes:
        """The address of a validator's operator. Only for a name is the node believed."""
        if isinstance(who, bytes):
            return who
        return parse_address(who if len(who) == _ADDRESS_CHARS else (await self.get(who)).operator)

    async def top_up(self, amount: Amount) -> Submission:
        """Add to the validator's stake."""
        units = await self.check_stake(amount, joins=False)
        return await self._client.batch([TopUp(units)])

    async def check_stake(self, stake: Amount, *, joins: bool = True) -> int:
        """Check that the account's free balance covers `stake`, and return the stake in units.

        If `joins` is true, also check that the stake is large enough to register a validator.

        Errors: `AlreadyRegistered`, `StakeTooSmall`, `InsufficientFunds`.
        """
        units = amounts.units(stake, self._client.stake_token)
        if joins:
            await self._check_unregistered()
            await self.check_joining(units)
        await self.check_funds(self._client.address, units)
        return units

    async def _check_unregistered(self) -> None:
        """Raise `AlreadyRegistered` if the account already has a validator."""
        known = await self.find("0x" + self._client.address.hex())
        if known is not None:
            raise AlreadyRegistered(
                f"the account has a validator, {known.name}, which is {known.status}; "
                + AlreadyRegistered.advice
            )

    async def leave(self) -> Submission:
        """Deregister the account's validator."""
        return await self._staked([Leave()])

    async def unjail(self) -> Submission:
        """Ask for the validator's release from jail."""
        return await self._staked([Unjail()])

    async def rotate_keys(self, keys: ValidatorKeys) -> Submission:
        """Rotate the validator's keys, taking effect with the next validator set."""
        return await self._staked([RotateKeys(keys)])

    def candidate_motion(self, operator: bytes) -> AdmitValidator:
        """Build a governance motion to admit `operator`'s validator. To vote, pass it to
        `batch`.
        """
        return AdmitValidator(operator)

    def admission_motion(self, *, is_required: bool) -> SetAdmission:
        """Build a governance motion that sets whether new validators need to be admitted."""
        return SetAdmission(is_required)

    async def _staked(self, actions: Sequence[Action]) -> Submission:
        """Send actions that require a network with staking.

        Errors: `NoStaking`, before anything is signed.
        """
        _ = self._client.staking
        return await self._client.batch(actions)

    async def authorize_staking(self, valid_s: float = AUTHORIZED_S) -> Submission | None:
        """Add the `stake` scope to the wallet's trading key. Returns None if it has it already.

        Errors: `KeyNotAuthorized` if the key was revoked.
        """
        client, _ = self._client, self._client.staking
        if await client._has_scope(client.wallet.trading.public, Scope.STAKE):
            return None
        return await client._widen(Scope.STAKE, valid_s)

    async def _explain(self, action: Action, code: str) -> tuple[str, str] | None:
        staking = self._client.genesis.exchange.staking
        if code == InsufficientFunds.code and isinstance(action, TopUp) and staking is not None:
            return await self._client._shortfall(staking.token, action.units)
        return None
