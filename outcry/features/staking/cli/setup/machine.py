"""The steps of the setup on the node's machine: files, start, and checks."""

import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from shlex import quote
from typing import Final

import psutil
import typer

from outcry.cli.connect import ask
from outcry.cli.doctor.commands import node_findings, print_findings
from outcry.cli.doctor.diagnosis import for_alarms
from outcry.cli.doctor.findings import Finding, ok, warn
from outcry.cli.faults import NodeBehind, NodeDown, NodeExists
from outcry.cli.operating.init import Plan, check_plan, fetch_network, write_settings
from outcry.cli.options import endpoints, passphrase
from outcry.cli.output import progress, say
from outcry.features.staking.cli.requesting import check_node_runs
from outcry.features.staking.cli.setup.faults import SetupBlocked
from outcry.features.staking.cli.setup.questions import answer, has_terminal
from outcry.features.staking.cli.setup.service import start_service
from outcry.features.staking.cli.shared import NodeFiles, open_files
from outcry.features.staking.types.errors import KeyTaken
from outcry.node.config import load_config
from outcry.node.creation import CONFIG_NAME, GENESIS_NAME, KEYSTORE_NAME, create_keystore
from outcry.node.genesis.document import load_genesis
from outcry.node.validators.registration import open_address
from outcry.primitives.runtime.processors import usable_processors

VOTER_CORES_MIN: Final = 4  # fewer cause a warning
VOTER_MEMORY_BYTES_MIN: Final = 7_500_000_000  # likewise; the system keeps a part of 8 GB
NO_PROGRESS_S_MAX: Final = 600  # if the node does not start or advance for so long: E993, E489
POLL_PAUSE_S: Final = 2.0


def prepare_files(plan: Plan, directory: Path, node: str, *, light: bool) -> NodeFiles:
    """Open a validator's files, after creating those that an earlier run has not.

    The keys come last. So keys without a configuration are not from here, and may be in use.
    Errors: BadParameter, `NodeExists`, `KeyTaken`; those of `open_files`.
    """
    path, keystore = directory / CONFIG_NAME, directory / KEYSTORE_NAME
    if not path.exists():
        if keystore.exists():
            raise NodeExists(keystore)
        _configure(plan, directory, node)
    config, given = load_config(path), None
    if plan.name not in ("", config.node.name):
        raise typer.BadParameter(f"{path} belongs to {config.node.name}; give another --dir")
    is_new = config.node.keystore == KEYSTORE_NAME and not config.path(config.node.data).exists()
    if is_new and not keystore.exists():
        given = passphrase(confirm=True, of="the node's keys")
        with progress("encrypting the keys"):
            create_keystore(directory, given, light=light)
        say(f"wrote {keystore}: back it up, and never start a second node with it")
    return open_files(path, given)


def _configure(plan: Plan, directory: Path, node: str) -> None:
    genesis, peers = fetch_network(node)
    name = answer(plan.name, "--name", "Name of the validator")
    evm = answer(plan.evm, "--evm", f"JSON-RPC endpoint of chain {genesis.exchange.chain_id}")
    plan = replace(plan, name=name, evm=evm, bootstrap=tuple(peers))
    check_plan(plan)
    _check_name_free(node, name)
    stored = directory / GENESIS_NAME
    if stored.exists() and load_genesis(stored).network_id() != genesis.network_id():
        raise NodeExists(stored)
    directory.mkdir(parents=True, exist_ok=True)
    write_settings(plan, directory, genesis)
    say(f"wrote {directory / CONFIG_NAME} for the network {genesis.network_id().hex()}")


def _check_name_free(node: str, name: str) -> None:
    if ask(node, lambda viewer: viewer.validators.find(name)) is not None:
        raise KeyTaken(f"another operator has a validator named {name}; choose another name")


def _for_a_seat(gas: Finding) -> Finding:
    return warn(gas.check, gas.what, f"if it stands for a seat, {gas.advice}")


