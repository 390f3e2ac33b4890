"""No guard is missing its lie, no wire its row, no secret its consequence."""

from dataclasses import replace

import pytest

from outcry.privacy.circuit.compiled import Step
from outcry.privacy.statements import STATEMENTS
from tests.privacy.circuit.reading import hold, loose_wires, rows_of
from tests.privacy.statements.lies import LIES
from tests.privacy.statements.scenes import TRUE

each_statement = pytest.mark.parametrize("statement", STATEMENTS, ids=lambda each: each.name)


@each_statement
def test_every_guard_has_a_lie(statement):
    assert {guard.name for guard in statement.compile().guards} == LIES[statement.name].keys()


@pytest.mark.parametrize(("name", "guard"), [(name, each) for name in LIES for each in LIES[name]])
def test_a_lie_is_stopped_by_its_guard_and_passes_without_it(name, guard):
    lie = LIES[name][guard]()
    assert lie.broken() == [guard]

    rows, wires = rows_of(lie.statement), lie.wires()
    for each in lie.statement.compile().guards:
        assert hold(rows[each.start : each.stop], wires) == (each.name != guard)


@each_statement
def test_a_row_outside_of_guards_only_computes_or_binds_an_input(statement):
    """So whatever the other guards let pass, passes."""
    compiled = statement.compile()
    guarded = {row for guard in compiled.guards for row in range(guard.start, guard.stop)}
    for row, (_, b, c) in enumerate(rows_of(statement)):
        assert row in guarded or compiled.steps[row] == Step.PRODUCT or b == c == {}


@each_statement
def test_the_kernel_s_witness_holds_in_plain_arithmetic(statement):
    assert hold(rows_of(statement), TRUE[statement.name]().wires())


@each_statement
def test_every_wire_follows_from_claim_and_secrets(statement):
    assert not loose_wires(statement.compile(), rows_of(statement))


@each_statement
def test_no_secret_can_be_another_for_the_same_claim(statement):
    true = TRUE[statement.name]()
    for name, chosen in true.chosen.items():
        if " level " not in name or " level 9 " in name:  # all levels are described alike
            assert replace(true, chosen=true.chosen | {name: chosen + 1}).broken(), name
