"""Which calls share an envelope, when it leaves, and what each caller gets."""
# ruff: noqa: ARG001  # pytest-trio finds a clock only among the arguments

import math
from contextlib import asynccontextmanager

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

import outcry
from outcry import Cancel, Fence, Iceberg, Place, PlaceUntil, Replace, Submission, Together
from outcry.client.background import shielded_beside
from outcry.client.envelopes import joining
from outcry.client.envelopes.joiner import WAIT_S_MAX, Joiner
from outcry.client.envelopes.joining import JOIN_S, JOINABLE, Call, JoinQueue
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.sealing import PLAIN_BYTES_MAX

MODE = outcry.SelfTrade.CANCEL_RESTING


def bid(price=1, client_id=""):
    return Place(0, outcry.Side.BUY, price, price, outcry.Lifetime.GTC, MODE, client_id)


def call(*actions, account=b"a", lifetime=100, at=0):
    return Call(account, actions or [bid()], lifetime, at)


def envelopes(*calls):
    """The numbers of the calls in each envelope."""
    queue, found = JoinQueue(), []
    for one in calls:
        queue.add(one)
    while queue.waiting():
        found.append([calls.index(one) for one in queue.take(0)])
    return found


def test_no_joinable_action_can_have_an_envelope_refused_that_another_would_not():
    needs = {(kind.scope, kind.is_slow, kind.fits_seal) for kind in JOINABLE}
    assert needs == {(outcry.Scope.TRADE, False, True)}


@pytest.mark.parametrize(
    "other",
    [
        call(Together(), bid()),
        call(outcry.Transfer(0, 1, 1), account=b"b"),
        call(lifetime=5),
        call(*64 * [bid()]),
        call(Replace(0, 7, 1, 1, False, MODE)),
    ],
)
def test_a_call_that_cannot_join_is_not_overtaken(other):
    assert envelopes(call(), call(), other, call()) == [[0, 1], [2], [3]]


def test_each_account_has_its_own_envelope():
    assert envelopes(call(), call(account=b"b"), call()) == [[0, 2], [1]]


def test_joined_actions_fit_a_seal():
    large = Iceberg(PlaceUntil(bid(2**40, 36 * "x"), 2**40), 2**40)
    first, _ = envelopes(*(call(large) for _ in range(64)))
    assert len(codec.encode(len(first) * [large])) <= PLAIN_BYTES_MAX


def test_only_calls_that_overlap_wait_for_the_interval():
    queue = JoinQueue()
    for now_s in (1, 1.001):
        queue.answered()
        queue.add(call(at=now_s))
        assert queue.due_s() <= now_s
        queue.take(now_s)
    queue.add(call(at=1.002))
    assert queue.due_s() == math.inf
    queue.answered()
    assert queue.due_s() == 1.001 + JOIN_S
    queue.add(call(*63 * [bid()], at=1.003))
    assert queue.due_s() <= 1.003


def test_the_queue_is_bounded(monkeypatch):
    monkeypatch.setattr(joining, "WAITING_CALLS_MAX", 1)
    with pytest.raises(outcry.NotSent):
        envelopes(call(), call())


class Program:
    """Calls a joiner. Each envelope takes `delay_s`, and those with orders fail with `error`."""

    def __init__(self, delay_s, error):
        self.joiner = Joiner(JOIN_S, lambda action: isinstance(action, Place))
        self.delay_s, self.error = delay_s, error
        self.sent, self.results = [], {}

    async def send(self, actions, _lifetime, refused):
        await trio.sleep(self.delay_s)
        self.instead_of = refused
        if self.error and Place in map(type, actions):
            raise self.error
        self.sent.append(list(actions))
        return Submission(bytes(32), 9, None)

    async def call(self, action, patience_s):
        with trio.move_on_after(patience_s):
            try:
                self.results[action] = await self.joiner.submit(b"a", [action], 9, self.send)
            except RemoteFault as fault:
                self.results[action] = fault

    async def start(self, *actions, patience_s=math.inf):
        for action in actions:
            self.nursery.start_soon(self.call, action, patience_s)
            await wait_all_tasks_blocked()


