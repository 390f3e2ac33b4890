"""Payer and payee can show one payment to somebody, and nobody can show one that was not made."""

import pytest
from msgspec.structs import replace

from outcry.features.notes.lib import boxes
from outcry.features.notes.lib.disclosure import Disclosure, Shown, disclose
from outcry.features.notes.lib.faults import FalseDisclosure, NothingToShow
from outcry.features.notes.lib.keys import PrivateAddress


@pytest.fixture
def paid(log, ann, bob):
    ann.shield(100, token=2)
    return log.entries[ann.pay(bob, 30, token=2, memo="invoice 7")]


def test_payer_and_payee_show_the_same_payment(paid, ann, bob):
    texts = [disclose(one.key.viewing, 1, paid).text() for one in (ann, bob)]
    assert [Disclosure.parse(text).check(paid) for text in texts] == [
        Shown(1_000, 2, 30, bob.address, "invoice 7", by_payer=True),
        Shown(1_000, 2, 30, bob.address, "invoice 7", by_payer=False),
    ]


def test_it_does_not_give_away_the_seed_of_the_change(paid, ann):
    seed = boxes.open_stub(ann.key.viewing, paid).seed
    assert disclose(ann.key.viewing, 1, paid).secret != seed


def test_it_holds_for_no_other_payee_secret_or_entry(log, paid, ann, bob, eve):
    again = log.entries[ann.pay(bob, 30, token=2, memo="invoice 7")]
    for true in (disclose(one.key.viewing, 1, paid) for one in (ann, bob)):
        lies = [
            (replace(true, payee=eve.address), paid),
            (replace(true, payee=PrivateAddress(bob.address.owner, eve.address.box_key)), paid),
            (replace(true, payee=PrivateAddress(b"\xff" * 32, bob.address.box_key)), paid),
            (replace(true, secret=b"s" * 32), paid),
            (replace(true, by_payer=not true.by_payer), paid),
            (true, again),
            (true, log.entries[0]),
        ]
        for disclosure, entry in lies:
            with pytest.raises(FalseDisclosure):
                disclosure.check(entry)


def test_a_payer_cannot_show_a_payment_that_the_payee_cannot_find(paid, ann, bob):
    lost = replace(paid, box=b"k" * 32 + paid.box[32:])
    with pytest.raises(FalseDisclosure):
        disclose(ann.key.viewing, 1, paid).check(lost)
    with pytest.raises(NothingToShow):
        disclose(bob.key.viewing, 1, lost)


def test_only_ones_own_payments_can_be_shown(log, paid, ann, eve):
    withdrawn = log.entries[ann.withdraw(5, token=2)]
    for one, entry in ((eve, paid), (ann, log.entries[0]), (ann, withdrawn)):
        with pytest.raises(NothingToShow):
            disclose(one.key.viewing, 0, entry)
