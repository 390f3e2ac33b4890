"""Keys follow from an account's secret, and their texts survive people and refuse mistakes."""

import pytest

from outcry.features.notes.lib.faults import Mistyped
from outcry.features.notes.lib.keys import PrivateAddress, SpendingKey, ViewingKey
from outcry.primitives.bn254.field import ORDER, to_word

KEY = SpendingKey.of(bytes(range(32)))
ADDRESS = (
    "outcry_TEuPhNn87tXaPoZZ52fLSAm7exVEZS3NjmKUpWDsp24n848eKXnQJ"
    + "PmtppJFf1UxqnSYEh9mBnnpNTqQpcPQ74FtbvSXKurcfMPr"
)
VIEWING = (
    "outcryview_jvETd5dBA5jdaiCKy5jZUKEesoGtEeC8gTyqLh8Ly8Y1qjCSV"
    + "dvfLPzfRzn6pnBtDZmVu9qCuf9Aj9E6QhW2Sa4jBPwoZkiSgZ2j"
)


def test_the_keys_of_an_account_never_change():
    assert (KEY.address.text(), KEY.viewing.text()) == (ADDRESS, VIEWING)


def test_a_viewing_key_knows_the_address_and_not_the_secret_that_spends():
    viewing = ViewingKey.parse(VIEWING)
    assert viewing.address == KEY.address == PrivateAddress.parse(ADDRESS)
    assert KEY.spending not in (viewing.authority, viewing.reading)


def test_each_purpose_and_each_wallet_has_a_secret_of_its_own():
    other = SpendingKey.of(b"o" * 32).viewing
    assert len({KEY.viewing.derive("a"), KEY.viewing.derive("b"), other.derive("a")}) == 3


def test_no_secret_is_printed_by_accident():
    printed = f"{KEY} {KEY!r} {KEY.viewing} {KEY.viewing!r}"
    assert not [one for one in (KEY.spending, KEY.viewing.reading, VIEWING) if str(one) in printed]


def test_only_a_whole_secret_makes_a_key():
    with pytest.raises(ValueError, match="32 bytes"):
        SpendingKey.of(b"short")


@pytest.mark.parametrize(
    "text",
    [
        f"\ufeff{ADDRESS}\r\n",
        f'  "{ADDRESS}" ',
        f"{ADDRESS[:40]}\n  {ADDRESS[40:]}",
        ADDRESS.replace("outcry", "Outcry"),
        f"\u201c{ADDRESS[:40]}\u00ad\u200b{ADDRESS[40:]}\u201d.",
        f"<`{ADDRESS}`>",
    ],
)
def test_an_address_survives_editors_and_mails(text):
    assert PrivateAddress.parse(text) == KEY.address


def test_every_wrong_or_missing_sign_is_noticed():
    for at, sign in enumerate(ADDRESS):
        for instead in ("", "3" if sign == "2" else "2", "0", "é"):
            with pytest.raises(Mistyped):
                PrivateAddress.parse(ADDRESS[:at] + instead + ADDRESS[at + 1 :])


@pytest.mark.parametrize("text", ["", "outcry_", "0x" + "ab" * 20, ADDRESS + "z" * 100_000])
def test_what_is_no_address_is_refused(text):
    with pytest.raises(Mistyped):
        PrivateAddress.parse(text)


def test_a_viewing_key_is_never_taken_for_an_address_nor_repeated():
    with pytest.raises(Mistyped, match="this is a viewing key") as refused:
        PrivateAddress.parse(VIEWING)
    assert VIEWING[15:] not in refused.value.sentence
    with pytest.raises(Mistyped):
        PrivateAddress.parse(VIEWING.replace("outcryview", "outcry"))


@pytest.mark.parametrize(
    "address",
    [PrivateAddress(to_word(ORDER), KEY.address.box_key), PrivateAddress(to_word(1), bytes(32))],
)
def test_an_address_that_no_wallet_can_have_is_refused(address):
    with pytest.raises(Mistyped, match="no wallet has"):
        PrivateAddress.parse(address.text())


def test_a_viewing_key_that_no_wallet_can_have_is_refused():
    with pytest.raises(Mistyped, match="no wallet has"):
        ViewingKey.parse(ViewingKey(1, ORDER).text())
