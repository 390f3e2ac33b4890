"""`outcry wallet new`, `import`, `recover`, `new-key` and `show`: making a wallet's file."""

import os
import re
import sys
from io import TextIOWrapper
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.opened_wallet import open_wallet
from outcry.cli.options import (
    WALLET_DEFAULT,
    JsonOption,
    LightOption,
    WalletOption,
    passphrase,
    wallet_passphrase,
)
from outcry.cli.output import print_json, progress, say
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Wallet

PHRASE_PASSPHRASE_VARIABLE = "OUTCRY_PHRASE_PASSPHRASE"  # of another program's phrase
_NUMBER_ITEMS_MAX = (1 << 31) - 1  # a phrase has no more accounts
_KEY_CHARS_MAX = 200  # longer input is no private key
_KEY_LINES_MAX = 10  # later lines are not read
_KEY_LINE = re.compile(r'(?:"private_key": ")?((?:0x)?[0-9a-fA-F ]{64,})"?')

ReplaceOption = Annotated[
    bool, typer.Option("--replace", help="Overwrite an existing wallet file and its keys.")
]


def new(
    wallet: WalletOption = WALLET_DEFAULT,
    replace: ReplaceOption = False,
    light: LightOption = False,
    as_json: JsonOption = False,
) -> None:
    """Create a wallet file with a new EVM key and a new trading key."""
    from outcry.client import Wallet

    _store(Wallet.create(), wallet, replace=replace, light=light, as_json=as_json)


def import_key(
    wallet: WalletOption = WALLET_DEFAULT,
    replace: ReplaceOption = False,
    light: LightOption = False,
    as_json: JsonOption = False,
) -> None:
    """Create a wallet file from an EVM private key, read from standard input or from a prompt."""
    from outcry.client import Wallet

    if sys.stdin.isatty():
        key = str(typer.prompt("Private key (hex)", hide_input=True, err=True))
    else:
        key = _read_key()
    _store(
        Wallet.from_hex(key).with_new_trading_key(),
        wallet,
        replace=replace,
        light=light,
        as_json=as_json,
    )


def _read_key() -> str:
    """The line of standard input that is a key, as export-key prints it; empty if there is none."""
    if isinstance(sys.stdin, TextIOWrapper):
        # A key is ASCII. This drops a byte order mark, and `harmless` the zeros of UTF-16.
        sys.stdin.reconfigure(encoding="ascii", errors="ignore", newline="\n")
    for _ in range(_KEY_LINES_MAX):
        if found := _KEY_LINE.fullmatch(harmless(sys.stdin.readline(_KEY_CHARS_MAX)).strip()):
            return found[1]
    return ""


def recover(
    number: Annotated[
        int,
        typer.Option(
            "--number",
            min=0,
            max=_NUMBER_ITEMS_MAX,
            help="For the phrase of another program: which of its accounts, counted from 0.",
        ),
    ] = 0,
    wallet: WalletOption = WALLET_DEFAULT,
    replace: ReplaceOption = False,
    light: LightOption = False,
    as_json: JsonOption = False,
) -> None:
    """Create a wallet file from a recovery phrase, read from standard input or from a prompt.

    It takes what outcry wallet phrase printed, and the English phrases of other wallets (BIP-39).
    If such a phrase has a passphrase of its own, set OUTCRY_PHRASE_PASSPHRASE.
    """
    from outcry.client.phrase import MARK, WORDS, wallet_of, words_in

    phrase = _read_phrase()
    own = os.environ.get(PHRASE_PASSPHRASE_VARIABLE, "")
    found = wallet_of(phrase, number=number, passphrase=own)
    _store(found, wallet, replace=replace, light=light, as_json=as_json)
    if len(words_in(phrase)) == WORDS:
        say(
            "this was read as the phrase of another program; if it is from outcry wallet phrase, "
            f"repeat this with the word {MARK} in front, and --replace"
        )
    say("to trade: outcry wallet authorize; to find your private notes: outcry private balance")


def _read_phrase() -> str:
    """All of standard input; from a terminal, all lines up to an empty one."""
    from outcry.client.faults import InvalidPhrase
    from outcry.client.phrase import PHRASE_CHARS_MAX, words_in
    from outcry.primitives.text.text_files import TextUnreadable, decoded

    if not sys.stdin.isatty():
        try:
            return decoded(sys.stdin.buffer.read(PHRASE_CHARS_MAX))
        except TextUnreadable as error:
            raise InvalidPhrase(f"the phrase cannot be read: {error}") from None
    say("type or paste the phrase, which is not shown; an empty line ends it")
    phrase = ""
    while line := typer.prompt(
        f"Word {len(words_in(phrase)) + 1} on", "", hide_input=True, show_default=False, err=True
    ):
        phrase += f"{line}\n"
    return phrase


def new_key(wallet: WalletOption = WALLET_DEFAULT, as_json: JsonOption = False) -> None:
    """Give this copy of a wallet its own trading key. Private rooms need one on each machine.

    Then run: outcry wallet authorize. Other copies can use the old key until you revoke it.
    """
    from outcry.client import Wallet

    given = wallet_passphrase()
    made = Wallet.load(wallet, given).with_new_trading_key()
    with progress("encrypting the keys"):
        made.save(wallet, given, replace=True)
    _describe(made, wallet, as_json=as_json)


def _store(made: "Wallet", path: Path, *, replace: bool, light: bool, as_json: bool) -> None:
    from outcry.client import WalletExists

    if path.exists() and not replace:
        raise WalletExists(path)
    given = passphrase(confirm=True)  # never the wallet's variable, which a devnet makes public
    with progress("encrypting the keys"):
        made.save(path, given, replace=replace, light=light)
    _describe(made, path, as_json=as_json)


def _describe(wallet: "Wallet", path: Path, *, as_json: bool) -> None:
    result = {"file": str(path), "address": wallet.address}
    result["trading_key"] = "0x" + wallet.trading.public.hex()
    if as_json:
        print_json(result)
    else:
        for name, value in result.items():
            typer.echo(f"{name:<12} {value}")


def show(wallet: WalletOption = WALLET_DEFAULT, as_json: JsonOption = False) -> None:
    """Show the wallet's address and the public part of its trading key."""
    _describe(open_wallet(wallet), wallet, as_json=as_json)
