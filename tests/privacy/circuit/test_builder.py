"""Descriptions become rows that say the same, and the kernel solves them."""

import pickle
import random

import pytest

from outcry.primitives.bn254.field import ORDER, unpack_scalars
from outcry.privacy.circuit import Circuit, Compiled, Statement, Untrue, numbered
from outcry.privacy.circuit.witness import solve
from tests.privacy.circuit.reading import hold, loose_wires, rows_in


def describe_cube(circuit):
    x = circuit.secret("x")
    circuit.equal("the cube is that of x", x * x * x, circuit.inputs[0])


CUBE = Statement("cube", 1, describe_cube, lambda _claim, x: {"x": x})


def compiled_guard(guard, inputs, *more):
    circuit = Circuit(inputs)
    getattr(circuit, guard)("it holds", *circuit.inputs, *more)
    return circuit.compile()


def test_a_witness_begins_with_one_and_the_claim():
    assert unpack_scalars(CUBE.witness(CUBE.compile(), [27], 3)) == [1, 27, 3, 9, 27]


def test_a_secret_may_be_below_zero():
    assert CUBE.witness(CUBE.compile(), [ORDER - 27], -3)


def test_a_false_claim_names_its_guard_also_in_another_process():
    with pytest.raises(Untrue, match="cube cannot be proved") as raised:
        CUBE.witness(CUBE.compile(), [28], 3)
    passed_on = pickle.loads(pickle.dumps(raised.value))  # noqa: S301
    assert (passed_on.guards, str(passed_on)) == (("the cube is that of x",), str(raised.value))


def test_stored_rows_are_solved_without_a_description():
    stored = Compiled.decode(CUBE.compile().encode())
    undescribed = Statement("cube", 1, pytest.fail, CUBE.choose)
    assert undescribed.witness(stored, [27], 3) == CUBE.witness(CUBE.compile(), [27], 3)


@pytest.mark.parametrize(
    ("claim", "secrets"),
    [([], {"x": 3}), ([27, 0], {"x": 3}), ([-1], {"x": 3}), ([27], {}), ([27], {"x": 3, "y": 0})],
)
def test_claim_and_secrets_must_have_the_shape_of_the_rows(claim, secrets):
    with pytest.raises(ValueError, match=r"claim must be|missing or unknown"):
        solve(CUBE.compile(), claim, secrets)


def test_sums_and_multiples_cost_no_row():
    circuit = Circuit(2)
    x, y = circuit.inputs
    assert (3 * x + y * 2 - (5 - x) + (y - y) * x).terms == {1: 4, 2: 2, 0: ORDER - 5}
    assert circuit.compile().rows == Circuit(2).compile().rows


@pytest.mark.parametrize("seed", range(20))
def test_any_arithmetic_gives_what_integers_give(seed):
    draw, circuit = random.Random(seed), Circuit(1)
    numbers = [draw.choice([0, 1, ORDER - 1, draw.randrange(ORDER)]) for _ in range(4)]
    pairs = [*zip(circuit.secrets("x", 4), numbers, strict=True), (7, 7), (-1, -1)]
    result, expected = pairs[0]
    for _ in range(30):
        operation = draw.choice([lambda a, b: a + b, lambda a, b: b - a, lambda a, b: a * b])
        other, number = draw.choice(pairs)
        result, expected = operation(result, other), operation(expected, number) % ORDER
        pairs.append((result, expected))
    circuit.equal("it is the result", result, circuit.inputs[0])
    compiled = circuit.compile()
    wires, broken = solve(compiled, [expected], numbered("x", numbers))
    assert not broken
    assert hold(rows_in(compiled), unpack_scalars(wires))
    assert solve(compiled, [(expected + 1) % ORDER], numbered("x", numbers)).broken


