"""A validator's keys are replaced while it runs, and no crash in between leaves two of them."""

import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
import structlog
import trio

from outcry.consensus import Member, ValidatorSet
from outcry.node.agreement.flush import ENVELOPE_KIND, PendingWrites
from outcry.node.keys import (
    NodeKeys,
    create_keys,
    has_unused_note,
    load_keys,
    next_keystore,
    save_keys,
    take_unused_note,
)
from outcry.node.validators import rotation as rotation_module
from outcry.node.validators.rotation import (
    KEPT_KINDS,
    NextKeysUnusable,
    Rotation,
    RotationUnfinished,
    finish_rotation,
    rotate,
    rotation_steps,
)
from outcry.storage.faults import JournalInUse
from tests.node.validators.rotating import (
    ENVELOPES,
    HEIR,
    NETWORK,
    NEW,
    OLD,
    OWNER,
    PATIENCE_S,
    SCRYPT_N,
    SECRET,
    SIGNED,
    STEPS,
    Operator,
    killed_after,
)
from tests.storage.crashes import crash_at_writes


@pytest.fixture
def operator(tmp_path: Path) -> Operator:
    made = Operator(tmp_path / "alice")
    made.begin()
    return made


# ---- the files ----------------------------------------------------------------------------------


def test_a_change_of_keys_replaces_keystore_and_journal_together(operator: Operator) -> None:
    assert list(rotation_steps(operator.files, OWNER, HEIR, NETWORK)) == STEPS
    operator.check_new()


def test_every_kind_that_the_old_key_signed_is_left_behind() -> None:
    assert set(KEPT_KINDS) & set(SIGNED) == set()


@pytest.mark.parametrize("steps", range(len(STEPS) + 1))
@pytest.mark.exhaustive
def test_what_a_killed_process_began_is_finished_or_undone(operator: Operator, steps: int) -> None:
    killed_after(steps, operator.files)
    finished = finish_rotation(operator.files)
    assert finished == (STEPS.index("journal retired") < steps < len(STEPS))
    assert not finish_rotation(operator.files)
    was_undone = operator.is_old()
    assert was_undone == (steps <= STEPS.index("journal retired"))
    if was_undone:
        operator.rotate()
        operator.check_new()


@pytest.mark.parametrize("steps", range(2, len(STEPS)))
@pytest.mark.exhaustive
def test_between_the_steps_neither_key_has_a_journal(operator: Operator, steps: int) -> None:
    killed_after(steps, operator.files)
    assert not operator.files.journal.exists()


def every_crash_of(operator: Operator, work: Callable[[], object], stride: int) -> set[bool]:
    """Kill `work` at every `stride`-th write, then start again; whether the old keys were back."""
    whole = operator.folder.with_name("whole")
    shutil.copytree(operator.folder, whole)
    seen = set()

    def check() -> None:
        finish_rotation(operator.files)
        seen.add(operator.is_old())
        shutil.rmtree(operator.folder)
        shutil.copytree(whole, operator.folder)

    assert crash_at_writes(work, stride, check) > len(STEPS)
    operator.check_new()
    return seen


@pytest.mark.process
def test_a_change_that_is_killed_anywhere_leaves_one_key_with_its_journal(
    operator: Operator,
) -> None:
    assert every_crash_of(operator, operator.rotate, 7) == {True, False}


@pytest.mark.process
def test_finishing_can_be_killed_anywhere_too(operator: Operator) -> None:
    killed_after(STEPS.index("journal retired") + 1, operator.files)
    assert every_crash_of(operator, lambda: finish_rotation(operator.files), 4) == {False}


def test_keys_that_may_have_signed_elsewhere_watch_at_first(operator: Operator) -> None:
    take_unused_note(operator.files.following)
    operator.rotate()
    journal = operator.journal(HEIR)
    assert journal.watch
    journal.close()


