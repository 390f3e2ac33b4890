"""`chains.toml` as people write it."""

import pytest

from outcry.features.crosschain.client.chains import faults
from outcry.features.crosschain.client.chains.base import find_asset
from outcry.features.crosschain.client.chains.presets import PRESETS
from outcry.features.crosschain.client.chains.settings import find_chain, load_chains, write_chains

URLS = "https://one.example.org/SECRET", "https://two.example.org/SECRET"
ENDPOINTS = f"endpoints = {list(URLS)}\n"
BASE = f"[base]\n{ENDPOINTS}"
USDC = PRESETS["base"]["assets"]["USDC"]["address"]


@pytest.fixture
def load(tmp_path):
    def load(text, encoding="utf-8"):
        (tmp_path / "chains.toml").write_text(text, encoding)
        return load_chains(tmp_path / "chains.toml")

    return load


def test_built_in_chains_need_only_endpoints_and_can_be_written_back(load, tmp_path):
    chains = load("".join(f"[{name}]\n{ENDPOINTS}" for name in PRESETS))
    assert {find_asset(chain, "usdc").token for chain in chains} == {"USD"}
    write_chains(tmp_path / "copy.toml", chains)
    assert load_chains(tmp_path / "copy.toml") == chains


def test_ordinary_variants_of_the_file_mean_the_same(load):
    for variant in (
        BASE.replace("\n", " # mine\r\n").replace("base", "Base"),
        f'base.endpoints = "{", ".join(URLS)}"',
        BASE + "id = 8453\nfinality_s = 1140.0",
        BASE + f'id = "8453"\nassets.usdc.address = "{USDC.lower()}"',
    ):
        assert load(variant, "utf-16") == load(variant, "utf-8-sig") == load(BASE)
    assert load(f"# Zürich\n{BASE}", "cp1252") == load(BASE)


def test_a_built_in_name_with_another_id_has_no_built_in_token(load):
    chains = load(BASE + 'id = 5\nfinality_s = 2\ncoin = "POL"')
    with pytest.raises(faults.AssetNotListed, match="only POL"):
        find_asset(find_chain(chains, "eip155:5"), "USDC")
    with pytest.raises(faults.ChainNotListed, match="only base"):
        find_chain(chains, "solana")


def test_the_file_is_that_of_the_environment_or_beside_the_wallet(load, tmp_path, monkeypatch):
    monkeypatch.delenv("OUTCRY_CHAINS", raising=False)
    assert load_chains() == load_chains(wallet=tmp_path / "wallet.json") == []
    assert load(BASE) == load_chains(wallet=tmp_path / "wallet.json")
    monkeypatch.setenv("OUTCRY_CHAINS", str(tmp_path / "missing.toml"))
    with pytest.raises(faults.InvalidChainSettings, match="No such file"):
        load_chains(wallet=tmp_path / "wallet.json")


MISTAKES = {
    "begin each chain": ENDPOINTS,
    "line 2": f"[base]\nendpoints = {URLS[0]}",
    "and has 1": f"[base]\nendpoints = '{URLS[0]}'",
    "listed twice": BASE.replace("two.example.org/", "ONE.example.org:443/v2/"),
    "endpoint 1 is not a URL": BASE.replace("https", "wss"),
    "endpoint 2 is not a URL": BASE.replace("two.example.org/", "two.example.org:"),
    "did you mean base": BASE.replace("base", "bsae"),
    "write endpoints": BASE.replace("endpoints", "endpoint"),
    "id names no chain": BASE + "id = 0",
    "finality_s is missing": BASE + "id = 5",
    "finality_s has to be": BASE + "finality_s = nan",
    "confirmations has to be": BASE + "confirmations = -1",
    "same name or id": f"{BASE}[again]\n{ENDPOINTS}id = 8453",
    "decimals is missing": BASE + f"assets.DAI.address = '{USDC}'",
    "another asset": BASE + f"assets.DAI = {{address = '{USDC}', decimals = 18}}",
    "checksum": BASE + f"assets.USDC.address = '{USDC.replace('f', 'F')}'",
    "the chain's coin": BASE + "assets.ETH.decimals = 6",
    "base58": f"[solana]\n{ENDPOINTS}assets.USDC.address = '{USDC}'",
}


@pytest.mark.parametrize("cause", MISTAKES)
def test_an_error_names_its_cause_and_no_key(load, cause):
    with pytest.raises(faults.InvalidChainSettings, match=cause) as caught:
        load(MISTAKES[cause])
    assert "SECRET" not in str(caught.value)
