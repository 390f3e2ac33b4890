"""Routes about validators: who decides, what each did and what it cost, who contradicted itself."""

from typing import Final

from outcry.answers.queries import Nothing
from outcry.features.staking.service import resolution_routes, stake_routes, takeover_routes
from outcry.features.staking.service.directory import Validators
from outcry.features.staking.types import queries
from outcry.features.staking.types.queries import (
    EvidenceQuery,
    ScoreQuery,
    SealingQuery,
    ValidatorQuery,
)
from outcry.features.staking.types.responses import (
    Contradictions,
    ListingView,
    ScoreView,
    SealingView,
    ValidatorView,
)
from outcry.node.api.route import Call, Route

SCORE_DEADLINE_S: Final = 30.0  # blocks of an epoch are read again; slower: E491


async def list_validators(call: Call[Nothing, Nothing]) -> ListingView:
    """All validators and candidates.

    Errors: `NoStaking`.
    """
    return await call.node.service(Validators).listing()


async def read_validator(call: Call[ValidatorQuery, Nothing]) -> ValidatorView:
    """One validator, by its name or its operator's address.

    Errors: `NoStaking`, `NoSuchValidator`.
    """
    return call.node.service(Validators).validator(call.parameters.who)


async def read_score(call: Call[ScoreQuery, Nothing]) -> ScoreView:
    """A validator's score in an epoch.

    Errors: `NoStaking`, `NoSuchValidator`, `EpochNotKept`, `EpochTooLong`, `NotInSet`,
    `TooManyRequests`.
    """
    query = call.parameters
    return await call.node.service(Validators).score(query.who, query.epoch)


async def read_sealing(call: Call[SealingQuery, Nothing]) -> SealingView:
    """The validator set to which orders are encrypted in an epoch.

    Errors: `NoStaking`.
    """
    return await call.node.service(Validators).sealing(call.parameters.epoch)


async def list_evidence(call: Call[EvidenceQuery, Nothing]) -> Contradictions:
    """The proofs that validators signed twice, newest first.

    For the whole list, set `limit` to 256.

    Errors: `NoStaking`.
    """
    return Contradictions(call.node.service(Validators).proofs()[: call.parameters.limit])


ROUTES = [
    Route.of(queries.VALIDATORS, list_validators),
    Route.of(queries.VALIDATOR, read_validator),
    Route.of(queries.SCORE, read_score, deadline_s=SCORE_DEADLINE_S),
    Route.of(queries.SEALING, read_sealing),
    Route.of(queries.EVIDENCE, list_evidence),
    *resolution_routes.ROUTES,
    *stake_routes.ROUTES,
    *takeover_routes.ROUTES,
]
