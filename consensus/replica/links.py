"""Report links that came in and are not committed yet, by author and sequence."""

from collections.abc import Callable, Generator, Iterator, Sequence
from dataclasses import dataclass
from heapq import merge

from outcry.consensus.block import BLOCK_LINKS_BYTES_MAX, BLOCK_LINKS_ITEMS_MAX, Block
from outcry.consensus.committee import Committee
from outcry.consensus.evidence import Slot, contradiction
from outcry.consensus.faults import BadReport, Equivocation
from outcry.consensus.frontier import Frontier, ReportTip, follows
from outcry.consensus.report import LINK_BYTES_MAX, ReportLink, check_link, link_hash

LINKS_BYTES_MAX = 16 << 20  # an author's links beyond this wait with their author: E308
LINKS_AHEAD_ITEMS_MAX = 1_024  # links this far beyond the committed tip are refused with E308
_SLOT_BYTES = BLOCK_LINKS_BYTES_MAX // BLOCK_LINKS_ITEMS_MAX  # a shorter link takes as much room

IsNews = Callable[[ReportLink], bool]
"""Whether a block should be made for a link."""


@dataclass(frozen=True, slots=True)
class _Held:
    """A verified link with its bytes, and the tip of its author's report after it."""

    link: ReportLink
    wire: bytes
    tip: ReportTip


