"""The proof of a showing: the numbers of an AnonCreds presentation, and nothing else.

A presentation also says what it proves: from which credentials, the revealed values both raw and
encoded, the predicates, and the commitments that were hashed. A validator takes none of that from
the holder. It builds a presentation of one credential around the numbers, from the claim.
"""

from hashlib import sha256
from typing import Annotated, Final, Literal, get_args

import msgspec

from outcry.features.credentials.lib import scheme
from outcry.features.credentials.lib.scheme import Json
from outcry.features.credentials.types.actions import Claim
from outcry.primitives.codec import UNDECODABLE

PROOF_BYTES_MAX: Final = 32_768  # a larger proof is invalid

# The lengths of responses are part of a CL proof: they bound the exponent and the attributes.
_Exponent = Annotated[str, msgspec.Meta(pattern=r"^[1-9][0-9]{0,137}\Z")]
_Short = Annotated[str, msgspec.Meta(pattern=r"^[1-9][0-9]{0,178}\Z")]
_Long = Annotated[str, msgspec.Meta(pattern=r"^[1-9][0-9]{0,929}\Z")]
_Square = Literal["0", "1", "2", "3"]
_Term = Literal[_Square, "DELTA"]


class _Signature(msgspec.Struct):
    """The proof that the holder knows a signature, under the names of AnonCreds."""

    a_prime: _Long
    e: _Exponent
    v: _Long
    m: dict[str, _Short]
    m2: _Long


class _Predicate(msgspec.Struct):
    """The proof that an attribute's distance from a bound is a sum of four squares."""

    u: Annotated[dict[_Square, _Short], msgspec.Meta(min_length=4)]
    r: Annotated[dict[_Term, _Long], msgspec.Meta(min_length=5)]
    t: Annotated[dict[_Term, _Long], msgspec.Meta(min_length=5)]
    alpha: _Long


class _Proof(msgspec.Struct):
    """The content of a proof's file."""

    challenge: _Short
    signature: _Signature
    born: _Predicate
    valid_until: _Predicate


def encoded(text: str) -> str:
    """The number that AnonCreds signs for a text."""
    return str(int.from_bytes(sha256(text.encode()).digest()))


def proof_of(presentation: Json) -> bytes:
    """The file with the numbers of a presentation."""
    primary = presentation["proof"]["proofs"][0]["primary_proof"]
    parts = {one["predicate"]["attr_name"]: one for one in primary["ge_proofs"]}
    parts["signature"] = primary["eq_proof"]
    parts["challenge"] = presentation["proof"]["aggregated_proof"]["c_hash"]
    return msgspec.json.encode(msgspec.convert(parts, _Proof))


def presentation_of(file: bytes, claim: Claim) -> Json | None:
    """The presentation that has to hold if a file proves a claim; None if it is malformed."""
    if len(file) > PROOF_BYTES_MAX:
        return None
    try:
        proof = msgspec.json.decode(file, type=_Proof)
    except UNDECODABLE:
        return None
    revealed = {"country": encoded(claim.country)} if claim.country else {}
    if proof.signature.m.keys() != set(scheme.SIGNED) - revealed.keys():
        return None
    born, valid_until = scheme.date_bounds(claim)
    primary = {
        "eq_proof": msgspec.structs.asdict(proof.signature) | {"revealed_attrs": revealed},
        "ge_proofs": [
            _predicate(proof, "born", "LE", born),
            _predicate(proof, "valid_until", "GE", valid_until),
        ],
    }
    aggregated = {"c_hash": proof.challenge, "c_list": _commitments(proof)}
    first: Json = {"sub_proof_index": 0}
    shown = {name: first | {"raw": claim.country, "encoded": revealed[name]} for name in revealed}
    return {
        "proof": {"proofs": [{"primary_proof": primary}], "aggregated_proof": aggregated},
        "requested_proof": {
            "revealed_attrs": shown,
            "predicates": {"born": first, "valid_until": first},
        },
        "identifiers": [{"schema_id": scheme.SCHEMA_ID, "cred_def_id": scheme.DEFINITION_ID}],
    }


def _predicate(proof: _Proof, name: str, relation: str, bound: int) -> Json:
    """The proof of a predicate, tied by `mj` to the attribute that was signed."""
    return msgspec.structs.asdict(getattr(proof, name)) | {
        "mj": proof.signature.m[name],
        "predicate": {"attr_name": name, "p_type": relation, "value": bound},
    }


def _commitments(proof: _Proof) -> list[list[int]]:
    """The bytes of the commitments, from which the challenge has to follow."""
    terms = [one.t[term] for one in (proof.born, proof.valid_until) for term in get_args(_Term)]
    numbers = map(int, (proof.signature.a_prime, *terms))
    return [list(number.to_bytes((number.bit_length() + 7) // 8)) for number in numbers]
