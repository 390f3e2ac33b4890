"""`outcry wallet`: wallet files, trading keys, deposits and withdrawals."""

from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import check_who, receiver_of
from outcry.cli.connect import as_trader, finish, money_may_be_left, open_trader, send
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, OwnerOptions, OwnerSendOptions, SendOptions, TraderOptions
from outcry.cli.options import (
    MAIN_ACCOUNT,
    ChainsOption,
    EvmOption,
    TokenArgument,
    days_in,
    is_number,
)
from outcry.cli.other_balances import money_elsewhere, remark_fields, remark_on_end
from outcry.cli.output import instant, print_json, print_table, progress, say, waiting_may_end
from outcry.cli.payments import payment
from outcry.cli.remarks import Remark
from outcry.cli.routing import addresses
from outcry.cli.wallet.api_key import api_key
from outcry.cli.wallet.ended import mark_as_ended, print_ended
from outcry.cli.wallet.files import import_key, new, new_key, recover, show
from outcry.cli.wallet.held import HeldUnits, proven_units, told_units
from outcry.cli.wallet.other_chains import check_for_vault, swap_with_chain
from outcry.cli.wallet.secret_keys import change_passphrase, export_key, show_phrase
from outcry.cli.wallet.sign_in import sign_in
from outcry.cli.wallet.transfer_options import ChainTransfer, TransferOptions
from outcry.cli.wallet.withdrawal_waits import announce_alarm, announce_unclaimed
from outcry.cli.whole_balance import owned_amount
from outcry.features.parts.cli import CliPart
from outcry.primitives.amounts import COIN_DECIMALS, format_units

if TYPE_CHECKING:
    from outcry.answers.node import EvmView
    from outcry.client import Trader
    from outcry.exchange.envelope import Scope

app = App(
    help="Create wallets and keys, deposit money, and claim withdrawals.",
    no_args_is_help=True,
    epilog="Example: outcry wallet new",
)
app.command("new", epilog="Example: outcry wallet new --wallet alice.json")(new)
app.command("import", epilog="Example: outcry wallet import --wallet alice.json < key.hex")(
    import_key
)
app.command("recover", epilog="Example: outcry wallet recover --wallet alice.json")(recover)
app.command("new-key", epilog="Example: outcry wallet new-key --wallet copy.json")(new_key)
app.command("show", epilog="Example: outcry wallet show --wallet alice.json --json")(show)
app.command("api-key", epilog="Example: outcry wallet api-key bot.json --account 2")(api_key)
app.command("sign-in", epilog="Example: outcry wallet sign-in --wallet alice.json")(sign_in)
app.command("passphrase", epilog="Example: outcry wallet passphrase --wallet alice.json")(
    change_passphrase
)
app.command("export-key", epilog="Example: outcry wallet export-key --yes > key.hex")(export_key)
app.command("phrase", epilog="Example: outcry wallet phrase --wallet alice.json")(show_phrase)
app.add_commands(addresses.app)

SCOPES_DEFAULT = "trade,transfer,withdraw,chat"
SCOPES_OF_BROKERS = "trade,chat"
DAYS_DEFAULT = 30.0
SECONDS_PER_DAY = 24 * 3_600
_WITHDRAWAL_STATES = {
    "signed": "signed: soon on the chain",
    "committed": "committed: on the chain, until its dispute window ends",
    "payable": "payable: validators send it, or outcry wallet claim",
    "paid": "paid",
}
_FromOption = Annotated[
    str | None,
    typer.Option(
        "--from-chain",
        metavar="CHAIN",
        help="Deposit from another chain, such as solana, by a solver.",
    ),
]
DustOption = Annotated[
    bool,
    typer.Option("--dust", help="Also withdrawals of others to you that are not worth their gas."),
]


