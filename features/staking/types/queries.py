"""The API's queries about staking, and their parameters."""

from typing import Annotated, Final

import msgspec

from outcry.answers.parameters import GivenNumber, Limit
from outcry.answers.queries import Query
from outcry.answers.takeover import TakeoverView
from outcry.features.staking.types.resolution_responses import ResolutionsView
from outcry.features.staking.types.responses import (
    Contradictions,
    ListingView,
    ScoreView,
    SealingView,
    ValidatorView,
)

PROOFS: Final = 100
Who = Annotated[
    str, msgspec.Meta(pattern="^[A-Za-z0-9-]{1,42}$", description="a validator's name or address")
]


class ValidatorQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The query for a validator: `who` is a name, or an operator's address."""

    who: Who


class ScoreQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The query for a score: without `epoch`, of the validator's last finished epoch in the set."""

    who: Who
    epoch: GivenNumber | None = None


class SealingQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The query for the validator set to which orders are sealed now, or were in `epoch`: a client
    can follow the certificates from a set that it knows."""

    epoch: GivenNumber | None = None


class EvidenceQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    limit: Limit = PROOFS


VALIDATORS = Query("/v1/validators", "All validators and candidates", ListingView)
VALIDATOR = Query(
    "/v1/validators/{who}", "A validator, by name or operator", ValidatorView, ValidatorQuery
)
SCORE = Query(
    "/v1/validators/{who}/score",
    "A validator's score in an epoch: what it did, what it missed, and what that cost",
    ScoreView,
    ScoreQuery,
)
SEALING = Query(
    "/v1/sealing",
    "The validators for which orders are encrypted until their place is fixed",
    SealingView,
    SealingQuery,
)
EVIDENCE = Query(
    "/v1/evidence",
    "Proofs that validators signed twice, newest first",
    Contradictions,
    EvidenceQuery,
)
RESOLUTIONS = Query(
    "/v1/resolutions",
    "The votes of operators, and the network that succeeds this one",
    ResolutionsView,
)
TAKEOVER = Query(
    "/v1/takeover", "The cost of a third of the power, and the vault's value", TakeoverView
)
