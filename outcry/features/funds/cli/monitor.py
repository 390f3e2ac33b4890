"""`outcry fund monitor`."""

from typing import TYPE_CHECKING, Final

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.output import print_json, print_table

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.funds.types.responses import FundAlerts, FundQueueView, QueueLevelView

_ALERTS: Final = {
    "tickets_expire": "fund {fund}: {value} of its tickets expired in the last hour",
    "rare_sizes": "fund {fund}: fewer than 10 purchases in {value} of its sizes",
    "outflow": "fund {fund}: {value}% of its shares were redeemed in the last hour",
    "treasury_empty": "the treasury has run out of a token",
}

app = App()


@app.command("monitor", epilog="Example: outcry fund monitor --json")
def monitor(options: QueryOptions) -> None:
    """Show all queues with their estimated waits, and the alerts about funds and the treasury."""
    from msgspec.structs import asdict

    from outcry.features.funds.types.queries import ALERTS

    async def work(viewer: "Viewer") -> tuple[list["FundQueueView"], "FundAlerts"]:
        return await viewer.funds.queues(), await viewer.query(ALERTS)

    queues, found = ask(options.node, work)
    if options.as_json:
        print_json(asdict(found) | {"queues": queues})
        return
    if queues:
        columns = ["fund>", "shares>", "purchases>", "batches>", "expired>", "tickets"]
        print_table("queues", columns, list(map(_row, queues)))
        typer.echo("batches and expired tickets are those of the last day; waits are for a new one")
    else:
        typer.echo("no queue is in use; for the funds: outcry fund list")
    typer.echo(f"wrong proofs that the network has refused: {found.wrong_proofs}")
    alerts = ["alert: " + _ALERTS[one.kind].format(**asdict(one)) for one in found.alerts]
    typer.echo("\n".join(alerts) or "no alerts")


def _row(queue: "FundQueueView") -> list[object]:
    levels = "\n".join(map(_level_text, queue.levels))
    return [queue.fund, queue.shares, queue.purchases, queue.batches, queue.expired, levels]


def _level_text(level: "QueueLevelView") -> str:
    wait = "over 1 h" if level.wait_ms is None else f"{level.wait_ms // 60_000} min"
    return f"{level.tickets} at level {level.level}, wait {wait}"