@app.command("balance", epilog="Example: outcry wallet balance --evm http://127.0.0.1:8545")
def balance(options: TraderOptions, evm: EvmOption = "", chains: ChainsOption = None) -> None:
    """Show the balances in the exchange, on other chains and, with --evm, on the vault's."""
    from outcry.client import RefusedByNode
    from outcry.client.holdings.ending import has_ended
    from outcry.primitives.secp256k1 import checksum_address

    async def work(trader: "Trader") -> dict[str, Any]:
        chain, remarks = trader.chain if evm else None, list[Remark]()
        if is_stopped := await has_ended(trader, chain):
            remarks.append(remark_on_end(trader))
        else:
            with suppress(RefusedByNode):  # nothing was deposited yet
                remarks = await money_elsewhere(trader, await trader.account(trader.address))
        for find in CliPart.gather(lambda part: part.wallet_remarks):
            remarks += await find(trader.wallet, options.wallet, chains)
        needs_account = not (evm or remarks)
        held = await told_units(trader, needs_account=needs_account)
        proven = None if is_stopped or not held else await proven_units(trader)
        rows, coin = await _balances(
            trader, held if proven is None else proven, with_chain=bool(evm)
        )
        if is_stopped:
            await mark_as_ended(rows, trader, chain)
        found = {"address": checksum_address(trader.address), "coin": coin, "tokens": rows}
        return (
            found | {"stopped": is_stopped, "proven": proven is not None} | remark_fields(remarks)
        )

    with money_may_be_left():
        result = as_trader(options, work, evm)
    if options.as_json:
        print_json(result)
        return
    rows = result["tokens"]
    if result["stopped"]:
        print_ended(result["address"], rows)
    else:
        cells = [[row["token"], row["free"], row["reserved"], row["chain"] or "?"] for row in rows]
        print_table(result["address"], ["token", "free>", "reserved>", "on chain>"], cells)
    if result["coin"] is not None:
        typer.echo(f"{result['coin']} of the chain's own coin to pay for gas")
    for line in result["remarks"]:
        typer.echo(line)


async def _balances(
    trader: "Trader", held: HeldUnits, *, with_chain: bool
) -> tuple[list[dict[str, Any]], str | None]:
    from decimal import Decimal

    from outcry.client import text
    from outcry.client.evm.chain import BROKEN_TOKEN_FAULTS

    rows = []
    for number, token in trader.known_tokens.items():
        row: dict[str, Any] = {"token": token.symbol, "chain": None}
        row["free"], row["reserved"] = (text(units, token) for units in held.get(number, (0, 0)))
        if with_chain:
            scale = trader.known_tokens.contracts[number].scale
            with suppress(*BROKEN_TOKEN_FAULTS if number in trader.known_tokens.later else ()):
                owned = Decimal(await trader.chain.token_balance(number)) / scale
                row["chain"] = format_units(owned, token.decimals)
        rows.append(row)
    if not with_chain:
        return rows, None
    return rows, format_units(await trader.chain.balance(), COIN_DECIMALS)


@app.command(
    "deposit",
    epilog="Example: outcry wallet deposit 1000 USD --evm http://127.0.0.1:8545\n\n"
    "From another chain: outcry wallet deposit 100 USDC --from-chain solana",
)
@payment
def deposit(
    options: TransferOptions,
    amount: Annotated[
        str,
        typer.Argument(
            help="Amount in tokens, such as 12.5, or all that the wallet has on the chain."
        ),
    ],
    token: TokenArgument,
    evm: EvmOption = "",
    another: Annotated[
        bool,
        typer.Option(
            "--another", help="Make another deposit, even if an equal one is still pending."
        ),
    ] = False,
    chain: _FromOption = None,
) -> None:
    """Deposit tokens from the wallet into the exchange, and authorize the wallet's trading key.

    If the command stops early for any reason, repeat it: it continues the same deposit and does not
    make a second one.
    """
    from outcry.cli.running import run
    from outcry.client.faults import ClientFault

    if chain is not None:
        swap_with_chain(options, ChainTransfer("deposit", token, amount, chain, another), evm, {})
        return
    check_for_vault(options, "--from-chain", {"--dry-run": options.dry_run, "--yes": options.yes})
    opened = open_wallet(options.wallet)

    async def work() -> dict[str, Any]:
        async with open_trader(options.node, opened, evm, account=options.account) as trader:
            units = await owned_amount(trader, token, amount)
            status = await trader.status()
            announce_alarm(status.evm)
            if ends_ms := status.ends_ms:
                say(f"this network has a successor, and may end after {instant(ends_ms)}")
            with progress(f"depositing {units} {token.upper()}"):
                mined = await trader.deposit(
                    token, units, another=another, until_credited=options.wait
                )
            result: dict[str, Any] = {"tx": "0x" + mined.tx.hex(), "block": mined.block}
            result |= {"amount": units, "gas": mined.gas, "deposit": mined.entry, "credited": False}
            result["begun_ms"] = mined.begun_ms
            if not options.wait:
                return result
            with progress("waiting until validators have credited it"):
                held = await trader.wait_credited(mined)
            result["credited"] = True
            key = held.key(opened.trading.public)
            if key is not None and not key.scope:
                say("the trading key stays revoked; to make another: outcry wallet new-key")
            if options.account == MAIN_ACCOUNT and key is None:
                try:
                    if sent := await trader.authorize_if_new():
                        await finish(trader, sent, wait=True)
                        result["authorized"] = "0x" + opened.trading.public.hex()
                except ClientFault as fault:  # the deposit is made, and must not be repeated
                    say(
                        f"the trading key was not authorized ({fault.code}: {fault}); "
                        "to do it: outcry wallet authorize"
                    )
            return result

    with waiting_may_end("the same command"):
        result = run(work)
    if options.as_json:
        print_json(result)
    else:
        _say_deposited(result, f"{result['amount']} {token.upper()}")


