"""What people paste goes out in a form that every node takes."""

import pytest

from outcry.chat.bodies import Edit, Hide, React, Say, Typing, as_sent, check_body
from outcry.primitives.ipfs.cid import DAG_CBOR, cid_of

TARGET = cid_of(b"a", DAG_CBOR)
TABLE = "BTC\t1\r\nstETH\t2"
ALIGNED = "BTC     1\nstETH   2"


@pytest.mark.parametrize(
    ("pasted", "sent"),
    [
        (Say(TABLE, TARGET), Say(ALIGNED, TARGET)),
        (Edit(TARGET, TABLE), Edit(TARGET, ALIGNED)),
        (Hide(TARGET, True, "a\x00\x0cb"), Hide(TARGET, True, "a\nb")),
        (React(TARGET, "👋"), React(TARGET, "👋")),
        (Typing(), Typing()),
    ],
)
def test_every_node_takes_a_body_that_is_sent(pasted, sent):
    assert as_sent(pasted) == sent
    check_body(as_sent(pasted))
