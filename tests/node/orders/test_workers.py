"""Workers are real processes that save a node time, and change none of its answers."""

from contextlib import asynccontextmanager

import msgspec
import psutil
import pytest
import trio
from structlog.testing import capture_logs

from outcry.exchange.envelope import SealedEnvelope, seal_envelope
from outcry.exchange.types.actions import CancelAll
from outcry.exchange.types.receipt import Receipt
from outcry.features.notes.service.proofs import PROOFS
from outcry.node import worker_pool
from outcry.node.orders.admission.worker import Setup
from outcry.node.orders.admission.workers import ADMISSION, TURN_ITEMS_MAX, open_workers
from outcry.node.passphrase import PASSPHRASE_VARIABLE
from outcry.node.worker_pool import ANSWER_S_MAX
from outcry.primitives import codec
from outcry.primitives.runtime.calls import framed
from outcry.primitives.runtime.children import module_command
from tests.children import children_running
from tests.node.api.api_world import Trader, open_world
from tests.sizes import sized
from tests.waiting import WAIT_S, until

pytestmark = pytest.mark.process

EVE = Trader(41)
OF_ANOTHER_RELEASE = framed(Setup(0, 1, bytes(32), b""))


@pytest.fixture(autouse=True)
def _slow_workers_are_kept(monkeypatch):
    monkeypatch.setattr(worker_pool, "ANSWER_S_MAX", WAIT_S)


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        await made.fund(EVE)
        yield made


@asynccontextmanager
async def working(world, count=1):
    """The node of `world` with workers that have started."""
    node = world.node
    private = node.unsealing._boxes._private
    async with open_workers(count, node.genesis.domain(), private) as started:
        node.intake.screening.workers = started
        await until(lambda: started.running == count)
        yield started


def processes():
    return children_running("outcry.node.orders.admission.worker")


def plain(world):
    return EVE.sign(world.network, CancelAll(None))


def sealed(world, nonce):
    group = world.node.unsealing.groups.of(1)
    return seal_envelope(EVE.key, world.network, EVE.address, nonce, 99, [CancelAll(None)], group)


def with_other_boxes(world, nonce):
    """Signed by its sender, and nobody can open it."""
    envelope = codec.decode(SealedEnvelope, sealed(world, nonce), bytes_max=1 << 16)
    wrong = msgspec.structs.replace(envelope.sealed, boxes=bytes(len(envelope.sealed.boxes)))
    envelope = msgspec.structs.replace(envelope, sealed=wrong)
    return codec.encode(msgspec.structs.replace(envelope, signature=EVE.key.sign(envelope.signed)))


def forged(wire):
    return wire[:-1] + bytes([wire[-1] ^ 1])


def told(answers):
    return ["taken" if isinstance(answer, Receipt) else answer.code for answer in answers]


def of_all_kinds(world, nonce):
    right = [plain(world), sealed(world, nonce)]
    return [*right, *map(forged, right), with_other_boxes(world, nonce + 1), b"junk", bytes(20_000)]


async def test_a_node_answers_the_same_with_workers_and_without(world):
    alone = told(await world.node.submit(of_all_kinds(world, 50)))
    async with working(world) as started:
        assert told(await world.node.submit(of_all_kinds(world, 60))) == alone
        assert started.checked == 3
    assert alone[:2] == ["taken"] * 2
    assert "taken" not in alone[2:]


async def test_each_caller_gets_its_own_findings_however_turns_are_made(world):
    sizes = 1, 3, TURN_ITEMS_MAX - 2, 2 * TURN_ITEMS_MAX + 1, 1
    found = {}

    async def ask(started, number, wires):
        mixed = [item for wire in wires for item in (forged(wire), wire)]
        found[number] = set(await started.check(mixed)) == set(wires)

    async with working(world, 2) as started, trio.open_nursery() as nursery:
        for number, size in enumerate(sizes):
            nursery.start_soon(ask, started, number, [plain(world) for _ in range(size)])
    assert found == dict.fromkeys(range(len(sizes)), True)


@pytest.mark.parametrize(
    "accident", sized([psutil.Process.suspend], [psutil.Process.kill, psutil.Process.suspend])
)
async def test_a_worker_that_ends_or_hangs_loses_no_order_and_is_replaced(
    world, monkeypatch, accident
):
    monkeypatch.setattr(worker_pool, "RESTART_PAUSE_S", 0)
    async with working(world) as started:
        (first,) = processes()
        accident(first)
        wires = [plain(world) for _ in range(2 * TURN_ITEMS_MAX)]
        with monkeypatch.context() as patch:
            patch.setattr(worker_pool, "ANSWER_S_MAX", ANSWER_S_MAX)
            assert told(await world.node.submit(wires)) == ["taken"] * len(wires)
        await until(lambda: started.running)
        assert not first.is_running()
        assert await started.check(wires[:1]) == {wires[0]: b""}


async def test_workers_get_no_passphrase_and_end_with_their_node(world, monkeypatch):
    monkeypatch.setenv(PASSPHRASE_VARIABLE, "secret")
    async with working(world, 2):
        assert [PASSPHRASE_VARIABLE in item.environ() for item in processes()] == [False] * 2
    assert processes() == []


@pytest.mark.parametrize(
    "last_words",
    sized(
        [b"\0\0\0\x09half", OF_ANOTHER_RELEASE],
        [b"", b"\0\0", b"\0\0\0\x09half", OF_ANOTHER_RELEASE],
    ),
)
async def test_a_worker_ends_quietly_if_its_node_is_killed_or_of_another_release(last_words):
    done = await trio.run_process(
        module_command(ADMISSION.module), stdin=last_words, capture_stdout=True, capture_stderr=True
    )
    assert (done.returncode, done.stdout, done.stderr) == (0, b"", b"")


@pytest.mark.parametrize(
    ("job", "setup"), [(ADMISSION, Setup(0, 1, bytes(32), b"")), (PROOFS, "outcry/checks/0")]
)
async def test_a_worker_of_another_release_gets_no_work_and_the_log_says_why(job, setup):
    pool = worker_pool.WorkerPool(job)
    with capture_logs() as logs:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(pool.keep_one, setup)
            await until(lambda: logs)
            assert await pool.ask([b"item"]) == [None]
            nursery.cancel_scope.cancel()
    assert "another release is installed" in logs[0]["reason"]
