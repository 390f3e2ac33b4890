"""The node's client for a consensus key that a remote signer holds.

    with RemoteSigner(public, network, ("10.0.0.2", 9100), secret) as signer:
        signature = signer.sign_as("outcry/vote/1", network, body)       # waits for the answer

The agreement signs in the middle of its work, so `sign_as` blocks: for a round trip, and until the
signer's disk has the slot. If the signer is away, it fails at once from then on, while a thread
looks for it. What was asked and not answered may have been signed: the same may be asked again.
"""

import threading
import time
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from types import TracebackType
from typing import Self

import structlog

from outcry.consensus import Marks, Slot
from outcry.consensus.marks import Mark
from outcry.node.keys import KeptElsewhere
from outcry.node.signing.channel import Channel, ChannelBroken
from outcry.node.signing.faults import SignerUnusable
from outcry.node.signing.messages import (
    KINDS,
    Answer,
    Heard,
    Look,
    Question,
    Recall,
    Refusal,
    Sign,
    Signature,
    Standing,
    decode_answer,
    statement_in,
)
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives import codec, ed25519
from outcry.primitives.faults import Fault
from outcry.primitives.hashing import digest
from outcry.primitives.signer import SignerAway, SlotClosed
from outcry.primitives.statement import statement

log = structlog.get_logger(__name__)

CONNECT_S_MAX = 2.0
ANSWER_S_MAX = 0.5  # for one signature; later: the signer is away. A round lasts three times longer
RETRY_S = 2.0  # between two attempts to reach one that is away, so that a slow one costs little
LIFE_S = 10.0  # between two looks whether an idle signer is there


@dataclass(frozen=True)
class RemoteStatistics:
    """The signer on another machine.

    there            1 while the signer answers
    signed           signatures since start
    refused          signatures that the signer refused, since start
    lost             times since start that the signer stopped answering
    wait_ms_total    how long the node waited for all signatures together
    wait_ms_max      how long the node waited for the slowest signature
    """

    there: int
    signed: int
    refused: int
    lost: int
    wait_ms_total: float
    wait_ms_max: float


