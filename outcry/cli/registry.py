"""Command registry. Each is imported only when it is named, so that a quick command starts quickly.

typer.Typer(cls=Commands)      # `outcry book` imports `cli.book`, `outcry help all` all
"""

from collections.abc import Callable, Iterator, Mapping
from functools import cache
from importlib import import_module
from typing import Any

import typer
from typer.core import TyperCommand

from outcry.cli.option_groups import App
from outcry.cli.parsing.group import HELP_WORDS, Group
from outcry.cli.parsing.guard import guarded
from outcry.cli.parsing.pairs import join_pairs
from outcry.cli.parsing.parameters import adapt
from outcry.features.parts.cli import CliPart, Command, Heading


def _app_of(module: str) -> Callable[[], App]:
    return lambda: import_module(module).app


_CORE = [
    Command("wallet", Heading.TRADING, _app_of("outcry.cli.wallet.commands")),
    Command("order", Heading.TRADING, _app_of("outcry.cli.order.commands"), through_vault=True),
    Command("book", Heading.TRADING, _app_of("outcry.cli.book")),
    Command("trades", Heading.TRADING, _app_of("outcry.cli.trades")),
    Command("market", Heading.TRADING, _app_of("outcry.cli.market")),
    Command("terms", Heading.TRADING, _app_of("outcry.cli.order.terms")),
    Command("account", Heading.TRADING, _app_of("outcry.cli.account"), through_vault=True),
    Command("withdraw", Heading.TRADING, _app_of("outcry.cli.withdraw"), through_vault=True),
    Command("page", Heading.TRADING, _app_of("outcry.cli.page")),
    Command("offer", Heading.TRADING, _app_of("outcry.cli.offer"), through_vault=True),
    Command("quote", Heading.TRADING, _app_of("outcry.cli.routing.quote")),
    Command("swap", Heading.TRADING, _app_of("outcry.cli.routing.swap")),
    Command("gas", Heading.TRADING, _app_of("outcry.cli.routing.quote")),
    Command("portfolio", Heading.TRADING, _app_of("outcry.cli.portfolio.commands")),
    Command("bot", Heading.TRADING, _app_of("outcry.cli.routing.bot")),
    Command("connector", Heading.TRADING, _app_of("outcry.cli.connector.commands")),
    Command("status", Heading.REPORTS, _app_of("outcry.cli.status")),
    Command("risk", Heading.REPORTS, _app_of("outcry.cli.risk")),
    Command("fees", Heading.REPORTS, _app_of("outcry.cli.fees")),
    Command("export", Heading.REPORTS, _app_of("outcry.cli.export.commands")),
    Command("verify-order", Heading.REPORTS, _app_of("outcry.cli.verify_order")),
    Command("chat", Heading.CHAT, _app_of("outcry.cli.chat.commands")),
    Command("file", Heading.CHAT, _app_of("outcry.cli.file")),
    Command("move", Heading.EXITS, _app_of("outcry.cli.move")),
    Command("exit", Heading.EXITS, _app_of("outcry.cli.exits.commands")),
    Command("exit-kit", Heading.EXITS, _app_of("outcry.cli.exits.commands")),
    Command("exit-offer", Heading.EXITS, _app_of("outcry.cli.exits.exit_offer")),
    Command("exit-send", Heading.EXITS, _app_of("outcry.cli.exits.exit_offer")),
    Command("init", Heading.OPERATING, _app_of("outcry.cli.operating.init")),
    Command("node", Heading.OPERATING, _app_of("outcry.cli.operating.node")),
    Command("doctor", Heading.OPERATING, _app_of("outcry.cli.doctor.commands")),
    Command("storage", Heading.OPERATING, _app_of("outcry.cli.operating.storage.commands")),
    Command("journal", Heading.OPERATING, _app_of("outcry.cli.operating.journal")),
    Command("restart", Heading.OPERATING, _app_of("outcry.cli.operating.restart")),
    Command("signer", Heading.OPERATING, _app_of("outcry.cli.operating.signer")),
    Command("devnet", Heading.NETWORKS, _app_of("outcry.cli.devnet.group")),
    Command("settlement", Heading.NETWORKS, _app_of("outcry.cli.operating.settlement")),
]

