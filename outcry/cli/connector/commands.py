"""`outcry connector run | settings | authorize`."""

import os
import stat
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from enum import StrEnum
from functools import partial
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.account_names import address_of
from outcry.cli.connect import as_trader, as_viewer
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, TraderOptions
from outcry.cli.options import (
    WALLET_PASSPHRASE_VARIABLE,
    days_in,
    endpoints,
    is_number,
    known_chain,
    known_network,
    passphrase,
    span,
)
from outcry.cli.output import instant, print_json, print_json_line, say
from outcry.cli.page import PORT_NUMBER_MAX
from outcry.cli.wallet.api_key import DAYS_DEFAULT, SECONDS_PER_DAY
from outcry.node.passphrase import PASSPHRASE_VARIABLE, given_passphrase

if TYPE_CHECKING:
    from contextlib import AbstractAsyncContextManager
    from decimal import Decimal

    from outcry.client import Trader, Viewer
    from outcry.connector.keys import Profile, StoredKey

PORT_DEFAULT = 9_100
_VALID_S_DEFAULT = DAYS_DEFAULT * SECONDS_PER_DAY

app = App(help="Serve Binance's API on this machine, so that existing bots trade on Outcry.")


class Bot(StrEnum):
    CCXT = "ccxt"
    FREQTRADE = "freqtrade"
    NAUTILUS = "nautilus"
    HUMMINGBOT = "hummingbot"


@app.command("run", epilog="Example: outcry connector run --cancel-after 60")
def serve(
    options: TraderOptions,
    port: Annotated[
        int, typer.Option(min=0, max=PORT_NUMBER_MAX, help="Port on this machine; 0 for any.")
    ] = PORT_DEFAULT,
    cancel_after: Annotated[
        float | None,
        typer.Option(
            metavar="DURATION",
            parser=span,
            help="Cancel all orders, including stops, if the bot is silent or cut off for so long.",
        ),
    ] = None,
    price_range: Annotated[
        list[str] | None,
        typer.Option(
            metavar="MARKET=LOW..HIGH",
            help="Prices within which market orders may trade, such as XOM-USD=0.9..1.1. A market "
            "without a signed price needs it. Repeat it for further markets.",
        ),
    ] = None,
) -> None:
    """Serve Binance's spot and futures APIs for one account, until Ctrl-C.

    The first run opens your wallet to authorize a key that can trade but never withdraw. Later runs
    need only that key's own passphrase. To use an API key instead, give its file as --wallet and
    the account's address as --account.
    """
    import trio

    from outcry.cli.running import run
    from outcry.connector.service import open_connector
    from outcry.exchange.orders.switches import SWITCH_MS_MIN
    from outcry.exchange.types.actions import SWITCH_MS_MAX
    from outcry.primitives.secp256k1 import checksum_address

    if cancel_after and not SWITCH_MS_MIN <= cancel_after * 1_000 <= SWITCH_MS_MAX:
        raise typer.BadParameter("--cancel-after is out of range; give 5 seconds to 1 day")
    ranges = dict(map(_price_range, price_range or ()))
    profile, connecting = _prepare(options, port)
    serving = partial(
        open_connector, port=port, cancel_after_s=cancel_after or 0, price_ranges=ranges
    )

    async def work() -> None:
        async with (
            connecting as trader,
            serving(trader, profile, _warn) as served,
        ):
            account, key = checksum_address(trader.address), served.key
            if options.as_json:
                names = {"url": served.url, "account": account, "key": key.key}
                print_json_line(names | {"expires_ms": key.expires_ms})
            else:
                typer.echo(f"Binance's API for {account} is at {served.url}. Ctrl-C ends.")
                typer.echo(f"its key {key.key} expires at {instant(key.expires_ms)}")
                typer.echo("to set up a bot: outcry connector settings --help")
            await trio.sleep_forever()

    run(work)


@app.command("settings", epilog="Example: outcry connector settings freqtrade > config.json")
def settings(
    options: TraderOptions,
    bot: Annotated[Bot, typer.Argument(help="The bot's framework.")],
    futures: Annotated[
        bool, typer.Option("--futures", help="Trade perpetual futures instead of spot.")
    ] = False,
    port: Annotated[
        int, typer.Option(min=1, max=PORT_NUMBER_MAX, help="Port of the connector.")
    ] = PORT_DEFAULT,
) -> None:
    """Print the settings that send all of a bot's requests to the connector.

    They contain a secret with which programs on this machine can trade for you. If the connector
    has no key yet, this opens your wallet to authorize one.
    """
    from outcry.cli.running import run
    from outcry.connector import bots
    from outcry.connector.service import url_of

    profile, connecting = _prepare(options)
    url, credentials = url_of(port), profile.credentials()

    async def work() -> str:
        async with connecting as trader:
            return await bots.settings(bot, trader, url, credentials, is_futures=futures)

    text = run(work)
    _make_output_private()
    if options.as_json:
        secrets = {"api_key": credentials.api_key, "secret": credentials.secret}
        print_json({"url": url, **secrets, "settings": text})
    else:
        typer.echo(text)


