"""Envelopes at hand: bounded, handed out for a while, and never forgotten too early."""

from hypothesis import example, given
from hypothesis import strategies as st

from outcry.exchange import Admitted, Refused, SealedEnvelope
from outcry.node.orders.mempool.mempool import (
    ENVELOPES_BYTES_MAX,
    EXECUTED_HEIGHTS_MAX,
    EXECUTED_ITEMS_MAX,
    WAITING_HEIGHTS_MAX,
    Mempool,
)
from outcry.node.sync.wire import PACKED_BYTES_MAX, PACKED_ITEMS_MAX, pack
from outcry.primitives.sealing import Sealed

SEALED = [
    Admitted(
        bytes([n]) * 32,
        SealedEnvelope(
            bytes(32),
            bytes([n % 3]) * 20,
            bytes(32),
            n,
            9,
            1,
            Sealed(bytes(32), b"", b"", b""),
            b"",
        ),
    )
    for n in range(6)
]


def hold(mempool, number, height):
    name = number.to_bytes(32, "big")
    assert mempool.add(b"wire%d" % number, Refused(name, "E101"), height)
    return name


def test_an_envelope_is_kept_once():
    mempool = Mempool()
    name = hold(mempool, 1, 0)
    assert not mempool.add(b"wire1", Refused(name, "E101"), 0)
    assert name in mempool
    assert mempool.get(name).wire == b"wire1"


def test_an_executed_envelope_is_handed_out_for_some_heights():
    mempool = Mempool()
    name = hold(mempool, 1, 0)
    assert mempool.executed([name], 10) == [name], "the journal may forget it"
    assert mempool.is_executed(name)
    assert mempool.executed([], 10 + EXECUTED_HEIGHTS_MAX) == []
    assert name in mempool
    assert mempool.executed([], 11 + EXECUTED_HEIGHTS_MAX) == []
    assert name not in mempool


def test_an_envelope_is_known_by_its_bytes_until_it_is_dropped():
    mempool = Mempool()
    mempool.executed([hold(mempool, 1, 0)], 10)
    assert mempool.has_wire(b"wire1")
    assert not mempool.has_wire(b"wire2")
    mempool.executed([], 11 + EXECUTED_HEIGHTS_MAX)
    assert not mempool.has_wire(b"wire1")


def test_an_envelope_that_nobody_orders_expires():
    mempool = Mempool()
    name = hold(mempool, 1, 5)
    assert mempool.executed([], 5 + WAITING_HEIGHTS_MAX) == []
    assert mempool.executed([], 6 + WAITING_HEIGHTS_MAX) == [name]
    assert mempool.statistics().expired == 1


@given(st.lists(st.tuples(st.integers(0, 50), st.booleans()), max_size=60))
def test_bytes_are_those_of_what_is_held(steps):
    mempool, held = Mempool(), {}
    for height, (number, executes) in enumerate(steps):
        name = number.to_bytes(32, "big")
        if executes:
            mempool.executed([name], height)
        elif name not in mempool:
            held[name] = b"wire%d" % number
            hold(mempool, number, height)
    assert mempool.statistics().bytes == sum(map(len, held.values()))
    assert mempool.statistics().envelopes == len(held)


@given(st.lists(st.binary(max_size=3_000), max_size=1_500))
def test_packing_keeps_order_and_bounds(wires):
    groups = pack(wires)
    assert [wire for group in groups for wire in group] == wires
    for group in groups:
        assert 0 < len(group) <= PACKED_ITEMS_MAX
        assert len(group) == 1 or sum(map(len, group)) <= PACKED_BYTES_MAX


def test_executed_envelopes_never_fill_the_room_for_waiting_ones():
    mempool = Mempool()
    names = [hold(mempool, number, 0) for number in range(EXECUTED_ITEMS_MAX + 10)]
    mempool.executed(names, 1)
    assert [name for name in names if name not in mempool] == names[:10]
    assert mempool.statistics().envelopes == EXECUTED_ITEMS_MAX
    assert mempool.statistics().waiting == 0


def test_large_executed_envelopes_do_not_fill_it_either():
    mempool, wire = Mempool(), bytes(9_000)  # an order that is sealed to 64 unequal voters
    names = [number.to_bytes(32) for number in range(ENVELOPES_BYTES_MAX // len(wire) + 1)]
    for name in names:
        mempool.add(wire, Refused(name, "E101"), 0)
    mempool.executed(names, 1)
    assert not mempool.is_full
    assert names[-1] in mempool


@given(st.lists(st.tuples(st.integers(0, 5), st.sampled_from(["add", "execute", "wait"]))))
@example([(1, "add"), (1, "execute"), (0, "wait"), (1, "add"), (0, "wait")])
def test_who_has_how_much_under_way_is_known_at_any_time(steps):
    mempool, height, waiting = Mempool(), 0, {}
    for number, what in steps:
        item = SEALED[number]
        if what == "add" and mempool.add(b"%d" % number, item, height, number % 2):
            waiting[number] = height
        elif what == "execute" and item.id in mempool:
            mempool.executed([item.id], height)
            waiting.pop(number, None)
        elif what == "wait":
            height += WAITING_HEIGHTS_MAX // 2 + 1
            mempool.executed([], height)
            waiting = {n: at for n, at in waiting.items() if at >= height - WAITING_HEIGHTS_MAX}
        for sender in range(2):
            mine = [n for n in waiting if n % 2 == sender]
            assert mempool.pushed_by(sender) == len(mine)
        for account in range(3):
            mine = [n for n in waiting if n % 3 == account]
            assert mempool.sealed_by(bytes([account]) * 20) == len(mine)


def test_an_envelope_that_comes_after_its_block_waits_only_until_that_is_executed():
    late, new, gone = b"l" * 32, b"n" * 32, []
    mempool = Mempool({late: 12}.get)
    mempool.passed = lambda _batch, others: gone.extend(others)
    for name in (late, new):
        mempool.add(name, Refused(name, "E101"), 10)
    mempool.executed([], 11)
    assert (mempool.waiting(9), gone) == ([late, new], [])
    mempool.executed([], 12)
    assert (mempool.waiting(9), gone) == ([new], [late])
    assert mempool.pushed_by(None) == 1
