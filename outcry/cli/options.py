"""The options that many commands share, and how their values are read."""

import os
import re
import sys
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from string import hexdigits
from typing import Annotated

import typer

from outcry.cli.output import say
from outcry.client.markets.words import market_symbol
from outcry.node.passphrase import PASSPHRASE_VARIABLE, given_passphrase
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.numerals import ungrouped
from outcry.primitives.text.times import read_time

_NAME = re.compile(r"@?([a-z][a-z0-9_]{2,19})")  # the exchange allows no others

ENDPOINTS_ITEMS_MAX = 32  # more in --node: wrong use
CHAIN_ENDPOINTS_ITEMS_MAX = 16  # more in --evm: wrong use; as in the SDK and in settlement
NETWORK_VARIABLE = "OUTCRY_NETWORK"
VAULT_VARIABLE = "OUTCRY_VAULT"
NETWORK_DIGITS = 64  # 32 bytes in hex, with or without 0x; another length is wrong use
WALLET_PASSPHRASE_VARIABLE = "OUTCRY_WALLET_PASSPHRASE"  # if it differs from that of a node's keys
NEW_PASSPHRASE_VARIABLE = "OUTCRY_NEW_PASSPHRASE"  # for a wallet that has one
NODE_DEFAULT = "http://127.0.0.1:8001"
MAIN_ACCOUNT = "0"
SUBACCOUNTS_ITEMS_MAX = 16  # as in the exchange, whose import would slow down --help
WALLET_DEFAULT = Path("outcry-wallet.json")
SPAN_S_MAX = 365_000 * 86_400  # longer durations: wrong use
LIFETIME_S_MAX = 9 * 10**15  # of a key or an order: its end in ms has to fit 63 bits
_SECONDS = {"s": 1, "m": 60, "h": 3_600, "d": 86_400}
_DURATION = re.compile(
    r"((?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)"
    r"(?:\s*([smhd]|(?:sec|second|min|minute|hr|hour|day)s?))?(?!\S)"
)
_PAGE_TIMES = ("%b %d %Y %H:%M:%S", "%d %b %Y %H:%M:%S", "%d.%m.%Y %H:%M:%S")


def endpoints(text: str, most: int = ENDPOINTS_ITEMS_MAX) -> list[str]:
    """The addresses in `URL,URL`. Errors: BadParameter, exit code 2."""
    found = [part.strip() for part in text.split(",") if part.strip()]
    if not 0 < len(found) <= most:
        raise typer.BadParameter(f"give 1 to {most} addresses")
    for place, one in enumerate(found, 1):
        if not one.startswith(("http://", "https://")):  # it is not shown: it may hold a key
            raise typer.BadParameter(f"address {place} must begin with http:// or https://")
    return found


def chain_endpoints(text: str) -> list[str]:
    """The addresses of an EVM chain's endpoints. Errors: BadParameter, exit code 2."""
    return endpoints(text, CHAIN_ENDPOINTS_ITEMS_MAX)


def known_chain() -> list[str]:
    """The EVM endpoints in the environment, for commands without `--evm`; none if it is invalid."""
    try:
        return chain_endpoints(os.environ.get("OUTCRY_EVM", ""))
    except typer.BadParameter:
        return []


def known_network() -> bytes | None:
    """The id of the network to which nodes must belong, from the environment; None for any.

    Errors: BadParameter, exit code 2.
    """
    digits = os.environ.get(NETWORK_VARIABLE, "").removeprefix("0x")
    if not digits:
        return None
    if len(digits) != NETWORK_DIGITS or set(digits) - set(hexdigits):
        raise typer.BadParameter(f"{NETWORK_VARIABLE} is not a network id; give its 64 hex digits")
    return bytes.fromhex(digits)


def known_vault() -> bytes | None:
    """The vault by which the environment names the network, if any. Errors: BadParameter."""
    from outcry.client import InvalidKey, parse_address

    try:
        return parse_address(text) if (text := os.environ.get(VAULT_VARIABLE)) else None
    except InvalidKey as fault:
        raise typer.BadParameter(f"{VAULT_VARIABLE}: {fault.sentence}") from None


def span(text: str) -> float:
    """The seconds in "90", "90s", "10 min", "1.5h" or "30 days". Errors: BadParameter."""
    return _seconds(text, "s", SPAN_S_MAX)


def lifetime_in(text: str) -> float:
    """As `span`, for what expires: people write a huge number for "never"."""
    return _seconds(text, "s", LIFETIME_S_MAX)


def days_in(text: str) -> float:
    """The days in "30", "30 days" or "12h". Errors: BadParameter, exit code 2."""
    return _seconds(text, "d", LIFETIME_S_MAX) / _SECONDS["d"]