class LinkPool:
    """Verified links above the committed frontier."""

    def __init__(self, committee: Committee, frontier: Frontier) -> None:
        self._committee = committee
        self._links: list[dict[int, _Held]] = [{} for _ in range(len(committee))]
        self._floor = [tip.sequence for tip in frontier]
        self._bytes = [0] * len(committee)
        # What `news` has found beyond which frontier, and whose links have come since
        self._news_beyond: Frontier | None = None
        self._news = 0
        self._unjudged: set[int] = set()

    def add(self, wire: bytes, link: ReportLink) -> bool:
        """Keep a link, decoded from `wire`; whether it is new.

        Errors: `WrongEpoch`, `UnknownValidator`, `BadVoteSignature`, `BadReport` (too far
        ahead), `Equivocation` (another link with this sequence).
        """
        self._committee.power(link.author)
        floor = self._floor[link.author]
        if link.sequence <= floor:
            return False
        if link.sequence > floor + LINKS_AHEAD_ITEMS_MAX:
            raise BadReport(f"link {link.sequence} is too far ahead of {floor}")
        known = self._links[link.author].get(link.sequence)
        if known is not None and known.wire == wire:
            return False
        if self._bytes[link.author] + len(wire) > LINKS_BYTES_MAX:
            raise BadReport(f"links of {LINKS_BYTES_MAX} bytes wait to be committed already")
        check_link(link, self._committee)
        network = self._committee.network
        if known is not None:
            one, other = known.link.said(network), link.said(network)
            if one.content == other.content:
                return False  # signed twice, said once: Ed25519 allows several signatures
            raise contradiction(Slot.REPORT, link.epoch, link.sequence, link.author, one, other)
        tip = ReportTip(link.sequence, link_hash(network, wire), link.time_ms)
        self._links[link.author][link.sequence] = _Held(link, wire, tip)
        self._bytes[link.author] += len(wire)
        self._unjudged.add(link.author)
        return True

    def knows(self, wire: bytes, link: ReportLink) -> bool:
        """Whether exactly these bytes were verified before."""
        known = self._links[link.author].get(link.sequence)
        return known is not None and known.wire == wire

    def contradictions(self, block: Block) -> list[Equivocation]:
        """The faults of validators whose links in a checked block contradict those seen here."""
        network = self._committee.network
        found = []
        for link, wire in zip(block.links, block.link_wires, strict=True):
            known = self._links[link.author].get(link.sequence)
            if known is not None and known.wire != wire:
                one, other = known.link.said(network), link.said(network)
                if one.content != other.content:
                    found.append(
                        contradiction(
                            Slot.REPORT, link.epoch, link.sequence, link.author, one, other
                        )
                    )
        return found

    def gap(self, author: int) -> int | None:
        """The lowest missing sequence below the author's highest known link, if any."""
        links = self._links[author]
        if not links:
            return None
        expected = self._floor[author] + 1
        highest = max(links)
        if highest - expected + 1 == len(links):
            return None
        while expected in links:
            expected += 1
        return expected if expected < highest else None

    def beyond(self, frontier: Frontier) -> tuple[list[bytes], Frontier]:
        """Links that extend `frontier`, in a block's order and within a block's bounds, and the
        frontier after them."""
        chosen: list[list[bytes]] = [[] for _ in frontier]
        tips = list(frontier)
        size = count = 0
        queues = [self._queued(author, tip) for author, tip in enumerate(frontier)]
        for _, author, found in merge(*queues):
            if count == BLOCK_LINKS_ITEMS_MAX:
                break
            if size + len(found.wire) > BLOCK_LINKS_BYTES_MAX:
                queues[author].close()
                continue
            size, count = size + len(found.wire), count + 1
            chosen[author].append(found.wire)
            tips[author] = found.tip
        return [wire for wires in chosen for wire in wires], tuple(tips)

    def _queued(self, author: int, tip: ReportTip) -> Generator[tuple[int, int, _Held], None, None]:
        """An author's next links as (turn, author, link), so that nobody's crowd others out.

        A full block is shared by power (weighted fair queueing): nine tiny voters could otherwise
        fill it. In a committee that was not elected by ballots, each has one link in each turn.
        """
        committee, used = self._committee, 0
        for found in self._next(author, tip):
            used += max(len(found.wire), _SLOT_BYTES) if committee.is_by_ballots else 1
            yield used * committee.total // committee.influence(author), author, found

    def _next(self, author: int, tip: ReportTip) -> Iterator[_Held]:
        """An author's links from `tip` on, each following the one before."""
        found = self._links[author].get(tip.sequence + 1)
        while found is not None and follows(tip, found.link):
            yield found
            tip = found.tip
            found = self._links[author].get(tip.sequence + 1)

    def news(self, frontier: Frontier, is_news: IsNews) -> int:
        """The authors of links beyond `frontier` that are worth a block, as a bit mask.

        `is_news` may change its mind only when links are `committed`.
        """
        if frontier is not self._news_beyond:
            self._news_beyond, self._news, self._unjudged = frontier, 0, set(range(len(frontier)))
        while self._unjudged:
            author = self._unjudged.pop()
            if any(is_news(held.link) for held in self._next(author, frontier[author])):
                self._news |= 1 << author
        return self._news

    def of(self, author: int, start: int, count_max: int) -> list[bytes]:
        """Up to `count_max` consecutive links of an author from sequence `start` on."""
        out: list[bytes] = []
        while len(out) < count_max and start in self._links[author]:
            out.append(self._links[author][start].wire)
            start += 1
        return out

    def has_room(self, author: int) -> bool:
        """Whether there are bytes left for a further link of an author."""
        return self._bytes[author] + LINK_BYTES_MAX <= LINKS_BYTES_MAX

    def reaches(self, author: int, sequence: int) -> bool:
        """Whether a link of this sequence is near enough to the committed ones to be kept."""
        return sequence <= self._floor[author] + LINKS_AHEAD_ITEMS_MAX

    def committed(self, frontier: Frontier) -> None:
        """Forget links up to the committed frontier."""
        self._news_beyond = None
        for author, tip in enumerate(frontier):
            for sequence in range(self._floor[author] + 1, tip.sequence + 1):
                dropped = self._links[author].pop(sequence, None)
                if dropped is not None:
                    self._bytes[author] -= len(dropped.wire)
            self._floor[author] = max(self._floor[author], tip.sequence)

    def sizes(self) -> Sequence[int]:
        return [len(links) for links in self._links]
