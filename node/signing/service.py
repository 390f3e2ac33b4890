"""The signer's process: a guard behind a TCP port, for nodes that have its secret.

    service = Service(guard, secret, ("127.0.0.1", 9100))
    service.run()                       # until `stop` is called, from a signal or another thread

Each connection has a thread: a node asks one thing at a time, and waits. Nothing is kept for it.
"""

import socket
import socketserver
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import structlog

from outcry.node.signing import messages
from outcry.node.signing.channel import Channel, ChannelBroken
from outcry.node.signing.faults import SigningRefused
from outcry.node.signing.guard import Guard
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives import codec
from outcry.primitives.faults import LocalFault, RemoteFault
from outcry.primitives.rates import TokenBucket
from outcry.primitives.signer import SlotClosed

log = structlog.get_logger(__name__)

CONNECTIONS_MAX = 32  # a node has one, and for a moment two; more: the oldest of those ends that
#                       have not proved yet that they have the secret
PROOF_S_MAX = 5.0  # without a first question that the secret seals, a connection ends
IDLE_S_MAX = 60.0  # nodes ask for a sign of life far more often
QUESTIONS_PER_SECOND = 5_000.0  # of a connection; further ones wait


class _Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = CONNECTIONS_MAX

    def __init__(
        self, listen: tuple[str, int], attend: Callable[[socket.socket, str], None]
    ) -> None:
        """`attend` gets each connection, and where it comes from, in a thread of its own."""
        self._attend = attend
        super().__init__(listen, socketserver.BaseRequestHandler)

    def finish_request(self, request: Any, client_address: Any) -> None:
        """Instead of making a handler."""
        self._attend(request, client_address[0])


class _ServerV6(_Server):
    address_family = socket.AF_INET6


class Service:
    """A remote signer's server; it listens as soon as it is made."""

    def __init__(self, guard: Guard, secret: bytes, listen: tuple[str, int]) -> None:
        """Start listening for connections.

        Errors: OSError if the port cannot be bound.
        """
        self._guard = guard
        self._secret = secret
        self._open: set[socket.socket] = set()
        self._unproved: dict[socket.socket, None] = {}
        self._has_ended = False
        self._lock = threading.Lock()
        self._refused = Repeated("connection_refused", logger=log)
        self._fault: LocalFault | None = None
        kind = _ServerV6 if ":" in listen[0] else _Server
        self._server = kind(listen, self._attend)

    @property
    def address(self) -> tuple[str, int]:
        """Where it listens."""
        host, port = self._server.server_address[:2]
        return str(host), int(port)

    def run(self) -> None:
        """Answer until `stop`; returns when the last signature has been written.

        Errors: a `LocalFault` of the journal, after which nothing more was signed.
        """
        with self._server:
            self._server.serve_forever(poll_interval=0.1)
            with self._lock:
                self._has_ended = True
                for connection in self._open:
                    with suppress(OSError):
                        connection.shutdown(socket.SHUT_RDWR)
        if self._fault is not None:
            raise self._fault

    def stop(self) -> None:
        """Have `run` return. Blocks until it takes no more connections."""
        self._server.shutdown()

    def _attend(self, connection: socket.socket, peer: str) -> None:
        """One connection, from its first byte to its last."""
        with self._lock:
            has_room = not self._has_ended and self._make_room()
            if has_room:
                self._open.add(connection)
                self._unproved[connection] = None
        if not has_room:
            self._refused.log("full", peer=peer, why=f"{CONNECTIONS_MAX} are open")
            return
        try:
            self._converse(connection, peer)
        finally:
            with self._lock:
                self._open.discard(connection)
                self._unproved.pop(connection, None)

    def _make_room(self) -> bool:
        """Whether there is room for one more; strangers who say nothing keep no node out."""
        if len(self._open) >= CONNECTIONS_MAX and self._unproved:
            oldest = next(iter(self._unproved))
            del self._unproved[oldest]
            self._open.discard(oldest)
            with suppress(OSError):
                oldest.shutdown(socket.SHUT_RDWR)
        return len(self._open) < CONNECTIONS_MAX

    def _converse(self, connection: socket.socket, peer: str) -> None:
        is_proved = False
        try:
            connection.settimeout(PROOF_S_MAX)
            channel = Channel(connection, self._secret, is_signer=True)
            conversation = Conversation(self._guard)
            pace = TokenBucket(QUESTIONS_PER_SECOND, time.monotonic())
            while self._fault is None:
                question = channel.receive()
                if not is_proved:
                    is_proved = True
                    with self._lock:
                        self._unproved.pop(connection, None)
                    channel.wait_at_most(IDLE_S_MAX)
                while not pace.take(time.monotonic()):
                    time.sleep(1 / QUESTIONS_PER_SECOND)
                channel.send(codec.encode(conversation.answer(question)))
        except ChannelBroken as error:
            if not is_proved:
                self._refused.log(("unproved", peer), peer=peer, why=str(error))
        except RemoteFault as fault:
            self._refused.log((fault.code, peer), peer=peer, why=fault.sentence)
        except LocalFault as fault:
            log.error("signer_stops", code=fault.code, reason=fault.sentence)
            self._fault = fault
            threading.Thread(target=self.stop, daemon=True).start()


class Conversation:
    """The signer's side of a session with one node."""

    def __init__(self, guard: Guard) -> None:
        self._guard = guard
        self._is_logged = False

    def answer(self, wire: bytes) -> messages.Answer:
        """Answer one request. Errors: `Malformed`, `Oversized`, those of `Journal.write`."""
        question = messages.decode_question(wire)
        match question:
            case messages.Look():
                return self._standing()
            case messages.Recall(public, network, epoch, heard):
                if (public, network) == (self._guard.public, self._guard.network):
                    self._guard.recall(epoch, heard)
                    self._is_logged = True
                return self._standing()
            case messages.Sign():
                try:
                    return messages.Signature(self._sign(question))
                except SlotClosed as fault:
                    return messages.Refusal(
                        fault.code, fault.sentence, fault.whole, fault.signature
                    )
                except RemoteFault as fault:
                    return messages.Refusal(fault.code, fault.sentence)

    def _sign(self, wanted: messages.Sign) -> bytes:
        if not self._is_logged:
            raise SigningRefused("the node has not told first what its key signed before")
        return self._guard.sign(wanted.domain, wanted.body, wanted.whole)

    def _standing(self) -> messages.Standing:
        found = self._guard.statistics()
        whose = self._guard.public, self._guard.network
        return messages.Standing(*whose, dict(found.signed), found.closed, found.opens, found.waits)
