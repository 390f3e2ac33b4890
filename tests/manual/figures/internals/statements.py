"""Sizes in docs/internals/statements.md."""

from outcry.primitives.notes.tree import DEPTH
from outcry.privacy.statements import STATEMENTS
from tests.privacy.statements.test_frozen import FROZEN

FIGURES = [
    *(f"| {FROZEN[each.name][0]:,} | {each.inputs} |" for each in STATEMENTS),
    f"four children a node and {DEPTH} levels",
]
