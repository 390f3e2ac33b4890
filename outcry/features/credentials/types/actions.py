"""Motions about issuers, the showing of a credential, and markets and rooms that require one."""

from datetime import date, timedelta
from typing import Annotated, Final

import msgspec

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.actions import Action
from outcry.exchange.types.resolutions import Motion
from outcry.exchange.types.scopes import Scope
from outcry.features.amm.types.actions import OpenMarketWithPoolFee
from outcry.features.credentials.types.requirements import (
    COUNTRIES_ITEMS_MAX,
    Age,
    ClaimRequirement,
    Country,
)
from outcry.features.leases.types import BinaryCid
from outcry.features.listings.types import OpenMarket
from outcry.features.rooms.types import SetRoom
from outcry.primitives import codec
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.hashing import digest

ISSUER_CHARS_MAX: Final = 40  # a longer name: refused with E101
KEY_NUMBERS: Final = 9  # an RSA modulus, and the bases of a CL signature on four attributes
KEY_NUMBER_BYTES: Final = 257
KEY_BYTES: Final = KEY_NUMBERS * KEY_NUMBER_BYTES
CALENDAR_DAYS_MAX: Final = 2_900_000  # a later day has no date: refused with E101

_FIRST_DAY: Final = date(1970, 1, 1)

IssuerName = Annotated[
    str,
    msgspec.Meta(
        pattern=rf"^[A-Za-z0-9][A-Za-z0-9 .&-]{{0,{ISSUER_CHARS_MAX - 1}}}\Z",
        description=f"up to {ISSUER_CHARS_MAX} ASCII letters, digits, spaces and .&-",
    ),
]


class Issuer(Record):
    """An issuer for residents of its `jurisdictions`. `key` is its public credential definition."""

    name: IssuerName
    jurisdictions: Annotated[
        list[Country], msgspec.Meta(min_length=1, max_length=COUNTRIES_ITEMS_MAX)
    ]
    key: Annotated[bytes, msgspec.Meta(min_length=KEY_BYTES, max_length=KEY_BYTES)]

    @property
    def fingerprint(self) -> str:
        """A hash of all its fields, for people to compare."""
        return digest("outcry/issuer/1", bytes(32), codec.encode(self))[:16].hex()


class AdmitIssuer(Motion, tag=120):
    """Accept the credentials of an issuer."""

    kind = "issuer"
    weight = 12
    fits_seal = False

    issuer: Issuer

    def text(self) -> str:
        issuer = self.issuer
        return f"{issuer.name} for {' '.join(issuer.jurisdictions)}, {issuer.fingerprint}"


class RemoveIssuer(Motion, tag=121):
    """End an issuer's admission, and all claims from its credentials."""

    kind = "issuer_removal"
    weight = 5

    issuer: Unsigned

    def text(self) -> str:
        return f"issuer {self.issuer}"


class Claim(Record):
    """By a credential of `issuer`, its holder has at least this `age` on a `day` since 1970, and
    lives in a `country`, if one is shown."""

    issuer: Unsigned
    age: Age
    country: Country | None
    day: Annotated[int, msgspec.Meta(ge=0, le=CALENDAR_DAYS_MAX)]

    @property
    def first_date(self) -> date:
        """The date of `day`."""
        return _FIRST_DAY + timedelta(self.day)

    @property
    def last_date(self) -> date:
        """The end of the next month. The credential's own expiry would identify its holder."""
        later = self.first_date.replace(day=1) + timedelta(2 * 31)
        return later - timedelta(later.day)

    @property
    def until_ms(self) -> int:
        """The block time at which it expires."""
        return ((self.last_date - _FIRST_DAY).days + 1) * DAY_MS

    def meets(self, required: ClaimRequirement) -> bool:
        """Whether it shows all that is required."""
        return (
            self.age >= required.age
            and (not required.countries or self.country in required.countries)
            and (not required.issuers or self.issuer in required.issuers)
        )


class ShowCredential(Action, tag=122):
    """Pay up to `fee_max` units of the stake token to have validators check the file `proof`."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 8

    claim: Claim
    proof: BinaryCid
    fee_max: Unsigned


class OpenRestrictedMarket(Action, tag=123):
    """Open a spot market in which only owners with a claim can trade."""

    scope = OpenMarket.scope
    weight = 35

    opening: OpenMarket | OpenMarketWithPoolFee
    requirement: ClaimRequirement


class OpenRestrictedRoom(Action, tag=124):
    """Open a community room in which only owners with a claim can write."""

    scope = SetRoom.scope
    weight = 5

    opening: SetRoom
    requirement: ClaimRequirement
