"""`outcry wallet passphrase`, `export-key` and `phrase`: the secrets of a wallet's file."""

from typing import Annotated, Literal

import typer

from outcry.cli.opened_wallet import open_wallet
from outcry.cli.options import (
    WALLET_DEFAULT,
    JsonOption,
    LightOption,
    WalletOption,
    YesOption,
    new_passphrase,
)
from outcry.cli.output import confirm, print_json, progress, say

_WORDS_IN_LINE = 4
_WITHOUT_NOTES = (
    "warning: this does not bring back the wallet's private notes, whose spending key was "
    "imported; save that, too: outcry private export-key"
)


def change_passphrase(
    wallet: WalletOption = WALLET_DEFAULT,
    light: LightOption = False,
    as_json: JsonOption = False,
) -> None:
    """Change the passphrase of a wallet's file. Its keys stay the same.

    If the command fails, the file still opens with the old passphrase. So do other copies of it.
    """
    opened = open_wallet(wallet)
    given = new_passphrase()
    try:
        with progress("encrypting the keys"):
            opened.save(wallet, given, replace=True, light=light)
    except OSError as error:
        raise typer.BadParameter(
            f"{wallet} cannot be written ({error.strerror}), and keeps its old passphrase; "
            "make room or correct the permissions, then repeat this"
        ) from None
    if as_json:
        print_json({"file": str(wallet), "address": opened.address})
    else:
        typer.echo(f"{wallet} has a new passphrase")


def export_key(
    wallet: WalletOption = WALLET_DEFAULT,
    yes: YesOption = False,
    as_json: JsonOption = False,
    chain: Annotated[
        Literal["evm", "solana"],
        typer.Option(help="With solana: the key on Solana, for its wallets to import."),
    ] = "evm",
) -> None:
    """Print the wallet's EVM private key. With it, outcry wallet import makes the wallet again."""
    from outcry.client.wallet import SolanaKey

    money = "all money of the wallet" + (" on Solana" if chain == "solana" else "")
    say(f"warning: anyone with this key can take {money}, and nobody can stop it")
    if not yes:
        confirm("Print it?")
    opened = open_wallet(wallet)
    address, key = opened.address, "0x" + opened.evm.secret.hex()
    if chain == "solana":
        solana = SolanaKey(opened.evm)
        address, key = solana.address, solana.export()
    elif opened.spending:
        say(_WITHOUT_NOTES)
    if as_json:
        print_json({"address": address, "private_key": key})
    else:
        typer.echo(key)


def show_phrase(
    wallet: WalletOption = WALLET_DEFAULT, yes: YesOption = False, as_json: JsonOption = False
) -> None:
    """Print the wallet's recovery phrase, to write it on paper.

    With the phrase alone, outcry wallet recover brings back your accounts and your private notes.
    """
    from outcry.client.phrase import phrase_of

    say("warning: anyone with this phrase can take all money of the wallet, private notes included")
    if not yes:
        confirm("Print it?")
    opened = open_wallet(wallet)
    if opened.spending:
        say(_WITHOUT_NOTES)
    phrase = phrase_of(opened)
    if as_json:
        print_json({"address": opened.address, "phrase": phrase})
        return
    mark, *words = phrase.split()
    cells = [f"{place:>2} {word:<10}" for place, word in enumerate(words, 1)]
    typer.echo(mark)
    for first in range(0, len(cells), _WORDS_IN_LINE):
        typer.echo("".join(cells[first : first + _WORDS_IN_LINE]).rstrip())
    say(f"write down the word {mark}, too: without it the others are the phrase of another wallet")
