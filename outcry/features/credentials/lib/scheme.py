"""Outcry's use of AnonCreds: one schema, issuers' keys as bytes, and the request behind a claim."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date
from importlib.util import find_spec
from typing import Any, Final, TypeAlias

from outcry.features.credentials.types.actions import KEY_BYTES, KEY_NUMBER_BYTES, Claim
from outcry.features.credentials.types.errors import AnonCredsMissing, CredentialUnusable
from outcry.primitives import codec
from outcry.primitives.hashing import digest

Json: TypeAlias = dict[str, Any]

SCHEMA_ID: Final = "outcry:schema:person:1"
DEFINITION_ID: Final = "outcry:definition:1"
ISSUER_ID: Final = "outcry:issuer"
ATTRIBUTES: Final = ["name", "born", "country", "valid_until"]
SIGNED: Final = ["master_secret", *ATTRIBUTES]
SCHEMA: Final = {"name": "person", "version": "1", "issuerId": ISSUER_ID, "attrNames": ATTRIBUTES}

_KEY_NAMES: Final = ["n", "s", "z", "rctxt", *SIGNED]
_YEAR: Final = 10_000  # in a `date_number`


def is_installed() -> bool:
    """Whether this machine has the package anoncreds."""
    return find_spec("anoncreds") is not None


@contextmanager
def library(failure: str) -> Iterator[Any]:
    """The package anoncreds. Errors: `AnonCredsMissing`; `CredentialUnusable` with `failure`."""
    if not is_installed():
        raise AnonCredsMissing(f"credentials need the package anoncreds; {AnonCredsMissing.advice}")
    import anoncreds

    try:
        yield anoncreds
    except anoncreds.AnoncredsError as error:
        raise CredentialUnusable(failure) from error


def date_number(day: date) -> int:
    """A date as predicates compare it, such as 19900102."""
    return day.year * _YEAR + day.month * 100 + day.day


def key_of(definition: Json) -> bytes:
    """The numbers of a credential definition, without anything that could carry other terms."""
    primary = definition["value"]["primary"]
    numbers = primary | primary["r"]
    return b"".join(int(numbers[name]).to_bytes(KEY_NUMBER_BYTES) for name in _KEY_NAMES)


def definition_of(key: bytes) -> Json:
    """The credential definition with an issuer's key."""
    parts = (key[at : at + KEY_NUMBER_BYTES] for at in range(0, KEY_BYTES, KEY_NUMBER_BYTES))
    numbers = dict(zip(_KEY_NAMES, (str(int.from_bytes(part)) for part in parts), strict=True))
    bases = {name: numbers.pop(name) for name in SIGNED}
    value = {"primary": {**numbers, "r": bases}}
    return {"schemaId": SCHEMA_ID, "type": "CL", "tag": "1", "issuerId": ISSUER_ID, "value": value}


def date_bounds(claim: Claim) -> tuple[int, int]:
    """The latest date of birth and the earliest expiry of a credential that bears a claim out."""
    return date_number(claim.first_date) - claim.age * _YEAR, date_number(claim.last_date)


def presentation_request(network: bytes, owner: bytes, claim: Claim) -> Json:
    """The request that a proof answers. Its nonce fits no other network, owner or claim."""
    born, valid_until = date_bounds(claim)
    nonce = digest("outcry/showing-nonce/1", network, codec.encode((owner, claim)))
    return {
        "name": "claim",
        "version": "1",
        "nonce": str(int.from_bytes(nonce)),
        "requested_attributes": {"country": {"name": "country"}} if claim.country else {},
        "requested_predicates": {
            "born": {"name": "born", "p_type": "<=", "p_value": born},
            "valid_until": {"name": "valid_until", "p_type": ">=", "p_value": valid_until},
        },
    }
