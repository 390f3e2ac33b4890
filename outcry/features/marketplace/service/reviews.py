"""A validator's part in reviews: it publishes the keys that authors have sealed to it."""

from collections.abc import Iterator
from itertools import islice
from typing import Final

import trio
from nacl.public import PrivateKey

from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.rules.state import Review, ShopPurchase
from outcry.features.marketplace.types.reports import ReviewKeyReport
from outcry.node.node import Node
from outcry.node.validators.reports import SENT_ITEMS_MAX
from outcry.primitives.key_boxes import open_box

LOOK_S: Final = 1  # between two looks, while keys are on their way
PENDING_ITEMS_MAX: Final = SENT_ITEMS_MAX // 4  # purchases at one look; others report too


class ReviewOpener:
    """Tries the boxes of each due review once, and reports its key until it is published."""

    def __init__(self, node: Node, market: Marketplace) -> None:
        self._node, self._purchases = node, market.purchases
        self._untried: set[int] = set()
        self._keys: dict[int, list[tuple[Review, bytes]]] = {}
        self._woken = trio.Event()

    def note(self, number: int) -> None:
        """Take note that a purchase has changed."""
        if number in self._purchases.with_due_reviews:
            self._untried.add(number)
            self._woken.set()

    async def run(self) -> None:
        """Work until cancelled."""
        while True:
            self._woken = trio.Event()
            while self._untried:
                purchase = self._purchases.by_number.get(self._untried.pop())
                if purchase and (keys := list(self._open(purchase))):
                    self._keys[purchase.number] = keys
                await trio.lowlevel.checkpoint()
            self._report()
            with trio.move_on_after(LOOK_S) if self._keys else trio.CancelScope():
                await self._woken.wait()

    def _open(self, purchase: ShopPurchase) -> Iterator[tuple[Review, bytes]]:
        """The keys that fit their commitments. Nothing else that a box holds may become public."""
        reader = PrivateKey(self._node.keys.sealing)
        for review in purchase.due_reviews():
            for key in {open_box(box, reader) for box in review.sealed.boxes}:
                if key and purchase.stars_of(review, self._node.network, key):
                    yield review, key

    def _report(self) -> None:
        for number in list(islice(self._keys, PENDING_ITEMS_MAX)):
            keys = [key for review, key in self._keys[number] if not review.stars]
            if not keys or number not in self._purchases.by_number:
                del self._keys[number]
            elif self._node.reports.operator is not None:
                for key in keys:
                    self._node.reports.send(ReviewKeyReport(number, key))
