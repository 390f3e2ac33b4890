"""A holder's credential, from its request to the proof of a claim."""

import secrets
from typing import Self

import msgspec

from outcry.features.credentials.lib import scheme
from outcry.features.credentials.lib.files import (
    CredentialRequest,
    IssuedCredential,
    IssuerOffer,
    SecretFile,
)
from outcry.features.credentials.lib.presentations import proof_of
from outcry.features.credentials.types.actions import Claim, Issuer
from outcry.features.credentials.types.errors import CredentialUnusable


class HeldCredential(SecretFile, frozen=True, tag="outcry/credential/1"):
    """A holder's secrets, and the `credential` once its issuer has answered."""

    writer = "outcry credential request"

    issuer: Issuer
    link_secret: str
    blinding: scheme.Json
    credential: scheme.Json | None = None

    @classmethod
    def request(cls, offer: IssuerOffer) -> tuple[Self, CredentialRequest]:
        """Make secrets to keep, and a request for the issuer. Errors: `CredentialUnusable`."""
        definition = scheme.definition_of(offer.issuer.key)
        with scheme.library("the issuer's key is not well formed; ask for its file") as anoncreds:
            link_secret = anoncreds.create_link_secret()
            request, blinding = anoncreds.CredentialRequest.create(
                secrets.token_hex(), None, definition, link_secret, "main", offer.offer
            )
        held = cls(offer.issuer, link_secret, blinding.to_dict())
        return held, CredentialRequest(request.to_dict())

    def accept(self, issued: IssuedCredential) -> Self:
        """Check the issuer's answer, and return the credential. Errors: `CredentialUnusable`."""
        definition = scheme.definition_of(self.issuer.key)
        with scheme.library("this does not answer your request; ask the issuer again") as anoncreds:
            answer = anoncreds.Credential.load(issued.credential)
            credential = answer.process(self.blinding, self.link_secret, definition).to_dict()
        if credential["values"].keys() != set(scheme.ATTRIBUTES):
            raise CredentialUnusable("the credential has other attributes; ask the issuer again")
        return msgspec.structs.replace(self, credential=credential)

    @property
    def country(self) -> str:
        """The holder's country of residence. Errors: `CredentialUnusable`."""
        return str(self._values["country"]["raw"])

    @property
    def _values(self) -> scheme.Json:
        if self.credential is None:
            raise CredentialUnusable(
                "the credential is only requested; add the answer with outcry credential accept"
            )
        return dict(self.credential["values"])

    def prove(self, network: bytes, owner: bytes, claim: Claim) -> bytes:
        """Make the proof of a claim for one owner on one network. Errors: `CredentialUnusable`."""
        born, valid_until = scheme.date_bounds(claim)
        if int(self._values["born"]["encoded"]) > born:
            raise CredentialUnusable(f"the holder is younger than {claim.age}; show a lower age")
        if int(self._values["valid_until"]["encoded"]) < valid_until:
            raise CredentialUnusable(
                f"the credential must be valid until {claim.last_date}; ask for a new one"
            )
        request = scheme.presentation_request(network, owner, claim)
        schemas = {scheme.SCHEMA_ID: scheme.SCHEMA}
        definitions = {scheme.DEFINITION_ID: scheme.definition_of(self.issuer.key)}
        with scheme.library("the credential is damaged; ask for a new one") as anoncreds:
            credential = anoncreds.Credential.load(self.credential)
            parts = anoncreds.PresentCredentials()
            parts.add_attributes(credential, *request["requested_attributes"])
            parts.add_predicates(credential, *request["requested_predicates"])
            presentation = anoncreds.Presentation.create(
                request, parts, {}, self.link_secret, schemas, definitions
            )
        return proof_of(presentation.to_dict())
