"""`outcry node`: running a node."""

from typing import Annotated

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption
from outcry.cli.output import explain, print_json

app = App(
    help="Run a validator or a gateway.",
    no_args_is_help=True,
    epilog="Example: outcry node run --config alice/node.toml",
)


@app.command("run", epilog="Example: outcry node run --config alice/node.toml")
def run_node(
    config: ConfigOption,
    stay_down: Annotated[
        bool,
        typer.Option(
            "--stay-down",
            help="Exit with 0 in place of 2, 5 and 6, so that a container engine does not restart "
            "the node in vain.",
        ),
    ] = False,
) -> None:
    """Start a node, and run it until Ctrl-C or SIGTERM.

    After exit codes 2, 5 and 6, remove the cause before you start it again: 2 means unusable keys
    or settings, 5 an outdated release, 6 that the node could sign twice or compute a wrong state.
    After any other code, start it again.
    """
    from outcry.node.exits import STAYS_DOWN, run_to_end
    from outcry.node.process import run_node as run

    arguments = ["-m", "outcry.cli.main", "node", "run", "--config", str(config)]
    if stay_down:
        arguments.append("--stay-down")
    ended = run_to_end(
        lambda: run(config, arguments), lambda fault: typer.echo(explain(fault), err=True)
    )
    if stay_down and ended in STAYS_DOWN:
        typer.echo(f"exit code 0 in place of {ended}: a restart would not help", err=True)
        raise typer.Exit
    raise typer.Exit(ended)


@app.command("dashboard", epilog="Example: outcry node dashboard > dashboard.json")
def print_dashboard() -> None:
    """Print a dashboard of the nodes' metrics, as JSON that Grafana imports."""
    from outcry.node.telemetry.dashboard import dashboard

    print_json(dashboard())
