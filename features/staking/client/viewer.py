"""Reading about validators: their stakes, scores and resolutions."""

from msgspec.structs import astuple

from outcry.answers.takeover import TakeoverView
from outcry.client.namespace import Namespace
from outcry.client.viewer import ROWS_DEFAULT
from outcry.features.staking.types import queries
from outcry.features.staking.types.errors import StakeTooSmall
from outcry.features.staking.types.resolution_responses import ResolutionsView
from outcry.features.staking.types.responses import (
    ContradictionView,
    ListingView,
    ScoreView,
    ValidatorView,
)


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

    async def __call__(self) -> ValidatorsView:
        """Return all registered validators."""
        found = await self._query(queries.VALIDATORS)
        return ValidatorsView(*astuple(found))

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
