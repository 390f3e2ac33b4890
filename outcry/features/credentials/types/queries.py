"""The queries for issuers, claims and requirements, and their responses."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Query
from outcry.answers.texts import Number, one_of
from outcry.features.credentials.types.requirements import ClaimRequirementView

ShowingState = Literal["waiting", "accepted", "refused", "expired"]


class IssuerView(msgspec.Struct, frozen=True):
    """An admitted issuer, which vouches for residents of its `jurisdictions`."""

    number: Number
    name: str
    jurisdictions: list[str]
    fingerprint: str


class IssuersView(msgspec.Struct, frozen=True):
    """All admitted issuers, oldest first. Credentials need a network with staking."""

    issuers: list[IssuerView]
    is_available: bool


class OwnerClaimView(msgspec.Struct, frozen=True):
    """The owner has at least this `age`, and lives in the `country` if one was shown."""

    issuer: Number
    issuer_name: str
    age: Number
    country: str | None
    until_ms: Number


class ShowingView(msgspec.Struct, frozen=True):
    """A showing that validators can check up to `until_ms`; `reason` says why it is no claim."""

    number: Number
    state: Annotated[str, one_of(ShowingState)]
    reason: str
    until_ms: Number


class OwnerClaimsView(msgspec.Struct, frozen=True):
    """An owner's claims that are valid at block time `time_ms`, and the newest showing."""

    claims: list[OwnerClaimView]
    showing: ShowingView | None
    time_ms: Number


class RestrictionsView(msgspec.Struct, frozen=True):
    """The claims that markets and community rooms require, by their names."""

    markets: dict[str, ClaimRequirementView]
    rooms: dict[str, ClaimRequirementView]


ISSUERS = Query("/v1/credentials/issuers", "The issuers of credentials", IssuersView)
CLAIMS = Query(
    "/v1/accounts/{address}/credentials", "An owner's claims", OwnerClaimsView, AccountQuery
)
RESTRICTIONS = Query(
    "/v1/credentials/restrictions", "Markets and rooms that require a claim", RestrictionsView
)
