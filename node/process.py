"""A node's main process: `python -m outcry.node config.toml` runs until it is told to stop.

SIGINT and SIGTERM stop it cleanly. It prints one line of JSON when it answers:
{"event": "ready", "api": "http://127.0.0.1:8001", ...}. When keys come in force that its operator
has registered, it closes the node, puts them in place, and opens it again
(`node.validators.rotation`): the line is printed once more, with the same address.

It does the same if a block fails to execute. Opening a node gives the state before that block, from
the newest snapshot and the stored blocks; nobody sees the state that the block has half changed.
It also opens the node again if a step of the machine's clock requires it (`ClockStepped`), and
to go on from a snapshot if peers have pruned what it lacks (`node.sync.snapshots.resync`).
If it cannot do without a damaged part of a segment, it mends that first (`node.sync.repair`).
The vault's watchdog runs through all of this (`node.alarms.service`).

If the node's data is of an earlier protocol version, the process becomes the release before this
one, which in turn starts this release at the upgrade epoch (`node.upgrade`).
"""

import gc
import os
import signal
import sys
import threading
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import structlog
import trio

from outcry.exchange.types.faults import StateCorrupt
from outcry.node.alarms.service import WatchdogService
from outcry.node.api.server import Port, open_port
from outcry.node.config import Config, load_config, split_listen
from outcry.node.descriptors import raise_open_files
from outcry.node.directory import DIRECTORY_NAME, Directory, load_directory
from outcry.node.exits import Exit, faults_in
from outcry.node.faults import BlockFailed, ClockStepped, EarlierRules
from outcry.node.genesis.document import load_genesis
from outcry.node.ipc.parent import AgreementProcess
from outcry.node.keys import NodeKeys, load_keys
from outcry.node.node import Node
from outcry.node.opening import open_node, rotation_files
from outcry.node.passphrase import PASSPHRASE_VARIABLE, given_passphrase
from outcry.node.signing.opening import paid_by, signed_by
from outcry.node.sync.snapshots.resync import Resync
from outcry.node.telemetry.logs import configure_logs
from outcry.node.telemetry.memory import give_memory_back
from outcry.node.upgrade.handover import hand_over, run_to_upgrade_epoch
from outcry.node.upgrade.predecessor import check_handed_over, forget_handover, run_predecessor
from outcry.node.upgrade.successor import Successor
from outcry.node.validators.rotation import Rotation, finish_rotation, rotate
from outcry.primitives.keystore import WrongPassphrase
from outcry.primitives.runtime.collector import collect_rarely
from outcry.storage.faults import BlockDamaged, PagesDamaged, SegmentDamaged

log = structlog.get_logger(__name__)

STOP_MS_MAX = 10_000  # after this the process ends even if something does not stop
CHANGE_OVER_MS_MAX = 60_000  # the deadline when it is to go on with other keys or a snapshot
SETTLE_MS_MAX = 2_000  # before a change of keys the epoch that is over is executed, if that lasts
SETTLE_POLL_MS = 50  # no longer; then the old key's last checkpoints are left to the others
RECURSION_FRAMES_MAX = 1_000  # libraries raise it at import beyond what a stack holds


def run_node(path: Path, arguments: Sequence[str] = ()) -> None:
    """Run the node that the configuration at `path` describes, until it is stopped.

    `arguments` are those with which Python has been told to do this, if not `-m outcry.node`.
    Errors: `ConfigInvalid`, `DirectoryInvalid`, `SecretUnreadable`, `GenesisInvalid`,
    `KeysMismatch`, `SignerUnusable`, `RotationUnfinished`, `PredecessorMissing`,
    `HandoverUnusable`, and those of keystore, storage and p2p, as they are.
    """
    sys.setrecursionlimit(RECURSION_FRAMES_MAX)
    collect_rarely()
    raise_open_files()
    config = load_config(path)
    directory = load_directory(config.path(DIRECTORY_NAME))
    configure_logs(config.log)
    try:
        check_handed_over(config, load_genesis(config.path(config.node.genesis)))
        successor = _run(config, directory)
    except* EarlierRules:
        run_predecessor(arguments or ("-m", "outcry.node", str(path)))
    if successor is not None:
        successor.take_over()


