"""A group of commands that leads from a word which is no command to those that were meant."""

from collections.abc import Iterator
from itertools import takewhile
from typing import Any

from typer.core import TyperGroup

from outcry.primitives.faults import Fault
from outcry.primitives.text.wording import near_names, quoted

SUGGESTED_ITEMS_MAX = 5  # further commands that may be meant are left out
HELP_WORDS = ("help", "-h", "--help")
_UNKNOWN_NAME = "E474"
_SLOW_GROUP = "devnet"  # takes seconds to import, so it is searched only from inside
OTHER_NAMES = {
    "order place": ("buy", "sell", "long", "short", "trade", "swap", "limit", "new", "create"),
    "proven order": ("place",),
    "state order": ("buy", "sell", "place"),
    "order list": ("orders", "open-orders"),
    "order history": ("fills",),
    "order replace": ("amend", "modify", "edit"),
    "order cancel": ("delete",),
    "order when": ("stop", "trigger"),
    "position list": ("positions", "pnl"),
    "position protect": ("stop", "stop-loss", "take-profit", "tp", "sl"),
    "wallet balance": ("balances", "funds"),
    "wallet deposit": ("fund",),
    "wallet new": ("create", "login", "connect", "register"),
    "wallet recover": ("restore",),
    "wallet phrase": ("seed", "mnemonic", "backup"),
    "wallet show": ("address", "whoami"),
    "account transfer": ("send", "pay"),
    "margin add": ("deposit", "collateral"),
    "margin remove": ("withdraw",),
    "market list": ("markets", "pairs", "symbols", "tokens"),
    "market statistics": ("price", "ticker", "quote", "stats"),
    "market candles": ("chart", "ohlcv"),
    "market perpetuals": ("perps", "futures"),
    "swap status": ("swaps",),
    "book": ("orderbook", "depth"),
    "lend add": ("supply", "earn", "deposit"),
    "lend redeem": ("withdraw",),
    "private withdraw": ("unshield",),
    "file put": ("upload", "lease"),
    "file get": ("download",),
    "export": ("tax",),
    "page": ("ui", "web"),
    "validator join": ("stake",),
    "stake unbond": ("undelegate",),
    "validator leave": ("unstake",),
    "devnet faucet": ("faucet", "airdrop"),
    "--version": ("version",),
}
"""The names that other programs have for our commands."""


class Group(TyperGroup):
    """A group in which `help COMMAND` is `COMMAND --help`, and wrong names get suggestions."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Read the group's own options."""
        if args and args[0] in HELP_WORDS:
            args = [*(word for word in args if word not in HELP_WORDS), "--help"]
        return super().parse_args(ctx, args)

    def resolve_command(self, ctx: Any, args: list[str]) -> Any:
        """The command that the first word names. Errors: UsageError, exit code 2."""
        word = args[0]
        if not word.startswith("-") and self.get_command(ctx, word) is None:
            paths = meant(ctx, word)[:SUGGESTED_ITEMS_MAX]
            lines = "".join(f"\n  outcry {path}" for path in paths)
            step = f"you may mean:{lines}" if paths else f"see: {ctx.command_path} --help"
            ctx.fail(f"{ctx.command_path} has no command {quoted(word)}; {step}")
        return super().resolve_command(ctx, args)


class ShowsByDefault(Group):
    """A group that runs its command `show` if it gets no command, or only an account."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        words = list(takewhile(lambda word: not word.startswith("-"), args))
        if len(words) < 2 and (not args or args[0] not in (*self.commands, *HELP_WORDS)):
            ctx.meta["name"] = "".join(words)
            args = ["show", *args]
        return super().parse_args(ctx, args)

    def invoke(self, ctx: Any) -> Any:
        """Run the command; a name that nobody has may have meant another one."""
        try:
            return super().invoke(ctx)
        except Fault as fault:
            if fault.code == _UNKNOWN_NAME and (paths := meant(ctx, ctx.meta.get("name", ""))):
                fault.advice = f"check the name, or use: outcry {paths[0]}"
            raise


def meant(context: Any, word: str) -> list[str]:
    """The commands that a word may stand for: those of this group, if there are any.

    Shorter ones come first, and otherwise they have the order of the help.
    """
    here = "".join(f"{name} " for name in context.command_path.split()[1:])
    paths = [*_paths(context.command, context, here), *_paths(context.find_root().command, context)]
    paths.sort(key=lambda path: path.count(" "))
    named = [(path.split()[-1], path) for path in paths]
    named += [(name, path) for path, names in OTHER_NAMES.items() for name in names]
    inside = [(name, path) for name, path in named if path.startswith(here)]
    exact = [[path for name, path in some if name == word.lower()] for some in (inside, named)]
    found = exact[0] or exact[1] or _near(word, inside) or _near(word, named)
    return [path for path in dict.fromkeys([*paths, *found]) if path in found]


def _near(word: str, named: list[tuple[str, str]]) -> list[str]:
    """The paths of the name that is nearest to the word."""
    nearest = near_names(word, dict(named))[:1]
    return [path for name, path in named if name in nearest]


def _paths(group: Any, context: Any, before: str = "") -> Iterator[str]:
    """All groups and commands below a group, as they are typed after `outcry`."""
    for name in group.list_commands(context):
        command = group.get_command(context, name)
        if not command.hidden:
            yield before + name
        if isinstance(command, TyperGroup) and name != _SLOW_GROUP:
            yield from _paths(command, context, f"{before}{name} ")
