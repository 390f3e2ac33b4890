"""The SDK and the commands for traders need nothing that macOS or Windows lack."""

import json
import os
import signal
import subprocess

import httpx
import pytest

from outcry.node.api.page import installed_page
from tests.client.single_node import ROOT
from tests.client.test_requirements import SDK, alone

pytestmark = pytest.mark.process

ELSEWHERE = "from tests.cli import without_unix; without_unix.take_away()\n"
FILES = """
from pathlib import Path
from outcry.chat.private import seal_file
from outcry.client import files
key, parts = seal_file([b"text"])
Path("sealed").write_bytes(b"".join(parts))
assert files.decrypt(Path("sealed"), key) == 4
"""
COMMANDS = "without_unix.run(sys.argv[1:])"
A_DAY = [
    "--help",
    "status",
    "wallet deposit 1000 USD",
    "order place XOM-USD buy 5 1",
    "order list",
    "book XOM-USD",
    "order cancel-all",
    "position list",
    "wallet balance",
    "risk",
    "chat say XOM-USD 価格",
    "chat history XOM-USD",
    "file put sealed",
    "withdraw 5 USD",
    "export --output trades.csv --zone Europe/Berlin",
    "private shield 10 USD",
    "private balance",
    "page --port 0 --json",
]


@pytest.mark.outcry(vault=True)
def test_a_trader_s_day_in_the_light_installation_needs_no_unix(outcry_node, tmp_path):
    wallet = outcry_node.wallet()
    wallet.save(tmp_path / "outcry-wallet.json", "secret", light=True)
    outcry_node.mint(wallet.address, USD=1_000)
    environment = os.environ | {
        "OUTCRY_NODE": outcry_node.url,
        "OUTCRY_EVM": outcry_node.evm,
        "OUTCRY_PASSPHRASE": "secret",
        "PYTHONPATH": str(ROOT),
        "PYTHONIOENCODING": "cp1252",
        "PYTHONWARNDEFAULTENCODING": "1",
        "PYTHONTZPATH": "",
    }
    command = [*alone(ELSEWHERE + SDK + FILES + COMMANDS), *A_DAY]
    printed, served = b"", None
    with subprocess.Popen(command, cwd=tmp_path, env=environment, stdout=subprocess.PIPE) as day:
        for line in day.stdout:
            printed += line
            if line.startswith(b'{"url"'):
                with httpx.Client(trust_env=False) as browser:
                    try:
                        served = browser.get(json.loads(line)["url"]).content
                    finally:
                        day.send_signal(signal.SIGINT)
                    day.wait(30)
    assert day.returncode == 130
    assert served == installed_page().files["index.html"]
    assert "価格" in printed.decode()
    assert list(tmp_path.glob("*.under-way")) == []