def test_keys_are_replaced_a_second_time(operator: Operator) -> None:
    operator.rotate()
    third = create_keys()
    operator.give(third)
    rotate(operator.files, HEIR, third.signing().public, NETWORK)
    assert operator.public() == third.signing().public
    journal = operator.journal(third.signing().public)
    assert PendingWrites().resume(journal.read(ENVELOPE_KIND)) == [w for _, w in ENVELOPES]
    journal.close()


def test_keys_made_after_a_crash_are_not_taken_for_those_that_it_interrupted(
    operator: Operator,
) -> None:
    killed_after(STEPS.index("keystore installed") + 1, operator.files)
    third = create_keys()
    operator.give(third)
    assert finish_rotation(operator.files)
    assert operator.public() == HEIR
    assert load_keys(operator.files.following, SECRET) == third
    assert has_unused_note(operator.files.following)


def test_next_keys_that_vanish_in_between_are_asked_for(operator: Operator) -> None:
    killed_after(STEPS.index("journal retired") + 1, operator.files)
    elsewhere = operator.folder / "elsewhere.json"
    operator.files.following.rename(elsewhere)
    with pytest.raises(RotationUnfinished, match="missing") as caught:
        finish_rotation(operator.files)
    assert caught.value.code == "E436"
    elsewhere.rename(operator.files.following)
    assert finish_rotation(operator.files)
    operator.check_new()


def test_nothing_is_finished_under_a_process_that_works(operator: Operator) -> None:
    walk = rotation_steps(operator.files, OWNER, HEIR, NETWORK)
    next(walk)
    with pytest.raises(JournalInUse):
        finish_rotation(operator.files)
    assert list(walk) == STEPS[1:]


def test_a_journal_that_was_lost_after_the_change_begins_by_watching_again(
    operator: Operator,
) -> None:
    operator.rotate()
    operator.files.journal.unlink()
    assert not finish_rotation(operator.files)
    assert not has_unused_note(operator.files.keystore)


# ---- the time -----------------------------------------------------------------------------------


def validators(epoch: int, *keys: bytes) -> ValidatorSet:
    members = [
        Member(bytes([place]) * 20, place, key, 100, 1, b"") for place, key in enumerate(keys)
    ]
    return ValidatorSet(epoch, members)


async def is_due(rotation: Rotation, found: ValidatorSet) -> NodeKeys | None:
    """The keys to change over to once the epoch of `found` has begun."""
    due: list[NodeKeys] = []

    async def wait() -> None:
        keys = await rotation.due()
        assert isinstance(keys, NodeKeys)
        due.append(keys)

    with trio.fail_after(PATIENCE_S):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(wait)
            rotation.epoch_began(found, 7)
            while not due:
                await trio.testing.wait_all_tasks_blocked()
                if not _in_threads():
                    break
                await trio.sleep(0.005)
            await trio.testing.wait_all_tasks_blocked()
            nursery.cancel_scope.cancel()
    return due[0] if due else None


def _in_threads() -> int:
    return trio.to_thread.current_default_thread_limiter().statistics().borrowed_tokens


@pytest.fixture
def rotation(operator: Operator) -> Rotation:
    return Rotation(operator.files, OWNER, SECRET)


async def test_the_present_keys_are_used_to_the_end_of_the_last_epoch_that_has_them(
    rotation: Rotation,
) -> None:
    other = bytes(32)
    assert await is_due(rotation, validators(4, other, OWNER)) is None
    assert rotation.statistics().read
    assert await is_due(rotation, validators(5, other, HEIR)) == NEW
    assert rotation.height == 7


async def test_a_validator_that_left_or_is_jailed_keeps_its_keys(rotation: Rotation) -> None:
    assert await is_due(rotation, validators(4, bytes(32))) is None


async def test_an_attester_switches_to_registered_keys_unless_its_old_ones_are_elected(
    rotation: Rotation,
) -> None:
    others, registered = validators(4, bytes(32)), {HEIR: b"operator"}
    assert await is_due(rotation, others) is None
    rotation.follow_registry({}.get, [others])
    rotation.follow_registry(registered.get, [others, validators(5, OWNER)])
    assert await is_due(rotation, others) is None
    rotation.follow_registry(registered.get, [others])
    assert await rotation.due() == NEW


