"""Double-signing protection: a consensus key signs one statement per slot, for any caller.

    guard = Guard(key, network, journal)                 # of the signer's own
    guard.recall(epoch, heard)                           # what others heard this key sign
    signature = guard.sign("outcry/vote/1", body)        # durable before it is returned

A vote, timeout, proposal, report link, checkpoint or set is signed under the domain of its kind as
[epoch, number, content]. The first content for a slot is the only one, and slots that were pruned
stay closed. A round that was given up gets no vote any more: the node may not have got the timeout
yet, and it claims that nothing higher was known. Receipts, signatures under snapshots,
registrations and joint restarts may be signed again; nothing else is signed at all.

A journal that was restored from a copy does not know what was signed since. What the key was heard
to sign is proved by this key's own signature: then all slots up to that epoch are closed. The same
holds for a journal that was begun for a used key, up to the epoch that `recall` names; before, no
slot is open.

If a report link or timeout was signed but never reached the node, the signer returns that one.
Otherwise a power cut could leave a report that cannot be continued.
"""

import threading
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from outcry.consensus import RESTART_DOMAIN, Slot
from outcry.exchange.types.receipt import RECEIPT_DOMAIN
from outcry.exchange.types.registration import REGISTRATION_DOMAIN
from outcry.node.agreement.flush import KEPT_SLOTS_ITEMS
from outcry.node.signing.faults import SigningRefused
from outcry.node.signing.messages import KINDS, Heard, Statement, statement_in
from outcry.node.sync.snapshots.signing import SNAPSHOT_DOMAIN
from outcry.primitives import ed25519
from outcry.primitives.hashing import digest
from outcry.primitives.signer import SlotClosed
from outcry.primitives.statement import statement
from outcry.storage import Journal
from outcry.storage.faults import SlotTaken

FREE_DOMAINS = frozenset({RECEIPT_DOMAIN, REGISTRATION_DOMAIN, RESTART_DOMAIN, SNAPSHOT_DOMAIN})
PRUNE_WRITES = 1_000  # slots beyond `KEPT_SLOTS_ITEMS` are closed once in so many signatures
_WHOLE_KIND = "whole"  # by kind: the newest slot, and what was signed for it
_OPEN_KIND, _OPEN_KEY = "open", b""  # the journal's entry with the first epoch that is open
_NUMBER_BYTES = 8
_VOTE, _TIMEOUT = Slot.VOTE.name.lower(), Slot.TIMEOUT.name.lower()


@dataclass(frozen=True)
class GuardStatistics:
    """The signatures of a signer.

    signed    signatures since start, by kind
    closed    times since start that a second signature for one slot was refused
    opens     the first epoch in which the signer signs
    waits     1 while it signs nothing, because its node has not told the present epoch
    """

    signed: Mapping[str, int]
    closed: int
    opens: int
    waits: bool


class Guard:
    """The only user of a key and of its journal; for any number of threads."""

    def __init__(self, key: ed25519.SigningKey, network: bytes, journal: Journal) -> None:
        self._key = key
        self._network = network
        self._journal = journal
        self._lock = threading.Lock()
        self._opens = int.from_bytes(journal.get(_OPEN_KIND, _OPEN_KEY) or b"", "big")
        self._signed = Counter[str]()
        self._closed = self._writes = 0

    @property
    def public(self) -> bytes:
        return self._key.public

    @property
    def network(self) -> bytes:
        return self._network

    def sign(self, domain: str, body: bytes, whole: bytes = b"") -> bytes:
        """The signature of `body` under `domain`; what may be signed once is durable before. The
        newest `whole` of each kind is kept, for a node that ends before it has the answer.

        Errors: `SigningRefused`, `SlotClosed`, those of `Journal.write`.
        """
        kind = KINDS.get(domain)
        if kind is not None:
            self._claim(domain, statement_in(domain, body), whole)
        elif domain not in FREE_DOMAINS:
            raise SigningRefused(f"a signer signs nothing under {domain[:64]!r}")
        signature = self._key.sign_as(domain, self._network, body)
        with self._lock:
            self._signed[kind or "other"] += 1
        return signature

    def _claim(self, domain: str, message: Statement, whole: bytes) -> None:
        """Make `message` the only thing that is ever signed for its slot. Errors: `SlotClosed`."""
        kind = KINDS[domain]
        entries = [(kind, message.slot, message.content)]
        if whole:
            entries.append((_WHOLE_KIND, kind.encode(), message.slot + whole))
        with self._lock:
            if self._journal.watch or message.epoch < self._opens:
                self._closed += 1
                raise SlotClosed(f"epoch {message.epoch} is closed: this key may have signed in it")
            if kind == _VOTE and self._gave_up(message):
                self._closed += 1
                raise SlotClosed(
                    f"the signer gave up round {message.number} of epoch {message.epoch}"
                )
            try:
                self._journal.write(entries)
            except SlotTaken:
                self._closed += 1
                what = f"the signer has signed another {kind}"
                raise SlotClosed(
                    f"{what} for {message.number} of epoch {message.epoch}",
                    *self._first(domain, message),
                ) from None
            self._writes += 1
            if self._writes % PRUNE_WRITES == 0:
                for each in KINDS.values():
                    self._journal.prune(each, KEPT_SLOTS_ITEMS[each])

    def _gave_up(self, vote: Statement) -> bool:
        """Whether there is a timeout for the round of a vote that was not signed before."""
        is_new = self._journal.get(_VOTE, vote.slot) is None
        return is_new and self._journal.get(_TIMEOUT, vote.slot) is not None

    def _first(self, domain: str, message: Statement) -> tuple[bytes, bytes]:
        """What was signed for the slot of `message`, and its signature, if it was kept whole."""
        kind = KINDS[domain]
        kept = self._journal.get(_WHOLE_KIND, kind.encode()) or b""
        content = self._journal.get(kind, message.slot)
        if content is None or not kept.startswith(message.slot):
            return b"", b""
        body = statement(message.epoch, message.number, content)
        return kept[len(message.slot) :], self._key.sign_as(domain, self._network, body)

    def recall(self, epoch: int, heard: Iterable[Heard]) -> None:
        """Learn what others heard this key sign, and that `epoch` runs; 0 if that is not sure.

        If the journal lacks something of it, all slots up to its epoch are closed.
        Errors: `SigningRefused`, those of `Journal.write`.
        """
        with self._lock:
            opens = max((item + 1 for item in self._lacking(heard)), default=0)
            waits = self._journal.watch
            if waits and epoch:
                opens = max(opens, epoch + 1)
            if opens > self._opens:
                value = opens.to_bytes(_NUMBER_BYTES, "big")
                self._journal.write([(_OPEN_KIND, _OPEN_KEY, value)])
                self._opens = opens
            if waits and epoch:
                self._journal.end_watch()

    def _lacking(self, heard: Iterable[Heard]) -> Iterable[int]:
        """The epochs of what this key has signed, and the journal does not know."""
        for item in heard:
            message = digest(item.domain, self._network, item.body)
            if item.domain not in KINDS or not ed25519.verify(self.public, message, item.signature):
                continue  # the peer made it up
            statement = statement_in(item.domain, item.body)
            held = self._journal.read(KINDS[item.domain])
            is_pruned = statement.slot not in held and held and statement.slot < min(held)
            if not is_pruned and held.get(statement.slot) != statement.content:
                yield statement.epoch

    def statistics(self) -> GuardStatistics:
        with self._lock:
            return GuardStatistics(
                dict(self._signed), self._closed, self._opens, self._journal.watch
            )
