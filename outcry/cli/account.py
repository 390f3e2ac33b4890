"""`outcry account`: showing accounts, and moving money between them."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import check_who, receiver_of, shown_account
from outcry.cli.connect import ask, open_trader, send
from outcry.cli.option_groups import App, OwnerOptions, OwnerSendOptions, SendOptions, TraderOptions
from outcry.cli.options import (
    MAIN_ACCOUNT,
    AmountArgument,
    EvmOption,
    OwnerArgument,
    ShownArgument,
    TokenArgument,
    YesOption,
    bare,
    is_number,
)
from outcry.cli.other_balances import (
    money_elsewhere,
    outside_balances,
    remark_fields,
    remarks_on_end,
)
from outcry.cli.output import instant, print_json, print_remarks, print_table
from outcry.cli.parsing.group import ShowsByDefault
from outcry.cli.payments import payment
from outcry.cli.wallet.everything import UnwindOption, free_everything, say_step
from outcry.cli.whole_balance import amount_text, free_amount, left_behind

if TYPE_CHECKING:
    from outcry.client import AccountView, AllowanceView, StandingView, Submission, Trader, Viewer

_PRIVATE = "private notes and loans are in no account: outcry private balance, outcry loan list"


app = App(
    cls=ShowsByDefault,
    help="Show accounts, move money between them, and close them.",
    epilog="Example: outcry account --json",
)


@app.command("show", epilog="Example: outcry account show --account 2")
def show(options: TraderOptions, address: ShownArgument = None) -> None:
    """Show an account: its balances, margin and positions, and the keys that may act for it."""
    from outcry.exchange.types.subaccounts import subaccount_address

    find = shown_account(address, options.account, options.wallet)

    async def work(viewer: "Viewer") -> dict[str, Any]:
        at = subaccount_address(viewer.network, *await find(viewer))
        found = await viewer.account(at)
        remarks = await remarks_on_end(viewer) or await money_elsewhere(viewer, found)
        return _as_json(viewer, found) | remark_fields(remarks)

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    title = f"{result['address']}, account {result['index']} of the vault"
    if result["name"]:
        title += f", called {result['name']}"
    if result["subaccount"]:
        title += f", subaccount {result['subaccount']} of {result['owner']}"
    rows = [[row["token"], row["free"], row["reserved"]] for row in result["balances"]]
    print_table(title, ["token", "free>", "reserved>"], rows)
    print_remarks(result)
    if address is None and options.account == MAIN_ACCOUNT:
        typer.echo(_PRIVATE)
    if result["cancel_at"]:
        typer.echo(
            f"all orders will be cancelled at {result['cancel_at']}; see: outcry order cancel-after"
        )
    if result["fees"]:
        typer.echo(_fees_text(**result["fees"]))
    rows = [list(row.values()) for row in result["keys"]]
    print_table("keys", ["key", "scope", "expires", "next nonce>", "for", "broker"], rows)


@app.command("list", epilog="Example: outcry account list")
def list_accounts(options: OwnerOptions, address: OwnerArgument = None) -> None:
    """List all accounts of an owner, with their balances and margins."""
    if address is not None:
        check_who(address)
    find = shown_account(address, MAIN_ACCOUNT, options.wallet)

    async def work(viewer: "Viewer") -> dict[str, Any]:
        owner, _ = await find(viewer)
        accounts = await viewer.accounts_of(owner)
        remarks = await remarks_on_end(viewer) or await outside_balances(viewer, accounts)
        return {"accounts": [_as_json(viewer, one) for one in accounts]} | remark_fields(remarks)

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    rows = [
        [entry["subaccount"], entry["address"], row["token"], row["free"], row["reserved"]]
        for entry in result["accounts"]
        for row in entry["balances"]
    ]
    columns = ["account>", "address", "token", "free>", "reserved>"]
    print_table("accounts (0 is the main account)", columns, rows)
    print_remarks(result)


@app.command("transfer", epilog="Example: outcry account transfer 100 USD --to 2")
@payment
def transfer(
    options: SendOptions,
    amount: AmountArgument,
    token: TokenArgument,
    to: Annotated[
        str,
        typer.Option(
            "--to",
            metavar="N|ACCOUNT",
            help="Number of your own account, or address or name of another one.",
        ),
    ],
) -> None:
    """Move tokens to another account, at once and without a fee.

    The tokens come from the main account, unless --account names another one. The first transfer
    to a number opens that subaccount.
    """
    to = bare(to)
    if not is_number(to):
        check_who(to)

    async def work(trader: "Trader") -> "Submission":
        units = await free_amount(trader, token, amount)
        if is_number(to):
            return await trader.transfer(token, units, int(to))
        return await trader.pay(token, units, await receiver_of(trader, to))

    whom = f"your account {to}" if is_number(to) else to
    done = f"{amount_text(amount, token)} moved to {whom}"
    send(work, done, options, then=lambda trader: left_behind(trader, token, amount))


@app.command("name", epilog="Example: outcry account name alice")
def take_name(
    options: OwnerSendOptions,
    name: Annotated[
        str | None,
        typer.Argument(
            help="New name: 3 to 20 small letters, digits and _, the first a letter; default: show "
            "your name."
        ),
    ] = None,
    give_up: Annotated[bool, typer.Option("--give-up", help="Release your name.")] = False,
) -> None:
    """Take a name, which others see in the chat and can send money to, or release it.

    A name that you release or exchange stays reserved for you for 30 days.
    """
    if name is not None and give_up:
        raise typer.BadParameter("NAME and --give-up exclude each other; leave one out")
    if name is None and not give_up:
        _show_name(options)
        return
    wanted = name or ""
    done = f"your name is {wanted}" if wanted else "your name is released"
    send(lambda trader: trader.names.take(wanted), done, options)


def _show_name(options: OwnerOptions) -> None:
    find = shown_account(None, MAIN_ACCOUNT, options.wallet)

    async def work(viewer: "Viewer") -> "AccountView":
        return await viewer.account((await find(viewer))[0])

    found = ask(options.node, work)
    kept = [{"name": item.name, "until": instant(item.until_ms)} for item in found.resting_names]
    if options.as_json:
        print_json({"name": found.name, "kept": kept})
        return
    typer.echo(found.name or "you have no name; take one with: outcry account name NAME")
    for item in kept:
        typer.echo(f"{item['name']} is reserved for you until {item['until']}")


@app.command("allowance", epilog="Example: outcry account allowance --json")
def allowance(options: TraderOptions, address: ShownArgument = None) -> None:
    """Show how much work an owner may still ask of the network, and how fast that refills.

    A spot order costs 8 units, or 2 in a batch. Fees and money in the exchange refill them.
    """
    find = shown_account(address, options.account, options.wallet)

    async def work(viewer: "Viewer") -> "AllowanceView":
        owner, _ = await find(viewer)
        return await viewer.allowance(owner)

    found = ask(options.node, work)
    if options.as_json:
        print_json(found)
    elif not found.is_enforced:
        typer.echo("this network does not limit the work of an owner at present")
    else:
        typer.echo(f"available: {found.available} units of work")
        typer.echo(f"refill: {found.refill_per_hour} units an hour, up to {found.size}")
        if found.available <= 0:
            typer.echo("overdrawn: cancelling and withdrawing still work; wait, or deposit more")


@app.command("close", epilog="Example: outcry account close --account 2")
def close(
    options: SendOptions, unwind: UnwindOption = False, yes: YesOption = False, evm: EvmOption = ""
) -> None:
    """Close an account: cancel its orders, revoke its keys, and move its money out.

    The money of a subaccount goes to the main account. If you close the main account, its money and
    the idle money in subaccounts are withdrawn to the wallet. Proven balances need the key, so they
    are withdrawn first. Private money stays, and positions prevent closing, unless you add --all.
    """
    from outcry.client import RefusedByNode
    from outcry.client.unwinding.plans import KeyStillNeeded
    from outcry.exchange.types.faults import AccountBound

    async def work(trader: "Trader") -> "Submission":
        # Most accounts close without the chain, so an endpoint that is down must not stop them.
        with_chain = open_trader(options.node, trader.wallet, evm, account=options.account)
        if unwind:
            async with with_chain as connected:
                await free_everything(connected, yes=yes)
                await connected._prepare_closing(say_step)
        else:
            try:
                await trader._prepare_closing(say_step)
            except KeyStillNeeded:
                if not evm:
                    raise
                say_step("trying again with the chain's endpoint")
                async with with_chain as connected:
                    await connected._prepare_closing(say_step)
        return await trader.close_account()

    if options.account == MAIN_ACCOUNT:
        done = "the main account closed, its money goes to the wallet (outcry wallet claim)"
    else:
        done = f"subaccount {options.account} closed, its money goes to the main account"
    try:
        send(work, done, options)
    except RefusedByNode as fault:
        if fault.code == AccountBound.code and options.account == MAIN_ACCOUNT:
            fault.add_note("to get out all that can leave now: outcry withdraw all")
        raise
    if options.account == MAIN_ACCOUNT and not options.as_json:
        typer.echo(_PRIVATE)
        typer.echo("to see anything that is left, also in funds: outcry withdraw all --dry-run")


def _as_json(viewer: "Viewer", found: "AccountView") -> dict[str, Any]:
    from outcry.client import text
    from outcry.exchange.envelope import Scope

    tokens = viewer.known_tokens
    return {
        "address": found.address,
        "owner": found.owner,
        "subaccount": found.subaccount,
        "name": found.name,
        "index": found.index,
        "height": found.height,
        "balances": [
            {
                "token": item.symbol,
                "free": text(item.free, tokens[item.token]),
                "reserved": text(item.reserved, tokens[item.token]),
            }
            for item in found.all_balances
        ],
        "cancel_at": instant(found.cancel_at_ms) if found.cancel_at_ms else None,
        "staked": viewer.stake_text(staked) if (staked := found.bonded + found.unbonding) else "0",
        "fees": _fees(viewer, found.fees),
        "keys": [
            {
                "key": item.key,
                "scope": ",".join(part.name.lower() for part in Scope(item.scope) if part.name),
                "expires": instant(item.expires_ms),
                "next_nonce": item.next_nonce,
                "for": f"subaccount {item.subaccount}" if item.subaccount else "all accounts",
                "broker": item.broker or "",
            }
            for item in found.keys
        ],
        "authorization_sequence": found.authorization_sequence,
    }


def _fees(viewer: "Viewer", found: "StandingView | None") -> dict[str, Any] | None:
    from outcry.client import text

    exchange = viewer.genesis.exchange
    if found is None or not (exchange.fees.tiers or found.referrer):
        return None
    token = exchange.tokens[exchange.fees.volume_token]
    missing = None if found.next_volume is None else found.next_volume - found.volume
    return {
        "tier": found.tier,
        "volume": text(found.volume, token),
        "missing": None if missing is None else text(missing, token),
        "volume_token": token.symbol,
        "referrer": found.referrer,
    }


def _fees_text(
    tier: int, volume: str, missing: str | None, volume_token: str, referrer: str | None
) -> str:
    """An account's fees in a sentence."""
    text = f"fees of tier {tier}: traded {volume} {volume_token} in 30 days"
    if missing is not None:
        text += f", {missing} more for the next tier"
    return text if referrer is None else f"{text}; referred by {referrer}"
