"""`outcry settlement`: commands that use the vault's contract directly, without a node."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.exits import charge
from outcry.cli.exits.tables import ReplayOption, TableOption, TableSources
from outcry.cli.exits.vault import RpcOption, VaultOption, amount_text, follow, open_vault, send
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.operating import deploy
from outcry.cli.operating.alarms import commands as alarms
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption
from outcry.cli.output import instant, print_json, print_table, progress
from outcry.cli.whole_balance import is_all

if TYPE_CHECKING:
    from outcry.exchange import EntryKind
    from outcry.settlement import Exits

_REVOKED = "this also revokes your trading keys; to trade again: outcry wallet authorize"

app = App(
    help="Deploy, check and read a vault, and send requests through it that no node can stop.",
    no_args_is_help=True,
    epilog="Example: outcry settlement check genesis.json --evm http://127.0.0.1:8545",
)
app.add_commands(deploy.app, alarms.app, charge.app)


@app.command(
    "rebuild", epilog="Example: outcry settlement rebuild --evm http://127.0.0.1:8545 --vault 0x..."
)
def rebuild(
    rpc: RpcOption,
    vault: VaultOption,
    owner: Annotated[
        str, typer.Option("--owner", help="Show only the accounts of this address.")
    ] = "",
    table: TableOption = "",
    replay: ReplayOption = False,
    as_json: JsonOption = False,
) -> None:
    """Compute all balances from the chain alone, and check them against the vault's state root."""
    from outcry.client import parse_address
    from outcry.primitives.secp256k1 import checksum_address

    wanted = parse_address(owner) if owner else None
    with open_vault(rpc, vault) as exits:
        follow(exits, TableSources(table, replay))
        balances, standing = exits.balances, exits.standing()
        indexes = range(len(balances)) if wanted is None else balances.of_owner(wanted)
        tokens = exits.tokens(range(max((len(balances.leaf(at)[1]) for at in indexes), default=0)))
        rows = [
            {"account": index, "owner": checksum_address(holder)}
            | {
                token.symbol: amount_text(units[number] if number < len(units) else 0, token)
                for number, token in tokens.items()
            }
            for index in indexes
            for holder, units in [balances.leaf(index)]
        ]
        in_notes = balances.annex.hidden if balances.annex else []
        has_loans = balances.annex is not None and balances.annex.loans is not None
        hidden = {
            token.symbol: amount_text(units, token)
            for token, units in zip(exits.deployment.tokens, in_notes, strict=False)
            if units
        }
        result = {
            "rollup": exits.number,
            "accounts": len(balances),
            "root": "0x" + balances.root.hex(),
            "stopped": standing.stopped,
            "stoppable": instant(1_000 * standing.stoppable_s),
            "dropped": standing.dropped or None,
        }
    if as_json:
        print_json(result | {"balances": rows, "hidden": hidden})
        return
    columns = ["account>", "owner", *(f"{token.symbol}>" for token in tokens.values())]
    title = f"{result['accounts']} accounts after rollup block {result['rollup']}"
    print_table(title, columns, [list(row.values()) for row in rows])
    if hidden:
        sums = ", ".join(f"{amount} {symbol}" for symbol, amount in hidden.items())
        where = "notes, collateral and lent money" if has_loans else "notes"
        typer.echo(f"in everybody's private {where}: {sums}")
    typer.echo(f"root {result['root']}: the same as in the vault")
    if standing.dropped:
        typer.echo(f"rollup blocks from {standing.dropped} on were dropped; exits bear any loss")
    typer.echo(
        "the vault has stopped: withdraw your money with outcry exit"
        if standing.stopped
        else "without another rollup block, anyone may stop the vault "
        f"from {result['stoppable']} on"
        + ", if outcry exit announces that in time"
        * (standing.announceable_s is not None)
    )


@app.command("withdraw", epilog="Example: outcry settlement withdraw 250 USD --vault 0x...")
def withdraw(
    rpc: RpcOption,
    vault: VaultOption,
    amount: Annotated[str, typer.Argument(help="Amount in tokens, such as 12.5, or all.")],
    token: Annotated[str, typer.Argument(help="The token's symbol, such as USD.")],
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Request a withdrawal to the wallet's address through the vault.

    If too little is free, your orders are cancelled.
    """
    from outcry.client import UnknownSymbol, units
    from outcry.exchange import EntryKind
    from outcry.exchange.types.genesis import Token

    with open_vault(rpc, vault) as exits:
        is_later = all(item.symbol.upper() != token.upper() for item in exits.deployment.tokens)
        tokens = exits.all_tokens() if is_later else exits.tokens()
        symbols = {item.symbol.upper(): number for number, item in tokens.items()}
        if token.upper() not in symbols:
            raise UnknownSymbol("token", token, list(symbols))
        number = symbols[token.upper()]
        chosen = Token(tokens[number].symbol, tokens[number].decimals)
        wanted = 0 if is_all(amount) else units(amount, chosen)
        _request(exits, rpc, wallet, EntryKind.WITHDRAW, number, wanted, as_json=as_json)
    if not as_json:
        typer.echo(
            "you receive the amount, or what the account has of it; orders are cancelled if too "
            "little is free. If the validators do not send the money, take it with: outcry exit"
        )


@app.command("cancel", epilog="Example: outcry settlement cancel --vault 0x...")
def cancel(
    rpc: RpcOption,
    vault: VaultOption,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Cancel all orders and revoke all trading keys of the wallet's accounts, through the vault."""
    from outcry.exchange import EntryKind

    with open_vault(rpc, vault) as exits:
        _request(exits, rpc, wallet, EntryKind.CANCEL, as_json=as_json)
    if not as_json:
        typer.echo(_REVOKED)


@app.command("close", epilog="Example: outcry settlement close --vault 0x...")
def close(
    rpc: RpcOption,
    vault: VaultOption,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Close the wallet's accounts and request all their money, through the vault."""
    from outcry.exchange import EntryKind

    with open_vault(rpc, vault) as exits:
        _request(exits, rpc, wallet, EntryKind.CLOSE, as_json=as_json)
    if not as_json:
        typer.echo(_REVOKED)


def _request(
    exits: "Exits",
    rpc: str,
    wallet: Path,
    kind: "EntryKind",
    token: int = 0,
    units: int = 0,
    *,
    as_json: bool,
) -> None:
    opened = open_wallet(wallet)
    with progress("sending the request to the vault"):
        mined = send(exits, rpc, opened, lambda chain: chain.request(kind, token, units))
    due = instant(1_000 * exits.answer_due_s())
    if as_json:
        print_json({"tx": "0x" + mined.tx.hex(), "block": mined.block, "due": due})
        return
    typer.echo(f"requested in transaction 0x{mined.tx.hex()}")
    typer.echo(
        f"the validators must answer by {due}. If they do not, anyone may stop the vault, and all "
        "traders can then withdraw their money with: outcry exit"
    )
