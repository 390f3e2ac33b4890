"""What a provider has put into an address is its owner's secret: no command shows it."""

from types import SimpleNamespace

import pytest

from outcry.cli.doctor.checks import check_chain

KEY = "s3cretKeyOfMine"
NOBODY = "0x" + 40 * "2"
AWAY = f"http://127.0.0.1:9/v3/{KEY}"


@pytest.mark.parametrize(
    ("words", "code"),
    [
        (["status", "--node", AWAY], 3),
        (["status", "--node", f"127.0.0.1:9/{KEY}"], 2),
        (["wallet", "balance", "--evm", f"htps://example.org/{KEY}"], 2),
        (["exit-kit", "--evm", AWAY, "--vault", NOBODY, "--address", NOBODY], 3),
    ],
)
def test_no_command_repeats_the_key_in_an_address(outcry, words, code):
    done = outcry(*words)
    assert done.code == code, done.err
    assert KEY not in done.err + done.out


def test_the_doctor_names_an_endpoint_without_its_key():
    config = SimpleNamespace(
        evm=SimpleNamespace(endpoints=[AWAY]), node=SimpleNamespace(role="validator")
    )
    (found,) = check_chain(config, None, None)
    assert found.what.startswith("http://127.0.0.1:9/... does not answer")


def test_nobody_else_can_read_the_addresses_in_a_nodes_configuration(outcry, tmp_path):
    assert outcry("init", "--name", "eve", "--light", "--evm", AWAY).code == 0
    config = tmp_path / "node.toml"
    assert KEY in config.read_text()
    assert config.stat().st_mode & 0o077 == 0
    split = ["signer", "split", "--config", "node.toml", "--output", "safe", "--light"]
    done = outcry(*split, "--address", "127.0.0.1:9100")
    assert done.code == 0, done.err
    assert config.stat().st_mode & 0o077 == 0
