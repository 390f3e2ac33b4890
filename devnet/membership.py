"""Validators that join and leave a running development network.

    node = add_node(cluster)                              # keys, configuration, process
    await become_validator(cluster, node, stake=STAKE)    # funds, registration
    await stop_validating(cluster, "v5")                  # its node goes on as an observer

Joining and key rotation run the operators' own commands, with all their checks. The operator's
account is the node's own EVM address, and the development chain gives it its stake.
"""

import json
import os
import subprocess
import sys
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from shlex import quote
from typing import Any

import trio

from outcry.client import NodeUnreachable, RefusedByNode, Submission, Trader, Viewer, Wallet, text
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import STAKE, STAKE_TOKEN, TOKENS, make_node
from outcry.devnet.environment import variables
from outcry.devnet.faults import MembershipFailed, NotRunning
from outcry.devnet.layout import NodeState
from outcry.devnet.traders import CREDITED_S_MAX, fund, running_nodes
from outcry.exchange.types.faults import StaleAuthorization
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.creation import KEYSTORE_NAME
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import NodeKeys, load_keys
from outcry.node.passphrase import PASSPHRASE_VARIABLE
from outcry.primitives.faults import Fault
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Deployer, dev_key

POLL_MS = 250
EPOCHS_WAITED_MAX = 8  # a change of the set that takes more epochs is given up
COMMAND_S_MAX = 180  # an operator's command that takes longer is ended
READY_S_MAX = 120  # a new node that does not catch up in this time is not registered
COMING = {"candidate", "entering", "voting"}  # registered: only waiting is left
_GAS_WEI = 10**18

Progress = Callable[[str], None]


def add_node(cluster: Cluster, name: str = "") -> NodeState:
    """Make one more node with the keys of a validator, and start it; returns when it answers.

    A node that has the name already is started, if it does not run.
    Errors: `MembershipFailed` for a gateway, `ProcessDied`, `NotReadyInTime`.
    """
    known = next((node for node in cluster.state.nodes if node.name == name), None)
    if known is not None and known.role != "validator":
        raise MembershipFailed(f"{name} is a {known.role}, which cannot vote; choose another name")
    node = known or make_node(cluster.layout, cluster.state, name)
    cluster.layout.save(cluster.state)
    if node.name in cluster.stopped():
        cluster.start_node(node.name)
    return node


async def check_wanted(cluster: Cluster, stake: int) -> None:
    """Whether a validator with `stake` units could enter the set. Errors: `StakeTooSmall`."""
    async with Viewer.connect(running_nodes(cluster)[0]) as viewer:
        await viewer.validators.check_joining(stake)


async def become_validator(
    cluster: Cluster, node: NodeState, progress: Progress, stake: int = STAKE
) -> None:
    """Give a node's operator `stake` units of the stake token, and register it as a validator.

    It votes from the epoch after the next one on. Repeated after an interruption, it goes on.
    Errors: `MembershipFailed`, those of `client`.
    """
    # The registration goes through this node, and the new one may not have executed it yet.
    async with Viewer.connect(_other_api(cluster, node.name)) as viewer:
        known = (await viewer.validators()).find(node.name)
    if known is not None and known.status in COMING:
        return
    if known is not None:
        raise MembershipFailed(
            f"{node.name} cannot join while its status is {known.status}; wait until that has "
            "changed, or choose another name"
        )
    async with operator(cluster, node.name, node.api) as trader:
        await provide_stake(cluster, trader, stake, progress)
    progress(f"registering {node.name}")
    await _run_command(cluster, node.name, "join", "--stake", text(stake, TOKENS[STAKE_TOKEN]))


async def provide_stake(cluster: Cluster, trader: Trader, stake: int, progress: Progress) -> None:
    """Give an operator `stake` free units, and wait until the node that it uses has caught up."""
    account = trader.address
    missing = stake - await _free(trader, account)
    if missing > 0:
        amount = missing / 10 ** TOKENS[STAKE_TOKEN].decimals
        progress(f"funding {checksum_address(account)} with {amount:,g} XOM to stake")
        await trio.to_thread.run_sync(_fund, cluster.state.evm, _genesis(cluster), account, missing)
    await _wait(
        lambda: _has_free(trader, account, stake), CREDITED_S_MAX, "the deposit is not credited"
    )
    await _wait(lambda: _is_ready(trader), READY_S_MAX, "the new node has not caught up")


async def stop_validating(cluster: Cluster, name: str) -> None:
    """Announce that a validator leaves; it is out of the set of the epoch after the next one."""
    async with operator(cluster, name, _other_api(cluster, name)) as trader:
        await act(trader, trader.validators.leave)


async def ask_release(cluster: Cluster, name: str) -> None:
    """Ask for a jailed validator's release. Errors: `NotRunning` for one that could not vote."""
    if name in cluster.stopped():
        raise NotRunning(
            f"{name} is not running, and would be jailed again; start it with: outcry devnet start "
            f"{name} --dir {quote(str(cluster.layout.root))}"
        )
    async with operator(cluster, name, _other_api(cluster, name)) as trader:
        await act(trader, trader.validators.unjail)


