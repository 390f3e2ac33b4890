"""`outcry connector`, as far as it ends by itself."""

import json
import re
import subprocess

import httpx
import pytest

from tests.cli.conftest import outcry as outcry
from tests.client.test_requirements import COMMAND, alone
from tests.waiting import WAIT_S


@pytest.fixture
def wallet(outcry, outcry_node, monkeypatch):  # noqa: ARG001
    monkeypatch.setenv("OUTCRY_NODE", outcry_node.url)
    monkeypatch.setenv("OUTCRY_WALLET", "wallet.json")
    made = outcry_node.wallet(USD=1_000)
    made.save("wallet.json", "secret", light=True)
    return made


@pytest.mark.long
def test_only_the_first_command_needs_the_wallet(outcry, wallet, tmp_path):
    first = outcry("connector", "settings", "ccxt", "--json")
    assert wallet.address in outcry("connector", "authorize", "--days", "90").out
    wallet.path.unlink()
    second = outcry("connector", "settings", "ccxt")
    assert "never withdraw" in first.err
    assert json.loads(first.out)["secret"] in second.out
    assert (tmp_path / "wallet.json.connector").stat().st_mode & 0o077 == 0


@pytest.mark.long
def test_an_api_key_serves_instead_but_the_owners_key_does_not(outcry, outcry_node, wallet):
    assert outcry("wallet", "api-key", "bot.json", "--light").code == 0
    run = "connector", "run", "--account", wallet.address, "--port", outcry_node.url.split(":")[2]
    assert "E062" in outcry(*run).err
    assert "E063" in outcry(*run, "--wallet", "bot.json").err  # the port is checked after the key


@pytest.mark.long
def test_no_key_is_authorized_if_the_port_is_taken(outcry, outcry_node, wallet):
    assert "E063" in outcry("connector", "run", "--port", outcry_node.url.split(":")[2]).err
    url = f"{outcry_node.url}/v1/accounts/{wallet.address}"
    assert httpx.get(url, trust_env=False, timeout=WAIT_S).json()["keys"] == []


@pytest.mark.parametrize("given", ["XOM-USD", "XOM-USD=1", "XOM-USD=2..1", "XOM-USD=1..2..3"])
def test_a_price_range_needs_a_low_and_a_high_price(outcry, given):
    assert "XOM-USD=0.9..1.1" in outcry("connector", "run", "--price-range", given).err


@pytest.mark.process
def test_the_first_run_serves_without_the_packages_of_a_node_until_it_is_terminated(wallet):
    command = [*alone(COMMAND), "connector", "run", "--port", "0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        try:
            line = process.stdout.readline().decode()
            [url] = re.findall(r"http://[\d.]+:\d+", line)
            assert httpx.get(f"{url}/api/v3/ping", trust_env=False, timeout=WAIT_S).json() == {}
        finally:
            process.terminate()
        assert b"Traceback" not in process.communicate(timeout=WAIT_S)[1]
    assert wallet.address in line
    assert not list(wallet.path.parent.glob("*.connector/*/*-wal"))  # the journal was closed


@pytest.mark.process
def test_only_its_owner_can_read_a_file_of_settings(wallet):
    path = wallet.path.with_name("ccxt.json")
    with path.open("w") as file:
        path.chmod(0o644)
        subprocess.run([*alone(COMMAND), "connector", "settings", "ccxt"], stdout=file, check=True)
    assert "secret" in json.loads(path.read_text())
    assert path.stat().st_mode & 0o777 == 0o600
