"""The order reports of simulated peers, which follow that of the real validator."""

from collections.abc import Iterable, Mapping
from math import inf

from msgspec.structs import replace

from benchmarks.orders.mirror._leaders import REAL
from outcry.consensus import Signer
from outcry.consensus.report import (
    FIRST_PREVIOUS,
    REPORT_ITEMS_MAX,
    ReportLink,
    link_hash,
    sign_draft,
)
from outcry.primitives import codec

HEAD_START_ITEMS = 8.5  # a peer reports what it took itself so much earlier: reports have to differ


class Reports:
    """Makes links for the peers with these keys, by place.

    They name an envelope once the real validator has named it, and they can have checked it.
    """

    def __init__(self, network: bytes, keys: Mapping[int, Signer]) -> None:
        self._network = network
        self._keys = keys
        self._entries: dict[bytes, int] = {}
        self._checked_s: dict[bytes, float] = {}
        self._waiting: list[bytes] = []
        self._newest: ReportLink | None = None
        self._has_reported = False
        self._sequence = 0
        self._previous: dict[int, bytes] = {}

    def entered(self, ids: Iterable[bytes], place: int, checked_s: float) -> None:
        """Note envelopes that the validator at `place` has pushed, and when peers are ready."""
        for name in ids:
            self._entries[name] = place
            self._checked_s[name] = checked_s

    def follow(self, real: ReportLink, now_s: float) -> list[ReportLink]:
        """The links that go with a link of the real validator."""
        if self._newest is None or real.epoch != self._newest.epoch:
            self._waiting, self._sequence = [], 0
            self._previous = dict.fromkeys(self._keys, FIRST_PREVIOUS)
        self._newest = real
        self._waiting += real.items
        return self._links(real, self._take_checked(now_s))

    def catch_up(self, now_s: float) -> list[ReportLink]:
        """The links that go with a vote, if all envelopes had come too late for the last ones."""
        items = [] if self._has_reported else self._take_checked(now_s)
        if not items or self._newest is None:
            return []
        return self._links(replace(self._newest, observation=b"", answer=b""), items)

    def _take_checked(self, now_s: float) -> list[bytes]:
        checked = [name for name in self._waiting if self._checked_s.get(name, inf) <= now_s]
        taken = dict.fromkeys(checked[:REPORT_ITEMS_MAX])
        self._waiting = [name for name in self._waiting if name not in taken]
        return list(taken)

    def _links(self, model: ReportLink, items: list[bytes]) -> list[ReportLink]:
        self._sequence += 1
        self._has_reported = bool(items)
        entries = [self._entries.get(name, REAL) for name in items]
        links = []
        for place, key in self._keys.items():
            ranks = [at - HEAD_START_ITEMS * (entry == place) for at, entry in enumerate(entries)]
            draft = replace(
                model,
                author=place,
                sequence=self._sequence,
                previous=self._previous[place],
                items=[name for _, name in sorted(zip(ranks, items, strict=True))],
                shut=[],
            )
            links.append(sign_draft(key, self._network, draft))
            self._previous[place] = link_hash(self._network, codec.encode(links[-1]))
        return links