@asynccontextmanager
async def under_way(delay_s=1, error=None):
    """A program whose first envelope is under way."""
    program = Program(delay_s, error)
    async with shielded_beside(program.joiner.run), trio.open_nursery() as program.nursery:
        await program.start(Cancel(0, 0))
        yield program


async def test_a_cancelled_call_is_withdrawn_unless_it_is_under_way(autojump_clock):
    async with under_way() as program:
        await program.start(bid(1), patience_s=0.5)
        await program.start(bid(2), patience_s=1.5)
        await program.start(bid(3))
    assert program.sent[1:] == [[bid(2), bid(3)]]
    assert program.results[bid(3)].positions == range(1, 2)


async def test_a_malformed_call_fails_alone(autojump_clock):
    async with under_way() as program:
        await program.start(bid(-1), bid())
    assert (program.results[bid(-1)].code, program.sent[1:]) == ("E101", [[bid()]])


async def test_a_cancel_goes_on_if_the_order_beside_it_has_no_bond(autojump_clock):
    refused = outcry.RefusedByNode("E237", "")
    refused.envelope = b"both"
    async with under_way(error=refused) as program:
        await program.start(bid(), Cancel(0, 1))
    assert program.instead_of == b"both"  # so it has that nonce, in case the refusal was false
    assert program.results[bid()].code == "E237"
    assert program.results[Cancel(0, 1)].positions == range(1)


async def test_an_unknown_outcome_names_the_part_of_each_caller(autojump_clock):
    async with under_way(error=outcry.OutcomeUnknown(bytes(32), "")) as program:
        await program.start(bid(1), bid(2))
    assert [program.results[bid(price)].sent.first for price in (1, 2)] == [0, 1]


async def test_a_fence_drops_the_orders_that_wait(autojump_clock):
    async with under_way() as program:
        await program.start(bid(1), Fence(), bid(2))
    assert (program.results[bid(1)].code, program.sent[1:]) == ("E866", [[Fence()], [bid(2)]])


async def test_a_stale_order_is_not_sent(autojump_clock):
    async with under_way(delay_s=WAIT_S_MAX + 1) as program:
        await program.start(bid())
    assert (program.results[bid()].code, program.sent[1:]) == ("E866", [])


async def test_a_cancelled_program_can_clean_up_until_it_disconnects(autojump_clock):
    with trio.CancelScope() as scope:
        async with under_way() as program:
            scope.cancel()
            with trio.CancelScope(shield=True):
                await program.call(Cancel(0, 1), 5)
    await program.call(bid(), 5)
    assert (program.results[bid()].code, program.sent[1:]) == ("E866", [[Cancel(0, 1)]])


@pytest.mark.parametrize("cancel", [Cancel(0, 1), outcry.CancelAfter(5_000), Fence()])
async def test_a_cancel_is_sent_however_long_it_has_waited(autojump_clock, cancel):
    async with under_way(delay_s=WAIT_S_MAX + 1) as program:
        await program.start(cancel)
    assert program.sent[1:] == [[cancel]]


async def test_a_fence_drops_no_cancel_which_may_be_of_another_subaccount(autojump_clock):
    async with under_way() as program:
        await program.start(Cancel(0, 1), Fence())
    assert program.sent[1:] == [[Cancel(0, 1)], [Fence()]]


def test_orders_leave_room_for_cancels(monkeypatch):
    monkeypatch.setattr(joining, "WAITING_CALLS_MAX", 1)
    assert envelopes(call(), call(Cancel(0, 1))) == [[0, 1]]
    with pytest.raises(outcry.NotSent):
        envelopes(call(), call(Cancel(0, 1)), call(Cancel(0, 2)))
