"""`outcry page` serves the installation's own page, for the nodes that it is given."""

import json
import signal
import socket
import subprocess
import sys

import httpx
import pytest

from outcry.features.crosschain.cli.page_chains import load_page_chains
from outcry.node.api import page
from tests.still_node import still_node


@pytest.mark.process
@pytest.mark.parametrize("is_named", [True, False])
def test_the_page_is_served_until_ctrl_c_and_told_only_a_named_network(is_named, monkeypatch):
    with still_node({}) as node:
        network = "0x" + node.genesis.network_id().hex()
        if is_named:
            monkeypatch.setenv("OUTCRY_NETWORK", network)
        words = ["page", "--node", node.url, "--port", "0", "--json"]
        command = [sys.executable, "-m", "outcry.cli.main", *words]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
            try:
                told = json.loads(process.stdout.readline())
                with httpx.Client(base_url=told["url"], trust_env=False) as http:
                    index, start = http.get("/").content, http.get("/start.json").json()
            finally:
                process.send_signal(signal.SIGINT)
    assert index == page.installed_page().files["index.html"]
    assert start.pop("other_chains") == []
    assert start == {"nodes": [node.url], "network": network if is_named else None}
    assert (told["sha256"], process.returncode) == (page.installed_page().digest(), 130)


def test_a_node_of_another_network_is_refused(outcry, monkeypatch):
    monkeypatch.setenv("OUTCRY_NETWORK", "ab" * 32)
    with still_node({}) as node:
        done = outcry("page", "--node", node.url)
    assert (done.code, done.out) == (1, "")
    assert "abababab" in done.err


def test_a_port_that_is_taken_is_named(outcry):
    with still_node({}) as node, socket.create_server(("127.0.0.1", 0)) as other:
        done = outcry("page", "--node", node.url, "--port", str(other.getsockname()[1]))
    assert done.code == 1
    assert "E427" in done.err
    assert "--port" in done.err


def test_an_installation_without_the_page_says_how_to_get_it(outcry, monkeypatch):
    monkeypatch.setattr(page, "installed_page", lambda: page.Page({}))
    done = outcry("page", "--hash")
    assert done.code == 1
    assert "E428" in done.err
    assert "make setup" in done.err


def test_the_page_gets_only_evm_chains_and_no_endpoint_with_a_key(tmp_path, capsys):
    (tmp_path / "chains.toml").write_text("""
        base.endpoints = ["https://a.example.org/?key=hidden", "https://b.example.org"]
        ethereum.endpoints = ["https://a.example.org/?hidden", "https://me:hidden@b.example.org"]
        solana.endpoints = ["https://a.example.org", "https://b.example.org"]
    """)
    [chain] = load_page_chains(tmp_path / "wallet.json", tmp_path / "chains.toml")
    assert (chain.id, chain.endpoints) == (8453, ["https://b.example.org"])
    said = capsys.readouterr().err
    assert "does not offer ethereum" in said
    assert "hidden" not in said
