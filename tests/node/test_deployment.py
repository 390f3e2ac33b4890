"""The files that run a node as a service say what the program does."""

import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from outcry.node.api.application import ROUTES
from outcry.node.exits import STAYS_DOWN, Exit
from outcry.node.passphrase import PASSPHRASE_VARIABLE
from outcry.node.process import STOP_MS_MAX

OPERATIONS = Path(__file__).resolve().parents[2] / "docs" / "operations"
DEPLOY = OPERATIONS / "deploy"
UNIT = (DEPLOY / "outcry.service").read_text()
SETTINGS = dict(re.findall(r"^(\w+)=(.*)$", UNIT, re.MULTILINE))
COMPOSED = ["validator", "gateway"]
STEP_TIMEOUT_S = 60


def composed(role: str) -> dict[str, Any]:
    """The one service of a compose file, which is called after its role."""
    found: dict[str, Any] = yaml.safe_load((DEPLOY / f"compose.{role}.yml").read_text())
    return found["services"][role]


def test_systemd_leaves_a_node_down_where_starting_it_again_does_not_help() -> None:
    assert {int(code) for code in SETTINGS["RestartPreventExitStatus"].split()} == STAYS_DOWN
    assert SETTINGS["Restart"] == "always"


def test_the_page_has_every_exit_code() -> None:
    page = (OPERATIONS / "node.md").read_text()
    codes = re.findall(r"^\| (\d) \|.*\| (.*) \|$", page, re.MULTILINE)
    assert [int(code) for code, _ in codes] == list(Exit)
    again = {int(code) for code, advice in codes if advice in ("yes", "as you like")}
    assert again == set(Exit) - STAYS_DOWN


def test_a_node_has_time_to_end_by_itself() -> None:
    assert int(SETTINGS["TimeoutStopSec"]) * 1_000 > 2 * STOP_MS_MAX
    for role in COMPOSED:
        assert composed(role)["stop_grace_period"] == f"{SETTINGS['TimeoutStopSec']}s"


def test_the_passphrase_arrives_where_the_node_looks_for_it() -> None:
    name = PASSPHRASE_VARIABLE.lower().replace("_", "-")
    assert SETTINGS["LoadCredential"].startswith(f"{name}:/")
    for role in COMPOSED:
        service = composed(role)
        assert service["environment"] == {f"{PASSPHRASE_VARIABLE}_FILE": f"/run/secrets/{name}"}
        assert service["secrets"] == [name]


def test_a_gateway_beside_a_validator_has_files_of_its_own() -> None:
    for role in COMPOSED:
        assert composed(role)["volumes"] == [f"{role}:/var/lib/outcry"]


@pytest.mark.parametrize(("role", "path"), [("validator", "/livez"), ("gateway", "/readyz")])
def test_health_checks_ask_what_nodes_answer(role: str, path: str) -> None:
    assert f"8001{path}'" in composed(role)["healthcheck"]["test"]
    assert path in {route.path for route in ROUTES}


def test_the_image_runs_as_nobody_else() -> None:
    last = (DEPLOY / "Containerfile").read_text().rpartition("\nFROM ")[2]
    assert "\nUSER outcry\n" in last
    assert "USER root" not in last


def test_systemd_understands_the_unit(tmp_path: Path) -> None:
    program = shutil.which("systemd-analyze")
    if program is None:
        pytest.skip("needs systemd-analyze, which Debian's systemd has")
    unit = tmp_path / "outcry.service"
    unit.write_text(UNIT.replace("/opt/outcry/bin/outcry", f'"{sys.executable}"'))
    done = subprocess.run(
        [program, "verify", unit],
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )
    assert (done.returncode, done.stderr) == (0, "")
