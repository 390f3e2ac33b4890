"""What docs/internals/formats.md says of our bytes is what they are."""

import re
import sys
from collections.abc import AsyncIterator, Iterator
from dataclasses import replace
from importlib import import_module
from itertools import chain
from pathlib import Path
from typing import Annotated, Any, get_args, get_origin, get_type_hints

import pytest
import trio

from outcry.chat import Say, sign_message
from outcry.chat.message import admit_message
from outcry.consensus.evidence import Slot
from outcry.exchange.envelope import seal_envelope
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import Lifetime, SelfTrade, Side, Trigger
from outcry.exchange.types.pauses import Pause
from outcry.exchange.types.receipt import Receipt
from outcry.node.execution.batch import decode_batch
from outcry.node.genesis.document import agreement
from outcry.node.sync.snapshots.history import History
from outcry.node.sync.snapshots.signing import SnapshotSignature
from outcry.primitives.codec import Record
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.storage import export_heights
from outcry.storage.snapshots import Manifest
from tests.node.api.api_world import Trader, World, buy, open_world, sell

DOCS = Path(__file__).parents[2] / "docs"
PAGE = (DOCS / "internals" / "formats.md").read_text()
REFERENCE = (DOCS / "reference" / "records.md").read_text()
FENCED = re.findall(r"^```(\w*)\n(.*?)^```$", PAGE + REFERENCE, re.M | re.S)
LISTED = "".join(text for language, text in FENCED if language in {"records", "actions"})
RECORDS = [line.partition("   #")[0] for line in LISTED.splitlines()]
PRINTED = """\
height 1: batch, envelopes: 0
height 1: block of round 1
height 2: batch, envelopes: 2
height 2: block of round 2
height 3: batch, envelopes: 1
  action [1, 0, 2, 105, 20, 1, 1, '']
height 3: block of round 3
height 4: batch, envelopes: 1
  action [1, 0, 1, 105, 5, 1, 1, '']
height 4: block of round 4, the root
"""


@pytest.fixture
async def world(tmp_path: Path) -> AsyncIterator[World]:
    """Two traders have money and keys; then one sells, and the other buys with a sealed order."""
    async with open_world(tmp_path) as made:
        alice, bob = Trader(1), Trader(2)
        await made.fund(alice, bob)
        await made.do(alice, sell(105, 20))
        group = made.node.unsealing.groups.of(made.epoch)
        sender = bob.key, made.network, bob.address, bob.nonce, 10_000
        await made.submit(seal_envelope(*sender, [buy(105, 5)], group))
        await made.block()
        yield made


async def test_the_example_prints_open_and_sealed_actions(tmp_path: Path, world: World) -> None:
    program = DOCS / "internals" / "read_archive.py"
    export_heights(world.node.index, tmp_path / "chain.car", 1, 4)
    done = await trio.run_process([sys.executable, program], cwd=tmp_path, capture_stdout=True)
    assert done.stdout.decode() == PRINTED


async def test_the_tables_have_a_row_for_every_field(world: World) -> None:
    row = world.node.index.newest()
    assert row is not None
    key = SigningKey(bytes(32))
    wire = sign_message(key, world.network, "A", bytes(20), 1, [], Say("hello"))
    stored = [world.node.index.blocks.get(cid) for cid in (row.block, row.batch)]
    paused = replace(decode_batch(stored[1], world.network), pauses=(Pause("action", "Transfer"),))
    stored[1] = paused.encode(world.network)  # only then a batch has all its fields
    stored.append(admit_message(wire, world.network).block)
    stored.append(Manifest(1, None, 5, (cid_of(b"chunk", RAW),)).encode())
    for data in stored:
        assert data is not None
        fields = dagcbor.decode(data, bytes_max=1 << 20)
        (table,) = [part for part in PAGE.split("\n## ") if f"| text | `{fields[0]}` |" in part]
        assert re.findall(r"^\| (\d+) \|", table, re.M) == [str(n + 1) for n in range(len(fields))]