async def test_a_second_validator_with_the_next_keys_is_not_joined(rotation: Rotation) -> None:
    assert await is_due(rotation, validators(4, OWNER, HEIR)) is None


async def test_without_next_keys_no_keystore_is_opened(
    operator: Operator, rotation: Rotation, monkeypatch: pytest.MonkeyPatch
) -> None:
    operator.files.following.unlink()
    opened = _count_loads(monkeypatch)
    assert await is_due(rotation, validators(5, HEIR)) is None
    assert opened == []


async def test_next_keys_are_opened_once_and_again_when_they_were_replaced(
    operator: Operator, rotation: Rotation, monkeypatch: pytest.MonkeyPatch
) -> None:
    opened = _count_loads(monkeypatch)
    for epoch in range(4, 7):
        assert await is_due(rotation, validators(epoch, OWNER)) is None
    assert len(opened) == 1
    third = create_keys()
    operator.give(third)
    assert await is_due(rotation, validators(7, third.signing().public)) == third
    assert len(opened) == 2


def _count_loads(monkeypatch: pytest.MonkeyPatch) -> list[Path]:
    opened: list[Path] = []

    def load(path: Path, secret: str) -> NodeKeys:
        opened.append(path)
        return load_keys(path, secret)

    monkeypatch.setattr(rotation_module, "load_keys", load)
    return opened


@pytest.mark.parametrize("harm", ["passphrase", "damage", "shape", "name"])
async def test_next_keys_that_cannot_be_used_are_told_of_and_tried_again(
    operator: Operator, rotation: Rotation, harm: str
) -> None:
    following = operator.files.following
    match harm:
        case "passphrase":
            operator.give(NEW, "another")
        case "damage":
            following.write_bytes(following.read_bytes()[:-40])
        case "shape":
            following.write_bytes(b"{}")
        case "name":
            operator.files.retired(OWNER)[0].write_bytes(b"from an earlier life")
    with structlog.testing.capture_logs() as logs:
        for epoch in (5, 6):
            assert await is_due(rotation, validators(epoch, HEIR)) is None
    told = [line for line in logs if line["event"] == "next_keys_unusable"]
    assert [line["code"] for line in told] == ["E435"] * 2
    assert all(str(following) in line["reason"] and line["out"] for line in told)
    assert rotation.statistics().refused == 2
    operator.files.retired(OWNER)[0].unlink(missing_ok=True)
    operator.give(NEW)
    assert await is_due(rotation, validators(7, HEIR)) == NEW


def test_the_keys_of_an_earlier_set_are_found_where_they_were_left(operator: Operator) -> None:
    operator.rotate()
    rotation = Rotation(operator.files, HEIR, SECRET)
    sets = [validators(4, bytes(32), OWNER), validators(5, bytes(32), HEIR)]
    assert rotation.retired_keys(sets) == [OLD]
    assert rotation.retired_keys(sets[1:]) == []


@pytest.mark.parametrize("harm", ["passphrase", "damage", "loss"])
def test_old_keys_that_cannot_be_read_hold_nobody_up(operator: Operator, harm: str) -> None:
    operator.rotate()
    path, _ = operator.files.retired(OWNER)
    match harm:
        case "passphrase":
            save_keys(path, OLD, "another", scrypt_n=SCRYPT_N)
        case "damage":
            path.write_bytes(b"{}")
        case "loss":
            path.unlink()
    with structlog.testing.capture_logs() as logs:
        found = Rotation(operator.files, HEIR, SECRET).retired_keys([validators(4, OWNER)])
    assert found == []
    assert [line["event"] for line in logs] == ["retired_keys_unusable"] * (harm != "loss")


def test_the_next_keystore_has_a_name_of_its_own() -> None:
    assert next_keystore(Path("alice/keys.json")) == Path("alice/keys.next.json")
    fault = NextKeysUnusable(Path("keys.next.json"), "it is damaged")
    assert "put the registered keystore" in fault.sentence
