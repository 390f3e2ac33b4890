"""Validators that join and leave a running development network.

    node = add_node(cluster)                              # keys, configuration, process
    await become_validator(cluster, node, stake=STAKE)    # funds, registration
    await stop_validating(cluster, "v5")                  # its node goes on as an observer

The operator's account is the node's own EVM address, and the development chain's faucet gives it
what it stakes; on a network that is worth something both would come from a wallet.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from shlex import quote

import trio

from outcry.client import NodeUnreachable, RefusedByNode, Trader, Viewer, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import STAKE, STAKE_TOKEN, TOKENS, make_node
from outcry.devnet.faults import MembershipFailed, NotRunning
from outcry.devnet.layout import NodeState
from outcry.devnet.traders import CREDITED_S_MAX, fund, running_nodes
from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import Action
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.staking.types.actions import Join, Leave, RotateKeys, Unjail
from outcry.node.creation import KEYSTORE_NAME, LIGHT_SCRYPT_N
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import NodeKeys, following_keys, load_keys
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Deployer, dev_key

POLL_MS = 250
EPOCHS_WAITED_MAX = 8  # a change of the set that takes more epochs is given up
COMING = {"candidate", "entering", "voting"}  # registered: only waiting is left
_GAS_WEI = 10**18
_KEY_VALID_S = 3_600.0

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
    genesis, keys = _genesis(cluster), _keys(cluster, node.name)
    account = keys.evm_key().address
    async with operator(cluster, node.name, node.api) as trader:
        known = (await trader.validators()).find(node.name)
        if known is not None and known.status in COMING:
            return
        if known is not None:
            raise MembershipFailed(
                f"{node.name} cannot join while its status is {known.status}; wait until that has "
                "changed, or choose another name"
            )
        missing = stake - await _free(trader, account)
        if missing > 0:
            amount = missing / 10 ** TOKENS[STAKE_TOKEN].decimals
            progress(f"funding {checksum_address(account)} with {amount:,g} XOM to stake")
            await trio.to_thread.run_sync(_fund, cluster.state.evm, genesis, account, missing)
        await _wait(
            lambda: _has_free(trader, account, stake),
            CREDITED_S_MAX,
            "the deposit is not credited",
        )
        proven = keys.prove(genesis.network_id(), account, node.name, node.p2p)
        progress(f"registering {node.name}")
        await _act(trader, Join(proven, stake))


async def stop_validating(cluster: Cluster, name: str) -> None:
    """Announce that a validator leaves; it is out of the set of the epoch after the next one."""
    async with operator(cluster, name, _other_api(cluster, name)) as trader:
        await _act(trader, Leave())


async def ask_release(cluster: Cluster, name: str) -> None:
    """Ask for a jailed validator's release. Errors: `NotRunning` for one that could not vote."""
    if name in cluster.stopped():
        raise NotRunning(
            f"{name} does not run, and would be jailed again; start it with: outcry devnet start "
            f"{name} --dir {quote(str(cluster.layout.root))}"
        )
    async with operator(cluster, name, _other_api(cluster, name)) as trader:
        await _act(trader, Unjail())


async def rotate_keys(cluster: Cluster, name: str) -> None:
    """Make other keys for a validator, beside those that it uses, and register them; repeated, it
    registers the same ones.

    Its node changes over to them by itself, with the epoch in which they come in force.
    """
    keystore, passphrase = _keystore(cluster, name), cluster.layout.passphrase.read_text()
    present, node = _keys(cluster, name), cluster.node(name)
    following = following_keys(keystore, present, passphrase, scrypt_n=LIGHT_SCRYPT_N)
    address = node.p2p.replace(node.peer_id, following.peer_id())
    proven = following.prove(
        _genesis(cluster).network_id(), present.evm_key().address, name, address
    )
    async with operator(cluster, name, _other_api(cluster, name)) as trader:
        await _act(trader, RotateKeys(proven))
    node.p2p, node.peer_id = address, following.peer_id()
    cluster.layout.save(cluster.state)


def operator_wallet(cluster: Cluster, name: str) -> Wallet:
    """The wallet of a validator's operator, with a new trading key."""
    return Wallet.from_hex(_keys(cluster, name).evm.hex())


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


async def _act(trader: Trader, action: Action) -> None:
    """Authorise the wallet's key where needed, and have one action executed."""
    allowed = await trader.authorize(Scope.STAKE, _KEY_VALID_S)
    await trader.wait_executed(allowed.id)
    sent = await trader.batch([action])
    trader.check_actions(await trader.wait_executed(sent.id))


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


def _keys(cluster: Cluster, name: str) -> NodeKeys:
    cluster.node(name)
    return load_keys(_keystore(cluster, name), cluster.layout.passphrase.read_text())


def _keystore(cluster: Cluster, name: str) -> Path:
    return cluster.layout.node(name) / KEYSTORE_NAME


def _other_api(cluster: Cluster, name: str) -> str:
    """Where to reach the network, preferably not through the node in question."""
    own = cluster.node(name).api
    return min(running_nodes(cluster), key=lambda api: api == own)
