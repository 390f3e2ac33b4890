"""Options of the vault and of other chains do not mix. Both are refused before a wallet is read."""

import pytest

from tests.still_node import still_node


@pytest.mark.parametrize(
    ("line", "option"),
    [
        ("wallet deposit 1 USD --dry-run", "--dry-run"),
        ("withdraw 1 USD --asset USDC", "--asset"),
        ("withdraw 1 USD --to-chain base --fee 0", "--fee"),
        ("withdraw 1 USD --to-chain base --no-wait", "--no-wait"),
        ("--through-vault URL withdraw 1 USD --to-chain base", "--through-vault"),
        ("wallet deposit 1 USD --max-cost 0", "--max-cost"),
        ("wallet deposit 1 USD --price 1", "--price"),
        ("wallet deposit 1 USDC --from-chain base --evm URL", "--evm"),
    ],
)
def test_an_option_that_does_not_apply_is_refused(outcry, url, line, option):
    done = outcry(*line.replace("URL", url).split(), "--node", url)
    assert done.code == 2
    assert f"value: {option} " in done.err


def test_the_environment_may_have_the_settings_of_both(outcry, url, tmp_path, monkeypatch):
    (tmp_path / "chains.toml").touch()
    for name, value in {"NODE": url, "EVM": url, "CHAINS": "./chains.toml"}.items():
        monkeypatch.setenv(f"OUTCRY_{name}", value)
    assert "there is no wallet" in outcry("withdraw", "1", "USD").err
    assert "have no chain" in outcry("withdraw", "1", "USD", "--to-chain", "").err


@pytest.fixture(scope="module")
def url():
    with still_node({}) as node:
        yield node.url
