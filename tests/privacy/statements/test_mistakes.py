"""Mistakes that other systems of proofs have made are not ours."""

from functools import cache

import pytest

from outcry.primitives import groth16
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.tree import LEAVES_MAX
from outcry.privacy.circuit import Circuit, gadgets
from outcry.privacy.statements import ASSOCIATION, STATEMENTS, TRANSACTION
from tests.privacy.circuit.reading import hold, loose_wires, rows_in, rows_of
from tests.privacy.proving import prove
from tests.privacy.statements import lies
from tests.privacy.statements.scenes import MOST, TRUE, association, liquidation, loan, payment
from tests.seeding.entropy import seeded

LARGEST_PRICE = 2**64 - 1


@cache
@seeded("proved")
def proved(name):
    """The verifying key, a real proof, and its claim."""
    scene = TRUE[name]()
    proof = prove(scene.statement, scene.claim, scene.secrets)
    return getattr(development_keys(), name), proof, scene.claim


def holds_with_another(wire, scene):
    wires = scene.wires()
    wires[wire] += 1
    return hold(rows_of(scene.statement), wires)


def test_a_hash_is_not_merely_assigned():
    circuit = Circuit(2)
    (output,) = gadgets.poseidon(*circuit.inputs).terms
    compiled = circuit.compile()
    rows = rows_in(compiled)
    assert not loose_wires(compiled, rows)
    assert output in loose_wires(compiled, [row for row in rows if output not in row[2]])


def test_a_value_that_is_used_twice_is_one_wire_and_no_copy():
    scene = payment()
    assert not holds_with_another(TRANSACTION.compile().secrets["reading"], scene)
    assert not holds_with_another(1 + scene.claim._fields.index("token"), scene)


def test_an_inverse_is_constrained():
    guard = next(each for each in ASSOCIATION.compile().guards if "given up" in each.name)
    (inverse,) = rows_of(ASSOCIATION)[guard.start][1]
    assert not holds_with_another(inverse, association())


@pytest.mark.parametrize("beyond", [LEAVES_MAX, 3 * LEAVES_MAX, 1 << 252])
def test_a_place_longer_than_the_path_gives_no_second_nullifier(beyond):
    lie = lies.choosing_more(payment, {"leaf 0 place": beyond})()
    assert lie.claim.nullifier_0 != payment().claim.nullifier_0
    assert lie.broken() == ["the place of leaf 0 is one of the tree"]


def test_a_nullifier_plus_the_order_is_refused():
    key, proof, claim = proved("transaction")
    beyond = claim._replace(nullifier_0=claim.nullifier_0 + ORDER)
    assert groth16.verify(key, proof, claim)
    assert not groth16.verify(key, proof, beyond)


@pytest.mark.parametrize("units", [-1, MOST + 1, ORDER // 2])
def test_a_new_note_has_bounds(units):
    lie = payment().choosing({"new note 0 units": units, "new note 1 units": 1290 - units})
    assert "new note 0 holds an amount" in lie.broken()


def test_a_remainder_has_bounds():
    assert lies.another_remainder(0).broken()


@pytest.mark.parametrize("statement", STATEMENTS, ids=lambda each: each.name)
def test_no_comparison_gives_a_result_that_could_be_left_unused(statement):
    """Bits are made by guards alone, and each guard has its lie."""
    compiled = statement.compile()
    guarded = {row for guard in compiled.guards for row in range(guard.start, guard.stop)}
    assert {row for row, (a, b, c) in enumerate(rows_of(statement)) if a == b == c} <= guarded


def test_no_product_wraps_at_the_largest_amounts_and_prices():
    largest = {"limit": LARGEST_PRICE, "prices": [LARGEST_PRICE] * 4}
    assert not loan(-1, held=(MOST,) * 4, **largest).broken()
    assert loan(-1, held=(1, 0, 0, 0), **largest).broken() == ["the debt is covered"]
    for factor in (1, LARGEST_PRICE):
        for pledges in ((MOST - 1, 0, 0, 0), (1, 0, 0, 0)):
            assert not liquidation(MOST, pledges, factor=factor, **largest).broken()
    healthy = liquidation(MOST, (MOST,) * 4, factor=LARGEST_PRICE, **largest)
    assert healthy.broken() == ["the debt is not covered"]


def test_no_number_can_be_written_in_bits_in_two_ways():
    circuit = Circuit(1)
    assert 2**253 < ORDER < 2**254
    with pytest.raises(ValueError, match="1 to 253 bits"):
        circuit.fits("it is a scalar", circuit.inputs[0], 254)


def test_a_leaf_is_tied_to_its_place():
    lie = lies.choosing_more(payment, {"leaf 0 place": 1})()
    assert lie.broken() == ["spent note 0 is in the tree"]


def test_a_note_has_one_nullifier_whatever_the_prover_chooses():
    true = payment()
    for name in (name for name in true.chosen if " level " not in name):
        other = true.choosing({name: true.chosen[name] + 1})
        assert other.claim.nullifier_0 == true.claim.nullifier_0 or other.broken(), name


@pytest.mark.parametrize("steps", [-1, 1, 1000])
def test_a_proportion_is_right_to_its_last_bit(steps):
    assert lies.a_part_off_by(steps).broken()


@pytest.mark.parametrize("name", TRUE)
def test_no_public_input_can_be_changed_after_proving(name):
    key, proof, claim = proved(name)
    assert groth16.verify(key, proof, claim)
    for field, scalar in claim._asdict().items():
        assert not groth16.verify(key, proof, claim._replace(**{field: scalar + 1})), field


def test_a_key_whose_gamma_is_its_delta_is_refused():
    key = development_keys().transaction
    groth16.check_key(key, TRANSACTION.inputs)
    with pytest.raises(ValueError):
        groth16.check_key(key[:320] + key[192:320] + key[448:], TRANSACTION.inputs)
