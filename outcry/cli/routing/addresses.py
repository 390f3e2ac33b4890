"""`outcry wallet addresses`, `rebalance`, `send`, `shield` and `stealth-key`."""

from functools import cache
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, JsonOption, TokenArgument, WalletOption, YesOption
from outcry.cli.output import confirm, if_unfinished, print_json, print_table, progress, say
from outcry.cli.routing.connecting import RoutingOptions, SigningOptions, with_routing
from outcry.cli.whole_balance import is_all

if TYPE_CHECKING:
    from outcry.routing.session import Routing
    from outcry.routing.tokens import ChainToken
    from outcry.routing.wallets.transfers import ChainTransfer
    from outcry.routing.wallets.treasury import Treasury

app = App()

_REPEAT = "to finish, repeat this command: it sends nothing twice"


@app.command("addresses", epilog="Example: outcry wallet addresses --search")
def addresses(
    options: RoutingOptions,
    search: Annotated[
        bool, typer.Option("--search", help="Also find addresses that this machine has not used.")
    ] = False,
) -> None:
    """Show what your main, rotating and stealth addresses hold on the chain.

    Your endpoint and your node can tell from this that they belong together.
    """
    from outcry.primitives.secp256k1 import checksum_address

    async def work(routing: "Routing") -> dict[str, Any]:
        wallets, tokens, head = routing.wallets, list(routing.tokens), await routing.chain.head()
        with progress("reading balances"):
            if search:
                await wallets.search(tokens, head)
            held = await wallets.balances(tokens, head)
            coming = await wallets.under_way(tokens, head)
        kinds, parts = wallets.addresses.known(), [*held.values(), *coming.values()]
        rows = [
            {
                "address": checksum_address(owner),
                "kind": kinds[owner],
                "balances": _amounts(held[owner]),
                "under_way": _amounts(coming.get(owner, {})),
            }
            for owner in held
        ]
        total = {token: sum(part.get(token, 0) for part in parts) for token in tokens}
        return {"addresses": rows, "total": _amounts(total)}

    result = with_routing(options, work)
    if options.as_json:
        print_json(result)
        return
    rows = [
        [one["address"], one["kind"], _listed(one["balances"]), _listed(one["under_way"])]
        for one in result["addresses"]
    ]
    print_table("Addresses", ["address", "kind", "on the chain", "under way"], rows)
    typer.echo(f"total: {_listed(result['total'])}")


@app.command("rebalance", epilog="Example: outcry wallet rebalance USD --each 500")
def rebalance(
    options: SigningOptions,
    token: TokenArgument,
    each: Annotated[
        str | None,
        typer.Option(
            metavar="AMOUNT",
            help="The target of each; the main address pays or gets the difference. 0 collects "
            "all. Default: their mean.",
        ),
    ] = None,
    threshold: Annotated[
        str, typer.Option(metavar="PERCENT", help="How far from that an address may stay.")
    ] = "10",
) -> None:
    """Spread a token evenly over your rotating addresses. Everybody sees these transfers."""
    from outcry.client.amounts import ppm_or_zero

    threshold_ppm = ppm_or_zero(threshold, 1_000_000)

    async def work(routing: "Routing") -> None:
        found, treasury = routing.tokens.find(token), _treasury(routing)
        units = None if each is None else 0 if each == "0" else found.units(each)
        await _send(options, treasury, await treasury.plan_rebalance(found, units, threshold_ppm))

    with_routing(options, work)


@app.command("send", epilog="Example: outcry wallet send all USD --to 0x7b..e2 --from 0x1f..9c")
def send(
    options: SigningOptions,
    amount: Annotated[str, typer.Argument(help="Amount in tokens, such as 12.5, or all.")],
    token: TokenArgument,
    address: Annotated[
        str, typer.Option("--to", metavar="ADDRESS", help="The address that gets it.")
    ],
    source: Annotated[
        str | None,
        typer.Option("--from", metavar="ADDRESS", help="One of yours; default: the main one."),
    ] = None,
) -> None:
    """Pay on the chain from any of your addresses.

    A stealth address gets its gas from the shielded pool, and pays none of your other addresses.
    """
    from outcry.client import parse_address

    receiver, sender = parse_address(address), None if source is None else parse_address(source)

    async def work(routing: "Routing") -> None:
        found, treasury = routing.tokens.find(token), _treasury(routing)
        units = None if is_all(amount) else found.units(amount)
        payer = sender or routing.wallets.main.address
        await _send(options, treasury, [await treasury.plan_payment(payer, receiver, found, units)])

    with_routing(options, work)


