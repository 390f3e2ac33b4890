"""Real credentials and proofs, and a validator's check of them."""

import json
import sys
from datetime import date
from functools import cache

import pytest
from msgspec.structs import replace

from outcry.features.credentials.lib import scheme
from outcry.features.credentials.lib.files import CredentialRequest, IssuerOffer
from outcry.features.credentials.lib.holder import HeldCredential
from outcry.features.credentials.lib.issuer import IssuerKeys
from outcry.features.credentials.lib.presentations import presentation_of
from outcry.features.credentials.rules.showings import Showing
from outcry.features.credentials.service import checking
from outcry.features.credentials.types.actions import Claim
from outcry.features.credentials.types.errors import AnonCredsMissing, CredentialUnusable
from tests.features.credentials.world import ISSUER, KEYS, PERSON, credential

NETWORK, OWNER = b"n" * 32, b"o" * 20
CLAIM = Claim(1, 18, "DE", (date(2005, 6, 23) - date(1970, 1, 1)).days)  # the 18th birthday


@cache
def prove(claim=CLAIM):
    return credential().prove(NETWORK, OWNER, claim)


async def check(proof, claim=CLAIM, network=NETWORK, owner=OWNER, key=ISSUER.key):
    return await checking.check_proof(network, key, Showing(1, owner, claim, b"", 0, []), proof)


async def test_a_proof_of_age_and_country_is_valid():
    assert await check(prove()) == "valid"


@pytest.mark.long
@pytest.mark.parametrize("other", [{"network": b"x" * 32}, {"owner": b"x" * 20}], ids=min)
async def test_a_proof_fits_no_other(other):
    assert await check(prove(), **other) == "invalid"


@pytest.mark.long
async def test_a_holder_cannot_claim_another_country():
    false = replace(CLAIM, country="AT")
    assert await check(prove(false), false) == "invalid"


@pytest.mark.long
async def test_a_holder_cannot_prove_an_easier_predicate_under_the_right_nonce(monkeypatch):
    false, easier = replace(CLAIM, age=21), scheme.date_bounds(CLAIM)
    with monkeypatch.context() as patch:
        patch.setattr(scheme, "date_bounds", lambda _: easier)
        proof = credential().prove(NETWORK, OWNER, false)
    assert await check(proof, false) == "invalid"


@pytest.mark.long
async def test_a_predicate_of_another_proof_does_not_count():
    other = json.loads(credential().prove(NETWORK, OWNER, CLAIM))
    mixed = json.loads(prove()) | {"born": other["born"]}
    assert await check(json.dumps(mixed).encode()) == "invalid"


@pytest.mark.parametrize(
    "change", [{"a_prime": "0"}, {"e": "-1"}, {"e": "9" * 139}, {"v": "9" * 931}, {"m": {}}]
)
def test_numbers_out_of_range_never_reach_the_library(change):
    proof = json.loads(prove())
    proof["signature"] |= change
    assert presentation_of(json.dumps(proof).encode(), CLAIM) is None


async def test_a_file_that_is_no_proof_is_invalid():
    for file in (b"", b"\xff", b"{}", b'{"x":' + b"[" * 30_000, prove() + b" " * 32_768):
        assert await check(file) == "invalid"


async def test_a_key_on_which_the_library_fails_proves_nothing():
    assert await check(prove(), key=bytes(len(ISSUER.key))) == "invalid"


@pytest.mark.parametrize(
    ("program", "limit_s", "verdict"),
    [
        ("import os; os.write(1, b'invalid'); os._exit(134)", 30, "invalid"),
        ("import time; time.sleep(60)", 0.05, "invalid"),
        ("raise OSError('no library')", 30, "unchecked"),
    ],
)
async def test_a_check_that_dies_or_hangs_has_a_verdict(monkeypatch, program, limit_s, verdict):
    monkeypatch.setattr(checking, "COMMAND", (sys.executable, "-S", "-c", program))
    monkeypatch.setattr(checking, "CHECK_S_MAX", limit_s)
    assert await check(prove()) == verdict


@pytest.mark.parametrize(("day", "why"), [(CLAIM.day - 1, "younger"), (70_000, "valid until")])
def test_a_holder_learns_why_a_claim_is_false(day, why):
    with pytest.raises(CredentialUnusable, match=why):
        prove(replace(CLAIM, day=day))


def test_an_answer_fits_only_its_request():
    _, request = HeldCredential.request(KEYS.public)
    with pytest.raises(CredentialUnusable, match="does not answer"):
        credential().accept(KEYS.issue(request, **PERSON))


@pytest.mark.parametrize(
    ("change", "why"),
    [
        ({"country": "FR"}, "does not serve"),
        ({"name": "\0"}, "not a valid name"),
        ({"born": date.max}, "before the birth"),
        ({}, "not for these keys"),
    ],
)
def test_an_issuer_learns_what_is_wrong(change, why):
    with pytest.raises(CredentialUnusable, match=why):
        KEYS.issue(CredentialRequest({}), **PERSON | change)


def test_a_file_of_another_step_is_refused(tmp_path):
    CredentialRequest({}).save(tmp_path / "file")
    with pytest.raises(CredentialUnusable, match="outcry issuer new"):
        IssuerOffer.load(tmp_path / "file")


def test_secrets_are_not_printed():
    assert repr([KEYS, credential()]) == "[<IssuerKeys>, <HeldCredential>]"


def test_without_the_extra_the_error_names_it(monkeypatch):
    monkeypatch.setitem(sys.modules, "anoncreds", None)
    with pytest.raises(AnonCredsMissing, match='pip install "anoncreds'):
        HeldCredential.request(KEYS.public)


@pytest.mark.long
async def test_new_keys_prove_only_for_their_own_issuer():
    keys = IssuerKeys.generate("Other", ["de"])
    held, request = HeldCredential.request(keys.public)
    proof = held.accept(keys.issue(request, **PERSON)).prove(NETWORK, OWNER, CLAIM)
    assert await check(proof, key=keys.public.issuer.key) == "valid"
    assert await check(proof) == "invalid"