def test_what_has_names_has_these_numbers() -> None:
    (table,) = [text for language, text in FENCED if language == "numbers"]
    for kind, line in zip((Side, Lifetime, SelfTrade, Trigger), table.splitlines(), strict=True):
        told = ", ".join(f"{item.value} {item.name.lower().replace('_', ' ')}" for item in kind)
        assert line == f"{kind.__name__}: {told}"


def test_the_slots_have_these_domains() -> None:
    rows = re.findall(r"^\| (\d) \| `(outcry/[a-z]+/\d)` \|", PAGE, re.M)
    assert rows == [(str(int(slot)), slot.domain) for slot in Slot]


async def test_the_genesis_is_the_parent_of_the_first_block(world: World) -> None:
    genesis = world.node.genesis
    domain, record = dagcbor.decode(genesis.block(), bytes_max=1 << 20)
    assert f'`["{domain}", bytes]`' in PAGE
    first = world.node.index.heights(1, 1, 1)[0]
    data = world.node.index.blocks.get(first.block)
    assert data is not None
    assert dagcbor.links(dagcbor.decode(data, bytes_max=1 << 20)) == [agreement(genesis).cid]
    assert record


def all_records(kind: type[Record] = Record) -> Iterator[type[Record]]:
    for below in kind.__subclasses__():
        yield below
        yield from all_records(below)


def described(kind: type[Record]) -> str:
    """A record as the page lists it."""
    tag = kind.__struct_config__.tag
    name = kind.__name__ if tag is None else f"{tag} {kind.__name__}"
    return f"{name}: {', '.join(kind.__struct_fields__)}".rstrip()


def inside(kind: Any) -> Iterator[type[Record]]:
    """The records in the type of a field."""
    if isinstance(kind, type) and issubclass(kind, Record):
        yield kind
    for part in get_args(kind):
        yield from inside(part)


def test_actions_and_parts_of_the_state_are_those_of_the_code() -> None:
    sys.path.insert(0, str(Path(__file__).parents[2] / "scripts"))
    try:
        script = import_module("formats")
        assert script.reference(PAGE) == REFERENCE, "run scripts/formats.py"
        assert script.state(PAGE) == script.STATE.read_text(), "run scripts/formats.py"
    finally:
        sys.path.pop(0)


def test_the_records_have_these_fields() -> None:
    known = {described(kind): kind for kind in all_records()}
    assert [line for line in RECORDS if line not in known] == []
    fields = [get_type_hints(known[line], include_extras=True).values() for line in RECORDS]
    needed = {described(kind) for hint in chain(FEATURE_OF, *fields) for kind in inside(hint)}
    assert needed - set(RECORDS) == set()


def test_records_that_no_listed_one_holds_are_there() -> None:
    assert {described(kind) for kind in (History, Receipt, SnapshotSignature)} <= set(RECORDS)


def fixed_lengths(kind: type[Record]) -> Iterator[tuple[str, int]]:
    """The fields of a record whose byte strings have one length only."""
    for field, hint in get_type_hints(kind, include_extras=True).items():
        if get_origin(hint) is Annotated and get_args(hint)[0] is bytes:
            bounds = get_args(hint)[1]
            if bounds.min_length and bounds.min_length == bounds.max_length:
                yield field, bounds.min_length


def test_byte_strings_have_these_lengths() -> None:
    (table,) = re.findall(r"^\| bytes \| fields \|\n(.*?)\n\n", REFERENCE, re.M | re.S)
    told = {
        (field, kind, int(length))
        for length, row in re.findall(r"^\| (\d+)[^|]* \| (.*) \|$", table, re.M)
        for field, kind in re.findall(r"`(\w+)`(?: of an? `(\w+)`)?", row)
    }
    known = {described(kind): kind for kind in all_records()}
    found = set()
    for kind in map(known.__getitem__, RECORDS):
        for field, length in fixed_lengths(kind):
            special = field, kind.__name__, length
            found.add(special if special in told else (field, "", length))
    assert found == told