def _say_deposited(result: dict[str, Any], what: str) -> None:
    if result["begun_ms"] is None:
        typer.echo(f"deposited {what} in transaction {result['tx']}")
    else:
        begun = instant(result["begun_ms"])
        typer.echo(
            f"found the deposit of {what} that was started at {begun}: transaction {result['tx']}"
        )
        typer.echo("no second deposit was made; to make one, repeat the command")
    typer.echo("credited" if result["credited"] else "not credited yet: see outcry wallet balance")


@app.command("expedite", epilog="Example: outcry wallet expedite 120 USD")
def expedite(
    options: SendOptions,
    max_fee: Annotated[str, typer.Argument(help="The most that you will pay, in that token.")],
    token: TokenArgument,
) -> None:
    """Pay for a full rollup block, so that withdrawals of fresh proceeds need not wait.

    It costs nothing if one is coming anyway. If a withdrawal would wait for it, outcry withdraw
    --dry-run shows the price.
    """
    send(
        lambda trader: trader.request_full_rollup(token, max_fee),
        f"a full rollup block is requested, for at most {max_fee} {token.upper()}",
        options,
    )


@app.command("claim", epilog="Example: outcry wallet claim --evm http://127.0.0.1:8545")
def claim(options: OwnerOptions, evm: EvmOption = "", dust: DustOption = False) -> None:
    """Pay out all withdrawals that are ready, by transactions on the chain."""
    from outcry.client import text

    async def work(trader: "Trader") -> list[dict[str, Any]]:
        with progress("claiming"):
            paid = await trader.claim(dust=dust, later=True)
        await announce_unclaimed(trader, [item for item, _ in paid])
        tokens = trader.known_tokens
        return [
            {
                "rollup": item.rollup,
                "index": item.index,
                "token": tokens[item.token].symbol,
                "amount": text(item.units, tokens[item.token]),
                "account": item.account,
                "tx": "0x" + mined.tx.hex(),
            }
            for item, mined in paid
        ]

    with money_may_be_left():
        rows = as_trader(options, work, evm)
    if options.as_json:
        print_json({"claimed": rows})
    elif not rows:
        typer.echo(
            "nothing can be claimed now; outcry wallet withdrawals shows what still waits"
            + ("" if dust else ", and tiny ones of others need --dust")
        )
    else:
        columns = ["rollup>", "index>", "token", "amount>", "account", "tx"]
        print_table("claimed", columns, [list(row.values()) for row in rows])


@app.command("withdrawals", epilog="Example: outcry wallet withdrawals")
def withdrawals(options: OwnerOptions, dust: DustOption = False) -> None:
    """Show the state of your withdrawals, newest first, also of those to other addresses."""
    from outcry.client import text
    from outcry.primitives.secp256k1 import checksum_address

    async def work(trader: "Trader") -> tuple[list[dict[str, Any]], int, "EvmView"]:
        tokens = trader.known_tokens
        found = [
            {
                "amount": text(item.units, tokens[item.token]),
                "token": tokens[item.token].symbol,
                "fee": text(item.fee, tokens[item.token]),
                "rollup": item.rollup,
                "index": item.index,
                "to": checksum_address(bytes.fromhex(item.account.removeprefix("0x"))),
                "state": item.state,
                "final_ms": item.final_ms,
            }
            for item in sorted(
                [
                    *await trader.withdrawals(dust=dust, later=True),
                    *await trader.withdrawals_to_others(later=True),
                ],
                key=lambda item: (item.rollup, item.index),
                reverse=True,
            )
        ]
        waiting = sum(held.waiting_withdrawals for held in await trader.accounts())
        return found, waiting, (await trader.status()).evm

    rows, waiting, vault = as_trader(options, work)
    if vault.stopped:
        say("the exchange has ended; to take out all that is unpaid, run: outcry exit")
    elif vault.guard and vault.guard.extended_rollup:
        say(
            f"validators have raised an alarm against rollup block {vault.guard.extended_rollup}, "
            "so large withdrawals wait longer than usual"
        )
    if options.as_json:
        print_json({"withdrawals": rows, "waiting": waiting})
        return
    if waiting:
        typer.echo(f"{waiting} more wait for a rollup block")
    if rows:
        shown = [
            [
                *list(row.values())[:-2],
                _state_text(row["state"], row["final_ms"], has_ended=vault.stopped),
            ]
            for row in rows
        ]
        print_table(
            "withdrawals", ["amount>", "token", "fee>", "rollup>", "index>", "to", "state"], shown
        )
    elif not waiting:
        typer.echo("no withdrawals yet; to make one: outcry withdraw")


