"""`outcry state run`: the operator of a proven state."""

import typer

from outcry.cli.option_groups import App
from outcry.features.states.cli.run_options import RunOptions

app = App()


@app.command("run", epilog="Example: outcry state run --terms terms.toml --dir operator")
def run(options: RunOptions) -> None:
    """Operate a proven state: match its orders, commit blocks, and prove them.

    It posts your bond, which you lose if a committed block is unproved for an hour.
    """
    if not (options.terms and options.folder) and not options.local():
        raise typer.BadParameter("there is no devnet; add --terms and --dir")
    if options.dask and options.provers:
        raise typer.BadParameter("a cluster needs no local processes; give --dask or --provers")
    from outcry.features.states.cli.running import operate

    operate(options)
