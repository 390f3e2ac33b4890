"""An encrypted channel between two parties with a shared secret, over untrusted TCP.

    channel = Channel.dial(("10.0.0.2", 9100), secret, timeout_s=2.0)
    channel.send(b"question")
    answer = channel.receive()

Each end begins with a greeting of its own: 32 random bytes. From both greetings and the secret
follow two keys, one for each direction, and every frame is sealed by libsodium's secretbox under
its number. So only an end with the secret can say anything, and nothing can be changed, left out,
repeated, or replayed on another connection. The first frame that opens proves the other end.

What is said here is signed for the public, or soon will be: there is no need to keep it from
somebody who learns the secret later.
"""

import math
import os
import re
import secrets as randomness
import socket
import time
from hashlib import blake2b
from pathlib import Path
from typing import Self

from nacl.bindings import (
    crypto_secretbox,
    crypto_secretbox_MACBYTES,
    crypto_secretbox_NONCEBYTES,
    crypto_secretbox_open,
)
from nacl.exceptions import CryptoError

from outcry.node.signing.faults import SignerUnusable
from outcry.node.signing.messages import MESSAGE_BYTES_MAX
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.text.text_files import TextUnreadable, read_text

SECRET_BYTES = 32
SECRET_FILE_BYTES_MAX = 4_096  # a larger file is another one
_MAGIC = b"outcry-signer/1\n"  # a later protocol has another one
_GREETING_BYTES = 32
_LENGTH_BYTES = 4
_FRAME_BYTES_MAX = MESSAGE_BYTES_MAX + crypto_secretbox_MACBYTES
_TO_SIGNER, _TO_NODE = b"to the signer", b"to the node"


class ChannelBroken(Exception):
    """The other end is gone, is late, or does not have the secret."""


class Channel:
    """One encrypted connection, for one thread at a time. `ChannelBroken` ends it."""

    def __init__(self, connection: socket.socket, secret: bytes, *, is_signer: bool) -> None:
        """Exchange greetings. The connection's timeout holds for each message as a whole.

        Errors: `ChannelBroken`.
        """
        self._socket = connection
        self._wait_s = connection.gettimeout()
        try:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        except OSError as error:
            raise ChannelBroken(_reason(error)) from None
        own = randomness.token_bytes(_GREETING_BYTES)
        self._write(_MAGIC + own)
        found = self._read(len(_MAGIC) + _GREETING_BYTES, self._deadline())
        if not found.startswith(_MAGIC):
            raise ChannelBroken("no signer of this release answers there")
        other = found[len(_MAGIC) :]
        greetings = other + own if is_signer else own + other
        keys = [
            blake2b(greetings, key=secret, digest_size=SECRET_BYTES, person=way).digest()
            for way in (_TO_SIGNER, _TO_NODE)
        ]
        self._opening, self._sealing = keys if is_signer else reversed(keys)
        self._sent = self._received = 0

    @classmethod
    def dial(cls, address: tuple[str, int], secret: bytes, *, timeout_s: float) -> Self:
        """A channel to the signer at `address`. Errors: `ChannelBroken`."""
        try:
            connection = socket.create_connection(address, timeout=timeout_s)
        except OSError as error:
            raise ChannelBroken(_reason(error)) from None
        try:
            return cls(connection, secret, is_signer=False)
        except ChannelBroken:
            connection.close()
            raise

    def wait_at_most(self, timeout_s: float) -> None:
        """From now on no message of the other end may take longer."""
        self._wait_s = timeout_s

    def send(self, message: bytes) -> None:
        """Encrypt and send one message. Errors: `ChannelBroken`."""
        box = crypto_secretbox(message, _nonce(self._sent), self._sealing)
        self._sent += 1
        self._write(len(box).to_bytes(_LENGTH_BYTES, "big") + box)

    def receive(self) -> bytes:
        """Receive and decrypt one message. Errors: `ChannelBroken`."""
        until_s = self._deadline()
        size = int.from_bytes(self._read(_LENGTH_BYTES, until_s), "big")
        if size > _FRAME_BYTES_MAX:
            raise ChannelBroken("a frame is too long")
        try:
            message: bytes = crypto_secretbox_open(
                self._read(size, until_s), _nonce(self._received), self._opening
            )
        except CryptoError:
            raise ChannelBroken("the other end has another secret") from None
        self._received += 1
        return message

    def close(self) -> None:
        self._socket.close()

    def _deadline(self) -> float:
        return math.inf if self._wait_s is None else time.monotonic() + self._wait_s

    def _write(self, data: bytes) -> None:
        try:
            self._socket.settimeout(self._wait_s)
            self._socket.sendall(data)
        except OSError as error:
            raise ChannelBroken(_reason(error)) from None

    def _read(self, size: int, until_s: float) -> bytes:
        parts = bytearray()
        while len(parts) < size:
            left_s = until_s - time.monotonic()
            if left_s <= 0:
                raise ChannelBroken("no answer in time")
            try:
                self._socket.settimeout(None if left_s == math.inf else left_s)
                part = self._socket.recv(size - len(parts))
            except OSError as error:
                raise ChannelBroken(_reason(error)) from None
            if not part:
                raise ChannelBroken("the other end has closed the connection")
            parts += part
        return bytes(parts)


def _nonce(number: int) -> bytes:
    return number.to_bytes(crypto_secretbox_NONCEBYTES, "big")


def _reason(error: OSError) -> str:
    return "no answer in time" if isinstance(error, TimeoutError) else error.strerror or str(error)


def write_secret(path: Path) -> None:
    """Make a secret for a signer and its node, in a file that only its owner may read."""
    replace_file(path, randomness.token_hex(SECRET_BYTES).encode() + b"\n", mode=0o600)


def read_secret(path: Path) -> bytes:
    """The secret in the file at `path`. Errors: `SignerUnusable`."""
    try:
        mode = os.stat(path).st_mode
        text = read_text(path, bytes_max=SECRET_FILE_BYTES_MAX).strip()
    except (OSError, TextUnreadable) as error:
        why = getattr(error, "strerror", None) or error
        raise SignerUnusable(
            f"cannot read {path}: {why}; copy the file that outcry signer split wrote"
        ) from None
    if mode & 0o077:
        raise SignerUnusable(f"others may read {path}; run: chmod 600 {path}")
    if not re.fullmatch(f"[0-9a-f]{{{2 * SECRET_BYTES}}}", text):
        raise SignerUnusable(
            f"{path} holds no secret of {SECRET_BYTES} bytes in hex; "
            "copy the file that outcry signer split wrote"
        )
    return bytes.fromhex(text)