def _state_text(state: str, final_ms: int | None, *, has_ended: bool) -> str:
    if state == "signed" and has_ended:
        return "undone: see outcry exit"
    if state == "committed" and final_ms:
        return f"committed: waits until about {instant(final_ms)}"
    return _WITHDRAWAL_STATES[state]


@app.command("authorize", epilog="Example: outcry wallet authorize --scope trade --days 1")
def authorize(
    options: SendOptions,
    scope: Annotated[
        str | None,
        typer.Option(
            "--scope",
            help="Powers of the key: trade, transfer, withdraw, chat, stake, separated by commas; "
            f"default: {SCOPES_DEFAULT}, for a broker {SCOPES_OF_BROKERS}.",
        ),
    ] = None,
    days: Annotated[
        float,
        typer.Option("--days", metavar="DAYS", parser=days_in, help="Days until the key expires."),
    ] = DAYS_DEFAULT,
    key: Annotated[
        str,
        typer.Option("--key", help="Ed25519 public key in hex; default: the wallet's trading key."),
    ] = "",
    broker: Annotated[
        str,
        typer.Option(
            "--broker",
            metavar="ACCOUNT",
            help="Address or name of the key's owner, if the key is not yours.",
        ),
    ] = "",
) -> None:
    """Authorize a trading key for all your accounts or, with --account, for one of them.

    The wallet's EVM key signs the authorization. A broker's key can only trade and chat, even if
    you sign more for it later.
    """
    if not is_number(options.account):
        raise typer.BadParameter(
            "only the owner can authorize keys; give the number of a subaccount"
        )
    _authorize(
        key,
        _scope((SCOPES_OF_BROKERS if broker else SCOPES_DEFAULT) if scope is None else scope),
        days,
        options,
        broker=broker,
    )


@app.command("revoke", epilog="Example: outcry wallet revoke 0x1f..9c")
def revoke(
    options: OwnerSendOptions,
    key: Annotated[
        str, typer.Argument(help="Trading key or API key in hex, from outcry account show.")
    ],
) -> None:
    """Revoke a trading key or an API key."""
    from outcry.client import OutcomeUnknown

    try:
        _authorize(key, _scope(""), 0, options)
    except OutcomeUnknown as fault:
        fault.args = (f"no signed state shows this key as revoked ({fault.reason})",)
        fault.advice = (
            "compare the key with outcry account show, and repeat this through another node"
        )
        raise
    say("orders that the key has placed stay; to end them: outcry order cancel-all --all-accounts")


def _authorize(
    key: str, scope: "Scope", days: float, options: OwnerSendOptions, *, broker: str = ""
) -> None:
    from outcry.cli.running import run

    public = _public_key(key) if key else None
    if broker:
        check_who(broker)
    opened = open_wallet(options.wallet)

    async def work() -> dict[str, Any]:
        async with open_trader(options.node, opened, account=options.account) as trader:
            whose = {"broker": await receiver_of(trader, broker)} if broker else {}
            sent = await trader.authorize(scope, days * SECONDS_PER_DAY, public, **whose)
            return await finish(trader, sent, wait=options.wait)

    result = run(partial(work)) | {"key": "0x" + (public or opened.trading.public).hex()}
    result["scope"] = int(scope)
    if options.as_json:
        print_json(result)
    else:
        names = ", ".join(part.name.lower() for part in scope if part.name) or "do nothing"
        typer.echo(f"{result['state']}: key {result['key']} may {names}")


def _scope(text: str) -> "Scope":
    """Parse a comma-separated list of scope names.

    Errors: BadParameter.
    """
    from outcry.exchange.envelope import Scope

    wanted = Scope(0)
    for name in filter(None, (part.strip().upper() for part in text.split(","))):
        if name not in Scope.__members__:
            known = ", ".join(item.lower() for item in Scope.__members__)
            raise typer.BadParameter(f"{name.lower()!r} is not a scope; choose from {known}")
        wanted |= Scope[name]
    return wanted


def _public_key(text: str) -> bytes:
    """Parse a public trading key from hex.

    Errors: BadParameter.
    """
    try:
        public = bytes.fromhex(text.removeprefix("0x"))
    except ValueError:
        public = b""
    if len(public) != 32:
        raise typer.BadParameter(
            "this is not a trading key; give 64 hex digits, with or without 0x"
        )
    return public