class RemoteSigner(KeptElsewhere):
    """The client of a remote signer; a thread-safe `primitives.signer.Signer`."""

    def __init__(
        self, public: bytes, network: bytes, address: tuple[str, int], secret: bytes
    ) -> None:
        """Nothing is asked before `connect`, or the beginning of a `with` statement."""
        super().__init__(public)
        self.address = f"{address[0]}:{address[1]}"
        self._network = network
        self._place = address
        self._secret = secret
        self._lock = threading.Lock()
        self._channel: Channel | None = None
        self._heard: dict[str, Heard] = {}
        self._epoch = 0
        self._last_logged = ""
        self._refusal = ""
        self._requested_s = 0.0
        self._closing = threading.Event()
        self._thread = threading.Thread(target=self._keep, name="signer", daemon=True)
        self._refusals = Repeated("not_signed", logger=log)
        self._counts = {"signed": 0, "refused": 0, "lost": 0}
        self._wait_ms_total = self._wait_ms_max = 0.0

    # Being connected

    def __enter__(self) -> Self:
        """Stay connected until the end; if the signer is away, it is looked for.

        Errors: `SignerUnusable`.
        """
        try:
            self.connect()
        except SignerAway as fault:
            self._log_unreachable(fault)
        self._thread.start()
        return self

    def __exit__(
        self,
        _kind: type[BaseException] | None,
        _error: BaseException | None,
        _trace: TracebackType | None,
    ) -> None:
        self._closing.set()
        self._thread.join(CONNECT_S_MAX)
        self.close()

    def close(self) -> None:
        with self._lock:
            if self._channel is not None:
                self._channel.close()
                self._channel = None

    def connect(self) -> None:
        """Reach the signer, and tell it what its key was heard to sign.

        Errors: `SignerAway`; `SignerUnusable` if it signs for another key or network.
        """
        try:
            channel = Channel.dial(self._place, self._secret, timeout_s=CONNECT_S_MAX)
        except ChannelBroken as error:
            raise SignerAway(self.address, str(error)) from None
        channel.wait_at_most(ANSWER_S_MAX)
        with self._lock:  # what is heard meanwhile is sent afterwards
            try:
                self._check(_ask(channel, self._recollection()))
            except ChannelBroken as error:
                channel.close()
                raise SignerAway(self.address, str(error)) from None
            except SignerUnusable:
                channel.close()
                raise
            self._channel = channel

    def _check(self, found: Answer) -> None:
        """Whether it is the signer of this key. Errors: `SignerUnusable`."""
        if not isinstance(found, Standing) or found.public != self.public:
            raise SignerUnusable(
                f"the signer at {self.address} has a different consensus key than this node's "
                "keystore names; correct address under [signer] in node.toml, or start the signer "
                "with the keystore that outcry signer split wrote"
            )
        if found.network != self._network:
            raise SignerUnusable(
                f"the signer at {self.address} signs for network 0x{found.network.hex()[:16]}..., "
                f"not 0x{self._network.hex()[:16]}...; give both the same genesis.json"
            )

    def _keep(self) -> None:
        """Look for the signer while it is away, and now and then whether an idle one is there."""
        while not self._closing.wait(RETRY_S):
            if self.is_there:
                self._look()
                continue
            try:
                self.connect()
            except (SignerAway, SignerUnusable) as fault:
                self._log_unreachable(fault)
            else:
                log.info("signer_is_back", signer=self.address)
                self._last_logged = ""

    def _look(self) -> None:
        with self._lock, suppress(SignerAway):
            if time.monotonic() - self._requested_s > LIFE_S:
                self._exchange(Look())

    def _log_unreachable(self, fault: Fault) -> None:
        """Say it once, until the signer is back."""
        if fault.code != self._last_logged:
            self._last_logged = fault.code
            log.warning(
                "signer_away",
                code=fault.code,
                reason=fault.sentence,
                meaning="this node signs nothing until its signer answers, and keeps trying",
            )

    @property
    def is_there(self) -> bool:  # type: ignore[override]
        """Whether it answered the last time."""
        return self._channel is not None

    @property
    def trouble(self) -> str:  # type: ignore[override]
        """Why the agreement goes without signatures of this key; empty if it does not."""
        return self._refusal if self.is_there else "its signer does not answer"

    # Signing

    def sign_as(self, domain: str, network: bytes, body: bytes, whole: bytes = b"") -> bytes:
        """See `primitives.signer`. Errors: `SignerAway`, `SlotClosed`."""
        if network != self._network:
            raise SignerAway(self.address, "it was asked to sign for another network")
        began_s = time.perf_counter()
        with self._lock:
            found = self._exchange(Sign(domain, body, whole))
            waited_ms = (time.perf_counter() - began_s) * 1_000
            self._wait_ms_total += waited_ms
            self._wait_ms_max = max(self._wait_ms_max, waited_ms)
            match found:
                case Signature(signature):
                    self._counts["signed"] += 1
                    if domain in KINDS:
                        self._heard[domain] = Heard(domain, body, signature)
                        self._refusal = ""
                    return signature
                case Refusal(SlotClosed.code, what, first, signature):
                    self._counts["refused"] += 1
                    if not first:
                        self._log_refusal(domain, SlotClosed.code, what)
                    raise SlotClosed(what.partition(";")[0], first, signature)
                case Refusal(code, what):
                    self._counts["refused"] += 1
                    self._log_refusal(domain, code, what)
                    raise SignerAway(self.address, f"{code}: {what.partition(';')[0]}")
        raise SignerAway(self.address, "it answered something else")

    def _log_refusal(self, domain: str, code: str, what: str) -> None:
        self._refusals.log((domain, code), statement=domain, code=code, reason=what)
        if domain in KINDS:
            self._refusal = what

    def recall(self, epoch: int, heard: Iterable[Marks]) -> None:
        """Tell the signer what others heard its key sign, and which epoch runs; 0 if that is not
        sure. If it is away, it is informed as soon as it is back. May block."""
        items = [_heard(marks.epoch, mark) for marks in heard for mark in marks.marks]
        with self._lock, suppress(SignerAway):
            self._epoch = max(self._epoch, epoch)
            for item in items:
                if item.domain in KINDS and self._is_own(item):
                    known = self._heard.get(item.domain)
                    if known is None or _slot(item) > _slot(known):
                        self._heard[item.domain] = item
            if self._channel is not None:
                self._exchange(self._recollection())

    def _is_own(self, item: Heard) -> bool:
        """Whether the key really signed it."""
        message = digest(item.domain, self._network, item.body)
        return ed25519.verify(self.public, message, item.signature)

    def _recollection(self) -> Recall:
        return Recall(self.public, self._network, self._epoch, list(self._heard.values()))

    def _exchange(self, question: Question) -> Answer:
        """Ask while the lock is held. Errors: `SignerAway`."""
        if self._channel is None:
            raise SignerAway(self.address, "it is being looked for")
        self._requested_s = time.monotonic()
        try:
            return _ask(self._channel, question)
        except ChannelBroken as error:
            self._channel.close()
            self._channel = None
            self._counts["lost"] += 1
            fault = SignerAway(self.address, str(error))
            self._log_unreachable(fault)
            raise fault from None

    def statistics(self) -> RemoteStatistics:
        counts = self._counts
        return RemoteStatistics(
            int(self.is_there),
            counts["signed"],
            counts["refused"],
            counts["lost"],
            self._wait_ms_total,
            self._wait_ms_max,
        )


def _heard(epoch: int, mark: Mark) -> Heard:
    body = statement(epoch, mark.number, mark.said.content)
    return Heard(Slot(mark.slot).domain, body, mark.said.signature)


def _slot(item: Heard) -> bytes:
    return statement_in(item.domain, item.body).slot


def _ask(channel: Channel, question: Question) -> Answer:
    """Send a request to the remote signer and return its response.

    Errors: `ChannelBroken`.
    """
    channel.send(codec.encode(question))
    try:
        return decode_answer(channel.receive())
    except (codec.Malformed, codec.Oversized) as fault:
        raise ChannelBroken(fault.sentence) from None


def look(address: tuple[str, int], secret: bytes) -> Standing:
    """What the signer at `address` says of itself. Errors: `SignerAway`."""
    shown = f"{address[0]}:{address[1]}"
    try:
        channel = Channel.dial(address, secret, timeout_s=CONNECT_S_MAX)
        found = _ask(channel, Look())
        channel.close()
    except ChannelBroken as error:
        raise SignerAway(shown, str(error)) from None
    if not isinstance(found, Standing):
        raise SignerAway(shown, "it answered something else")
    return found