async def rotate_keys(cluster: Cluster, name: str) -> None:
    """Make other keys for a validator, beside those that it uses, and register them; repeated, it
    registers the same ones.

    Its node changes over to them by itself, with the epoch in which they come in force.
    """
    node = cluster.node(name)
    registered = await _run_command(cluster, name, "rotate-keys", "--light")
    peer_id = registered["address"].rpartition("/p2p/")[2]
    node.p2p, node.peer_id = node.p2p.replace(node.peer_id, peer_id), peer_id
    cluster.layout.save(cluster.state)


def operator_wallet(cluster: Cluster, name: str) -> Wallet:
    """The wallet of a validator's operator, with a new trading key."""
    return Wallet.from_hex(node_keys(cluster, name).evm.hex())


@asynccontextmanager
async def operator(cluster: Cluster, name: str, api: str) -> AsyncIterator[Trader]:
    """The operator of a validator, connected through the node at `api`, with a key that may act
    for its stake."""
    async with Trader.connect(api, operator_wallet(cluster, name)) as trader:
        yield trader


async def wait_membership(cluster: Cluster, name: str, *, member: bool) -> int:
    """Wait until a validator is in the set, or out of it; the epoch.

    Errors: `MembershipFailed` after `EPOCHS_WAITED_MAX` epochs.
    """
    seconds = EPOCHS_WAITED_MAX * _genesis(cluster).epoch_ms / 1_000
    epoch = 0

    async def is_reached() -> bool:
        nonlocal epoch
        async with Viewer.connect(_other_api(cluster, name)) as viewer:
            found = await viewer.validators()
        epoch, one = found.epoch, found.find(name)
        if member:
            return one is not None and one.place is not None
        return one is None or one.is_outside

    wish = "in" if member else "out of"
    await _wait(is_reached, seconds, f"{name} is not {wish} the set")
    return epoch


async def _run_command(cluster: Cluster, name: str, command: str, *options: str) -> Any:
    """Run `outcry validator COMMAND` as the operator of a node, and return its JSON result.

    Errors: `MembershipFailed`.
    """
    config = cluster.layout.node(name) / "config.toml"
    words = ["validator", command, "--config", str(config), "--json", *options]
    environment = {
        **os.environ,
        **variables(cluster, name, operator_wallet(cluster, name)),
        "OUTCRY_NODE": _other_api(cluster, name),
        PASSPHRASE_VARIABLE: cluster.layout.passphrase.read_text(),
    }
    try:
        done = await trio.to_thread.run_sync(
            lambda: subprocess.run(
                [sys.executable, "-m", "outcry.cli.main", *words],
                env=environment,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                encoding="utf-8",
                timeout=COMMAND_S_MAX,
                check=False,
            )
        )
    except subprocess.TimeoutExpired:
        raise MembershipFailed(
            f"outcry validator {command} has not ended after {COMMAND_S_MAX} s"
        ) from None
    if done.returncode:
        # The command's advice becomes this fault's, which stands after a semicolon.
        reason = done.stderr.strip().replace("\n  next: ", "; ").rpartition("\n")[2]
        raise MembershipFailed(f"outcry validator {command} ended with {reason or 'a signal'}")
    return json.loads(done.stdout)


async def act(trader: Trader, send: Callable[[], Awaitable[Submission]]) -> None:
    """Let the wallet's trading key stake, and wait until what `send` submits is executed."""
    try:
        await _authorize(trader)
    except Fault as fault:
        if fault.code != StaleAuthorization.code:
            raise
        await _authorize(trader)  # the node has the same account, and has just authorized its key
    await trader.confirm(await send())


async def _authorize(trader: Trader) -> None:
    if allowed := await trader.validators.authorize_staking():
        await trader.confirm(allowed)


async def _is_ready(viewer: Viewer) -> bool:
    return (await viewer.status()).ready


async def _free(trader: Trader, account: bytes) -> int:
    try:
        found = await trader.account(account)
    except RefusedByNode:
        return 0  # no account before the first deposit
    return found.free(STAKE_TOKEN)


async def _has_free(trader: Trader, account: bytes, units: int) -> bool:
    return await _free(trader, account) >= units


async def _wait(condition: Callable[[], Awaitable[bool]], seconds: float, why: str) -> None:
    with trio.move_on_after(seconds):
        while True:
            with suppress(NodeUnreachable):  # the node may be restarting
                if await condition():
                    return
            await trio.sleep(POLL_MS / 1_000)
    raise MembershipFailed(f"{why} after {seconds:g} s")


def _fund(evm: str, genesis: NetworkGenesis, account: bytes, units: int) -> None:
    """Give an operator its stake, and what its node's transactions cost."""
    with Deployer(evm, dev_key(0)) as deployer:
        deployer.send_gas([account], _GAS_WEI)
    fund(evm, genesis, STAKE_TOKEN, [(account, units)])


def _genesis(cluster: Cluster) -> NetworkGenesis:
    return load_genesis(cluster.layout.genesis)


def node_keys(cluster: Cluster, name: str) -> NodeKeys:
    """The keys of a node. Errors: `UnknownNode`."""
    cluster.node(name)
    return load_keys(_keystore(cluster, name), cluster.layout.passphrase.read_text())


def _keystore(cluster: Cluster, name: str) -> Path:
    return cluster.layout.node(name) / KEYSTORE_NAME


def _other_api(cluster: Cluster, name: str) -> str:
    """Where to reach the network, preferably not through the node in question."""
    own = cluster.node(name).api
    return min(running_nodes(cluster), key=lambda api: api == own)
