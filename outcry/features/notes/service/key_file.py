"""The file with a network's proving keys, which a node hands to wallets.

They believe it by its SHA-256, which is a part of the pool's terms: any node will do.
"""

import hashlib
from collections.abc import AsyncIterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import trio

from outcry.node.faults import ConfigInvalid, NotFound
from outcry.primitives.notes.keys import VerifyingKeys

PIECE_BYTES: Final = 1 << 18
KEYS_NAME: Final = "proving.keys"


@dataclass(frozen=True)
class KeyFile:
    """The proving key file at `path`, as it was when the node read it."""

    path: Path
    size: int
    sha256: bytes

    @classmethod
    def read(cls, path: Path) -> "KeyFile":
        """Reads all of it. Errors: `ConfigInvalid`."""
        try:
            with path.open("rb") as file:
                sha256 = hashlib.file_digest(file, "sha256").digest()
                return cls(path, file.tell(), sha256)
        except OSError as error:
            raise ConfigInvalid(
                f"cannot read {path}: {error.strerror}; correct keys under [pool] in node.toml"
            ) from None

    @classmethod
    def development(cls) -> "KeyFile | None":
        """The development keys in the user's cache, if it can be written; may take seconds."""
        from outcry.privacy.keys import ProvingKeys, kept_at  # slow to import

        try:
            return cls.read(kept_at(ProvingKeys.development().verifying))
        except ConfigInvalid:
            return None

    def check(self, keys: VerifyingKeys) -> None:
        """Raise `ConfigInvalid` unless the file has the proving keys for `keys`."""
        if self.sha256 != keys.proving:
            raise ConfigInvalid(
                f"{self.path} does not hold the proving keys of this network; get them from "
                "/v1/pool/keys of another node, or take keys under [pool] out of node.toml"
            )

    async def pieces(self) -> AsyncIterator[bytes]:
        """Its bytes. Errors: `NotFound` if it has gone or shrunk since."""
        for start in range(0, self.size, PIECE_BYTES):
            yield await trio.to_thread.run_sync(self._piece, start)

    def _piece(self, start: int) -> bytes:
        length = min(PIECE_BYTES, self.size - start)
        try:
            with self.path.open("rb") as file:
                file.seek(start)
                piece = file.read(length)
        except OSError:
            piece = b""
        if len(piece) < length:
            raise NotFound("this node has lost its proving keys; use another one")
        return piece
