"""The agreement's process, as the main process starts, uses and ends it.

    with AgreementProcess(config) as process:               # before any thread or event loop
        async with process.open(genesis, keys, note_damage) as transport:     # for each node
            ...

It is forked, so it shares the memory of all imported code. Neither process goes on alone: the
kernel kills the child when the main process ends, and that stops with E882 if the child does.
"""

import os
import signal
import socket
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager, suppress
from functools import partial
from typing import Self

import trio

from outcry.exchange import Admitted, Exchange, Refused
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.interface import AgreementInterface, ExecutionInterface, Transport
from outcry.node.config import Config
from outcry.node.faults import AgreementLost, ProcessStuck
from outcry.node.forking import fork_child
from outcry.node.ipc.batches import RemoteBatches
from outcry.node.ipc.channel import Channel
from outcry.node.ipc.child import ChildInterface, ParentInterface, run_child
from outcry.node.ipc.network import RemoteNetwork
from outcry.node.keys import NodeKeys
from outcry.node.orders.admission_state import Checks, Prechecked, StateUpdates
from outcry.node.orders.mempool.batches import BatchSource
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.runtime.ticks import next_tick

CLOSE_MS_MAX = 30_000  # if the child takes longer to close the journal, the node stops with E883
SILENT_S_MAX = 60  # likewise if it answers no ping for so long, while the main process runs
PING_INTERVAL_S = 2


async def wait_unresponsive(ping: Callable[[], Awaitable[None]]) -> None:
    """Ping another process, and return when it has not answered for `SILENT_S_MAX`.

    This counts its own ticks, not time: a pause of both processes is one tick, however long.
    """
    silent_s = 0

    async def keep_pinging() -> None:
        nonlocal silent_s
        while True:
            await ping()
            silent_s = 0
            await next_tick(PING_INTERVAL_S)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(keep_pinging)
        while silent_s < SILENT_S_MAX:
            await next_tick(PING_INTERVAL_S)
            silent_s += PING_INTERVAL_S
        nursery.cancel_scope.cancel()


async def _ping(child: ChildInterface, note_damage: Callable[[int], None]) -> None:
    for height in await child.ping():
        note_damage(height)


class _Remote:
    """The `Transport` to another process."""

    _exchange: Exchange
    _updates: StateUpdates

    def __init__(self, channel: Channel, domain: Domain) -> None:
        self._channel = channel
        self._domain = domain
        self.child = channel.proxy(ChildInterface)
        self.network = RemoteNetwork(channel)
        self.discard_frames = self.child.discard_frames
        self.is_open = trio.Event()
        channel.serve(ParentInterface)(self)

    def opened(self) -> None:
        self.is_open.set()

    def connect(
        self, execution: ExecutionInterface, exchange: Exchange
    ) -> tuple[AgreementInterface, BatchSource]:
        self._exchange, self._updates = exchange, StateUpdates(exchange)
        self._channel.serve(ExecutionInterface)(execution)
        return self._channel.proxy(AgreementInterface), RemoteBatches(self._channel, self._domain)

    async def checks(self, wires: Sequence[bytes]) -> Checks:
        return await Prechecked.of(self._exchange, self._domain, wires)

    def state_changed(self, batch: Sequence[Admitted | Refused]) -> None:
        for accounts in self._updates.after(batch):
            self.child.update_state(self._exchange.height, accounts)


class AgreementProcess:
    """A child process that runs the agreement of this process' nodes, one after the other."""

    def __init__(self, config: Config) -> None:
        self._control, theirs = socket.socketpair()
        with theirs:
            self._pid = fork_child(partial(run_child, config, theirs), keep=theirs.fileno())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        os.kill(self._pid, signal.SIGKILL)  # it has nothing open, or it is stuck
        os.waitpid(self._pid, 0)
        self._control.close()

    @asynccontextmanager
    async def open(
        self, genesis: NetworkGenesis, keys: NodeKeys, note_damage: Callable[[int], None]
    ) -> AsyncIterator[Transport]:
        """Open the agreement, once the index exists; closing waits until its journal is closed.

        Only the child connects to a remote signer. `note_damage` gets each height at which the
        child finds a segment damaged.
        Errors: `AgreementLost`, `ProcessStuck` and those of `open_resources`, in groups.
        """
        with self._new_socket() as end:
            channel = Channel(end)
            remote = _Remote(channel, genesis.domain())
            try:
                async with trio.open_nursery() as nursery:
                    nursery.start_soon(self._run, channel)
                    nursery.start_soon(remote.child.host, genesis, keys)
                    await remote.is_open.wait()
                    nursery.start_soon(self._watch, remote.child, note_damage)
                    yield remote
                    nursery.cancel_scope.cancel()
            finally:
                await self._finish(channel)

    def _new_socket(self) -> socket.socket:
        ours, theirs = socket.socketpair()
        with theirs, suppress(ConnectionError):  # the new socket shows the child's end, too
            socket.send_fds(self._control, [b"\0"], [theirs.fileno()])
        return ours

    async def _run(self, channel: Channel) -> None:
        await channel.run()
        raise AgreementLost(f"process {self._pid}, which ran this node's agreement, has ended")

    async def _watch(self, child: ChildInterface, note_damage: Callable[[int], None]) -> None:
        await wait_unresponsive(partial(_ping, child, note_damage))
        os.kill(self._pid, signal.SIGKILL)  # it would not close the journal either
        raise ProcessStuck(
            f"process {self._pid}, which ran this node's agreement, "
            f"did not respond for {SILENT_S_MAX} s"
        )

    async def _finish(self, channel: Channel) -> None:
        with trio.move_on_after(CLOSE_MS_MAX / 1_000) as scope:
            scope.shield = True
            await channel.finish()
            return
        raise ProcessStuck(f"process {self._pid}, which runs this node's agreement, does not stop")
