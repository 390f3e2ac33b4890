"""Opens a command's wallet, and warns of its deadlines."""

from pathlib import Path
from typing import TYPE_CHECKING

from outcry.cli.options import wallet_passphrase
from outcry.cli.output import WARNINGS, progress, say, warn
from outcry.features.parts.cli import CliPart

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet


_UNCHECKED: "list[Wallet]" = []  # the opened wallet, until its warnings are printed
_OPENED: "list[Wallet]" = []  # the opened wallet, whose pins hold for viewers, too
_ALLOWS_UNRECORDED = [False]


def open_wallet(path: Path) -> "Wallet":
    """The wallet in a keystore file; asks for the passphrase if the environment has none.

    Errors: `KeystoreUnreadable`, `WrongPassphrase`, `WalletInvalid`.
    """
    from outcry.client import Wallet, WalletInvalid

    if not path.exists():
        raise WalletInvalid(f"there is no wallet at {path}; create one with: outcry wallet new")
    given = wallet_passphrase()
    with progress("opening the wallet"):
        wallet = Wallet.load(path, given, allow_unrecorded=allows_unrecorded())
    check_later(wallet)
    _OPENED[:] = [wallet]
    return wallet


def allow_unrecorded(*, is_allowed: bool) -> None:
    """Set whether this command pays even if its record is damaged or cannot be written."""
    _ALLOWS_UNRECORDED[0] = is_allowed
    if is_allowed:
        say("warning: with --allow-unrecorded, a repeated command may pay twice")


def allows_unrecorded() -> bool:
    """Whether `--allow-unrecorded` was given."""
    return _ALLOWS_UNRECORDED[0]


def check_later(wallet: "Wallet | None") -> None:
    """Have this command warn of a wallet's deadlines, or of none."""
    _UNCHECKED[:] = [wallet] if wallet else []


def opened_wallet() -> "Wallet | None":
    """The wallet that this command has opened, if any."""
    return _OPENED[0] if _OPENED else None


async def warn_by_node(viewer: "Viewer") -> None:
    """Print the warnings about the opened wallet, unless that was done.

    This names its account to the node. In a private payment that would reveal the payer, so only
    commands that name the account anyway call it.
    """
    if _UNCHECKED:
        wallet = _UNCHECKED.pop()
        finders = CliPart.gather(lambda part: part.node_warnings)
        warn([line for find in finders for line in await find(viewer, wallet)])


def warn_at_end() -> None:
    """Print the warnings in the opened wallet's files, unless a node was asked."""
    if _UNCHECKED:
        wallet = _UNCHECKED.pop()
        finders = CliPart.gather(lambda part: part.stored_warnings)
        warn([line for find in finders for line in find(wallet)])
    WARNINGS.clear()
    _OPENED.clear()
