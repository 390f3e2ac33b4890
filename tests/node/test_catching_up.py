"""A validator that is behind catches up, however few blocks one answer holds."""

from functools import partial
from types import SimpleNamespace

import pytest
import trio

from outcry.consensus import FetchChain, Kind, Timing, decode_block
from outcry.node.sync import requests
from outcry.node.sync.wire import ChainAnswer, ChainWanted
from outcry.p2p.faults import RequestTimeout
from outcry.primitives import codec
from tests.consensus.world import NETWORK, World

QUICK = Timing(block_interval_ms=5, idle_interval_ms=5, round_timeout_ms=40, resend_ms=30)
LATE = 3  # the validator that is behind


def answer_of(wires, above, count):
    blocks = wires[above:-1][:count]
    following = above + len(blocks)
    qc = decode_block(wires[following], NETWORK).qc
    return ChainAnswer(blocks, qc, more=following < len(wires) - 1)


def height_in(payload):
    return codec.decode(ChainWanted, payload, bytes_max=len(payload)).height


def sync_of(world, request, connected, *, is_blocked=False):
    """The late validator's `Sync`, whose peers have their places as ids."""
    replica = world.members[LATE].replica
    peers = [SimpleNamespace(connected=True, validator=at, peer_id=str(at)) for at in connected]
    network = SimpleNamespace(request=request, peers=lambda: peers)
    members = SimpleNamespace(is_member=True, peer_id=str)
    sync = requests.Sync(network, replica, members, None, NETWORK)
    sync.driver = SimpleNamespace(
        post=lambda event: replica.handle(event, world.now), waits_for_execution=is_blocked
    )
    return sync


async def catch_up(world, *answers, first_ms=0, ms=requests.QUIET_MS_MAX, is_blocked=False):
    """Fetch blocks for `ms` from peers that each give `answer(height)`; the heights asked for.

    The request names the first peer, whose answers take `first_ms`.
    """
    replica, asked = world.members[LATE].replica, []

    async def request(peer, _protocol, payload, **_limits):
        asked.append(height_in(payload))
        await trio.sleep(first_ms / 1_000 if peer == "0" else 0)
        return codec.encode(answers[int(peer)](asked[-1]))

    sync = sync_of(world, request, range(len(answers)), is_blocked=is_blocked)
    sync.want_chain(FetchChain(0, replica.height))
    with trio.move_on_after(ms / 1_000):
        await sync.run()
    return asked


def with_journal_ahead():
    """It has agreed on 15 blocks and stored 2, and has heard a certificate of a later block."""
    world = World(4, timing=QUICK, delay_ms=(1, 2))
    world.run_until(lambda: world.height() > 15)
    world.crash(LATE)
    world.run_until(lambda: world.height() > 20)
    del world.members[LATE].stored[2:]
    world.drop = lambda _sender, to, kind: (to, kind) == (LATE, "chain")
    world.start(LATE)
    world.run_until(lambda: world.members[LATE].replica.statistics().high_qc_round > 20)
    assert world.members[LATE].replica.height == 2
    return world


def with_rounds_apart():
    """While it was away, 12 blocks were certified of which no two have consecutive rounds."""
    world = World(4, timing=QUICK, delay_ms=(1, 2))
    world.crash(LATE)
    send = world.send

    def only_after_timeouts(sender, to, kind, payload):
        if kind != Kind.PROPOSAL or decode_block(payload, NETWORK).tc is not None:
            send(sender, to, kind, payload)

    world.send = only_after_timeouts
    world.run_until(lambda: len(world.members[0].replica.tail(0)[0]) >= 12)
    assert world.height() == 0
    world.send = send
    world.run_until(lambda: world.height() > 20)
    world.start(LATE)
    return world


@pytest.mark.parametrize("count", [2, 8])
@pytest.mark.parametrize("behind", [with_journal_ahead, with_rounds_apart])
@pytest.mark.exhaustive
async def test_a_validator_catches_up_by_short_answers(behind, count, autojump_clock):  # noqa: ARG001
    world = behind()
    await catch_up(world, lambda above: answer_of(world.members[0].stored, above, count))
    assert world.members[LATE].replica.height > 16


@pytest.mark.long
async def test_a_peer_that_promises_more_and_repeats_itself_is_given_up(autojump_clock):  # noqa: ARG001
    world = with_rounds_apart()
    asked = await catch_up(world, lambda _above: answer_of(world.members[0].stored, 0, 4))
    assert asked == [0, 4] * requests.CHAIN_MISSES_MAX


async def test_a_peer_without_blocks_does_not_undo_what_the_others_have_sent(autojump_clock):  # noqa: ARG001
    world = with_rounds_apart()
    honest = partial(answer_of, world.members[0].stored, count=2)
    empty = ChainAnswer([], honest(0).high_qc, more=False)
    await catch_up(world, lambda _above: empty, honest, honest, ms=20_000)
    assert world.members[LATE].replica.height > 16


