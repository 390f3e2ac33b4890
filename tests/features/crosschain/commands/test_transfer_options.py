"""Options of the vault and of other chains do not mix. Both are refused before a wallet is read."""

import pytest

from tests.still_node import still_node


@pytest.mark.parametrize(
    ("line", "option"),
    [
        ("wallet deposit USD 1 --dry-run", "--dry-run"),
        ("withdraw USD 1 --asset USDC", "--asset"),
        ("withdraw USD 1 --to-chain base --fee 0", "--fee"),
        ("withdraw USD 1 --to-chain base --no-wait", "--no-wait"),
        ("--through-vault URL withdraw USD 1 --to-chain base", "--through-vault"),
        ("wallet deposit USD 1 --max-cost 0", "--max-cost"),
        ("wallet deposit USD 1 --price 1", "--price"),
        ("wallet deposit USDC 1 --from base --evm URL", "--evm"),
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
    assert "there is no wallet" in outcry("withdraw", "USD", "1").err
    assert "have no chain" in outcry("withdraw", "USD", "1", "--to-chain", "").err


@pytest.fixture(scope="module")
def url():
    with still_node({}) as node:
        yield node.url
