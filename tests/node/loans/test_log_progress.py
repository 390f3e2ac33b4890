"""Saved progress in the pool's log: when it is written, and when it is used."""

import pytest

from outcry.features.notes.rules.log import Log
from outcry.features.notes.service import progress
from outcry.features.notes.service.progress import BYTES_PER_ENTRY_MAX, LogProgress
from outcry.primitives.codec import Record
from outcry.primitives.notes.entries import Exposed, continued


class State(Record):
    data: bytes


STATE = State(b"the secret of a position")


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.setattr(progress, "UNSAVED_ENTRIES_MIN", 10)
    return tmp_path / "progress"


def log_of(numbers):
    log = Log(0)
    for number in numbers:
        log.append(Exposed(time_ms=number, secret=bytes(32)))
    return log


def opened(file, shape=State, network=bytes(32), secret=b"secret"):
    return LogProgress(file, shape, network, secret)


async def read(reader, numbers, state=STATE):
    """Return how often it tried to save."""
    saves = []
    for wire in log_of(numbers).entries:
        reader.advance([wire])
        await reader.save_if_due(lambda: saves.append(state) or state)
    return len(saves)


@pytest.mark.parametrize("age", [10, 100])
async def test_a_start_hashes_only_the_unsaved_entries_at_any_age(file, age, monkeypatch):
    await read(opened(file), range(age + 3))
    hashed = []
    monkeypatch.setattr(progress, "continued", lambda *two: hashed.append(two) or continued(*two))
    assert await opened(file).load(log_of(range(age + 3))) == STATE
    assert len(hashed) == 3


async def test_a_resumed_reader_saves_progress_that_can_be_resumed(file):
    await read(opened(file), range(10))
    log, reader = log_of(range(20)), opened(file)
    await reader.load(log)
    await read(reader, range(10, 20), State(b"later"))
    assert await opened(file).load(log) == State(b"later")


@pytest.mark.parametrize("numbers", [[], range(9), [7, *range(1, 10)], [7, *range(1, 15)]])
async def test_progress_is_ignored_if_the_log_is_shorter_or_differs(file, numbers):
    await read(opened(file), range(10))
    assert await opened(file).load(log_of(numbers)) is None


@pytest.mark.parametrize("other", [{"network": b"x" * 32}, {"secret": b""}, {"shape": Exposed}])
async def test_a_file_opens_only_with_its_network_secret_and_format(file, other):
    await read(opened(file), range(10))
    assert STATE.data not in file.read_bytes()
    assert await opened(file, **other).load(log_of(range(10))) is None


@pytest.mark.parametrize("size", [0, 5, 24, 30, 40, -1])
async def test_a_damaged_file_is_ignored(file, size):
    await read(opened(file), range(10))
    file.write_bytes(file.read_bytes()[:size])
    assert await opened(file).load(log_of(range(10))) is None


async def test_an_unwritable_file_is_tried_no_more_often_than_another(file):
    file.mkdir()
    assert await read(opened(file), range(25)) == 2
    assert await opened(file).load(log_of(range(25))) is None


async def test_a_large_state_is_saved_less_often(file):
    assert await read(opened(file), range(100), State(bytes(50 * BYTES_PER_ENTRY_MAX))) == 2


async def test_a_save_removes_what_a_killed_one_has_left(file):
    file.with_name(".progress.1.2.new").touch()
    await read(opened(file), range(10))
    assert list(file.parent.iterdir()) == [file]
