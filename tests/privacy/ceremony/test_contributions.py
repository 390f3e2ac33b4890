"""A contribution counts only with its own signature, and with knowledge of each factor."""

import pytest
from msgspec.structs import replace

from outcry.primitives.bn254.curve import G1
from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.privacy.ceremony.contributions import Chain, Contribution
from outcry.privacy.ceremony.faults import ContributionWrong
from tests.privacy.ceremony.tiny import ALICE, BOB, EVE

START = Chain.starting(bytes(32), secrets=2)
CHAIN = START.after(START.contribution(ALICE, [3, 3]))
BOBS = CHAIN.contribution(BOB, [5, 7])


def signed(key, factors, chain=CHAIN):
    return Contribution(key.address, tuple(factors), key.sign(chain._signed(factors)))


def test_marks_are_the_products_of_all_factors_and_receipts_stay():
    chain = CHAIN.after(BOBS)
    assert b"".join(chain.marks) == G1.multiples(G1.generator, [15, 21])
    assert chain.receipts == {ALICE.address: CHAIN.running, BOB.address: chain.running}


def test_nobody_contributes_in_the_name_of_another():
    with pytest.raises(ContributionWrong, match="not signed"):
        CHAIN.after(replace(signed(EVE, BOBS.factors), account=BOB.address))


def test_nobody_counts_twice_in_a_round():
    with pytest.raises(ContributionWrong, match="second one"):
        CHAIN.after(CHAIN.contribution(ALICE, [5, 7]))


def test_a_proof_fits_no_other_account_secret_or_ceremony():
    elsewhere = CHAIN._replace(running=bytes(32))
    for chain, contribution in (
        (CHAIN, signed(EVE, BOBS.factors)),
        (CHAIN, signed(BOB, BOBS.factors[::-1])),
        (elsewhere, signed(BOB, BOBS.factors, elsewhere)),
    ):
        with pytest.raises(ContributionWrong, match="does not prove"):
            chain.after(contribution)


def test_nobody_replaces_a_secret_by_one_of_their_own():
    afresh = CHAIN._replace(marks=START.marks).contribution(EVE, [5, 7])
    with pytest.raises(ContributionWrong, match="does not prove"):
        CHAIN.after(afresh)


@pytest.mark.parametrize("factor", [0, 1])
def test_a_factor_that_destroys_or_adds_nothing_is_refused(factor):
    with pytest.raises(ContributionWrong, match="does not prove"):
        CHAIN.after(CHAIN.contribution(EVE, [5, factor]))


def test_malformed_factors_are_refused():
    first, last = BOBS.factors
    for factors in (
        [first],
        [first, last, last],
        [first, replace(last, mark=b"\1" * 64)],
        [first, replace(last, commitment=b"\1" * 64)],
        [first, replace(last, response=to_word(from_word(last.response) + ORDER))],
    ):
        with pytest.raises(ContributionWrong, match="does not prove"):
            CHAIN.after(signed(BOB, factors))
