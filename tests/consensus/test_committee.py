"""What validators of an epoch signed."""

from types import SimpleNamespace

import pytest

from outcry.consensus import committee as module
from outcry.consensus.committee import Committee, Validator
from outcry.consensus.faults import BadVoteSignature
from outcry.consensus.leaders import Failures
from outcry.primitives import ed25519
from tests.consensus.world import NETWORK, SET_SEED

KEY = ed25519.SigningKey(b"k" * 32)


def counting():
    verified = []

    def verify(*signed):
        verified.append(signed)
        return ed25519.verify(*signed)

    committee = Committee(NETWORK, 1, [Validator(KEY.public, 1)] * 2, verify=verify)
    return committee, verified


def test_a_good_signature_is_verified_once():
    committee, verified = counting()
    signature = KEY.sign_as("vote", NETWORK, b"body")
    for _ in range(3):
        committee.check(0, "vote", b"body", signature)
    assert len(verified) == 1


def test_a_bad_signature_is_refused_each_time():
    committee, _ = counting()
    signature = KEY.sign_as("vote", NETWORK, b"body")
    committee.check(0, "vote", b"body", signature)
    for domain, body, other in [
        ("vote", b"other", signature),
        ("timeout", b"body", signature),
        ("vote", b"body", bytes(64)),
    ]:
        for _ in range(2):
            with pytest.raises(BadVoteSignature):
                committee.check(0, domain, body, other)


def test_only_so_many_signatures_are_remembered(monkeypatch):
    monkeypatch.setattr(module, "VERIFIED_ITEMS_MAX", 2)
    committee, verified = counting()
    signed = [(body, KEY.sign_as("vote", NETWORK, body)) for body in (b"a", b"b", b"c", b"a")]
    for body, signature in signed:
        committee.check(0, "vote", body, signature)
    assert len(verified) == 4


@pytest.mark.parametrize(("mark", "until"), [(SET_SEED, 101), (b"", 100)], ids=["marked", "old"])
def test_the_penalty_of_an_absent_leader_runs_down_only_in_an_old_committee(mark, until):
    committee = Committee(NETWORK, 1, [Validator(KEY.public, 1)] * 4, mark=mark).staying(5)
    standing = *committee.leaders.first()[:3], Failures(1, 100)
    block = SimpleNamespace(round=8, author=0, participants={0, 1, 2})
    assert committee.standing_after(standing, standing, 7, block)[3] == Failures(1, until)