def leading_span(text: str) -> tuple[float, str]:
    """The `span` with which a text begins, and the words after it."""
    found = _DURATION.match(text)
    written = found[0] if found else text.partition(" ")[0]
    return span(written), text.removeprefix(written).strip()


def _seconds(text: str, unit: str, seconds_max: int) -> float:
    written = ungrouped(str(text).strip())  # a default comes as a number
    with suppress(ValueError):
        written = str(float(written))  # such as +60 or 86_400
    found = _DURATION.fullmatch(written)
    if found is None:
        raise typer.BadParameter(f"{text!r} is not a duration; write 90s, 10m or 2h, for example")
    seconds = float(found[1]) * _SECONDS[(found[2] or unit)[0]]
    if seconds > seconds_max:
        raise typer.BadParameter("the duration is more than a thousand years; give a shorter one")
    return seconds


def moment(text: str) -> int:
    """A time in any of the supported forms, in ms. Errors: BadParameter, exit code 2."""
    try:
        return read_time(_page_time(text) or text)
    except ValueError as error:
        raise typer.BadParameter(str(error)) from None


def _page_time(text: str) -> datetime | None:
    """A time as the page shows it, which is by this machine's time zone; None for another form.

    Errors: ValueError if the clocks were changed then.
    """
    for form in _PAGE_TIMES:
        try:
            local = datetime.strptime(text.strip().replace(",", "").replace("Sept", "Sep"), form)
        except ValueError:
            continue
        first, second = (local.replace(fold=fold).astimezone() for fold in (0, 1))
        if first != second:
            raise ValueError(f"the clocks were changed then; write {first} or {second}")
        say(f"{text.strip()} is read as {first}")
        return first
    return None


def envelope_id(text: str) -> bytes:
    """The id of an envelope, as commands print it. Errors: BadParameter, exit code 2."""
    from outcry.client.envelopes import ids
    from outcry.client.faults import InvalidEnvelopeId

    try:
        return ids.envelope_id(text)
    except InvalidEnvelopeId as fault:
        raise typer.BadParameter(fault.sentence) from None


def _checked(text: str) -> str:
    if text:
        endpoints(text)
    return text


def _checked_account(text: str) -> str:
    text = bare(text)
    if not text.startswith("0x") and not is_number(text) and not is_name(text):
        raise typer.BadParameter(
            f"{text[:60]!r} is not an account; give a number from 0 to {SUBACCOUNTS_ITEMS_MAX}, "
            "an address or a name"
        )
    return text


def is_name(who: str) -> bool:
    """Whether this has the form of a name; `alice` and `@alice` are the same."""
    return _NAME.fullmatch(bare(who)) is not None


def bare(who: str) -> str:
    """An account without what copying has added; for an `account_name`, its number."""
    who = harmless(who).strip()
    if who.lower().removeprefix("the ") == "main account":
        return "0"
    found = re.fullmatch(r"(?:subaccount|your account) (\d+)", who.lower())
    return found[1] if found else who


def is_number(account: str) -> bool:
    """Whether this is the number of one of the wallet's accounts, not an address or a name."""
    return (
        re.fullmatch("[0-9]{1,18}", account) is not None and int(account) <= SUBACCOUNTS_ITEMS_MAX
    )


_NODE_HELP = (
    f"Addresses of up to {ENDPOINTS_ITEMS_MAX} nodes. If one does not answer, the next is tried."
)
EVM_HELP = "JSON-RPC endpoints of the vault's EVM chain. If one does not answer, the next is tried."
ROWS_MAX = 1_000  # of a --limit; more: wrong use

