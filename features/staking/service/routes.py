"""Routes about validators: who decides, what each did and what it cost, who contradicted itself."""

from typing import Annotated, Final

import msgspec

from outcry.features.staking.types.responses import (
    Contradictions,
    ListingView,
    ScoreView,
    SealingView,
    ValidatorView,
)
from outcry.node.api.route import Call, Nothing, Route
from outcry.node.api.routes.markets import Limit
from outcry.node.api.texts import GivenNumber

PROOFS: Final = 100
SCORE_DEADLINE_S: Final = 30.0  # blocks of an epoch are read again; slower: E491

Who = Annotated[str, msgspec.Meta(pattern="^[A-Za-z0-9-]{1,42}$")]


class ValidatorQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """`who` is a name, or an operator's address."""

    who: Who


class ScoreQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Without `epoch` the newest one that is over and in whose set it was."""

    who: Who
    epoch: GivenNumber | None = None


class SealingQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Without `epoch` to whom to seal now, with it to whom orders were sealed then: a client can
    follow the certificates from a set that it knows."""

    epoch: GivenNumber | None = None


class EvidenceQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    limit: Limit = PROOFS


async def list_validators(call: Call[Nothing, Nothing]) -> ListingView:
    """Errors: `NoStaking`."""
    return await call.node.validators.listing()


async def read_validator(call: Call[ValidatorQuery, Nothing]) -> ValidatorView:
    """Errors: `NoStaking`, `NoSuchValidator`."""
    return call.node.validators.validator(call.parameters.who)


async def read_score(call: Call[ScoreQuery, Nothing]) -> ScoreView:
    """Errors: `NoStaking`, `NoSuchValidator`, `EpochNotKept`, `EpochTooLong`, `NotInSet`,
    `TooManyRequests`."""
    query = call.parameters
    return await call.node.validators.score(query.who, query.epoch)


async def read_sealing(call: Call[SealingQuery, Nothing]) -> SealingView:
    """Errors: `NoStaking`."""
    return await call.node.validators.sealing(call.parameters.epoch)


async def list_evidence(call: Call[EvidenceQuery, Nothing]) -> Contradictions:
    """Errors: `NoStaking`."""
    return Contradictions(call.node.validators.proofs()[: call.parameters.limit])


VALIDATOR_ROUTES = [
    Route(
        "GET",
        "/v1/validators",
        "All validators and candidates",
        list_validators,
        ListingView,
    ),
    Route(
        "GET",
        "/v1/validators/{who}",
        "A validator, by name or operator",
        read_validator,
        ValidatorView,
        ValidatorQuery,
    ),
    Route(
        "GET",
        "/v1/validators/{who}/score",
        "A validator's score in an epoch: what it did, what it missed, and what that cost",
        read_score,
        ScoreView,
        ScoreQuery,
        deadline_s=SCORE_DEADLINE_S,
    ),
    Route(
        "GET",
        "/v1/sealing",
        "The validators for which orders are encrypted until their place is fixed",
        read_sealing,
        SealingView,
        SealingQuery,
    ),
    Route(
        "GET",
        "/v1/evidence",
        "Proofs that validators signed twice, newest first",
        list_evidence,
        Contradictions,
        EvidenceQuery,
    ),
]
