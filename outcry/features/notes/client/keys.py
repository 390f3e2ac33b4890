"""The proving keys of a network: found or fetched, and kept.

A wallet needs them most when no node is left, to take its notes out of the vault. So it fetches
them when it first reads the log: with or without notes, which is not for a node to learn. It
also fetches them before a shielding or a ticket.

An attacker who could pass off other keys could make proofs that betray their secrets. So a file is
used only if its hash is the one that the validators have signed, wherever it comes from.
"""

from contextlib import suppress
from hashlib import sha256
from os.path import isfile  # which, unlike a Path, is false in a folder that cannot be read
from pathlib import Path
from typing import Final

import trio

from outcry.client.faults import ClientFault, NodeMisbehaved
from outcry.client.transport.http import Nodes
from outcry.features.notes.client.cache import put_file
from outcry.features.notes.client.faults import KeysNotSaved, NoProvingKeys
from outcry.features.notes.client.log import ProvenLog
from outcry.features.notes.client.progress import FETCHING_KEYS, LOADING_KEYS, PROVING, Stages
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.keys import FILE_BYTES_MAX, VerifyingKeys
from outcry.privacy.circuit.statement import ClaimT, SecretsT, Statement
from outcry.privacy.keys import ProvingKeys, kept_at, kept_keys

FETCH_DEADLINE_S: Final = 900.0  # for the file from one node; then the next is asked
KEEP_DEADLINE_S: Final = 120.0  # for all nodes, if no proof waits; then the next wallet tries again


class Prover:
    """A wallet's prover, with the keys of its log's pool; a `file` with them saves fetching."""

    def __init__(self, nodes: Nodes, pool: ProvenLog, file: Path | None, progress: Stages) -> None:
        self._nodes = nodes
        self._pool = pool
        self._file = file
        self._progress = progress
        self._keys: ProvingKeys | None = None
        self._has_tried = False

    async def keep(self) -> bool:
        """Whether this machine has the keys, or can derive them. The first call fetches them."""
        if not (self._has_tried or _is_at_hand(self._pool.keys)):
            self._has_tried = True
            with trio.move_on_after(KEEP_DEADLINE_S), suppress(NoProvingKeys):
                await self.ready()
        return _is_at_hand(self._pool.keys)

    async def require(self) -> None:
        """Have the keys on this machine, before money becomes a note.

        Errors: `KeysNotSaved`, and those of `ready` and `ProvenLog.learn_keys`.
        """
        await self._pool.learn_keys()
        if (verifying := self._pool.keys) == development_keys():
            return
        await self.ready()
        if self._file is None and not _is_at_hand(verifying):
            folder = kept_at(verifying).parent
            raise KeysNotSaved(f"cannot save the proving keys in {folder}")

    async def ready(self) -> ProvingKeys:
        """The keys. Errors: `NoProvingKeys`; `KeysUnusable` for a `file` with others."""
        if self._keys is None:
            self._progress(LOADING_KEYS, 0, 0)
            self._keys = await trio.to_thread.run_sync(self._local) or await self._fetch()
        return self._keys

    async def prove(
        self, statement: Statement[ClaimT, SecretsT], claim: ClaimT, secrets: SecretsT
    ) -> bytes:
        """Prove a statement in a thread, and report progress. Errors: those of `ready`."""
        keys = await self.ready()

        def report_progress(done: int, total: int) -> None:
            trio.from_thread.run_sync(self._progress, PROVING, done, total)

        self._progress(PROVING, 0, 0)
        return await trio.to_thread.run_sync(keys.prove, statement, claim, secrets, report_progress)

    def _local(self) -> ProvingKeys | None:
        if self._file is not None:
            keys = ProvingKeys.load(self._file, self._pool.keys)
            if not _is_at_hand(keys.verifying):
                put_file(kept_at(keys.verifying), keys.to_bytes())
            return keys
        return kept_keys(self._pool.keys)

    async def _fetch(self) -> ProvingKeys:
        reason = "too slow"
        for endpoint in tuple(self._nodes.endpoints):
            with trio.move_on_after(FETCH_DEADLINE_S):
                try:
                    content = await self._download(endpoint)
                except ClientFault as fault:
                    reason = fault.told()[0]
                    continue
                return await trio.to_thread.run_sync(_keep, content, self._pool.keys)
        raise NoProvingKeys(reason)

    async def _download(self, endpoint: str) -> bytes:
        """The file with the right hash. Errors: those of any request."""
        content = bytearray()
        async with self._nodes.stream("GET", f"{endpoint}/v1/pool/keys") as response:
            length = response.headers.get("Content-Length", "")
            async for chunk in response.aiter_bytes():
                content += chunk
                if len(content) > FILE_BYTES_MAX:
                    break
                self._progress(FETCHING_KEYS, len(content), int(length) if length.isdigit() else 0)
        if sha256(content).digest() != self._pool.keys.proving:
            raise NodeMisbehaved(endpoint, "keys that the validators did not sign")
        return bytes(content)


def _is_at_hand(verifying: VerifyingKeys) -> bool:
    return verifying == development_keys() or isfile(kept_at(verifying))


def _keep(content: bytes, verifying: VerifyingKeys) -> ProvingKeys:
    put_file(kept_at(verifying), content)
    return ProvingKeys.from_bytes(content, verifying)
