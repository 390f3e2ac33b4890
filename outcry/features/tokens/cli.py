"""`outcry token`: the tokens of a network, and proposals of further ones."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask, send
from outcry.cli.option_groups import App, OwnerSendOptions, QueryOptions
from outcry.cli.output import confirm, instant, print_json, print_table

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer


app = App(
    help="List the tokens of the network, and propose new ones.",
    no_args_is_help=True,
    epilog="Example: outcry token list",
)


@app.command("list", epilog="Example: outcry token list --json")
def list_tokens(options: QueryOptions) -> None:
    """List all tokens with their contracts."""
    from outcry.primitives.secp256k1 import checksum_address

    async def work(viewer: "Viewer") -> list[dict[str, Any]]:
        known = viewer.known_tokens
        return [
            {
                "id": number,
                "token": token.symbol,
                "decimals": token.decimals,
                "contract": checksum_address(known.contracts[number].address),
                "origin": "resolution" if number in known.later else "genesis",
            }
            for number, token in known.items()
        ]

    rows = ask(options.node, work)
    if options.as_json:
        print_json({"tokens": rows})
        return
    columns = ["id>", "token", "decimals>", "contract", "origin"]
    print_table("tokens", columns, [list(row.values()) for row in rows])


@app.command("proposals", epilog="Example: outcry token proposals --json")
def proposals(options: QueryOptions) -> None:
    """List the proposed tokens, and what validators have found in their trials."""
    found = ask(options.node, lambda viewer: viewer.tokens.proposals())
    if options.as_json:
        print_json({"proposals": found})
    elif found:
        columns = ["number>", "token", "decimals>", "contract", "until", "trial", "reason"]
        rows = [
            [
                it.number,
                it.symbol,
                it.decimals,
                it.contract,
                instant(it.until_ms),
                it.state,
                it.reason,
            ]
            for it in found
        ]
        print_table("proposed tokens", columns, rows)
    else:
        typer.echo("no token is proposed")


@app.command("propose", epilog="Example: outcry token propose LINK 0x... --decimals 6")
def propose(
    options: OwnerSendOptions,
    symbol: Annotated[str, typer.Argument(help="The symbol that the contract has, such as LINK.")],
    contract: Annotated[str, typer.Argument(help="Address of the ERC-20 contract.")],
    decimals: Annotated[
        int, typer.Option("--decimals", min=0, max=9, help="Decimals of amounts in the exchange.")
    ] = 6,
    yes: Annotated[bool, typer.Option("--yes", help="Burn the fee without asking.")] = False,
) -> None:
    """Propose a token. Validators try its contract, and then operators can admit it.

    This burns a tenth of a validator's minimum stake, even if the token is never admitted.
    """
    from outcry.client import parse_address

    async def fee(viewer: "Viewer") -> str:
        return viewer.stake_text(viewer.tokens.fee())

    async def work(trader: "Trader") -> "Submission":
        return await trader.tokens.propose(symbol, address, decimals=decimals)

    address = parse_address(contract)
    if not yes:
        confirm(f"Burn {ask(options.node, fee)} to propose {symbol.upper()}?")
    send(work, f"{symbol.upper()} is proposed (outcry token proposals)", options)
