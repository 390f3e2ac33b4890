"""What does not fit in a document is named as people wrote it, with what may stand there."""

from enum import Enum
from typing import Annotated, Literal

import msgspec
import pytest

from outcry.primitives.text.mismatch import mismatch, request_mismatch

TOML = """\
name = "x"

[[tokens]]
symbol = "A"

[[tokens]]
symbol = "B"
decimals = 12
"""


class Colour(Enum):
    RED = 1


class Token(msgspec.Struct, array_like=True):
    symbol: Annotated[str, msgspec.Meta(pattern="^[A-Z]$", description="a capital")]
    decimals: Annotated[int, msgspec.Meta(ge=0, le=9)] = 0


class Plan(msgspec.Struct, forbid_unknown_fields=True):
    name: str
    tokens: list[Token] = []
    role: Literal["validator", "gateway"] | None = None
    colour: Colour = Colour.RED
    loud: bool = False
    power: Annotated[int, msgspec.Meta(ge=1)] = 1
    odd: Annotated[str, msgspec.Meta(pattern="^x$")] = "x"


def told(document, shape=Plan):
    with pytest.raises(msgspec.ValidationError) as caught:
        msgspec.convert(document, shape)
    return mismatch(caught.value, shape)


@pytest.mark.parametrize(
    ("change", "sentence"),
    [
        ({"tokens": [["A"], ["B", 12]]}, "tokens[1].decimals has to be a whole number, 0 to 9"),
        ({"tokens": [["a"]]}, "tokens[0].symbol has to be a capital"),
        ({"tokens": 5}, "tokens has to be a list, as [...]"),
        ({"role": "king"}, 'role has to be "gateway" or "validator"'),
        ({"colour": "green"}, 'colour has to be "red"'),
        ({"loud": "yes"}, "loud has to be true or false"),
        ({"power": 0}, "power has to be a whole number, 1 or more"),
        ({"name": 5}, "name has to be a text in quotes"),
        ({"odd": "y"}, "odd has to be written otherwise"),
        ({"Role": "x"}, "unknown field `Role`; write role, or install the newest Outcry"),
    ],
)
def test_a_place_has_a_name_and_what_may_stand_there(change, sentence):
    assert told({"name": "x"} | change).sentence.startswith(sentence)


def test_what_is_missing_is_named():
    assert told({}).sentence == "name is missing; write it there"


def test_the_line_of_a_toml_text_is_found():
    found = told({"name": "x", "tokens": [["A"], ["B", 12]]})
    assert found.at(TOML) == "line 8: "
    assert told({}).at(TOML) == ""


@pytest.mark.parametrize("given", [None, [], {"id": 1}])
def test_a_request_in_the_form_of_a_list_is_not_called_an_object(given):
    shape = msgspec.defstruct("Request", ["id", "envelopes"], array_like=True)
    with pytest.raises(msgspec.ValidationError) as caught:
        msgspec.msgpack.decode(msgspec.msgpack.encode(given), type=shape)
    assert request_mismatch(caught.value, shape) == "it has to be a list, as [id, envelopes]"
