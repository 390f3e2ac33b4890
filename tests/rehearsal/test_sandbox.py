"""The rehearsal refuses to run where it cannot, and leaves nothing behind."""

import json
import os

import pytest

from tests.rehearsal import requirements, sandbox
from tests.rehearsal.__main__ import REFUSED, main
from tests.rehearsal.checks import Failure
from tests.rehearsal.internet import require_isolation


def test_it_refuses_to_run_without_root(monkeypatch, capsys):
    monkeypatch.setattr(os, "geteuid", lambda: 1_000)
    assert main(["--json"]) == REFUSED
    assert "needs root" in json.loads(capsys.readouterr().out)["failure"]


def test_it_names_the_packages_of_missing_programs(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(requirements, "SYSTEM_PATH", str(tmp_path))
    packages = requirements.unmet_requirement().partition("apt-get install")[2].split()
    assert {"iproute2", "nftables", "nginx"} <= set(packages)


def test_it_refuses_the_network_namespace_of_the_machine():
    with pytest.raises(Failure, match="machine's own"):
        require_isolation(os.stat("/proc/self/ns/net").st_ino)


def test_an_interrupted_run_leaves_no_folder(tmp_path):
    with pytest.raises(KeyboardInterrupt), sandbox.run_folder(tmp_path):
        raise KeyboardInterrupt
    assert list(tmp_path.iterdir()) == []


def test_only_the_folder_of_a_killed_run_is_a_leftover(tmp_path):
    killed = tmp_path / f"{sandbox.FOLDER_PREFIX}killed"
    killed.mkdir()
    (killed / sandbox.LOCK_NAME).touch()
    with sandbox.run_folder(tmp_path) as kept:
        sandbox.keep(kept)
    with sandbox.run_folder(tmp_path) as running:
        assert sandbox.remove_leftovers(tmp_path) == [killed]
        assert set(tmp_path.iterdir()) == {kept, running}
