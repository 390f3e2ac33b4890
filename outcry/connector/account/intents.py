"""The requests of bots that have been signed, and the envelopes whose outcome is still unknown.

Both are on the disk before an envelope leaves. Unlike the journal, which repeats what nodes say,
this is the connector's own knowledge: it ages by the machine's clock, and no node can shorten it.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

import msgspec

from outcry.client.envelopes.intents import read_envelope
from outcry.connector.account.database import Database
from outcry.connector.account.journal import RETRY_MS
from outcry.connector.account.orders import Order
from outcry.connector.api import now_ms
from outcry.exchange.envelope import Envelope, SealedEnvelope

PRUNED_INTENTS_MAX = 1_000  # with one envelope
UNTOLD_MS_MAX = 300_000  # after a doubt has ended; later, an equal transfer is a new one

_VERSION = 1
_SCHEMA = """
CREATE TABLE IF NOT EXISTS intents (
    name PRIMARY KEY, topic, request, noted_ms, last_valid, height, untold_ms DEFAULT 0
);
CREATE INDEX IF NOT EXISTS intents_by_topic ON intents (topic, noted_ms);
CREATE INDEX IF NOT EXISTS intents_by_age ON intents (noted_ms);
CREATE TABLE IF NOT EXISTS envelopes (nonce, noted_ms, wire, names);
"""
_ADD = """
INSERT INTO intents (name, topic, request, noted_ms, last_valid, height) VALUES (?, ?, ?, ?, ?, ?)
ON CONFLICT DO UPDATE SET request = excluded.request, noted_ms = excluded.noted_ms,
    last_valid = max(last_valid, excluded.last_valid), height = 0, untold_ms = 0
"""
_PRUNE = "DELETE FROM intents WHERE name IN (SELECT name FROM intents WHERE noted_ms < ? LIMIT ?)"
_TELL = """
UPDATE intents SET untold_ms = 0 WHERE name = (
    SELECT name FROM intents WHERE topic = ? AND untold_ms > ? ORDER BY noted_ms LIMIT 1
) RETURNING last_valid, height
"""


@dataclass(eq=False)
class Intent:
    """What a bot asks for once, however often it sends the request.

    name     is the same for each repetition
    topic    is shared by requests that may stand for each other: an order's client id in its
             market, or a transfer's terms
    request  the order that is asked for, if any
    nonce    that of its envelope, once it is signed
    """

    name: str
    topic: str = ""
    request: Order | None = None
    nonce: int | None = None

    @classmethod
    def of_order(cls, request: Order) -> "Intent":
        topic = _topic(request.market, request.client_id)
        terms = request.side, request.price, request.trigger, request.size, request.wanted_value
        return cls(" ".join([topic, *map(str, terms)]), topic, request)


class Pending(NamedTuple):
    """An envelope without a known outcome, and the name of the intent behind each action."""

    noted_ms: int
    wire: bytes
    names: list[str | None]

    @property
    def envelope(self) -> Envelope | SealedEnvelope:
        return read_envelope(self.wire)


class Intents(Database):
    """The intents for one account. Errors of all methods: `ConnectorJournalUnusable`."""

    def __init__(self, path: Path) -> None:
        super().__init__(path, _SCHEMA, _VERSION)

    def note(self, intents: Sequence[Intent | None], wire: bytes) -> None:
        """Store an envelope with the intent behind each of its actions, and wait for the disk."""
        envelope, names = (
            read_envelope(wire),
            msgspec.json.encode([one and one.name for one in intents]),
        )
        self.run("PRAGMA synchronous = FULL")
        with self.transaction():
            self.run(_PRUNE, now_ms() - RETRY_MS, PRUNED_INTENTS_MAX)
            for intent in filter(None, intents):
                self._add(intent, envelope.last_valid, 0)
            row = envelope.nonce, now_ms(), wire, names
            self.run("INSERT INTO envelopes VALUES (?, ?, ?, ?)", *row)
        self.run("PRAGMA synchronous = NORMAL")  # an outcome that is lost is asked for again
        for intent in filter(None, intents):
            intent.nonce = envelope.nonce

    def height(self, name: str) -> int | None:
        """Return the block in which an intent has succeeded, or 0; None if it was never signed.

        Orders may have 0 all the same: the mirror tells what has become of them.
        """
        query = "SELECT height FROM intents WHERE name = ? AND noted_ms >= ?"
        return next((height for (height,) in self.run(query, name, now_ms() - RETRY_MS)), None)

    def resume(self, intent: Intent) -> int | None:
        """Like `height`, but a new request repeats an equal one whose outcome no bot was told."""
        if (height := self.height(intent.name)) is not None:
            self.run("UPDATE intents SET untold_ms = 0 WHERE name = ?", intent.name)
        elif intent.topic:
            with self.transaction():
                for last_valid, height in self.run(_TELL, intent.topic, now_ms()):
                    self._add(intent, last_valid, height)
        return height

    def request(self, market: str, client_id: str) -> Order | None:
        """Return the last order that a bot has asked for under this client id."""
        query = "SELECT request FROM intents WHERE topic = ? ORDER BY noted_ms DESC LIMIT 1"
        return next(iter(self.orders(query, _topic(market, client_id))), None)

    def pending(self) -> list[Pending]:
        """Return the envelopes without a known outcome, oldest first."""
        rows = self.run("SELECT noted_ms, wire, names FROM envelopes ORDER BY rowid")
        return [Pending(time_ms, wire, msgspec.json.decode(names)) for time_ms, wire, names in rows]

    def end(self, intent: Intent, height: int) -> None:
        """Note the outcome that a bot is told. The intent's envelopes are never sent again."""
        if not intent.request:
            self.run("UPDATE intents SET height = ? WHERE name = ?", height, intent.name)
        self.run("DELETE FROM envelopes WHERE nonce = ?", intent.nonce)

    def end_untold(self, pending: Pending, heights: Mapping[str, int]) -> None:
        """Note the outcome of an envelope for which no bot waits any more."""
        update = "UPDATE intents SET height = max(height, ?), untold_ms = ? WHERE name = ?"
        with self.transaction():
            for name in filter(None, pending.names):
                self.run(update, heights.get(name, 0), now_ms() + UNTOLD_MS_MAX, name)
            self.run("DELETE FROM envelopes WHERE wire = ?", pending.wire)

    def release(self, pending: Pending, height: int) -> None:
        """Forget the intents that had expired by a block at which their nonce was unused."""
        for name in pending.names:
            self.run("DELETE FROM intents WHERE name = ? AND last_valid < ?", name, height)

    def _add(self, intent: Intent, last_valid: int, height: int) -> None:
        request = msgspec.json.encode(intent.request)
        self.run(_ADD, intent.name, intent.topic, request, now_ms(), last_valid, height)


def _topic(market: str, client_id: str) -> str:
    return f"order {market} {client_id}"
