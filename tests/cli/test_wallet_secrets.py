"""A wallet's owner changes its passphrase and saves its private key or its recovery phrase."""

import io
import json
import os
import sys
from types import SimpleNamespace

import pytest
import typer

from outcry.client import Wallet
from outcry.client.phrase import phrase_of
from outcry.client.wallet import SolanaKey
from outcry.primitives.keystore import WrongPassphrase


@pytest.fixture
def wallet(outcry):
    assert outcry("wallet", "new", "--light", "--wallet", "alice.json").code == 0
    return Wallet.load("alice.json", "secret")


def same(one, other):
    return (one.evm.secret, one.trading_seed) == (other.evm.secret, other.trading_seed)


@pytest.mark.parametrize("is_in_file", [False, True])
def test_the_new_passphrase_opens_the_same_keys(outcry, wallet, monkeypatch, tmp_path, is_in_file):
    if is_in_file:
        (tmp_path / "new").write_text("another\n")
        (tmp_path / "new").chmod(0o600)
        monkeypatch.setenv("OUTCRY_NEW_PASSPHRASE_FILE", "new")
    else:
        monkeypatch.setenv("OUTCRY_NEW_PASSPHRASE", "another")
    done = outcry("wallet", "passphrase", "--light", "--wallet", "alice.json", "--json")
    assert json.loads(done.out) == {"file": "alice.json", "address": wallet.address}
    assert same(Wallet.load("alice.json", "another"), wallet)
    with pytest.raises(WrongPassphrase):
        Wallet.load("alice.json", "secret")


@pytest.mark.parametrize(
    ("old", "new", "code", "told"),
    [
        ("wrong", "another", 1, "E011"),
        ("secret", "", 2, "is empty"),
        ("secret", None, 2, "set OUTCRY_NEW_PASSPHRASE"),
    ],
)
def test_a_passphrase_that_cannot_be_changed_stays(
    outcry, wallet, monkeypatch, old, new, code, told
):
    monkeypatch.setenv("OUTCRY_PASSPHRASE", old)
    if new is not None:
        monkeypatch.setenv("OUTCRY_NEW_PASSPHRASE", new)
    done = outcry("wallet", "passphrase", "--light", "--wallet", "alice.json")
    assert done.code == code
    assert told in " ".join(done.err.replace("│", " ").split())
    assert same(Wallet.load("alice.json", "secret"), wallet)


@pytest.mark.usefixtures("wallet")
def test_a_full_disk_leaves_the_old_file(outcry, monkeypatch, tmp_path):
    def full(_):
        raise OSError(28, "No space left on device")

    before = (tmp_path / "alice.json").read_bytes()
    monkeypatch.setenv("OUTCRY_NEW_PASSPHRASE", "another")
    with monkeypatch.context() as patched:
        patched.setattr(os, "fsync", full)
        done = outcry("wallet", "passphrase", "--light", "--wallet", "alice.json")
    assert done.code == 2
    assert "No space left" in done.err
    assert (tmp_path / "alice.json").read_bytes() == before
    assert [path.name for path in tmp_path.iterdir()] == ["alice.json"]


def test_the_key_on_solana_is_exported_alone(outcry, wallet):
    words = ("wallet", "export-key", "--chain", "solana", "--yes", "--json")
    key, done = SolanaKey(wallet.evm), outcry(*words, "--wallet", "alice.json")
    assert json.loads(done.out) == {"address": key.address, "private_key": key.export()}


