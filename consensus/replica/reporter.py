"""This validator's own order report: the envelopes that it saw, in order (docs/fairness.md)."""

from collections import deque
from collections.abc import Callable
from itertools import islice

from outcry.consensus.committee import Signer
from outcry.consensus.effects import Entry
from outcry.consensus.replica.safety import slot_key
from outcry.consensus.report import (
    ANSWER_BYTES_MAX,
    FIRST_PREVIOUS,
    OBSERVATION_BYTES_MAX,
    REPORT_ITEMS_MAX,
    ReportLink,
    link_hash,
    sign_draft,
)
from outcry.primitives import codec
from outcry.primitives.prices import is_price_report

REPORT_KIND = "report"
WAITING_ITEMS_MAX = 200_000  # envelopes seen but not sequenced yet; more are not reported by us
ANSWERS_WAITING_ITEMS_MAX = 64  # to storage challenges; for one more the oldest is dropped
PRICES_WAIT_MS_MAX = 1_000  # so long after the last ones, prices go before other answers once


class Reporter:
    """Makes the next link of the own report; `sequence` is that of the newest one made."""

    def __init__(self, key: Signer, network: bytes, epoch: int) -> None:
        self._key = key
        self._network = network
        self._epoch = epoch
        self._waiting: dict[bytes, None] = {}
        self._reported: dict[bytes, None] = {}
        self._shut: set[bytes] = set()
        self._observation = b""
        self._answers: deque[bytes] = deque(maxlen=ANSWERS_WAITING_ITEMS_MAX)
        self._announcement = b""
        self._prices, self._prices_until_ms = b"", 0
        self._priced_ms = 0  # the time of the newest link with prices
        self._was_priced = False  # whether that is the newest of all
        self._gave = self._withheld = 0
        self._draft: ReportLink | None = None
        self.sequence = 0
        self._previous = FIRST_PREVIOUS
        self.dropped = 0
        self.linked_observation = b""

    @property
    def waiting(self) -> int:
        return len(self._waiting)

    @property
    def has_content(self) -> bool:
        return bool(self._waiting or self._observation or self._answers)

    @property
    def is_done(self) -> bool:
        """Whether there is nothing to report, and all reported envelopes have their places."""
        return not (self.has_content or self._reported)

    def resume(self, sequence: int, previous: bytes) -> None:
        """Go on after link `sequence`, whose hash is `previous`."""
        if sequence > self.sequence:
            self.sequence, self._previous = sequence, previous

    def see(self, ids: tuple[bytes, ...], shut: tuple[bytes, ...] = ()) -> None:
        """Envelopes in the order in which this node first saw them, `shut` among them.

        A node outside the set keeps them too: it may be in the next one, and a quorum there may
        need its report.
        """
        opened = self._shut.intersection(ids).difference(shut)
        self._shut -= opened  # at first it could not help to open them: say so
        fresh = [item for item in ids if item in opened or item not in self._reported]
        room = max(0, WAITING_ITEMS_MAX - len(self._waiting) - len(self._reported))
        self.dropped += max(0, len(fresh) - room)
        self._waiting.update(dict.fromkeys(fresh[:room]))
        self._shut.update(item for item in shut if item in self._waiting)

    def sequenced(self, ids: tuple[bytes, ...]) -> None:
        """These have their place; they need no report any more."""
        for item in ids:
            self._reported.pop(item, None)
            self._waiting.pop(item, None)
            self._shut.discard(item)

    def start_epoch(self, epoch: int, at_hand: Callable[[bytes], bool]) -> None:
        """Begin a new report: what has no place yet is reported again, in the same order."""
        again = [item for item in self._reported if at_hand(item)]
        self._waiting = dict.fromkeys(again) | self._waiting
        self._reported.clear()
        self._draft = None
        self._epoch = epoch
        self._answers.clear()  # to questions of the epoch before
        self._announcement = b""
        self._gave = self._withheld = 0
        self.sequence, self._previous = 0, FIRST_PREVIOUS

    def witness(self, epoch: int, gave: int, withheld: int) -> None:
        """Have the next link say which validators sent their shares in time, and which did not."""
        if epoch == self._epoch:
            self._gave |= gave
            self._withheld |= withheld

    def observe(self, observation: bytes) -> None:
        """Have the next link say what was seen of the EVM chain."""
        if len(observation) > OBSERVATION_BYTES_MAX:
            raise ValueError(f"an observation has at most {OBSERVATION_BYTES_MAX} bytes")
        self._observation = observation

    def answer(self, epoch: int, answer: bytes) -> None:
        """Have one of the next links show that a file is kept. A link has room for one answer."""
        if len(answer) > ANSWER_BYTES_MAX:
            raise ValueError(f"an answer has at most {ANSWER_BYTES_MAX} bytes")
        if epoch == self._epoch:
            self._answers.append(answer)

    def announce(self, epoch: int, announcement: bytes) -> None:
        """What the next link without an answer says of this program; no link is made for it."""
        if epoch == self._epoch:
            self._announcement = announcement

    def price(self, report: bytes, until_ms: int) -> None:
        """The prices for one link up to `until_ms`, instead of those that wait; no link is made for
        them."""
        if len(report) > ANSWER_BYTES_MAX:
            raise ValueError(f"prices have at most {ANSWER_BYTES_MAX} bytes")
        self._prices, self._prices_until_ms = report, until_ms

    def make(self, author: int, now_ms: int) -> tuple[Entry, bytes]:
        """The next link of validator `author`: its journal entry and its bytes.

        If its signer is away, the same link is the next one: it may have been signed.
        Errors: those of `Signer.sign_as`.
        """
        self._draft = self._draft or self._next(author, now_ms)
        link = sign_draft(self._key, self._network, self._draft)
        self._draft = None
        self._mark_reported(link)
        wire = codec.encode(link)
        self.sequence += 1
        self._previous = link_hash(self._network, wire)
        return Entry(REPORT_KIND, slot_key(self._epoch, self.sequence), wire), wire

    def _next(self, author: int, now_ms: int) -> ReportLink:
        """What is to be said, without a signature."""
        items = list(islice(self._waiting, REPORT_ITEMS_MAX))
        return ReportLink(
            epoch=self._epoch,
            author=author,
            sequence=self.sequence + 1,
            previous=self._previous,
            items=items,
            time_ms=now_ms,
            observation=self._observation,
            signature=bytes(64),
            shut=[place for place, item in enumerate(items) if item in self._shut],
            gave=self._gave & ~self._withheld,
            withheld=self._withheld,
            answer=self._next_answer(now_ms),
        )

    def _next_answer(self, now_ms: int) -> bytes:
        """Prices come last, unless they have waited too long; then they take one link, and leave
        the next to the others."""
        other = self._answers[0] if self._answers else self._announcement
        prices = self._prices if now_ms <= self._prices_until_ms else b""
        if not self._was_priced and now_ms - self._priced_ms >= PRICES_WAIT_MS_MAX:
            return prices or other
        return other or prices

    def _mark_reported(self, link: ReportLink) -> None:
        """What `link` says need not be said again."""
        for item in link.items:
            if item in self._waiting:
                del self._waiting[item]
                self._reported[item] = None
        self.linked_observation = link.observation or self.linked_observation
        if link.observation == self._observation:
            self._observation = b""
        if self._answers and link.answer == self._answers[0]:
            self._answers.popleft()
        elif link.answer == self._announcement:
            self._announcement = b""
        elif link.answer == self._prices:
            self._prices = b""
        self._was_priced = is_price_report(link.answer)
        if self._was_priced:
            self._priced_ms = link.time_ms
        self._gave &= ~(link.gave | link.withheld)
        self._withheld &= ~link.withheld
