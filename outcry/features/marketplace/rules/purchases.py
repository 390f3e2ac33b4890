"""The register of purchases, and all that is derived from them.

    with purchases.changing(purchase, source):
        purchase.state = "shipped"       # indexes, shares of the escrow and leases follow

Ended purchases stay until the register is full. Then those go first that cost nobody anything.
"""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Final

from sortedcontainers import SortedList

from outcry.exchange.counting import count
from outcry.exchange.deadlines import Deadlines
from outcry.features.marketplace.rules.arbiters import Arbiters
from outcry.features.marketplace.rules.custody import ShopCustody
from outcry.features.marketplace.rules.listings import ShopListings
from outcry.features.marketplace.rules.members import ShopMembers
from outcry.features.marketplace.rules.state import ShopPurchase
from outcry.features.marketplace.types.errors import MarketplaceFull, UnknownPurchase
from outcry.features.marketplace.types.events import PurchaseChanged

PURCHASES_ITEMS_MAX: Final = 200_000  # one more replaces an ended one, or is refused with E370
BUYER_PURCHASES_ITEMS_MAX: Final = 1_000  # that are open or ended within 30 days; more: E370


class Purchases:
    """All purchases `by_number`. The other indexes have their numbers.

    No deadline passes before `grace_until_ms`.
    """

    def __init__(
        self, custody: ShopCustody, members: ShopMembers, arbiters: Arbiters, listings: ShopListings
    ) -> None:
        self.custody, self.members = custody, members
        self.arbiters, self.listings = arbiters, listings
        self.purchased = self.grace_until_ms = 0
        self.by_number: dict[int, ShopPurchase] = {}
        self.by_party: defaultdict[bytes, SortedList[int]] = defaultdict(SortedList)
        self.open_by_party: defaultdict[bytes, set[int]] = defaultdict(set)
        self.without_arbiter: set[int] = set()
        self.with_due_reviews: set[int] = set()
        self.deadlines = Deadlines()
        self._recent_by_buyer: defaultdict[bytes, set[int]] = defaultdict(set)
        self._ended: SortedList[tuple[bool, int]] = SortedList()

    def find(self, number: int) -> ShopPurchase:
        """The purchase with this number. Errors: `UnknownPurchase`."""
        if number not in self.by_number:
            raise UnknownPurchase(f"there is no purchase {number}; {UnknownPurchase.advice}")
        return self.by_number[number]

    def deadline_ms(self, purchase: ShopPurchase) -> int:
        """The block time at which the present state of a purchase ends by itself."""
        return max(purchase.deadline_ms, 0 if purchase.is_archived else self.grace_until_ms)

    def is_overdue(self, purchase: ShopPurchase) -> bool:
        """Whether its deadline has passed, even if a block has not come to it yet."""
        return self.deadline_ms(purchase) <= self.custody.context.time_ms

    def check_room(self, buyer: bytes) -> None:
        """Check that a buyer can make one more. Errors: `MarketplaceFull`."""
        if len(self._recent_by_buyer.get(buyer, ())) >= BUYER_PURCHASES_ITEMS_MAX:
            raise MarketplaceFull(
                f"{BUYER_PURCHASES_ITEMS_MAX} purchases of yours are open or have ended within 30 "
                "days; repeat this later"
            )
        if len(self.by_number) - len(self._ended) >= PURCHASES_ITEMS_MAX:
            raise MarketplaceFull(f"{PURCHASES_ITEMS_MAX} purchases are open; repeat this later")

    def insert(self, purchase: ShopPurchase) -> None:
        """Add a new or a stored purchase."""
        if len(self.by_number) >= PURCHASES_ITEMS_MAX:
            self._forget(self.by_number[self._ended[0][1]])
        self.by_number[purchase.number] = purchase
        self._index(purchase, 1)
        self.custody.replace_files([], purchase.files())

    def _forget(self, purchase: ShopPurchase) -> None:
        del self.by_number[purchase.number]
        self._index(purchase, -1)
        self.custody.replace_files(purchase.files(), [])
        for side in purchase.buyer, purchase.seller:
            self.members.by_address[side].forgotten += 1

    @contextmanager
    def changing(self, purchase: ShopPurchase, source: bytes) -> Iterator[None]:
        """Change a purchase. A listing or an arbiter that only waited for it gets its bond back."""
        files, arbiter = purchase.files(), purchase.dispute.arbiter
        self._index(purchase, -1)
        yield
        self._index(purchase, 1)
        self.custody.replace_files(files, purchase.files())
        self.listings.tidy(purchase.item.listing)
        self.arbiters.tidy(arbiter, source)

    def announce(self, purchase: ShopPurchase, cause: str, source: bytes) -> None:
        """Tell the parties and the next rollup block. Effects: `PurchaseChanged` for each party."""
        context, deadline_ms = self.custody.context, self.deadline_ms(purchase)
        fields = purchase.number, purchase.item.listing, purchase.state, cause, deadline_ms
        for address, role in purchase.parties().items():
            context.touched.add(context.accounts.known(address))
            context.engine.emit(PurchaseChanged(source, address, *fields, purchase.has_turn(role)))

    def _index(self, purchase: ShopPurchase, sign: int) -> None:
        """Add a purchase to all that is derived from it, or with -1 take it out."""
        for index, entry in self._entries(purchase):
            (index.add if sign > 0 else index.remove)(entry)
        self.custody.count_shares(purchase, sign)
        if purchase.state in ("drawing", "disputed") and purchase.dispute.arbiter:
            count(self.arbiters.cases, purchase.dispute.arbiter, sign)

    def _entries(
        self, purchase: ShopPurchase
    ) -> Iterator[tuple["set[Any] | SortedList[Any]", Any]]:
        """Each index that has a purchase, with its entry there."""
        number, parties = purchase.number, purchase.parties()
        yield from ((self.by_party[party], number) for party in parties)
        if purchase.is_open:
            yield from ((self.open_by_party[party], number) for party in parties)
            yield self.listings.open_purchases[purchase.item.listing], number
        else:
            yield self._ended, (bool(purchase.commission or purchase.dispute.fee), number)
        if not purchase.is_archived:
            yield self.deadlines.entries, (purchase.deadline_ms, number)
            yield self._recent_by_buyer[purchase.buyer], number
        if purchase.state == "drawing" and not purchase.dispute.arbiter:
            yield self.without_arbiter, number
        if purchase.due_reviews():
            yield self.with_due_reviews, number