@pytest.mark.parametrize(
    ("guard", "claim", "more", "holds"),
    [
        ("equal", [5, 5], [], True),
        ("equal", [5, 6], [], False),
        ("either_zero", [0, 6], [], True),
        ("either_zero", [5, 0], [], True),
        ("either_zero", [5, ORDER - 5], [], False),
        ("nonzero", [ORDER - 1], [], True),
        ("nonzero", [0], [], False),
        ("fits", [0], [63], True),
        ("fits", [2**63 - 1], [63], True),
        ("fits", [2**63], [63], False),
        ("fits", [2**253 - 1], [253], True),
        ("fits", [ORDER - 1], [253], False),
    ],
)
def test_a_guard_holds_if_it_should(guard, claim, more, holds):
    compiled = compiled_guard(guard, len(claim), *more)
    wires, broken = solve(compiled, claim, {})
    assert broken == ([] if holds else ["it holds"])
    assert hold(rows_in(compiled), unpack_scalars(wires)) == holds


@pytest.mark.parametrize("place", range(4))
def test_no_bit_of_a_range_can_stand_for_more(place):
    rows, bits = rows_in(compiled_guard("fits", 1, 4)), [0] * 4
    bits[place] = 16 >> place
    assert hold(rows[:1], [1, 16, *bits])
    assert not hold(rows, [1, 16, *bits])


@pytest.mark.parametrize(
    ("compiled", "rows"),
    [(CUBE.compile(), 2), (compiled_guard("nonzero", 1), 1), (compiled_guard("fits", 1, 3), 4)],
    ids=["product", "inverse", "bits"],
)
def test_a_wire_is_loose_as_soon_as_a_row_is_missing(compiled, rows):
    whole = [row for row in rows_in(compiled) if row[2]][:rows]
    assert not loose_wires(compiled, whole)
    assert all(loose_wires(compiled, whole[:gone] + whole[gone + 1 :]) for gone in range(rows))


def test_a_formula_is_the_same_wherever_it_is_applied():
    source, circuit = Circuit(2), Circuit(2)
    formula = (source.inputs[0] + 1) * source.inputs[1] + source.inputs[0]
    x, result = circuit.inputs
    inner = circuit.apply(formula, [x * x, 3])
    circuit.equal("it is the result", circuit.apply(formula, [inner, x - 1]), result)
    assert not solve(circuit.compile(), [5, (103 + 1) * 4 + 103], {}).broken


@pytest.mark.parametrize(
    "misuse",
    [
        lambda circuit, _x: [circuit.secret("y"), circuit.secret("y")],
        lambda circuit, x: [circuit.nonzero("it holds", x), circuit.equal("it holds", x, 1)],
        lambda _circuit, x: x + Circuit(1).inputs[0],
        lambda circuit, x: circuit.fits("it holds", x, 0),
        lambda circuit, x: circuit.apply(Circuit(2).inputs[0], [x]),
        lambda circuit, x: circuit.apply(Circuit(1).secret("y"), [x]),
    ],
)
def test_a_description_that_could_mislead_is_refused(misuse):
    circuit = Circuit(1)
    with pytest.raises(ValueError):
        misuse(circuit, circuit.inputs[0])


def test_a_description_cannot_branch_on_a_value():
    with pytest.raises(TypeError, match="use a guard"):
        bool(Circuit(1).inputs[0])


def describe_step(start, factor):
    circuit = start.circuit
    bits = circuit.fits("x is small", circuit.secret("x") + 3, 2)
    return circuit.product(7 * start, factor, plus=bits[1]), bits[0] - 5 * start


def test_an_included_part_has_the_rows_of_its_description():
    def chained(step):
        circuit = Circuit(2)
        factor, total = circuit.inputs
        for number in range(3):
            with circuit.named(f"{number}: "):
                total, other = step(total, factor)
                circuit.nonzero("the other is not 0", other * (11 + number))
        return circuit.compile()

    part = describe_step(*Circuit(2).inputs)
    assert chained(lambda *given: given[0].circuit.include(part, given)) == chained(describe_step)


def test_a_part_takes_only_different_single_wires():
    part, circuit = describe_step(*Circuit(2).inputs), Circuit(2)
    x, y = circuit.inputs
    for arguments in ([x], [x, x], [x, 2 * y], [x, x + y], [x, 0 * y + 1]):
        with pytest.raises(ValueError, match="a different wire"):
            circuit.include(part, arguments)
