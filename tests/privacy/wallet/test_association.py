"""A withdrawal is shown to come from a list of accounts, if and only if it does."""

import json

import pytest
from msgspec.structs import replace

from outcry.features.notes.lib import association
from outcry.features.notes.lib.association import Association, AssociationSet, draft_association
from outcry.features.notes.lib.faults import FalseDisclosure, ListUnusable, NotAssociated
from outcry.primitives.bn254.field import to_word
from outcry.privacy.keys import ProvingKeys
from outcry.privacy.statements import ASSOCIATION
from tests.privacy.wallet.log import NETWORK

ONE, TWO = "0x" + "1a" * 20, "0x" + "2b" * 20
OTHERS = [bytes([number]) * 20 for number in range(90, 96)]


def test_a_proof_holds_for_its_withdrawal_list_and_network_only(log, ann, bob):
    ann.shield(100)
    paid, withdrawn, later = (
        log.entries[at] for at in (ann.pay(bob, 9), *map(ann.withdraw, (5, 5)))
    )
    accounts, others = AssociationSet([ann.account, *OTHERS]), AssociationSet(OTHERS)
    keys = ProvingKeys.development()
    proof = keys.prove(
        ASSOCIATION, *draft_association(ann.key.viewing, NETWORK, withdrawn, accounts)
    )
    shown = Association.parse(Association(2, to_word(accounts.root), proof).text())
    shown.check(NETWORK, withdrawn, accounts, keys.verifying)
    for lie, *against in [
        (shown, NETWORK, withdrawn, others),
        (replace(shown, root=to_word(others.root)), NETWORK, withdrawn, others),
        (shown, NETWORK, later, accounts),
        (shown, NETWORK, paid, accounts),
        (shown, NETWORK, log.entries[0], accounts),
        (shown, b"M" * 32, withdrawn, accounts),
    ]:
        with pytest.raises(FalseDisclosure):
            lie.check(*against, keys.verifying)


def test_what_cannot_be_shown_says_why(log, ann, bob):
    ann.shield(100)
    paid, anns, bobs = ann.pay(bob, 9), ann.withdraw(5), bob.withdraw(5)
    for one, entry, why in [
        (ann, 0, "not a withdrawal"),
        (ann, paid, "not a withdrawal"),
        (bob, anns, "not a withdrawal"),
        (ann, anns, "not on the list"),
        (bob, bobs, "has no origin"),
    ]:
        with pytest.raises(NotAssociated, match=why):
            draft_association(one.key.viewing, NETWORK, log.entries[entry], AssociationSet(OTHERS))


@pytest.mark.parametrize(
    "text",
    [
        f"{TWO}\n{ONE}\n{ONE}\n",
        f"\ufeff# friends\r\n\r\n{ONE.upper()}  # Ann\r\n{TWO[2:]}",
        f'name;address\nAnn;"{ONE}"\nBob Smith;{TWO}\n',
        json.dumps([ONE, TWO], indent=2),
        json.dumps({"accounts": [ONE, TWO]}, indent=2),
        f"{ONE}, {TWO}, 0x{'00' * 20}",
    ],
)
def test_a_list_is_the_same_set_however_it_is_written(text):
    wanted = AssociationSet(bytes.fromhex(address[2:]) for address in (ONE, TWO))
    assert AssociationSet.parse(text).root == wanted.root


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", "not 0"),
        ("address\n", "not 0"),
        (f"{ONE[:-1]}\n{TWO}", "line 1"),
        (f"{ONE}\n\nann.eth", "line 3"),
        (f"{ONE},{TWO}0", "line 1"),
    ],
)
def test_a_list_with_a_line_that_is_no_address_is_refused(text, why):
    with pytest.raises(ListUnusable, match=why):
        AssociationSet.parse(text)


def test_a_list_that_is_longer_than_the_tree_is_refused(monkeypatch):
    monkeypatch.setattr(association, "ACCOUNTS_MAX", len(OTHERS) - 1)
    with pytest.raises(ListUnusable):
        AssociationSet(OTHERS)
