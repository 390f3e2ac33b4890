"""A kit that an editor has saved is read, and `exit.py` explains wrong arguments and files."""

import json

import pytest

from outcry.cli.exits import exit_alone
from outcry.cli.exits.kit import KIT_FILE, Kit

URL, VAULT, OWNER = "http://127.0.0.1:1", "0x" + "12" * 20, "0x" + "34" * 20
STEP = {"what": "5 USD, account 3", "data": "0x1234"}
KIT = {"vault": VAULT, "chain": 1, "owner": OWNER, "rollup": 7, "steps": [STEP]}


@pytest.fixture(autouse=True)
def file(tmp_path, monkeypatch):
    (path := tmp_path / KIT_FILE).write_text(json.dumps(KIT))
    monkeypatch.setattr(exit_alone, "KIT", path)
    monkeypatch.setattr(exit_alone, "Vault", lambda *_: pytest.fail("the chain was asked"))
    return path


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_kit_with_a_byte_order_mark_is_read(file, encoding, capsys):
    file.write_text(json.dumps(KIT), encoding)
    assert Kit.load(file).calls == [b"\x12\x34"]
    exit_alone.main()
    assert STEP["what"] in capsys.readouterr().out


@pytest.mark.parametrize("content", [[], {"owner": OWNER}, KIT | {"steps": [{"what": "5 USD"}]}])
def test_json_of_another_shape_is_a_damaged_kit(file, content, capsys):
    file.write_text(json.dumps(content))
    with pytest.raises(SystemExit):
        exit_alone.main()
    assert "is damaged" in capsys.readouterr().err


@pytest.mark.parametrize("words", [(OWNER,), (VAULT, OWNER[:-1]), (VAULT, "bob"), ("0x", OWNER)])
def test_a_missing_or_incomplete_address_is_refused(words):
    with pytest.raises(SystemExit, match="both VAULT and ADDRESS"):
        exit_alone.main(URL, *words)


def test_the_program_has_help(capsys):
    exit_alone.main("--help")
    assert "python exit.py URL VAULT ADDRESS" in capsys.readouterr().out
