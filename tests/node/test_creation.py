"""A written configuration says what it was given."""

import tomllib

import pytest

from outcry.node.creation import write_config


@pytest.mark.parametrize("text", ['a"\n[signer]', "C:\\data", "Jürgen 😀", "\x1b\x7f", "12"])
def test_a_text_stays_that_text(tmp_path, text):
    write_config(tmp_path / "node.toml", {"node.name": text, "api.domains": (text,)})
    written = tomllib.loads((tmp_path / "node.toml").read_text(encoding="utf-8"))
    assert (written["node"]["name"], written["api"]["domains"]) == (text, [text])
