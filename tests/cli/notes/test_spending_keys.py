"""A spending key goes from one wallet to another, without the account."""

import pytest

from outcry.client import Wallet
from outcry.features.notes.lib.keys import SpendingKey

IMPORT = "private", "import-key", "--light"
OTHER = "--wallet", "page.json"


@pytest.fixture
def key(outcry, tmp_path):
    outcry("wallet", "new", "--light")
    text = outcry("private", "export-key", "--yes").out
    (tmp_path / "key.txt").write_text(f"A remark\n\n{text}")
    return text


def test_an_imported_key_has_the_same_notes_and_another_account(outcry, key):
    assert outcry(*IMPORT, "key.txt", *OTHER).code == 0
    assert outcry("private", "export-key", "--yes", *OTHER).out == key
    assert outcry("private", "receive", *OTHER).out == outcry("private", "receive").out
    made = Wallet.load("page.json", "secret")
    assert made.account != Wallet.load("outcry-wallet.json", "secret").account
    assert made.with_new_trading_key().spending == made.spending
    assert "does not bring back" in outcry("wallet", "phrase", "--yes", *OTHER).err


def test_a_refused_import_replaces_no_wallet_and_repeats_no_key(outcry, key, tmp_path):
    (tmp_path / "cut.txt").write_text(key[:-3])
    for words, reason in (
        (["key.txt"], "exists"),
        (["cut.txt", *OTHER], "E170"),
        ([key.strip(), *OTHER], "the key itself"),
    ):
        refusal = outcry(*IMPORT, *words).err
        assert reason in refusal
        assert key[15:30] not in refusal
    assert not (tmp_path / "page.json").exists()


def test_an_imported_wallet_opens_in_the_same_environment(outcry, monkeypatch, tmp_path):
    key = SpendingKey(7).text()
    (tmp_path / "saved.txt").write_text(key)
    monkeypatch.setenv("OUTCRY_WALLET_PASSPHRASE", "that of wallets")
    assert outcry("private", "import-key", "saved.txt", "--light").code == 0
    assert outcry("private", "export-key", "--yes").out.strip() == key