# What `outcry --help` describes. It only names the other commands, so that it fits one screen.
_MAIN = {
    "wallet": "Create a wallet, and deposit money.",
    "portfolio": "Show all your money, and what it is worth.",
    "market": "List the markets and their prices.",
    "book": "Show the best bids and asks of a market.",
    "order": "Place, cancel and list orders.",
    "position": "List, close and protect perpetual positions.",
    "convert": "Convert one token into another.",
    "liquidity": "Provide liquidity to a pool, and earn its fees.",
    "account": "Pay others, and manage your subaccounts.",
    "withdraw": "Withdraw one token, or everything, to the chain.",
    "private": "Hold and pay money in private.",
    "shop": "Buy and sell goods, with the money in escrow.",
    "chat": "Read and write messages.",
    "export": "Export your history for taxes and spreadsheets.",
    "page": "Serve the trading page on this machine.",
}
_FURTHER_HELP = "To learn more: outcry help COMMAND, or outcry help all for every command"


@cache
def all_commands() -> dict[str, Command]:
    """The commands of the core and of all features by name, in the order of the help."""
    found = [*_CORE, *(one for part in CliPart.declared().values() for one in part.commands)]
    return {one.name: one for heading in Heading for one in found if one.heading is heading}


class _OnDemand(Mapping[str, Any]):
    """The commands by name."""

    def __init__(self) -> None:
        self._made: dict[str, Any] = {}

    def __getitem__(self, name: str) -> Any:
        if name not in self._made:
            self._made[name] = _load(name)
        return self._made[name]

    def __iter__(self) -> Iterator[str]:
        return iter(all_commands())

    def __len__(self) -> int:
        return len(all_commands())


class Commands(Group):
    """The root group of the `outcry` command."""

    def __init__(self, **given: Any) -> None:
        super().__init__(**given)
        self.commands = _OnDemand()  # type: ignore[assignment] # nothing adds to it
        _adapt_parameters(self)

    def list_commands(self, ctx: Any) -> list[str]:  # noqa: ARG002 # as in the class above
        """The names of all commands."""
        return list(all_commands())

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Read the options of `outcry` itself, or `help all`."""
        ctx.meta["words"] = tuple(args)
        ctx.meta["shows_all"] = args[1:] == ["all"] and args[0] in HELP_WORDS
        return super().parse_args(ctx, args[:1] if ctx.meta["shows_all"] else args)

    def format_help(self, ctx: Any, formatter: Any) -> None:
        """Print the overview, which imports no command, or for `help all` the whole list."""
        if ctx.meta.get("shows_all"):
            super().format_help(ctx, formatter)
            return
        overview = Group(
            help=self.help,
            params=[option for option in self.params if option.is_eager],
            commands=list(_overview_rows()),
            epilog=f"{self.epilog}\n\n{_FURTHER_HELP}",
            rich_markup_mode=self.rich_markup_mode,
        )
        _adapt_parameters(overview)
        overview.format_help(ctx, formatter)

    def invoke(self, ctx: Any) -> Any:
        """Read the arguments of the named command, and run it."""
        with guarded(ctx):
            return super().invoke(ctx)


def _overview_rows() -> Iterator[TyperCommand]:
    """A row for each main command, and one for the other commands of each heading."""
    for name, summary in _MAIN.items():
        if name in all_commands():
            yield TyperCommand(name, help=summary, rich_help_panel="Main commands")
    others = [one for one in all_commands().values() if one.name not in _MAIN]
    for heading in Heading:
        if names := ", ".join(one.name for one in others if one.heading is heading):
            yield TyperCommand(heading.value, help=names, rich_help_panel="More commands")


def _load(name: str) -> Any:
    """Import the module of a command, and build the command."""
    entry = next((one for one in _CORE if one.name == name), None) or all_commands()[name]
    app = entry.app()
    holder = App(rich_markup_mode="rich", pretty_exceptions_enable=False)
    if any(command.name == name for command in app.registered_commands):
        holder.add_commands(app)
    else:
        holder.add_typer(app, name=name)
    made: Any = typer.main.get_group(holder).commands[name]
    made.rich_help_panel = entry.heading.value
    prepare(made)
    return made


def prepare(command: Any) -> None:
    """Adapt the parameters of a command and of all below it, and let their help fill its lines.

    Typer fills those of the first paragraph only, and ends the others as the source does.
    """
    join_pairs(command)
    _adapt_parameters(command)
    paragraphs = (command.help or "").split("\n\n")
    command.help = "\n\n".join(paragraph.replace("\n", " ") for paragraph in paragraphs)
    for inner in getattr(command, "commands", {}).values():
        prepare(inner)


def _adapt_parameters(command: Any) -> None:
    for parameter in command.get_params(typer.Context(command)):
        adapt(parameter)
