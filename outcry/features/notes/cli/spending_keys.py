"""`outcry private export-key` and `import-key`: spending keys to and from the trading page."""

from pathlib import Path
from typing import Annotated

import typer

from outcry.cli.opened_wallet import open_wallet
from outcry.cli.options import (
    WALLET_DEFAULT,
    JsonOption,
    LightOption,
    WalletOption,
    YesOption,
    wallet_passphrase,
)
from outcry.cli.output import confirm, print_json, progress, say
from outcry.features.notes.cli.shielded_wallet import TEXT_BYTES_MAX, read_file


def export_key(
    wallet: WalletOption = WALLET_DEFAULT, yes: YesOption = False, as_json: JsonOption = False
) -> None:
    """Print the key that spends your private notes, for the trading page.

    It gives no access to your account or to its money on the EVM chain.
    """
    from outcry.features.notes.client.spender import spending_key_of

    say("warning: anyone with this key can take all your private money, now and in the future")
    if not yes:
        confirm("Print it?")
    key = spending_key_of(open_wallet(wallet))
    if as_json:
        print_json({"address": key.address.text(), "spending_key": key.text()})
    else:
        typer.echo(key.text())


def import_key(
    file: Annotated[Path, typer.Argument(metavar="FILE", help="The file with the spending key.")],
    wallet: WalletOption = WALLET_DEFAULT,
    light: LightOption = False,
    as_json: JsonOption = False,
) -> None:
    """Create a wallet file with a new account and the spending key that the trading page saved.

    All commands, outcry exit included, then use that key's notes if you name the file in --wallet.
    """
    from outcry.client import Wallet
    from outcry.features.notes.lib.keys import SpendingKey
    from outcry.primitives.bn254.field import to_word

    if "outcryspend_" in file.name:  # an error about a missing file would repeat the key
        raise typer.BadParameter("this is the key itself; save it in a file, and name that")
    key = SpendingKey.parse(read_file(file, TEXT_BYTES_MAX))
    if wallet.exists():
        raise typer.BadParameter(f"{wallet} exists; name a new file in --wallet")
    made, given = Wallet.create(), wallet_passphrase(confirm=True)
    made.spending = to_word(key.spending)
    with progress("encrypting the keys"):
        made.save(wallet, given, light=light)
    if as_json:
        print_json({"file": str(wallet), "account": made.address, "address": key.address.text()})
    else:
        typer.echo(f"{wallet} has the notes of {key.address}, and the account {made.address}")
    say(f"keep {file}: the recovery phrase of this wallet does not include the spending key")
