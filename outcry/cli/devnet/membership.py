"""`outcry devnet join | leave | release | rotate | start | stop`: nodes of a running network."""

from shlex import quote
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, running_cluster
from outcry.cli.operating.init import NAME_PATTERN
from outcry.cli.options import JsonOption
from outcry.cli.output import print_json, say, waiting_may_end
from outcry.cli.running import run

if TYPE_CHECKING:
    from outcry.devnet.cluster import Cluster

STAKE_MIN_TOKENS, STAKE_MAX_TOKENS = 1_000, 1_000_000_000
STAKE_TOKENS = 10_000

WaitOption = Annotated[
    bool, typer.Option("--wait", help="Wait until the set of validators has changed.")
]
NameArgument = Annotated[
    str, typer.Argument(metavar="NAME", help="Name of the node, as in status.")
]


def join(
    directory: DirectoryOption = UP_DIRECTORY,
    name: Annotated[
        str, typer.Option("--name", help="Name of the validator. Default: the next free one.")
    ] = "",
    stake: Annotated[
        int,
        typer.Option(min=STAKE_MIN_TOKENS, max=STAKE_MAX_TOKENS, help="The stake in XOM."),
    ] = STAKE_TOKENS,
    wait: WaitOption = False,
    as_json: JsonOption = False,
) -> None:
    """Add a validator to a running network: create its keys, start its node, and register it.

    The network's faucet pays the stake. The validator votes from the epoch after the next one on,
    at first with half its power. Give the name of an existing node to register that one again, or
    to continue after an interruption.
    """
    from outcry.devnet.creation import TOKENS, free_name
    from outcry.devnet.membership import add_node, become_validator, check_wanted

    if name and not NAME_PATTERN.fullmatch(name):
        raise typer.BadParameter("--name: use 1 to 32 lower-case letters, digits and dashes")
    cluster = running_cluster(directory)
    units = stake * 10 ** TOKENS[0].decimals
    run(lambda: check_wanted(cluster, units))
    name = name or free_name(cluster.state)
    with waiting_may_end(f"outcry devnet join --name {name} --dir {quote(str(directory))}"):
        node = add_node(cluster, name)
        run(lambda: become_validator(cluster, node, say, units))
    _end(cluster, node.name, "has joined", wait=wait, member=True, as_json=as_json)


def leave(
    name: NameArgument,
    directory: DirectoryOption = UP_DIRECTORY,
    wait: WaitOption = False,
    as_json: JsonOption = False,
) -> None:
    """End a validator's registration; its node keeps running as an observer."""
    from outcry.devnet.membership import stop_validating

    cluster = running_cluster(directory)
    run(lambda: stop_validating(cluster, name))
    _end(cluster, name, "is leaving", wait=wait, member=False, as_json=as_json)


def release(
    name: NameArgument,
    directory: DirectoryOption = UP_DIRECTORY,
    wait: WaitOption = False,
    as_json: JsonOption = False,
) -> None:
    """Request the release of a jailed validator, as soon as its time is over."""
    from outcry.devnet.membership import ask_release

    cluster = running_cluster(directory)
    run(lambda: ask_release(cluster, name))
    _end(cluster, name, "asked for its release", wait=wait, member=True, as_json=as_json)


def rotate(
    name: NameArgument,
    directory: DirectoryOption = UP_DIRECTORY,
    as_json: JsonOption = False,
) -> None:
    """Replace a validator's keys; its node switches to them by itself when they take effect."""
    from outcry.devnet.membership import rotate_keys

    cluster = running_cluster(directory)
    run(lambda: rotate_keys(cluster, name))
    _end(cluster, name, "has registered other keys", wait=False, member=True, as_json=as_json)


def start(
    name: NameArgument,
    directory: DirectoryOption = UP_DIRECTORY,
    as_json: JsonOption = False,
) -> None:
    """Start a stopped node of a running network, or its chains or solver."""
    cluster = running_cluster(directory)
    if name in cluster.state.services:
        from outcry.devnet.chains import services

        if name == "chains":
            services.start_chains(cluster)
        else:
            services.start_solver(cluster, say)
    else:
        cluster.start_node(name)
    _print_result(cluster, name, "answers again", as_json=as_json)


def stop(
    name: NameArgument,
    directory: DirectoryOption = UP_DIRECTORY,
    as_json: JsonOption = False,
) -> None:
    """Stop one node of a running network, or its chains or solver.

    A validator that does not vote for three epochs is jailed.
    """
    cluster = running_cluster(directory)
    if name in cluster.state.services:
        cluster.stop_service(name)
    else:
        cluster.stop_node(name)
    _print_result(cluster, name, "is stopped", as_json=as_json)


def _end(
    cluster: "Cluster", name: str, what: str, *, wait: bool, member: bool, as_json: bool
) -> None:
    """Report a request, and with `wait` its effect."""
    if wait:
        from outcry.devnet.membership import wait_membership

        say("waiting for the set to change, in the epoch after the next one")
        with waiting_may_end(f"outcry devnet status --dir {quote(str(cluster.layout.root))}"):
            epoch = run(lambda: wait_membership(cluster, name, member=member))
        what = f"{'votes' if member else 'is out of the set'} since epoch {epoch}"
    _print_result(cluster, name, what, as_json=as_json)


def _print_result(cluster: "Cluster", name: str, what: str, *, as_json: bool) -> None:
    node = None if name in cluster.state.services else cluster.node(name)
    if as_json:
        addresses = {"api": node.api, "p2p": node.p2p} if node else {}
        print_json({"name": name, "state": what} | addresses)
        return
    running = [other.api for other in cluster.state.nodes if other.name not in cluster.stopped()]
    see = f"; see: outcry validator status --node {running[0]}" if node and running else ""
    typer.echo(f"{name} {what}{see}")
