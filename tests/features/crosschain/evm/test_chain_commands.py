"""Other chains in `outcry crosschain chains` and `outcry wallet balance`."""

import json
from pathlib import Path

import pytest

from outcry.client import Wallet
from outcry.features.crosschain.cli import chains
from outcry.features.crosschain.client.chains.settings import write_chains
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.crosschain.evm.test_chain_settings import BASE, USDC
from tests.providers import Hangs, provider

FILE = Path("chains.toml")


@pytest.fixture
def run(request):
    return request.getfixturevalue("outcry")


def test_the_settings_are_shown_without_keys(run):
    assert "no other chains" in run("crosschain", "chains").out
    FILE.write_text(BASE)
    for options in (), ("--json",):
        shown = run("crosschain", "chains", *options).out
        assert USDC in shown
        assert "SECRET" not in shown


@pytest.mark.long
def test_a_wallet_without_an_account_sees_each_chain_or_its_error(run, scene, outcry_node):
    scene.wallet.save(Path("outcry-wallet.json"), "secret", light=True)
    write_chains(FILE, [scene.settings(name="wrong", id="eip155:5"), scene.settings()])
    command = "wallet", "balance", "--node", outcry_node.url
    wrong, side = json.loads(run(*command, "--json").out)["elsewhere"]
    assert (wrong["error"], side["balances"]) == ("E043", {"ETH": "1", "USDC": "0.001"})
    assert "on other chains: unknown (E040" in run(*command, "--chains", "missing.toml").out


@pytest.mark.long
async def test_a_chain_that_hangs_is_a_remark(tmp_path, monkeypatch):
    monkeypatch.setattr(chains, "BALANCES_S_MAX", 0.05)
    with provider("", Hangs()) as url:
        (tmp_path / FILE).write_text(f"base.endpoints = '{url}/1, {url}/2'")
        [remark] = await chains.chain_balances(Wallet.create(), tmp_path, tmp_path / FILE)
    assert remark.text.startswith("on base: unknown (E043")
