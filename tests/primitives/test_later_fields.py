"""A field that came later changes no byte, no document and no hash where nobody uses it."""

import msgspec
import pytest

from outcry.exchange.types.genesis import MarketRules
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives import codec, later_fields
from outcry.primitives.codec import Malformed, Record
from outcry.primitives.text import document
from tests.genesis import make_genesis, of_first_release


class First(Record):
    name: str
    size: int = 5


class Step(Record):
    rate: int = 1


class Later(Record):
    """`First`, two releases on."""

    later = 2

    name: str
    size: int = 5
    step: Step = Step()
    notes: list[str] = msgspec.field(default_factory=list)


class Outer(Record):
    items: list[Later]


def test_what_nobody_uses_is_not_there():
    first, later = First("a"), Later("a")
    assert later_fields.encode(later) == codec.encode(first)
    assert document.render(later) == document.render(first)
    assert later_fields.encode(Outer([later])) == codec.encode([[["a", 5]]])


@pytest.mark.parametrize(
    "record", [Later("a", 5, Step(2)), Later("a", 5, Step(), ["b"]), Later("b")]
)
def test_what_somebody_uses_is_read_again(record):
    assert document.parse(Later, document.render(record)) == record
    assert codec.decode(Later, codec.encode(record), bytes_max=100) == record


def test_other_fields_are_still_refused():
    for wrong in ({"name": "a"}, {"name": "a", "size": 5, "colour": 1}):
        with pytest.raises(Malformed):
            document.parse(Later, wrong)


def test_a_genesis_stays_what_it_was_when_its_records_get_a_field(monkeypatch):
    genesis = of_first_release(make_genesis())
    told, name = document.render(genesis), genesis.network_id()
    *first, version = msgspec.msgpack.decode(codec.encode(genesis))
    *first[2], funding_ms, vault_version, pool, pool_fees, prices, budgets = first[2]
    assert (version, funding_ms) == (genesis.version, genesis.exchange.funding_ms)
    assert (vault_version, pool, pool_fees, prices, budgets) == (1, None, None, None, None)
    assert later_fields.encode(genesis) == codec.encode(first)
    # As if the last of the rules had come later than the first release.
    monkeypatch.setattr(MarketRules, "later", 1)
    assert genesis.network_id() != name
    assert "opening_ms" not in document.render(genesis)["exchange"]["markets"][0]["rules"]
    assert document.parse(NetworkGenesis, told) == genesis
    assert document.parse(NetworkGenesis, document.render(genesis)) == genesis
