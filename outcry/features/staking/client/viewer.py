"""Reading about validators: their stakes, scores and resolutions."""

from typing import Final, TypeVar

from msgspec.structs import astuple, replace

from outcry.answers.queries import Query
from outcry.answers.takeover import TakeoverView
from outcry.client import amounts
from outcry.client.base_viewer import ROWS_DEFAULT
from outcry.client.faults import RefusedByNode
from outcry.client.namespace import Namespace
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.staking.types import queries
from outcry.features.staking.types.errors import NoDelegation, StakeTooSmall
from outcry.features.staking.types.queries import StakeOrder
from outcry.features.staking.types.resolution_responses import ResolutionsView
from outcry.features.staking.types.responses import (
    ContradictionView,
    ListingView,
    ScoreView,
    ValidatorView,
)
from outcry.features.staking.types.stake_responses import (
    DelegationView,
    Role,
    StakingView,
    ValidatorStakes,
    ValidatorStakeView,
)

Response = TypeVar("Response")
NO_SUCH_VALIDATOR: Final = "E470"


class ValidatorsView(ListingView, frozen=True):
    """All validators: those in force by place, the next set, and all other registrations."""

    @property
    def validators(self) -> list[ValidatorView]:
        """The validators in force, then all others."""
        return [*self.in_force, *self.others]

    def find(self, who: str) -> ValidatorView | None:
        """The validator with this name or operator's address."""
        wanted = who.lower()
        return next((i for i in self.validators if wanted in (i.name, i.operator)), None)


class StakingViewer(Namespace):
    """The SDK's queries about validators. docs/operations/validating.md has their rules."""

    async def __call__(self, *, including: str | None = None) -> ValidatorsView:
        """Return the voters and the other registered validators.

        A large network omits some of the others, but never the one with the name or address
        `including`. Use `stakes` to page through all of them.
        """
        listing = await self._query(queries.VALIDATORS)
        found = ValidatorsView(*astuple(listing))
        if including is None or not found.omitted or found.find(including):
            return found
        if (wanted := await self.find(including)) is None:
            return found
        return replace(found, others=[*found.others, wanted], omitted=found.omitted - 1)

    async def find(self, who: str) -> ValidatorView | None:
        """Look up a validator as `get` does, but return None if there is none."""
        try:
            return await self.get(who)
        except RefusedByNode as fault:
            if fault.code != NO_SUCH_VALIDATOR:
                raise
        return None

    async def get(self, who: str) -> ValidatorView:
        """Look up a validator by its name or its operator's address."""
        return await self._query(queries.VALIDATOR, who=who)

    async def score(self, who: str, epoch: int | None = None) -> ScoreView:
        """Return a validator's participation score for an epoch, by default the last complete
        one.
        """
        return await self._query(queries.SCORE, who=who, epoch=epoch)

    async def evidence(self, *, limit: int = ROWS_DEFAULT) -> list[ContradictionView]:
        """Return the evidence of double-signing that blocks have recorded, newest first."""
        return (await self._query(queries.EVIDENCE, limit=limit)).proofs

    async def resolutions(self) -> ResolutionsView:
        """Return the open governance motions, and the successor network that the node reports."""
        return await self._query(queries.RESOLUTIONS)

    async def takeover(self) -> TakeoverView:
        """Estimate the cost of acquiring a third of the voting power, and the vault's value."""
        return await self._query(queries.TAKEOVER)

    async def overview(self) -> StakingView:
        """Return the seats, the terms of delegation, and the share of stake that backs no voter.

        Errors: `NoDelegation`.
        """
        return await self._query_stakes(queries.STAKING)

    async def stakes(
        self,
        *,
        sort: StakeOrder = "stake",
        role: Role | None = None,
        search: str | None = None,
        offset: int = 0,
        limit: int = ROWS_DEFAULT,
    ) -> ValidatorStakes:
        """Return a page of voters and attesters, with stake, commission, yield and ballot.

        `search` is a part of a name, or the beginning of an operator's address.

        Errors: `NoDelegation`.
        """
        return await self._query_stakes(
            queries.STAKES, sort=sort, role=role, search=search, offset=offset, limit=limit
        )

    async def stake(self, who: str) -> ValidatorStakeView:
        """Return one validator's stake, commission, yield and ballot, by name or address.

        Errors: `NoDelegation`.
        """
        return await self._query_stakes(queries.STAKE, who=who)

    async def delegations(self, address: bytes) -> list[DelegationView]:
        """Return an account's delegations, with unpaid rewards and unbonding amounts."""
        return (await self._query(queries.DELEGATIONS, address="0x" + address.hex())).delegations

    async def _query_stakes(self, query: Query[Response], **parameters: object) -> Response:
        """A query about stakes. Errors: `NoDelegation`."""
        try:
            return await self._query(query, **parameters)
        except RefusedByNode as fault:
            if fault.code == NoDelegation.code:
                raise NoDelegation from None
            raise

    async def check_funds(self, address: bytes, units: int) -> None:
        """Raise `InsufficientFunds` if an account has fewer free `units` of the stake token."""
        client = self._client
        free = (await client.account(address)).free(client.staking.token)
        if free < units:
            short = amounts.text(units - free, client.stake_token)
            raise InsufficientFunds(
                f"{client.stake_text(units)} were to be staked and {client.stake_text(free)} are "
                f"free; outcry wallet deposit {short} {client.stake_token.symbol}, then repeat this"
            )

    async def check_joining(self, units: int) -> None:
        """Raise `StakeTooSmall` if a stake of `units` is not enough to join now."""
        least = self._client._known.parameter("minimum_stake", self._client.staking.stake_min)
        wanted = max(least, (await self._client.validators()).stake_wanted)
        if units < wanted:
            raise StakeTooSmall(
                f"a stake of {self._client.stake_text(units)} is too small: a validator needs "
                f"{self._client.stake_text(wanted)} at present; stake "
                f"{self._client.stake_text(wanted)} or more"
            )
