"""The queue of pieces with scripted workers and real proofs, on a virtual clock."""

from functools import cache, partial

import msgspec
import pytest
import trio

from outcry.features.states.lib.faults import ProversStalled
from outcry.features.states.lib.keys import load_key
from outcry.features.states.lib.provers import Provers, _pool, _worker, check_piece
from outcry.features.states.lib.provers._requests import DONE, LoadKey, ProvePiece
from outcry.features.states.types.keys import development_state_keys
from outcry.primitives.runtime.calls import WorkerFailed
from outcry.privacy.circuit import Untrue
from tests.features.states.lib.pieces import fills
from tests.seeding.entropy import seeded

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-statements")]

KEYS = development_state_keys(1)
LOAD = msgspec.json.encode(LoadKey(KEYS.small))


@cache
@seeded("proofs")
def proofs():
    """The proofs of two pieces, by their requests."""
    load_key(KEYS.small)
    _worker.answer(LOAD)
    requests = map(msgspec.json.encode, map(partial(ProvePiece, KEYS.small), *fills(2)))
    return {request: _worker.answer(request) for request in requests}


async def honest(request):
    await trio.sleep(1)
    return proofs().get(request, b"untrue")


async def dies(_request):
    raise WorkerFailed("its process has ended")


async def hangs(_request):
    await trio.sleep_forever()


async def swaps(request):
    return next(proof for other, proof in proofs().items() if other != request)


async def denies(_request):
    return b"untrue"


@pytest.fixture
def provers_with(nursery, monkeypatch):
    async def without_thread(work, *arguments):  # the clock would jump while a thread works
        return work(*arguments)

    async def loaded(worker, request):
        return DONE if request == LOAD else await worker(request)

    def start(*workers):
        provers = Provers(KEYS)
        for worker in workers:
            run = partial(provers.use, partial(loaded, worker))
            nursery.start_soon(provers.supervise, worker.__name__, run)
        return provers

    monkeypatch.setattr(trio.to_thread, "run_sync", without_thread)
    return start


@pytest.mark.parametrize("bad", [dies, hangs, swaps, denies])
async def test_another_worker_proves_the_piece_if_one(bad, provers_with, autojump_clock):
    provers, steps = provers_with(bad, honest), []
    assert await provers.prove(*fills(2), lambda *step: steps.append(step)) == [*proofs().values()]
    assert steps == [(1, 2), (2, 2)]
    assert provers.statistics() == (1, 0, 2, 1)
    assert autojump_clock.current_time() == (64 if bad is hangs else 2)


async def test_an_untrue_piece_is_tried_once_and_costs_no_worker(provers_with, autojump_clock):
    provers, (claims, pieces) = provers_with(honest), fills(2)
    with pytest.raises(Untrue, match="slot 0: the order has not expired"):
        await provers.prove(claims[:1], [pieces[0]._replace(time_s=pieces[0].time_s + 1)])
    assert (autojump_clock.current_time(), provers.statistics()) == (1, (1, 0, 0, 0))


async def test_without_an_honest_worker_the_call_ends_after_few_tries(provers_with, autojump_clock):
    provers = provers_with(denies)
    with pytest.raises(ProversStalled, match="no valid proof"):
        await provers.prove(*fills(2))
    assert (autojump_clock.current_time(), provers.statistics()) == (
        _pool.STALLED_S_MAX,
        (0, 0, 0, 7),
    )


async def test_a_long_queue_is_no_stall(provers_with, autojump_clock, monkeypatch):
    monkeypatch.setattr(_pool, "STALLED_S_MAX", 1.5)
    provers = provers_with(honest)
    async with trio.open_nursery() as calls:
        for _ in range(3):
            calls.start_soon(provers.prove, *fills(2))
    assert autojump_clock.current_time() == 6


async def test_the_waiting_pieces_of_a_cancelled_call_are_dropped(provers_with, autojump_clock):
    provers = provers_with(honest)
    with trio.move_on_after(0.5):
        await provers.prove(*fills(2))
    assert await provers.prove(*fills(2)) == [*proofs().values()]
    assert autojump_clock.current_time() == 3


def test_a_piece_is_checked_against_its_claim_without_a_key():
    claims, pieces = fills(2)
    check_piece(claims[0], pieces[0])
    with pytest.raises(Untrue, match="the words are the published ones"):
        check_piece(claims[0], pieces[1])
