"""Processes that run the cryptography of admission on other cores: `api_workers` in node.toml.

    async with open_workers(2, domain, sealing_key) as workers:
        secrets = await workers.check(wires)       # those that are right, each with its secret

A thread needs the GIL to decode and hash, and waits for it while the event loop is busy; a process
does not. The node checks by itself whatever they do not vouch for; see `node.worker_pool`.
"""

from collections.abc import AsyncIterator, Collection
from contextlib import asynccontextmanager

import trio

from outcry.node.orders.admission.worker import Setup
from outcry.node.worker_pool import Job, WorkerPool
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.protocol_versions import PROTOCOL_VERSION

TURN_ITEMS_MAX = 64  # envelopes for one worker at a time; more are shared with the others, or wait
ADMISSION = Job("outcry.node.orders.admission.worker", "envelopes", TURN_ITEMS_MAX)


class Workers(WorkerPool):
    """A node's worker pool for admission; `checked` counts the envelopes that it found valid."""

    def __init__(self) -> None:
        super().__init__(ADMISSION)
        self.checked = 0

    async def check(self, wires: Collection[bytes]) -> dict[bytes, bytes]:
        """Envelopes that `exchange.screen` admits, each with the secret of this node's box in it or
        `b""`. Those that are left out may be right, too."""
        if not self.running:
            return {}
        listed = list(wires)
        found = zip(listed, await self.ask(listed), strict=True)
        secrets = {wire: secret for wire, secret in found if secret is not None}
        self.checked += len(secrets)
        return secrets


@asynccontextmanager
async def open_workers(count: int, domain: Domain, private: bytes) -> AsyncIterator[Workers]:
    """Run the workers until the block ends; nobody waits for their start.

    `private` is the node's X25519 sealing key, `b""` if it opens no boxes.
    """
    workers, setup = Workers(), Setup(PROTOCOL_VERSION, domain.chain_id, domain.network, private)
    async with trio.open_nursery() as nursery:
        for _ in range(count):
            nursery.start_soon(workers.keep_one, setup)
        yield workers
        nursery.cancel_scope.cancel()
