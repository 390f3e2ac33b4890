"""The package web/protocol in plain Node.js, against real validators."""

import json
import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import httpx
import pytest

from tests.page.trading import program
from tests.page.wallet import funded

pytestmark = pytest.mark.cluster

ROOT = Path(__file__).resolve().parents[2]
WEB = ROOT / "web"
RUN_S_MAX = 240


def run(*arguments, **variables):
    """What `scripts/page` prints for these."""
    done = subprocess.run(
        [ROOT / "scripts" / "page", *map(str, arguments)],
        env=os.environ | variables,
        capture_output=True,
        text=True,
        timeout=RUN_S_MAX,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def surroundings(cluster, wallet):
    """The variables with which a program finds two nodes and an account that has money."""
    return {
        "OUTCRY_NODE": ",".join(node.api for node in cluster.state.nodes[:2]),
        "OWNER_KEY": "0x" + bytes(wallet.key.key).hex(),
    }


def install(project):
    """The package from its archive, beside the dependencies that it names and no others."""
    run("node", "protocol/pack.ts", project / "dist")
    name = run("npm", "pack", project / "dist", "--pack-destination", project).split()[-1]
    with tarfile.open(project / name) as archive:
        for member in archive.getmembers():
            path = project / "node_modules/@outcry/protocol" / member.name.removeprefix("package/")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(archive.extractfile(member).read())
    package = project / "node_modules/@outcry/protocol"
    manifest = json.loads((package / "package.json").read_text())
    for dependency in manifest["dependencies"]:
        link = project / "node_modules" / dependency
        link.parent.mkdir(exist_ok=True)
        link.symlink_to(WEB / "node_modules" / dependency)
    shutil.copytree(package / "examples", project, dirs_exist_ok=True)
    return manifest


def test_the_example_places_an_order_with_the_packed_package(cluster, tmp_path):
    entries = [f"@outcry/protocol{entry[1:]}" for entry in install(tmp_path)["exports"]]
    (tmp_path / "entries.mjs").write_text("".join(f'import "{entry}";\n' for entry in entries))
    run("node", tmp_path / "entries.mjs")

    wallet = funded(cluster.layout)
    with program(cluster, wallet):  # which cancels the order at its end
        arguments = tmp_path / "order.mjs", "XOM-USD", "buy", "5", "0,01"
        said = run("node", *arguments, **surroundings(cluster, wallet))
        account, envelope, height = (line.split()[-1] for line in said.splitlines())
        address = f"{cluster.state.nodes[0].api}/v1/accounts/{account}/orders"
        (order,) = httpx.get(address, timeout=RUN_S_MAX, trust_env=False).json()["orders"]

    assert (order["envelope"], order["height"], order["side"]) == (envelope, int(height), "buy")
    assert (order["price"], order["size"], order["status"]) == (100, 500, "open")


def test_the_client_outlasts_nodes_that_fail_or_lie(cluster):
    arguments = "--test", "--test-reporter=tap", "protocol/test/live/faults.ts"
    said = run("node", *arguments, **surroundings(cluster, funded(cluster.layout)))
    assert "# pass 14\n" in said