NodeOption = Annotated[
    str,
    typer.Option(
        "--node",
        envvar="OUTCRY_NODE",
        metavar="URL[,URL]",
        callback=_checked,
        help=_NODE_HELP,
    ),
]
ApiOption = Annotated[
    str,
    typer.Option(
        "--node",
        envvar="OUTCRY_NODE",
        metavar="URL[,URL]",
        callback=_checked,
        help=_NODE_HELP,
    ),
]
EvmOption = Annotated[
    str,
    typer.Option(
        "--evm",
        envvar="OUTCRY_EVM",
        metavar="URL[,URL]",
        callback=_checked,
        help=EVM_HELP,
    ),
]
ChainsOption = Annotated[
    Path | None,
    typer.Option(
        "--chains",
        envvar="OUTCRY_CHAINS",
        metavar="FILE",
        help="Endpoints and assets of other chains; default: chains.toml beside the wallet.",
    ),
]
WalletOption = Annotated[
    Path,
    typer.Option("--wallet", envvar="OUTCRY_WALLET", metavar="FILE", help="Wallet file."),
]
ConfigOption = Annotated[
    Path, typer.Option("--config", metavar="FILE", help="The node's configuration, node.toml.")
]
AccountOption = Annotated[
    str,
    typer.Option(
        "--account",
        envvar="OUTCRY_ACCOUNT",
        metavar="N|ACCOUNT",
        callback=_checked_account,
        help=f"Account to use: 0 for your main account, 1 to {SUBACCOUNTS_ITEMS_MAX} for a "
        "subaccount, or the address or name of an account that lets your trading key act for it.",
    ),
]
MarketArgument = Annotated[
    str, typer.Argument(help="Market, such as XOM-USD.", callback=market_symbol)
]
TokenArgument = Annotated[str, typer.Argument(help="Token symbol, such as USD.")]
OnlyTokenArgument = Annotated[
    str | None,
    typer.Argument(
        metavar="token", help="The amount's token. Only one is possible, so you can leave it out."
    ),
]
AmountArgument = Annotated[
    str, typer.Argument(help="Amount in tokens, such as 12.5, or all for the free balance.")
]
OwnerArgument = Annotated[
    str | None, typer.Argument(help="Address or name of the owner; default: the wallet's owner.")
]
ShownArgument = Annotated[
    str | None,
    typer.Argument(help="Address or name of the account to show; default: the wallet's account."),
]
LimitOption = Annotated[
    int, typer.Option("--limit", min=1, max=ROWS_MAX, help="Number of rows to show.")
]
FromOption = Annotated[
    int | None,
    typer.Option(
        "--from", metavar="TIME", parser=moment, help="Begin with this time, oldest first."
    ),
]
ToOption = Annotated[
    int | None, typer.Option("--to", metavar="TIME", parser=moment, help="End before this time.")
]
LightOption = Annotated[
    bool,
    typer.Option("--light", help="Encrypt the keys faster but weakly, for development only."),
]
FollowOption = Annotated[
    bool, typer.Option("--follow", help="Keep printing updates until you press Ctrl-C.")
]
DryRunOption = Annotated[bool, typer.Option("--dry-run", help="Show it, and send nothing.")]
YesOption = Annotated[bool, typer.Option("--yes", help="Do not ask for confirmation.")]
JsonOption = Annotated[bool, typer.Option("--json", help="Print JSON instead of text.")]
WaitOption = Annotated[
    bool,
    typer.Option(
        "--wait/--no-wait",
        help="Wait until the exchange has executed the request, or return once it is sent.",
    ),
]


def passphrase(*, confirm: bool = False, of: str = "") -> str:
    """A keystore's passphrase as `given_passphrase` finds it, or from the terminal; `of` names the
    file in the question.

    Errors: `SecretUnreadable`; BadParameter when there is none and no terminal.
    """
    given = given_passphrase(PASSPHRASE_VARIABLE, _warn)
    if given is not None:
        return given
    if not sys.stdin.isatty():
        raise typer.BadParameter(
            f"there is no terminal to ask for the passphrase; set {PASSPHRASE_VARIABLE}, or "
            f"{PASSPHRASE_VARIABLE}_FILE to the path of a file that contains it"
        )
    what = f"Passphrase of {of}" if of else "Passphrase"
    return str(typer.prompt(what, hide_input=True, confirmation_prompt=confirm, err=True))


def _warn(what: str) -> None:
    typer.echo(f"warning: {what}", err=True)


def wallet_passphrase(*, confirm: bool = False) -> str:
    """The passphrase of a wallet; it may have a variable of its own. Errors: as `passphrase`."""
    given = given_passphrase(WALLET_PASSPHRASE_VARIABLE, _warn)
    return passphrase(confirm=confirm, of="the wallet") if given is None else given


def new_passphrase() -> str:
    """The passphrase that a wallet is to get, found as its old one is, or asked for twice.

    Errors: `SecretUnreadable`; BadParameter for an empty one, or without one and a terminal.
    """
    given = given_passphrase(NEW_PASSPHRASE_VARIABLE, _warn)
    if given is None:
        if not sys.stdin.isatty():
            raise typer.BadParameter(
                "there is no terminal to ask for the new passphrase; set "
                f"{NEW_PASSPHRASE_VARIABLE}, or {NEW_PASSPHRASE_VARIABLE}_FILE to the path of a "
                "file that contains it"
            )
        given = typer.prompt("New passphrase", hide_input=True, confirmation_prompt=True, err=True)
    if not given:
        raise typer.BadParameter("the new passphrase is empty; choose another one")
    return str(given)
