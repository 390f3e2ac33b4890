"""Keys and vaults of running networks are made for these very rows.

If this fails, no proof of this program holds on any of them: undo the change. Other rows are a new
statement, with a new ceremony and a new vault.
"""

import pytest

from outcry.primitives.notes.keys import VerifyingKeys
from outcry.privacy.statements import STATEMENTS

FROZEN = {
    "transaction": (15_236, "b7212b25a63f745fc837fb9af74ee45be0beccf94075e521cc45bed0f115805b"),
    "liquidation": (7_199, "5acdedf01a4e69139034f4fc1cbb95164ef2f7cbd0f1a502d08f91dfaad90608"),
    "opening": (6_146, "24516c865220115b0589bebc1503cdfb5bde9977c247c11034139fbe444661de"),
    "association": (3_268, "ed5f4f73c370ebae4731934cabe8be1ddcf194fa8ce965c76eefda7f163217b1"),
}


@pytest.mark.parametrize("statement", STATEMENTS, ids=lambda each: each.name)
def test_the_rows_are_those_that_keys_are_made_for(statement):
    compiled = statement.compile()
    assert (compiled.rows, compiled.digest().hex()) == FROZEN[statement.name]


def test_the_statements_stand_in_the_order_of_their_keys():
    assert tuple(each.name for each in STATEMENTS) == VerifyingKeys.__struct_fields__[2:]
