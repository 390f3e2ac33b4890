"""`outcry doctor` names what an installation lacks, and why a disk refuses a write."""

import errno
import json
import os
from importlib import metadata
from pathlib import Path

import pytest

from outcry.cli.doctor import installation_checks
from outcry.cli.doctor.disk_checks import check_disk
from outcry.node.api.page import Page
from outcry.node.config import Config, load_config
from outcry.primitives import compiled


@pytest.fixture
def config(outcry, tmp_path: Path) -> Config:
    done = outcry("init", "--name", "alice", "--dir", str(tmp_path), "--light")
    assert done.code == 0, done.err
    return load_config(tmp_path / "node.toml")


@pytest.mark.parametrize(
    ("number", "inodes", "free_inodes", "advice"),
    [
        (errno.ENOSPC, 100, 50, "the disk is full"),
        (errno.ENOSPC, 0, 0, "the disk is full"),
        (errno.ENOSPC, 100, 0, "no free inodes"),
        (errno.EDQUOT, 100, 50, "quota"),
        (errno.EROFS, 100, 50, "mount the file system for writing"),
        (errno.EIO, 100, 50, "disk errors"),
        (errno.EACCES, 100, 50, "owner"),
    ],
)
def test_the_advice_fits_the_cause_of_a_failed_write(
    config, monkeypatch, number, inodes, free_inodes, advice
) -> None:
    def refuse(_descriptor: int) -> None:
        raise OSError(number, os.strerror(number))

    usage = os.statvfs_result((4096, 4096, 10, 0, 0, inodes, free_inodes, free_inodes, 0, 255))
    monkeypatch.setattr(os, "fsync", refuse)
    monkeypatch.setattr(os, "statvfs", lambda _path: usage)
    found = check_disk(config)
    assert found.state == "fail"
    assert advice in found.advice


def test_a_file_in_place_of_the_data_directory_is_found(config) -> None:
    config.path(config.node.data).write_text("")
    assert "correct [node] data" in check_disk(config).advice


def failures(outcry) -> list[str]:
    done = outcry("doctor", "--installation", "--json")
    assert done.code == 1, done.err
    return [item["what"] for item in json.loads(done.out)["checks"] if item["state"] == "fail"]


def test_missing_packages_and_wrong_versions_are_named(outcry, monkeypatch) -> None:
    required = ["absent>=1", "trio<0.1", "rich", "a; extra == 'plot'", "b; os_name == 'nt'"]
    monkeypatch.setattr(metadata, "requires", lambda _name: required)
    assert failures(outcry)[:2] == [
        f"trio has version {metadata.version('trio')}, but Outcry needs <0.1",
        "packages of a node are missing: absent",
    ]


def test_missing_compiled_modules_are_found(outcry, monkeypatch, tmp_path) -> None:
    monkeypatch.delenv(compiled.SWITCH, raising=False)
    monkeypatch.setattr(compiled, "PACKAGE", tmp_path)
    assert "the compiled modules are missing" in str(failures(outcry))


def test_compiled_code_that_is_turned_off_is_found(outcry, monkeypatch) -> None:
    monkeypatch.setenv(compiled.SWITCH, "1")
    assert "OUTCRY_PURE turns compiled code off" in str(failures(outcry))


def test_the_check_of_a_node_warns_of_a_missing_part(outcry, monkeypatch, tmp_path) -> None:
    monkeypatch.setattr(installation_checks, "installed_page", lambda: Page({}))
    monkeypatch.setattr("outcry.cli.doctor.commands._findings", lambda *_: [])
    done = outcry("doctor", "--config", str(tmp_path / "node.toml"))
    assert "warn  install   the trading page is missing" in done.out
    assert done.code == 0


@pytest.mark.parametrize("words", [[], ["--installation", "--config", "node.toml"]])
def test_doctor_checks_either_a_node_or_the_installation(outcry, words) -> None:
    done = outcry("doctor", *words)
    assert done.code == 2
    assert "either --config FILE or --installation" in done.err


def test_history_that_was_set_aside_is_named(config) -> None:
    history = config.index_path.with_name("history-before-27")
    history.mkdir(parents=True)
    found = check_disk(config)
    assert found.state == "warn"
    assert str(history) in str(found)
