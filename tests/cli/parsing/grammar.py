"""The tree of commands, with their arguments and options."""

from tests.cli.test_commands import ALL, find

COMMANDS = {" ".join(path): find(path) for path in ALL}


def arguments(command) -> list[str]:
    """The arguments as the help names them."""
    shown = [one for one in command.params if one.param_type_name == "argument"]
    return [(one.metavar or one.name).lower() for one in shown]


def options(command) -> set[str]:
    """The options that the help shows."""
    return {one.opts[0] for one in command.params if one.opts[0][0] == "-"}


SHOWN = set().union(*map(options, COMMANDS.values()))
