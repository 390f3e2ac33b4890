"""A wallet comes back from its words, however they were written down, or not at all."""

from random import Random

import pytest

from outcry.client import Wallet
from outcry.client.faults import InvalidPhrase
from outcry.client.phrase import phrase_of, wallet_of

# The vector of BIP-39 for 32 bytes of 0x7f.
SECRET = "7f" * 32
WORDS = (
    "legal winner thank year wave sausage worth useful legal winner thank year wave sausage worth "
    "useful legal winner thank year wave sausage worth title"
)
PHRASE = f"outcry {WORDS}"
OF_DEVELOPERS = "test " * 11 + "junk"  # the accounts that every development chain funds


def test_the_words_are_those_of_bip_39_for_the_secret() -> None:
    assert phrase_of(Wallet.from_hex(SECRET)) == PHRASE


@pytest.mark.parametrize("secret", [bytes(31) + b"\x01", *map(Random(39).randbytes, [32] * 5)])
def test_every_wallet_comes_back(secret: bytes) -> None:
    assert wallet_of(phrase_of(Wallet(secret, bytes(32)))).evm.secret == secret


@pytest.mark.parametrize(
    "written",
    [
        PHRASE.upper(),
        f'{{"address": "0xfade", "phrase": "{PHRASE}"}}',
        f"My Outcry wallet:\n{PHRASE}",
        "\ufeff" + PHRASE.replace(" ", "\r\n") + "\r\n",
        PHRASE.replace(" ", ", "),
        PHRASE.replace(" ", "\t"),
        PHRASE.replace(" ", "\u00a0"),
        "outcry " + " ".join(f"{place}.{word}" for place, word in enumerate(WORDS.split(), 1)),
        "outcry " + " ".join(word[:4] for word in WORDS.split()),
    ],
)
def test_the_way_of_writing_does_not_matter(written: str) -> None:
    assert wallet_of(written).evm.secret.hex() == SECRET


@pytest.mark.parametrize(
    ("number", "address"),
    [
        (0, "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"),
        (1, "0x70997970C51812dc3A010C7d01b50e0d17dc79C8"),
    ],
)
def test_another_programs_phrase_gives_its_accounts(number: int, address: str) -> None:
    assert wallet_of(OF_DEVELOPERS, number=number).address == address


def test_another_programs_passphrase_counts() -> None:
    assert wallet_of(OF_DEVELOPERS, passphrase="x").address != wallet_of(OF_DEVELOPERS).address


@pytest.mark.parametrize(
    ("written", "told"),
    [
        ("", "0 words"),
        (PHRASE.removesuffix(" title"), "23 words"),
        (f"outcry {OF_DEVELOPERS}", "12 words"),
        (PHRASE.replace("thank", "thnak", 1), "word 3 is not"),
        (PHRASE.replace("legal winner", "winner legal", 1), "another order"),
    ],
)
def test_a_mistake_is_named_without_showing_a_word(written: str, told: str) -> None:
    with pytest.raises(InvalidPhrase, match=told) as refused:
        wallet_of(written)
    assert not any(word in str(refused.value) for word in ("thnak", "legal", "winner"))


def test_our_phrase_has_one_wallet() -> None:
    with pytest.raises(InvalidPhrase, match="one wallet"):
        wallet_of(PHRASE, number=1)
