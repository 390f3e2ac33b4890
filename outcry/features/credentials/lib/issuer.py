"""An issuer's secret keys, with which it vouches for people. Nothing here needs a network."""

from collections.abc import Iterable
from datetime import date
from typing import Final, Self

import msgspec

from outcry.features.credentials.lib import scheme
from outcry.features.credentials.lib.files import (
    CredentialRequest,
    IssuedCredential,
    IssuerOffer,
    SecretFile,
)
from outcry.features.credentials.types.actions import ISSUER_CHARS_MAX, KEY_BYTES, Issuer
from outcry.features.credentials.types.errors import CredentialUnusable
from outcry.features.credentials.types.requirements import COUNTRIES_ITEMS_MAX

PERSON_CHARS_MAX: Final = 200  # a longer name: refused with E331


class IssuerKeys(SecretFile, frozen=True, tag="outcry/issuer-keys/1"):
    """An issuer's `secret` key, and its `public` file for operators and holders."""

    writer = "outcry issuer new"

    public: IssuerOffer
    secret: scheme.Json

    @classmethod
    def generate(cls, name: str, jurisdictions: Iterable[str]) -> Self:
        """Make new keys; finding their primes can take a minute. Errors: `CredentialUnusable`."""
        countries = sorted({country.upper() for country in jurisdictions})
        try:
            msgspec.convert([name, countries, bytes(KEY_BYTES)], Issuer)
        except msgspec.ValidationError:
            raise CredentialUnusable(
                f"no issuer can have these terms; give a name of up to {ISSUER_CHARS_MAX} ASCII "
                f"letters, digits and spaces, and 1 to {COUNTRIES_ITEMS_MAX} codes such as DE"
            ) from None
        with scheme.library("anoncreds could not make keys; repeat this") as anoncreds:
            definition, secret, proof = anoncreds.CredentialDefinition.create(
                scheme.SCHEMA_ID, scheme.SCHEMA, scheme.ISSUER_ID, "1", "CL"
            )
            offer = anoncreds.CredentialOffer.create(scheme.SCHEMA_ID, scheme.DEFINITION_ID, proof)
        issuer = Issuer(name, countries, scheme.key_of(definition.to_dict()))
        return cls(IssuerOffer(issuer, offer.to_dict()), secret.to_dict())

    def issue(
        self, request: CredentialRequest, *, name: str, born: date, country: str, valid_until: date
    ) -> IssuedCredential:
        """Sign a credential, which cannot be revoked. Errors: `CredentialUnusable`."""
        issuer = self.public.issuer
        if country not in issuer.jurisdictions:
            served = " or ".join(issuer.jurisdictions)
            raise CredentialUnusable(f"{issuer.name} does not serve this country; give {served}")
        if not (name.isprintable() and 0 < len(name) <= PERSON_CHARS_MAX):
            raise CredentialUnusable(
                f"this is not a valid name; give 1 to {PERSON_CHARS_MAX} characters"
            )
        if born >= valid_until:
            raise CredentialUnusable("the credential would end before the birth; check both dates")
        values = {
            "name": name,
            "born": str(scheme.date_number(born)),
            "country": country,
            "valid_until": str(scheme.date_number(valid_until)),
        }
        definition = scheme.definition_of(issuer.key)
        with scheme.library("the request is not for these keys; ask for a new one") as anoncreds:
            credential = anoncreds.Credential.create(
                definition, self.secret, self.public.offer, request.request, values
            )
        return IssuedCredential(credential.to_dict())