@app.command("shield", epilog="Example: outcry wallet shield ETH 0x1f..9c")
def shield(
    options: SigningOptions,
    token: TokenArgument,
    address: Annotated[str, typer.Argument(help="One of your stealth or rotating addresses.")],
) -> None:
    """Turn all that an address has of a token into a private note of your wallet.

    Everybody sees that address and the amount. Your main account takes no part.
    """
    from outcry.client import parse_address

    owner = parse_address(address)

    async def work(routing: "Routing") -> dict[str, Any]:
        found, treasury = routing.tokens.find(token), _treasury(routing)
        units = await treasury.plan_shielding(owner, found)
        if _is_agreed(options, f"Shield {found.text(units)}, less the pool's fee?"):
            with if_unfinished(_REPEAT), progress("depositing and shielding"):
                units = await treasury.shield(owner, found)
        return {"token": found.symbol, "amount": found.decimal(units), "dry_run": options.dry_run}

    result = with_routing(options, work)
    if options.as_json:
        print_json(result)
    else:
        typer.echo(f"{'would shield' if options.dry_run else 'shielded'} {_listed([result])}")


@app.command("stealth-key", epilog="Example: outcry wallet stealth-key --yes --json")
def stealth_key(
    wallet: WalletOption = WALLET_DEFAULT, yes: YesOption = False, as_json: JsonOption = False
) -> None:
    """Show the keys with which a program for ERC-5564 finds your announced stealth addresses.

    They spend nothing, and cannot be revoked.
    """
    from outcry.routing.wallets.keys import DerivedKeys

    keys = DerivedKeys(open_wallet(wallet).evm.secret, chain_id=0)  # these two fit all chains
    if not yes:
        confirm("Anyone with these keys sees all your stealth addresses. Show them?")
    shown = {
        "viewing_key": "0x" + keys.viewing.secret.hex(),
        "spending_public_key": "0x" + keys.spending.public_key.format().hex(),
    }
    if as_json:
        print_json(shown)
    else:
        typer.echo("\n".join(f"{name.replace('_', ' ')}: {key}" for name, key in shown.items()))


async def _send(options: SigningOptions, treasury: "Treasury", plan: "list[ChainTransfer]") -> None:
    from outcry.primitives.secp256k1 import checksum_address

    rows: list[dict[str, Any]] = []
    for one in plan:
        ends = {"from": checksum_address(one.sender), "to": checksum_address(one.receiver)}
        rows.append(ends | _amounts({one.token: one.units})[0] | {"tx": None})
        say(f"{one.token.text(one.units)} from {ends['from']} to {ends['to']}")
    if plan and _is_agreed(options, "Send this?"):
        with if_unfinished(_REPEAT), progress("sending"):
            for one, row in zip(plan, rows, strict=True):
                row["tx"] = "0x" + (await treasury.send(one)).hex()
    if options.as_json:
        print_json({"transfers": rows, "dry_run": options.dry_run})
    elif not plan:
        typer.echo("all addresses are within the threshold; to give them more, raise --each")
    elif options.dry_run:
        typer.echo("dry run: nothing was signed")
    else:
        typer.echo("\n".join(f"sent {_listed([row])} in {row['tx']}" for row in rows))


def _treasury(routing: "Routing") -> "Treasury":
    from outcry.routing.wallets.treasury import Treasury

    return Treasury(routing, cache(say))  # each remark once


def _is_agreed(options: SigningOptions, question: str) -> bool:
    if not (options.dry_run or options.yes):
        confirm(question)
    return not options.dry_run


def _amounts(held: "dict[ChainToken, int]") -> list[dict[str, str]]:
    return [{"token": one.symbol, "amount": one.decimal(n)} for one, n in held.items() if n]


def _listed(amounts: list[dict[str, Any]]) -> str:
    return ", ".join(f"{one['amount']} {one['token']}" for one in amounts) or "-"
