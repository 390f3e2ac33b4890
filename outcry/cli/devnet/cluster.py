"""Options and helpers that the `outcry devnet` commands share."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.output import say

if TYPE_CHECKING:
    from outcry.devnet.cluster import Cluster

WATCH_PAUSE_S = 1.0  # between two looks at whether the processes of a network run
UP_DIRECTORY = Path("devnet-state") / "default"
SEEDS_END = 1 << 53  # every JSON reader keeps a smaller number

DirectoryOption = Annotated[
    Path, typer.Option("--dir", metavar="DIR", help="The network's directory.")
]
JsonFileOption = Annotated[
    Path | None,
    typer.Option("--json", metavar="FILE", help="Also write the result to FILE as JSON."),
]
SeedOption = Annotated[
    int,
    typer.Option(
        min=0,
        max=SEEDS_END - 1,
        help="Seed of the random numbers; the same seed gives the same result.",
    ),
]


def running_cluster(directory: Path) -> "Cluster":
    """The network that runs in `directory`. Errors: `NoCluster`."""
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.faults import NoCluster

    cluster = Cluster(directory, say)
    if not cluster.layout.exists() or not cluster.is_running():
        raise NoCluster(
            f"no network is running in {directory}; name another directory with --dir, or start a "
            f"network with: outcry devnet up --dir {quote(str(directory))}"
        )
    return cluster


@contextmanager
def stopped_unless(cluster: "Cluster", *, keep: bool) -> Iterator[None]:
    """Stop the cluster when the block ends, also by SIGTERM; with `keep`, only if it fails."""
    from outcry.cli.running import sigterm_interrupts  # imports trio, which no help text needs

    with sigterm_interrupts(), cluster:
        yield
        if keep:
            cluster.release()
