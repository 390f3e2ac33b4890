"""`outcry wallet api-key`: a file with which a program trades for you, but can never withdraw."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import finish, open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import TraderOptions
from outcry.cli.options import LightOption, days_in, is_number, passphrase
from outcry.cli.output import if_unfinished, print_json, progress, say

if TYPE_CHECKING:
    from outcry.client import Wallet

DAYS_DEFAULT = 30.0
SECONDS_PER_DAY = 24 * 3_600


def api_key(
    options: TraderOptions,
    file: Annotated[Path, typer.Argument(help="File for the program, such as bot.json.")],
    days: Annotated[
        float,
        typer.Option("--days", metavar="DAYS", parser=days_in, help="Days until the key expires."),
    ] = DAYS_DEFAULT,
    light: LightOption = False,
) -> None:
    """Create an API key: a program with this file trades for you, but can never withdraw money.

    With --account, the program can only use that account's money. If the file exists, its key is
    renewed. To end it: outcry wallet revoke KEY
    """
    from outcry.cli.running import run
    from outcry.client import Scope
    from outcry.primitives.secp256k1 import checksum_address

    if not is_number(options.account):
        raise typer.BadParameter(
            "only the owner can authorize keys; give the number of a subaccount"
        )
    owner = open_wallet(options.wallet)
    program = _program(file, light=light)
    if program.account == owner.account:
        raise typer.BadParameter(f"{file} is your wallet; choose another file for the program")

    async def work() -> dict[str, Any]:
        async with open_trader(options.node, owner, account=options.account) as trader:
            public, whose = program.trading.public, program.account
            sent = await trader.authorize(Scope.TRADE, days * SECONDS_PER_DAY, public, broker=whose)
            result = await finish(trader, sent, wait=True)
            return result | {
                "key": "0x" + public.hex(),
                "account": checksum_address(trader.address),
            }

    with if_unfinished(f"{file} stays; to authorize its key, repeat this command"):
        result = run(work) | {"file": str(file)}
    if options.as_json:
        print_json(result)
        return
    typer.echo(
        f"{file} may trade for {result['account']}, but never withdraw; its key {result['key']}"
    )
    typer.echo(f"try it: outcry order list --wallet {file} --account {result['account']}")


def _program(file: Path, *, light: bool) -> "Wallet":
    """The keys in the file, which is created if it is missing. Errors: those of `Wallet.load`."""
    from outcry.client import Wallet

    if file.exists():
        say(f"{file} exists; renewing its key")
        return Wallet.load(file, passphrase(of=str(file)))
    made, given = Wallet.create(), passphrase(confirm=True, of=str(file))
    with progress("encrypting the keys"):
        made.save(file, given, light=light)
    return made