def test_an_exported_key_makes_the_wallet_again(outcry, outcry_process, wallet):
    done = outcry("wallet", "export-key", "--yes", "--wallet", "alice.json")
    assert "0x" + wallet.evm.secret.hex() == done.out.strip()
    assert "can take all money" in done.err
    words = ("wallet", "import", "--light", "--wallet", "again.json", "--json")
    again = outcry_process(*words, stdin=done.out, OUTCRY_PASSPHRASE="secret")
    assert json.loads(again.out)["address"] == wallet.address
    told = json.loads(
        outcry("wallet", "export-key", "--yes", "--json", "--wallet", "alice.json").out
    )
    assert told == {"address": wallet.address, "private_key": done.out.strip()}


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_printed_phrase_makes_the_wallet_again(outcry, wallet, monkeypatch, encoding):
    printed = outcry("wallet", "phrase", "--yes", "--wallet", "alice.json")
    assert "can take all money" in printed.err
    saved = printed.out.replace("\n", "\r\n").encode(encoding)
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(saved)))
    again = outcry("wallet", "recover", "--light", "--wallet", "again.json", "--json")
    assert json.loads(again.out)["address"] == wallet.address


def test_a_phrase_without_its_first_word_is_pointed_out(outcry, wallet, monkeypatch):
    told = outcry("wallet", "phrase", "--yes", "--json", "--wallet", "alice.json").out
    words = json.loads(told)["phrase"].removeprefix("outcry ")
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(words.encode())))
    again = outcry("wallet", "recover", "--light", "--wallet", "again.json")
    assert wallet.address not in again.out
    assert "with the word outcry in front" in again.err


def test_a_phrase_is_typed_in_as_many_lines_as_it_has(outcry, wallet, monkeypatch):
    lines = [*outcry("wallet", "phrase", "--yes", "--wallet", "alice.json").out.splitlines(), ""]
    monkeypatch.setattr(f"{typer.prompt.__module__}.hidden_prompt_func", lambda *_: lines.pop(0))
    monkeypatch.setattr(sys, "stdin", SimpleNamespace(isatty=lambda: True))
    assert wallet.address in outcry("wallet", "recover", "--light", "--wallet", "again.json").out


@pytest.mark.usefixtures("wallet")
@pytest.mark.parametrize("command", ["export-key", "phrase"])
def test_a_secret_is_not_printed_unasked(outcry, command):
    done = outcry("wallet", command, "--wallet", "alice.json")
    assert (done.code, done.out) == (2, "")
    assert "--yes" in done.err


@pytest.mark.parametrize(
    ("words", "answers", "code"),
    [
        (["passphrase", "--light"], ["secret", "another", "another"], 0),
        (["passphrase", "--light"], ["secret", "another", "a typo", "third", "third"], 0),
        (["export-key"], ["n"], 1),
        (["export-key"], ["y", "secret"], 0),
    ],
)
def test_people_are_asked(outcry, wallet, monkeypatch, words, answers, code):
    """The old passphrase once, and the new one until it was typed the same way twice."""
    last, left = answers[-1], list(answers)
    for name in ("hidden_prompt_func", "visible_prompt_func"):
        monkeypatch.setattr(f"{typer.prompt.__module__}.{name}", lambda *_: left.pop(0))
    monkeypatch.setattr(sys, "stdin", SimpleNamespace(isatty=lambda: True))
    monkeypatch.delenv("OUTCRY_PASSPHRASE")
    done = outcry("wallet", *words, "--wallet", "alice.json")
    assert (done.code, left) == (code, [])
    if words[0] == "passphrase":
        assert same(Wallet.load("alice.json", last), wallet)
    else:
        assert (wallet.evm.secret.hex() in done.out) == (code == 0)


@pytest.mark.parametrize("encoding", ["utf-16", "utf-8-sig"])
@pytest.mark.parametrize("system", ["utf-8", "cp1252"])
def test_secrets_are_read_as_windows_saves_them(outcry, monkeypatch, encoding, system):
    made = Wallet.from_hex("7f" * 32)
    for command, secret in (("recover", phrase_of(made)), ("import", made.evm.secret.hex())):
        saved = io.BytesIO(f"{secret}\r\n".encode(encoding))
        monkeypatch.setattr("sys.stdin", io.TextIOWrapper(saved, system))
        assert made.address in outcry("wallet", command, "--light", "--replace").out