async def test_a_peer_that_sends_few_blocks_slowly_loses_its_turn(autojump_clock):  # noqa: ARG001
    world = with_journal_ahead()
    answer = partial(answer_of, world.members[0].stored, count=2)
    await catch_up(world, answer, answer, answer, first_ms=4_000, ms=20_000)
    assert world.members[LATE].replica.height > 16


async def test_a_slow_peer_goes_on_where_its_last_turn_ended(autojump_clock):  # noqa: ARG001
    world = with_journal_ahead()
    answer = partial(answer_of, world.members[0].stored, count=2)
    await catch_up(world, answer, first_ms=4_000, ms=60_000)
    assert world.members[LATE].replica.height > 16


@pytest.mark.long
async def test_no_further_blocks_are_fetched_while_the_agreement_waits_for_execution(
    autojump_clock,  # noqa: ARG001
):
    world = with_journal_ahead()
    wires = world.members[0].stored
    assert await catch_up(world, lambda above: answer_of(wires, above, 4), is_blocked=True) == [2]


async def test_a_peer_with_new_blocks_is_asked_without_waiting_for_dead_ones(autojump_clock):  # noqa: ARG001
    """A validator has moved. It polls its old connections, and then a new one brings a block."""
    world = with_journal_ahead()
    replica = world.members[LATE].replica

    async def request(peer, _protocol, payload, *, deadline_ms, **_limits):
        if peer != "0":
            await trio.sleep(deadline_ms / 1_000)
            raise RequestTimeout(deadline_ms)
        return codec.encode(answer_of(world.members[0].stored, height_in(payload), 8))

    sync = sync_of(world, request, connected=(1, 2))
    async with trio.open_nursery() as nursery:
        nursery.start_soon(sync.run)
        await trio.sleep(requests.QUIET_MS_MAX / 1_000 + 1)
        assert sync.statistics().chain_requests == 1

        sync.want_chain(FetchChain(0, replica.height))
        await trio.sleep(1)
        nursery.cancel_scope.cancel()

    assert replica.height > 16


@pytest.mark.parametrize("after_ms", [-500, 10], ids=["before an answer", "after an answer"])
async def test_a_poll_that_is_interrupted_keeps_its_progress(after_ms, autojump_clock):  # noqa: ARG001
    """A peer without blocks claims to have some during the honest one's second answer."""
    world = with_rounds_apart()
    stored, asked = world.members[0].stored, []

    async def interrupt():
        await trio.sleep(1 + after_ms / 1_000)
        sync.want_chain(FetchChain(0, 0))

    async def request(peer, _protocol, payload, **_limits):
        if peer == "0":
            return codec.encode(ChainAnswer([], answer_of(stored, 0, 1).high_qc, more=False))
        asked.append(height_in(payload))
        if len(asked) == 2:
            nursery.start_soon(interrupt)
        await trio.sleep(1)
        return codec.encode(answer_of(stored, asked[-1], 2))

    sync = sync_of(world, request, connected=[1])
    async with trio.open_nursery() as nursery:
        nursery.start_soon(sync.run)
        await trio.sleep(60)
        nursery.cancel_scope.cancel()

    assert asked[:4] == [0, 2, 2, 4]
    assert world.members[LATE].replica.height > 16


@pytest.mark.parametrize(("peers", "period_ms"), [((0, 2, 1), 1_000), ((2, 4, 0, 1), 2_450)])
async def test_faulty_peers_cannot_choose_who_is_asked(peers, period_ms, autojump_clock):  # noqa: ARG001
    """Peers 0 and 1 answer without blocks, and peer 0 regularly claims to have some.

    With these periods, a rotation would never get an answer from an honest peer.
    """
    world = with_rounds_apart()
    stored, replica = world.members[0].stored, world.members[LATE].replica

    async def request(peer, _protocol, payload, **_limits):
        if peer in ("0", "1"):
            await trio.sleep(0.01)
            return codec.encode(ChainAnswer([], answer_of(stored, 0, 1).high_qc, more=False))
        await trio.sleep(0.5)
        return codec.encode(answer_of(stored, height_in(payload), len(stored)))

    sync = sync_of(world, request, peers)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(sync.run)
        while replica.height == 0 and trio.current_time() < 300:
            sync.want_chain(FetchChain(0, 0))
            await trio.sleep(period_ms / 1_000)
        nursery.cancel_scope.cancel()

    assert replica.height > 16


async def test_strangers_are_not_asked_while_a_validator_delivers(autojump_clock):  # noqa: ARG001
    """The only connected validator needs several turns."""
    world = with_journal_ahead()
    asked = set()

    async def request(peer, _protocol, payload, **_limits):
        asked.add(peer)
        await trio.sleep(2)
        return codec.encode(answer_of(world.members[0].stored, height_in(payload), 2))

    sync = sync_of(world, request, connected=(0, None))
    sync.want_chain(FetchChain(0, 0))
    with trio.move_on_after(60):
        await sync.run()

    assert world.members[LATE].replica.height > 16
    assert asked == {"0"}
