"""The part of joining and of a key rotation that runs on the node's machine, without a wallet."""

from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

import trio

from outcry.cli.connect import open_viewer
from outcry.cli.doctor.checks import ask_running, is_of, own_url
from outcry.cli.faults import NextKeysInUse, NodeBehind, NodeDown, ValidatorsUnreachable
from outcry.cli.operating.init import LIGHT_SCRYPT_N
from outcry.cli.output import progress, say
from outcry.cli.running import run
from outcry.features.staking.cli.request_file import Request
from outcry.features.staking.cli.shared import NodeFiles
from outcry.node.keys import SCRYPT_N, NodeKeys, following_keys, next_keystore
from outcry.node.validators.registration import registration

if TYPE_CHECKING:
    from outcry.answers.node import Status
    from outcry.client import ValidatorView, Viewer

BEHIND_BLOCKS_MAX = 50  # a validator whose node lacks more blocks is not registered
LINKS_WAIT_S = 15  # a node that has just started gets so long to find the validators


async def join_request(
    viewer: "Viewer", files: NodeFiles, operator: bytes, address: str, *, elsewhere: bool
) -> Request:
    """Make the request to join, after checking the node unless it runs `elsewhere`.

    Errors: `NoStaking`; those of `check_links` and `registration`.
    """
    _ = viewer.staking
    keys = registration(files.config, files.genesis, files.keys, operator, address)
    status = await viewer.status()
    if not elsewhere:
        await check_links(viewer, files)
    return Request(files.genesis.network_id(), operator, status.time_ms, None, keys)


async def check_links(viewer: "Viewer", files: NodeFiles) -> None:
    """Check that the node runs, and reaches the validators that it would vote with.

    A validator that the viewer's node is not connected to either is probably down. It only causes
    a warning, as long as those that are reached have more than two thirds of the power.
    Errors: `ValidatorsUnreachable`; those of `check_node_runs`.
    """
    deadline_s = trio.current_time() + LINKS_WAIT_S
    with progress("checking that the node reaches the validators"):
        while True:
            other, listing = await viewer.status(), await viewer.validators()
            own = await trio.to_thread.run_sync(check_node_runs, files, other.height)
            running = {other.name, *(peer.name for peer in other.peers if peer.connected)}
            missing = sum(each.power for each in listing.in_force if each.name in own.unreachable)
            if running.isdisjoint(own.unreachable) and 3 * missing < listing.power_total:
                break
            if trio.current_time() >= deadline_s:
                raise ValidatorsUnreachable(own.unreachable)
            await trio.sleep(1)
    for name in own.unreachable:
        say(f"warning: the node cannot reach the validator {name}, which seems to be down")


def check_node_runs(files: NodeFiles, height: int) -> "Status":
    """The status of the validator's node, if it runs on this machine and could vote at `height`.

    Errors: `NodeDown`, `NodeBehind`.
    """
    status = ask_running(files.config)
    if status is None or not is_of(status, files.config, files.genesis):
        raise NodeDown(files.config.api.listen, files.path)
    if not status.ready or status.height < height - BEHIND_BLOCKS_MAX:
        raise NodeBehind(status.height, height)
    return status


def rotation_request(
    node: str, files: NodeFiles, operator: bytes, address: str, *, light: bool
) -> Request:
    """Create the next keys unless they exist, and make the request to register them.

    Without an `address` it keeps the registered one, as the validator's own node tells it if
    that runs. Errors: `RefusedByNode` if the operator has no validator; `NextKeysInUse`; as
    `registration`.
    """
    network = files.genesis.network_id()

    async def look_up(url: str) -> "tuple[ValidatorView, int]":
        async with open_viewer(url, network) as viewer:
            known = await viewer.validators.get("0x" + operator.hex())
            return known, (await viewer.status()).time_ms

    known, time_ms = run(partial(look_up, node))
    following, registered = _next_keys(files, light=light), known.newest_keys
    if not address and (own := _own_node(files)):
        address = run(partial(look_up, own))[0].newest_keys.address
    elif not address and (address := registered.address):
        say(f"keeping the address {address}; if that is wrong, repeat this with --address")
    keys = registration(files.config, files.genesis, following, operator, address)
    replaces = bytes.fromhex(registered.consensus.removeprefix("0x"))
    return Request(network, operator, time_ms, replaces, keys)


def _own_node(files: NodeFiles) -> str | None:
    """The URL of the validator's node, if it runs on this machine and has caught up."""
    status = ask_running(files.config)
    is_ready = status is not None and is_of(status, files.config, files.genesis) and status.ready
    return own_url(files.config) if is_ready else None


def _next_keys(files: NodeFiles, *, light: bool) -> NodeKeys:
    """The keys to switch to. Errors: `NextKeysInUse`."""
    path = next_keystore(files.keystore)
    with progress("opening the next keys" if path.exists() else "encrypting the next keys"):
        scrypt_n = LIGHT_SCRYPT_N if light else SCRYPT_N
        found = following_keys(files.keystore, files.keys, files.given, scrypt_n=scrypt_n)
    if found.consensus == files.keys.consensus:
        raise NextKeysInUse(
            f"{path} holds keys that are already in use; move it away, then repeat the command"
        )
    return replace(found, evm_account=files.keys.evm_account)