def _run(config: Config, directory: Directory) -> Successor | None:
    """Open the keys and run the node; return the release to which it has handed over, if any."""
    finish_rotation(rotation_files(config))
    given = given_passphrase(PASSPHRASE_VARIABLE, _warn_exposed)
    keystore, secret = config.path(config.node.keystore), given or ""
    try:
        opened = load_keys(keystore, secret)
    except WrongPassphrase:
        if given is not None:
            raise
        raise WrongPassphrase(
            f"there is no passphrase for {keystore}; set {PASSPHRASE_VARIABLE}, or "
            f"{PASSPHRASE_VARIABLE}_FILE to the path of a file that contains it"
        ) from None
    if config.node.role == "validator" and config.node.processes > 1:
        with AgreementProcess(config) as child:
            return trio.run(_Process(config, directory, paid_by(config, opened), secret, child).run)
    with signed_by(config, opened) as keys:
        return trio.run(_Process(config, directory, keys, secret, None).run)


def _warn_exposed(what: str) -> None:
    log.warning("passphrase_exposed", what=what)


class _Process:
    """Runs one node after the other under one configuration."""

    def __init__(
        self,
        config: Config,
        directory: Directory,
        keys: NodeKeys,
        secret: str,
        child: AgreementProcess | None,
    ) -> None:
        self._child = child
        self._directory = directory
        self._config = config
        self._keys = keys
        self._passphrase = secret
        self._last_resort: threading.Timer | None = None
        self._following: NodeKeys | None = None
        self._network = b""
        self._failed_height = 0
        self._has_rebuilt = False
        self._damaged_height: int | None = None
        self._successor = Successor.of_this_process()
        self._until_handover = trio.CancelScope()
        genesis = load_genesis(config.path(config.node.genesis))
        self._watchdog = WatchdogService(config, genesis, keys)

    async def run(self) -> Successor | None:
        """Run until a signal comes, or until the state is handed over; then return to whom.

        Errors: those of `run_node`, in groups.
        """
        successor = None
        async with trio.open_nursery() as nursery:
            nursery.start_soon(_stop_on_signal, nursery.cancel_scope)
            nursery.start_soon(give_memory_back)
            with self._until_handover:
                await self._watchdog.run_beside(self._run_nodes)
            await trio.lowlevel.checkpoint()  # a signal that has come meanwhile ends the process
            nursery.cancel_scope.cancel()
            successor = self._successor
        if successor is not None:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)  # or a request to stop would be lost
        return successor

    async def _run_nodes(self) -> None:
        host, port = split_listen(self._config.api.listen)
        async with open_port(host, port, self._directory) as api:
            while True:
                try:
                    await self._serve(api)
                except* BlockFailed as failures:
                    self._go_back(failures)
                except* PagesDamaged as damages:
                    if self._has_rebuilt:
                        raise  # the disk keeps failing
                    self._has_rebuilt = True
                    for damage in faults_in(damages):
                        log.error("pages_damaged", code=damage.code, reason=damage.sentence)
                except* (BlockDamaged, SegmentDamaged) as sections:
                    first = faults_in(sections)[0]
                    if first.height in (None, self._damaged_height):
                        raise  # it is in no segment, or the disk keeps failing
                    self._damaged_height = first.height
                    log.error("segment_damaged", code=first.code, reason=first.sentence)
                except* ClockStepped as steps:
                    [step] = faults_in(steps)
                    log.warning("clock_stepped", code=step.code, reason=step.sentence)
                finally:
                    if self._last_resort is not None:
                        self._last_resort.cancel()
                gc.unfreeze()
                if self._following is not None:
                    await self._change_over(self._following)

    def _go_back(self, failures: BaseExceptionGroup[BlockFailed]) -> None:
        """Let the next node rehearse the block that has failed.

        Errors: `StateCorrupt` if it has failed although its rehearsal has executed.
        """
        [fault] = faults_in(failures)
        if fault.height == self._failed_height:
            raise StateCorrupt(f"{fault.sentence}, but not in its trials") from fault
        log.error("block_failed", height=fault.height, code=fault.code, exc_info=fault.__cause__)
        self._failed_height = fault.height

    async def _serve(self, api: Port) -> None:
        """Run the node with the present keys; ends when the next ones or a snapshot are due.

        Errors: `BlockFailed`, `ClockStepped`, and all else that ends a node, in groups.
        """
        config, rotation = self._config, None
        if config.node.role == "validator":
            owner = self._keys.signing().public
            rotation = Rotation(rotation_files(config), owner, self._passphrase)
        async with (
            api.starting(config.api) as starting,
            open_node(
                config,
                self._keys,
                rotation,
                process=self._child,
                damaged_height=self._damaged_height,
                successor=self._successor,
            ) as node,
            trio.open_nursery() as inner,
        ):
            self._network = node.network
            node.watchdog = self._watchdog
            node.ledger.rehearse_at(self._failed_height)
            recovered = trio.Event()
            if rotation is not None:
                inner.start_soon(self._wait_for_keys, node, rotation, recovered, inner.cancel_scope)
            if self._successor is None:
                await inner.start(node.run)
            else:
                await inner.start(self._run_for_successor, node)
            recovered.set()
            forget_handover()
            self._watchdog.may_begin.set()
            inner.start_soon(self._wait_for_snapshot, node, inner.cancel_scope)
            starting.cancel()
            url = await inner.start(api.serve, node)
            gc.collect()
            gc.freeze()
            log.info("ready", api=url, role=node.role, name=node.name)

    async def _run_for_successor(self, node: Node, task_status: Any) -> None:
        """Run the node up to the upgrade epoch; then close it, and save its state meanwhile."""
        await run_to_upgrade_epoch(node, task_status)
        self._until_handover.cancel()
        with trio.CancelScope(shield=True):
            await hand_over(node)
        self._last_resort = _stop_by_force()
        await trio.sleep_forever()

    async def _wait_for_keys(
        self, node: Node, rotation: Rotation, recovered: trio.Event, scope: trio.CancelScope
    ) -> None:
        """Stop the node when its next keys are in force and the epoch before is executed: what
        is signed of that epoch only the old key can sign."""
        self._following = await rotation.due()
        await recovered.wait()  # executing again what storage holds cannot be interrupted
        with trio.move_on_after(SETTLE_MS_MAX / 1_000):
            while node.ledger.height < rotation.height:
                await trio.sleep(SETTLE_POLL_MS / 1_000)
            await trio.sleep(SETTLE_POLL_MS / 1_000)
        self._close_node(scope)

    async def _wait_for_snapshot(self, node: Node, scope: trio.CancelScope) -> None:
        """Stop the node when it has fetched a snapshot because its next blocks are pruned."""
        resync = Resync(
            self._config,
            node.genesis,
            node.p2p,
            height=lambda: node.ledger.height,
            sets=lambda: node.replica.sets,
            may_skip=self._watchdog.may_skip_blocks,
        )
        await resync.prepare()
        self._close_node(scope)

    def _close_node(self, scope: trio.CancelScope) -> None:
        if not scope.cancel_called:
            self._last_resort = _stop_by_force(CHANGE_OVER_MS_MAX)
            scope.cancel()

    async def _change_over(self, keys: NodeKeys) -> None:
        """Put the next keys in the place of those of a node that is closed."""
        old, new = self._keys.signing().public, keys.signing().public
        files = rotation_files(self._config)
        await trio.to_thread.run_sync(rotate, files, old, new, self._network)
        self._keys, self._following = paid_by(self._config, keys), None


async def _stop_on_signal(scope: trio.CancelScope) -> None:
    # trio restores this handler after the first signal. A repeated one must not kill the node.
    signal.signal(signal.SIGTERM, lambda _number, _frame: None)
    with trio.open_signal_receiver(signal.SIGINT, signal.SIGTERM) as signals:
        async for number in signals:
            log.info("stopping", signal=signal.Signals(number).name)
            _stop_by_force()
            scope.cancel()
            return


def _stop_by_force(after_ms: int = STOP_MS_MAX) -> threading.Timer:
    """End the process in a while, whatever it is at then; unless this is cancelled."""
    last_resort = threading.Timer(after_ms / 1_000, os._exit, [int(Exit.STUCK)])
    last_resort.daemon = True
    last_resort.start()
    return last_resort