@app.command("authorize", epilog="Example: outcry connector authorize --days 90")
def authorize(
    options: TraderOptions,
    days: Annotated[
        float,
        typer.Option("--days", metavar="DAYS", parser=days_in, help="Days until the key expires."),
    ] = DAYS_DEFAULT,
) -> None:
    """Create or renew the connector's key, which can trade but never withdraw.

    A running connector goes on with a renewed key. To end the key: outcry wallet revoke KEY
    """
    from outcry.primitives.secp256k1 import checksum_address

    if not is_number(options.account):
        raise typer.BadParameter(
            "only the owner can authorize keys; give the number of a subaccount"
        )

    async def work(owner: "Trader") -> "StoredKey":
        return await _profile(options, owner.network).authorize(owner, days * SECONDS_PER_DAY)

    key = as_trader(options, work)
    public, account = "0x" + key.wallet().trading.public.hex(), checksum_address(key.account)
    if options.as_json:
        print_json({"key": public, "account": account})
    else:
        typer.echo(f"the connector may trade for {account} for {days:g} days; its key {public}")


def _price_range(given: str) -> "tuple[str, tuple[Decimal, Decimal]]":
    from outcry.client.amounts import number

    market, _, prices = given.partition("=")
    bounds = [number(one, "price") for one in prices.split("..") if one]
    if len(bounds) != 2 or bounds[0] > bounds[1]:
        raise typer.BadParameter(
            "--price-range needs a market, a low and a high price; write it like XOM-USD=0.9..1.1"
        )
    return market.strip(), (bounds[0], bounds[1])


def _prepare(
    options: TraderOptions, port: int = 0
) -> "tuple[Profile, AbstractAsyncContextManager[Trader]]":
    """Return the connector's records and its trader.

    A missing key is authorized now, unless the `port` on which the caller will listen is taken.
    """
    from outcry.cli.running import run
    from outcry.client import NetworkMismatch, Trader
    from outcry.connector.service import JOIN_S, check_port

    async def identify(viewer: "Viewer") -> tuple[bytes, bytes]:
        is_own = is_number(options.account)
        return viewer.network, b"" if is_own else await address_of(viewer, options.account)

    network, account = as_viewer(options.node, identify)
    profile = _profile(options, network, account)
    if account:
        wallet = open_wallet(options.wallet)
    else:
        if (key := profile.key()) is None:
            if port:
                run(lambda: check_port(port))
            key = as_trader(options, partial(profile.authorize, valid_s=_VALID_S_DEFAULT))
            say(f"authorized a key that can trade for {DAYS_DEFAULT:g} days, but never withdraw")
        wallet, account = key.wallet(), key.account
        wallet.share_networks(options.wallet)
    profile.credentials()  # any question for a passphrase comes before the connection

    @asynccontextmanager
    async def connect() -> "AsyncIterator[Trader]":
        nodes = endpoints(options.node)
        async with Trader.connect(
            nodes,
            wallet,
            network=known_network(),  # a node's word must pin nothing in the shared records
            evm_if_needed=known_chain(),
            on_unsafe=_warn,
            join=True,
            join_s=JOIN_S,
        ) as trader:
            if trader.network != network:
                raise NetworkMismatch(trader.endpoints[0], trader.network, network)
            yield trader.acting_for(account)

    return profile, connect()


def _profile(options: TraderOptions, network: bytes, address: bytes = b"") -> "Profile":
    from outcry.client.store import wallet_store
    from outcry.connector.keys import Profile

    account = address.hex() or str(int(options.account))
    return Profile(wallet_store(options.wallet, "connector"), network, account, _passphrase)


def _passphrase(is_new: bool) -> str:
    """Return the passphrase of the connector's keystore. The wallet's variable is the fallback."""
    for variable in PASSPHRASE_VARIABLE, WALLET_PASSPHRASE_VARIABLE:
        if (given := given_passphrase(variable, _warn)) is not None:
            return given
    return passphrase(confirm=is_new, of="the connector's key")


def _make_output_private() -> None:
    """If the output goes to a file, let only its owner read it. Windows has no such modes."""
    with suppress(OSError):
        if os.name == "posix" and stat.S_ISREG(os.fstat(sys.stdout.fileno()).st_mode):
            os.fchmod(sys.stdout.fileno(), stat.S_IRUSR | stat.S_IWUSR)


def _warn(warning: str) -> None:
    say(f"warning: {warning}")
