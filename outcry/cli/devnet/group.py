"""The `devnet` group; its commands are imported only when one is used."""

from functools import cached_property
from importlib import import_module, util
from typing import Any

import typer
from typer.core import TyperGroup

from outcry.cli.option_groups import App
from outcry.cli.parsing.group import Group
from outcry.cli.registry import prepare

_MODULE = "outcry.cli.devnet.commands"


class DevnetGroup(Group):
    """Shows the commands of `cli.devnet.commands.app` as its own; none if that is not installed."""

    def list_commands(self, ctx: Any) -> list[str]:
        """The names of the group's commands."""
        group = self._group
        return [] if group is None else group.list_commands(ctx)

    def get_command(self, ctx: Any, cmd_name: str) -> Any:
        """One command of the group, or None."""
        group = self._group
        return None if group is None else group.get_command(ctx, cmd_name)

    @cached_property
    def _group(self) -> TyperGroup | None:
        if util.find_spec(_MODULE) is None:
            return None
        app: App = import_module(_MODULE).app
        group = typer.main.get_group(app)
        prepare(group)
        return group


app = App(
    cls=DevnetGroup,
    help="Run, test and simulate whole networks on this machine.",
    epilog="Example: outcry devnet up",
    no_args_is_help=True,
)
