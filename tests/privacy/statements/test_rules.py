"""What the statements let pass, at the edges of their rules."""

import random
from dataclasses import replace
from fractions import Fraction
from math import ceil

import pytest

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes import formulas
from outcry.primitives.notes.claims import TransactionClaim
from outcry.primitives.notes.tree import DEPTH, LEAVES_MAX
from outcry.privacy.circuit import Untrue
from outcry.privacy.statements import OPENING, TRANSACTION, OpeningSecrets, opening_claim, seizure
from tests.privacy.statements.scenes import (
    CLEAN,
    FACTOR,
    MOST,
    ONE,
    PRICES,
    READING,
    SPENDING,
    TAINTED,
    WORTH,
    Z_RANDOMNESS,
    liquidation,
    loan,
    opening,
    payment,
    position,
)

ALLOWED = {
    "a payment of two notes": payment,
    "a payment of one note": lambda: payment(spent=(900,), made=(1, 889)),
    "a withdrawal of all": lambda: payment(made=(0, 0), out=1300),
    "the largest notes": lambda: payment(spent=(MOST, MOST), made=(MOST, 0), out=MOST),
    "keeping the origin": lambda: payment(kept=(CLEAN, 0, CLEAN)),
    "keeping it beside an empty note": lambda: payment((900,), (890, 0), kept=(CLEAN,) * 3),
    "merging two origins into none": lambda: payment(origins=(CLEAN, TAINTED)),
    "a pledge": lambda: loan(pledged=890, gains=1, limit=0),
    "a pledge of any origin where there is none": lambda: loan(5, origins=(TAINTED, 0)),
    "all that the pledges cover": lambda: loan(debt=WORTH - 100, slot=None),
    "taking out a whole pledge": lambda: loan(pledged=-500),
    "repaying all": lambda: loan(debt=-100, gains=1, limit=0),
    "a weak position that gains": lambda: loan(1, held=(0,) * 4, gains=1, limit=0),
    "a liquidation just beyond the limit": lambda: liquidation(WORTH * 80 // 100 + 1),
    "a liquidation that takes all": lambda: liquidation(2 * WORTH),
    "a liquidation of a debt without pledges": lambda: liquidation(1, pledges=(0,) * 4),
    "an opening by the owner": opening,
    "an opening by a watcher": lambda: opening(None),
}


@pytest.mark.parametrize("what", ALLOWED)
def test_the_rules_allow(what):
    scene = ALLOWED[what]()
    assert scene.statement.witness(scene.statement.compile(), scene.claim, scene.secrets)


def test_a_wallet_that_miscounts_is_told_so():
    scene = payment(out=11)
    with pytest.raises(Untrue, match="it is false that the units add up"):
        TRANSACTION.witness(TRANSACTION.compile(), scene.claim, scene.secrets)


def test_secrets_that_spend_are_never_printed():
    told = repr([loan(5).secrets, opening().secrets, liquidation().secrets])
    hidden = SPENDING, READING, Z_RANDOMNESS, position()[0].secret
    assert not any(str(secret) in told for secret in hidden)


def test_a_payment_claims_what_the_exchange_assumes_of_loans():
    assert payment().claim[12:] == tuple(TransactionClaim._field_defaults.values())


def test_a_viewing_key_spends_nothing():
    lie = payment().choosing({"spending": formulas.authority_of(SPENDING)})
    assert lie.broken() == ["spent note 0 is in the tree", "spent note 1 is in the tree"]


def test_an_empty_note_lends_its_origin_to_nothing():
    lie = payment((900, 0), (890, 0), origins=(TAINTED, CLEAN), kept=(CLEAN, 0, 0))
    assert lie.broken() == ["spent note 0 has the kept origin"]


def test_a_position_takes_in_nothing_of_another_origin():
    for scene in (loan(800, origins=(TAINTED, CLEAN)), loan(debt=-50, origins=(TAINTED, CLEAN))):
        for kept in (0, CLEAN, TAINTED):
            assert scene.choosing({"kept origin": kept}).broken()


def test_an_unused_position_never_has_the_nullifier_of_a_real_one():
    real = loan(5)
    unused = real.claiming(limit=0).choosing(
        {"position used": 0, "pledged": 0, "new note 0 units": 890}
    )
    assert not unused.broken()
    assert real.claim.position_nullifier not in unused.claim


def test_the_leaf_of_an_unused_position_is_not_its_hash():
    scene = payment()
    hashed = scene.claiming(position=scene.claim.position - 1)
    assert hashed.broken() == ["the new position is the claimed leaf"]


def test_a_new_position_names_the_one_before_so_that_no_leaf_comes_twice():
    claim, secret = loan(5).claim, position()[0].secret
    after = formulas.position_of((505, 600, 700, 800), 100, secret, claim.position_nullifier)
    assert claim.position == after


def test_a_watcher_reads_what_was_pledged():
    claim, secret = loan(pledged=-7).claim, position()[0].secret
    assert (claim.told - poseidon(secret, claim.position_nullifier)) % ORDER == ORDER - 7


def test_a_position_can_lie_at_the_last_place():
    draw = random.Random(1)
    path = [tuple(draw.randrange(ORDER) for _ in range(3)) for _ in range(DEPTH)]
    secrets = OpeningSecrets(replace(position()[0], place=LEAVES_MAX - 1, path=path), None)
    assert OPENING.witness(OPENING.compile(), opening_claim(secrets, context=0), secrets)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(12))
def test_a_liquidation_takes_what_the_formula_says_and_nothing_else(seed):
    draw = random.Random(seed)
    pledges = [draw.getrandbits(draw.choice([1, 20, 56])) for _ in range(4)]
    worth = sum(units * price for units, price in zip(pledges, PRICES, strict=True))
    debt = worth * draw.randrange(81, 110) // 100 // ONE + 1
    scene = liquidation(debt, pledges)
    part = min(ONE, ceil(Fraction(debt * FACTOR * ONE, max(worth, 1))))
    due = seizure(scene.secrets.position, PRICES, FACTOR)
    assert (due.part, due.taken) == (part, [ceil(Fraction(part, ONE) * each) for each in pledges])
    assert not scene.broken()
    for name in ("part", f"taken {seed % 4}"):
        for other in (scene.chosen[name] - 1, scene.chosen[name] + 1):
            assert scene.choosing({name: other}).broken()
