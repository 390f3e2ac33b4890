"""What traders install without the packages of a node is enough for the SDK and their commands."""

import re
import subprocess
import sys
import tomllib
from importlib import metadata

import pytest
from packaging.utils import canonicalize_name

from tests.client.single_node import ROOT
from tests.project.test_dependencies import in_turn

LISTED = [
    line
    for line in (ROOT / "outcry" / "client" / "requirements.txt").read_text().splitlines()
    if not line.startswith("#")
]
STEP_TIMEOUT_S = 60

ALONE = """
import sys
from importlib.abc import MetaPathFinder

class NotInstalled(MetaPathFinder):
    missing = set(sys.argv.pop(1).split(","))

    def find_spec(self, name, path=None, target=None):
        if name.partition(".")[0] in self.missing:
            raise ModuleNotFoundError(f"{name} is not installed", name=name)

sys.meta_path.insert(0, NotInstalled())
"""
SDK = """
import outcry, outcry.talk
from outcry.client import aio, synchronous, private_chat, phrase
from outcry.client.transport import websocket
from outcry.features.notes.client import checks, shielded_wallet
from outcry.routing import approving, session
for feature in outcry.features.NAMES:
    outcry.features.load(feature, "client")
wallet = outcry.Wallet.create()
fields = {"type": 2, "chainId": 1, "nonce": 0, "to": bytes(20), "data": b"", "value": 0, "gas": 1}
assert wallet.sign_transaction(fields | {"maxFeePerGas": 1, "maxPriorityFeePerGas": 1})
from outcry.primitives.evm.calldata import calldata
assert calldata("mint(uint256)", 1)
"""
COMMAND = "from outcry.cli.main import main; main()"


def alone(program: str, *more: str) -> list[str]:
    """The command for a program that finds only the listed packages, `more`, and what they need."""
    installed = in_turn([*LISTED, *more]) | {"outcry", "pip"}
    missing = {
        module
        for module, names in metadata.packages_distributions().items()
        if not installed & {canonicalize_name(name) for name in names}
    }
    return [sys.executable, "-c", ALONE + program, ",".join(missing)]


def run_alone(program: str, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [*alone(program), *words],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )


def test_the_list_has_the_versions_of_the_whole_installation() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    assert [line for line in LISTED if line not in project["dependencies"]] == []


@pytest.mark.process
def test_a_command_for_nodes_says_what_is_missing() -> None:
    """`tests.cli.test_other_systems` runs the SDK and a trader's commands in the same way."""
    done = run_alone(COMMAND, "node", "run", "--config", "node.toml")
    assert done.stderr.startswith("error: this needs the package ")
    assert re.search(r"next: run .*pip install.* \. in a clone", done.stderr)
    assert done.returncode == 2
