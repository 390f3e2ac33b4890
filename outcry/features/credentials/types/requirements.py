"""The requirements that a listing, a room or a market can set for an owner's claims."""

from typing import Annotated, Final, Self

import msgspec

from outcry.answers.texts import Number
from outcry.primitives.codec import Record, Unsigned

AGE_YEARS_MAX: Final = 99  # a higher age: refused with E101
COUNTRIES_ITEMS_MAX: Final = 64  # more in one requirement: refused with E101
REQUIRED_ISSUERS_ITEMS_MAX: Final = 8  # likewise

Age = Annotated[int, msgspec.Meta(ge=0, le=AGE_YEARS_MAX)]
Country = Annotated[str, msgspec.Meta(pattern=r"^[A-Z]{2}\Z", description="a code of ISO 3166-1")]


class ClaimRequirement(Record):
    """A valid claim of at least this `age`, in one of the `countries`, by one of the `issuers`.

    An empty list allows all.
    """

    age: Age
    countries: Annotated[list[Country], msgspec.Meta(max_length=COUNTRIES_ITEMS_MAX)]
    issuers: Annotated[list[Unsigned], msgspec.Meta(max_length=REQUIRED_ISSUERS_ITEMS_MAX)]

    def text(self) -> str:
        """The requirement for people, such as "a claim of age 18 or more in DE or AT"."""
        age = f" of age {self.age} or more" if self.age else ""
        countries = f" in {' or '.join(self.countries)}" if self.countries else ""
        issuers = f" from issuer {' or '.join(map(str, self.issuers))}" if self.issuers else ""
        return f"a claim{age}{countries}{issuers}"


class ClaimRequirementView(msgspec.Struct, frozen=True):
    """A claim must show this `age`, one of the `countries` and `issuers`; no entry allows all."""

    age: Number
    countries: list[str]
    issuers: list[Number]

    @classmethod
    def of(cls, required: ClaimRequirement | None) -> Self | None:
        """The view of a requirement, if there is one."""
        if required is None:
            return None
        return cls(required.age, required.countries, required.issuers)
