"""The API's queries about staking, and their parameters."""

from typing import Annotated, Final, Literal

import msgspec

from outcry.answers.parameters import ROWS_DEFAULT, AccountQuery, GivenNumber, Limit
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
from outcry.features.staking.types.stake_responses import (
    AccountDelegations,
    Role,
    StakingView,
    ValidatorStakes,
    ValidatorStakeView,
)

PROOFS: Final = 100
STAKES_ITEMS_MAX: Final = 256  # a larger page is refused with E401
StakeOrder = Literal["stake", "score", "yield", "commission", "backing", "name"]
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


class StakesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The query for a page of validators. Names and commissions ascend, and the others descend.

    `search` is a part of a name, or the beginning of an operator's address.
    """

    sort: StakeOrder = "stake"
    role: Role | None = None
    search: Who | None = None
    offset: GivenNumber = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=STAKES_ITEMS_MAX)] = ROWS_DEFAULT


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
STAKING = Query("/v1/staking", "The terms and totals of staking", StakingView)
STAKES = Query(
    "/v1/staking/validators",
    "Voters and attesters with stake, commission and yield",
    ValidatorStakes,
    StakesQuery,
)
STAKE = Query(
    "/v1/staking/validators/{who}",
    "A validator's stake, commission, yield and ballot",
    ValidatorStakeView,
    ValidatorQuery,
)
DELEGATIONS = Query(
    "/v1/accounts/{address}/delegations",
    "An account's delegations, with unpaid rewards and unbonding amounts",
    AccountDelegations,
    AccountQuery,
)