def check_machine(files: NodeFiles, node: str, *, needs_gas: bool) -> list[Finding]:
    """Run and print the doctor's checks, and those of the hardware. Errors: `SetupBlocked`."""
    with progress("checking the machine"):
        found = [*_check_hardware(), *node_findings(files.path, files.given, endpoints(node))]
    without_seat = for_alarms if files.genesis.exchange.has_guard else _for_a_seat
    findings = [
        without_seat(one) if one.check == "gas" and not needs_gas else one
        for one in found
        if one.check != "validator"  # the registration comes later
    ]
    print_findings(findings, err=True)
    if failed := dict.fromkeys(one.check for one in findings if one.state == "fail"):
        raise SetupBlocked(f"these checks have failed: {', '.join(failed)}")
    return findings


def _check_hardware() -> Iterator[Finding]:
    cores, memory = usable_processors(), psutil.virtual_memory().total
    what = f"{cores} cores and {memory / 10**9:.1f} GB of memory"
    if cores >= VOTER_CORES_MIN and memory >= VOTER_MEMORY_BYTES_MIN:
        yield ok("machine", what)
    else:
        yield warn("machine", what, "a voter needs four cores and 8 GB: do not stand for a seat")


def start_node(files: NodeFiles, node: str, *, as_service: bool | None) -> None:
    """Have the node started unless it runs, and wait until it has caught up.

    Errors: `SetupBlocked`, `ServiceUnavailable`, `NodeBehind`, `KeyTaken`.
    """
    _check_name_free(node, files.config.node.name)  # else these may be the keys of a running node
    if isinstance(_obstacle(files, 0), NodeDown):
        if as_service is None and has_terminal():
            question = "Run the node as a systemd service, with its passphrase in a file?"
            as_service = typer.confirm(question, default=True, err=True)
        by_hand = f"its service, or with outcry node run --config {quote(str(files.path))}"
        if as_service:
            start_service(files)
        elif has_terminal():
            say(f"start the node in another terminal: with {by_hand}")
        else:
            raise SetupBlocked(
                f"the node does not run; repeat this with --service, or after starting the node "
                f"with {by_hand}"
            )
    with progress("waiting until the node runs and has caught up"):
        _wait_for_height(files, ask(node, lambda viewer: viewer.status()).height)


def choose_address(files: NodeFiles, *, yes: bool) -> str:
    """The running node's outside address, if it has one. Errors: `NodeDown`, `NodeBehind`.

    Peers also see the address of a router that forwards no port, so the operator is asked.
    """
    own = check_node_runs(files, 0).p2p
    address = open_address(files.config.p2p, [] if own is None else own.addresses)
    if address and not yes and has_terminal():
        question = f"Can other nodes dial {address}? If so, it is registered for all to see."
        return address if typer.confirm(question, default=True, err=True) else ""
    return address


def require_running(files: NodeFiles) -> None:
    """Check that a registered validator's node runs. Errors: `SetupBlocked`.

    The setup never starts such a node, because its keys may be signing on another machine.
    """
    if isinstance(_obstacle(files, 0), NodeDown):
        raise SetupBlocked(
            "the validator is registered, but its node does not run here; start it yourself, "
            "unless it runs elsewhere: a second node with the same keys costs 5% of the stake"
        )


def _wait_for_height(files: NodeFiles, height: int) -> None:
    reached, since_s = -1, time.monotonic()
    while (obstacle := _obstacle(files, height)) is not None:
        if isinstance(obstacle, NodeBehind) and obstacle.height > reached:
            reached, since_s = obstacle.height, time.monotonic()
        elif time.monotonic() - since_s > NO_PROGRESS_S_MAX:
            if isinstance(obstacle, NodeBehind):
                raise obstacle
            raise SetupBlocked("the node has not started; see its log, then repeat the command")
        time.sleep(POLL_PAUSE_S)


def _obstacle(files: NodeFiles, height: int) -> NodeDown | NodeBehind | None:
    try:
        check_node_runs(files, height)
    except (NodeDown, NodeBehind) as fault:
        return fault
    return None
