"""The file of a ceremony is the old one or the new one, and nothing else is taken for it."""

import pytest

from outcry.privacy.ceremony import files
from outcry.privacy.ceremony.arithmetic import unmetered
from outcry.privacy.ceremony.faults import (
    CeremonyExists,
    CeremonyInUse,
    CeremonyUnusable,
    NotItsKeys,
)
from outcry.privacy.keys import ProvingKeys
from tests.privacy.ceremony.tiny import CIRCUITS, advanced, first_round, second_round


@pytest.fixture
def path(tmp_path):
    files.create(tmp_path / "pool.ceremony", first_round())
    return tmp_path / "pool.ceremony"


def test_an_interrupted_step_changes_nothing_and_can_be_repeated(path):
    def interrupted(_ceremony):
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        files.change(path, interrupted)
    assert files.read(path) == first_round()
    files.change(path, lambda _: advanced())
    assert files.read(path) == advanced()


def test_two_steps_never_run_at_once_not_even_through_a_link(path):
    link = path.with_name("link")
    link.symlink_to(path)
    with pytest.raises(CeremonyInUse):
        files.change(path, lambda _: files.change(link, lambda _: advanced()))
    files.change(link, lambda _: advanced())
    assert files.read(path) == advanced()


@pytest.mark.long
def test_no_file_is_written_over(path):
    keys = second_round().result(CIRCUITS)
    with pytest.raises(CeremonyExists):
        files.create(path, advanced())
    with pytest.raises(CeremonyExists):
        files.write_keys(path, keys)
    assert files.read(path) == first_round()


@pytest.mark.long
def test_keys_with_the_right_label_and_other_points_are_not_its_result(tmp_path):
    path, keys = tmp_path / "pool.keys", second_round().result(CIRCUITS)
    files.write_keys(path, keys)
    files.write_keys(path, keys)
    assert files.compare_keys(path, second_round(), CIRCUITS, unmetered) == keys.verifying
    ProvingKeys(keys.ceremony, keys.keys | {"transaction": advanced().keys[0]}).save(path)
    with pytest.raises(NotItsKeys):
        files.compare_keys(path, second_round(), CIRCUITS, unmetered)


@pytest.mark.parametrize(
    ("changed", "said"),
    [
        (lambda _: b"", "not the file of a ceremony"),
        (lambda content: content[20:], "not the file of a ceremony"),
        (lambda content: content[:-1], "not copied to its end"),
        (lambda content: content + b"\n", "damaged"),
        (lambda content: content.replace(b"/1\n", b"/2\n", 1), "newer Outcry"),
    ],
)
def test_another_file_is_refused_with_the_reason(path, changed, said):
    path.write_bytes(changed(path.read_bytes()))
    with pytest.raises(CeremonyUnusable, match=said):
        files.read(path)


def test_a_file_has_a_bound(path, monkeypatch):
    monkeypatch.setattr(files, "FILE_BYTES_MAX", 1_000)
    with pytest.raises(CeremonyUnusable):
        files.read(path)


def test_a_path_that_is_no_file_is_refused(tmp_path):
    with pytest.raises(CeremonyUnusable, match="cannot be read"):
        files.read(tmp_path)
    with pytest.raises(CeremonyUnusable, match="cannot be read"):
        files.change(tmp_path / "missing", lambda ceremony: ceremony)
    with pytest.raises(CeremonyUnusable, match="cannot be written"):
        files.create(tmp_path / "missing" / "pool.ceremony", first_round())
    assert list(tmp_path.iterdir()) == []
