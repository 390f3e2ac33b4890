"""A main account in the marketplace: its notices, rooms and reviews, and its work as an arbiter."""

from __future__ import annotations

import re
from collections.abc import AsyncIterator, Sequence
from contextlib import aclosing, asynccontextmanager
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.wallet import parse_address
from outcry.exchange.types.network import decode_node_record
from outcry.features.marketplace.client.buying import BuyingMethods
from outcry.features.marketplace.client.featured import FeaturingMethods
from outcry.features.marketplace.client.sheets.methods import SheetMethods
from outcry.features.marketplace.client.steps import StepMethods
from outcry.features.marketplace.lib import bundles, sealing
from outcry.features.marketplace.lib.faults import DraftInvalid
from outcry.features.marketplace.types import actions, terms
from outcry.features.marketplace.types.documents import ReviewDocument
from outcry.features.marketplace.types.events import PurchaseChanged, ReviewChanged
from outcry.features.marketplace.types.responses import PurchaseView

if TYPE_CHECKING:
    from collections.abc import AsyncGenerator

    from outcry.client.stream import Stream
    from outcry.features.marketplace.client.rooms import PurchaseRoom


class MarketplaceTrader(SheetMethods, BuyingMethods, StepMethods, FeaturingMethods):
    """`trader.marketplace`: selling, buying, disputes and reviews."""

    @asynccontextmanager
    async def watch(self) -> AsyncIterator[AsyncIterator[PurchaseView]]:
        """Stream the purchases that await your action, and then every change to your purchases.

        If the connection drops, the stream starts over.
        """
        stream = self._client.stream("account", account=self._client.address)
        async with stream as updates, aclosing(self._changes(updates)) as changes:
            yield changes

    async def _changes(self, updates: Stream) -> AsyncGenerator[PurchaseView, None]:
        from outcry.client.transport.polling import patiently

        read_due = partial(self.all_purchases_of, self._client.address, only="turn")
        async for update in updates:
            if update.is_snapshot:
                for purchase in await patiently(read_due):
                    yield purchase
            numbers = {one.purchase for one in update.events_of(PurchaseChanged)}
            numbers |= {one.purchase for one in update.events_of(ReviewChanged)}
            for number in sorted(numbers):
                yield await patiently(partial(self.purchase, number))

    @asynccontextmanager
    async def room(self, purchase: int, path: str | Path) -> AsyncIterator[PurchaseRoom]:
        """Open a purchase's private chat room, and invite the other parties.

        The room has `say(text)` and `history()` methods. See `Trader.private` for `path` and the
        possible errors.
        """
        from outcry.features.marketplace.client.rooms import PurchaseRoom  # it loads Olm

        view, _ = await self._own(purchase)
        async with self._client.private(path) as private:
            room = PurchaseRoom(private, view, self._client.address)
            await room.enter()
            yield room

    async def review(self, purchase: int, stars: int, text: str = "") -> Submission:
        """Review the other party to a finished purchase.

        The review stays sealed until both parties have submitted theirs, or the review period ends.
        """
        if stars not in range(1, terms.STARS_MAX + 1):
            raise DraftInvalid(f"a review cannot have {stars} stars; give 1 to {terms.STARS_MAX}")
        view = await self._allowed(purchase, "review")
        network, me = self._client.network, self._client.address
        key, file = sealing.review_key(network, self._secret, purchase), None
        if text:
            file = await self._upload_note(ReviewDocument(text), sealing.public_key(key))
        other = view.seller if self.role_in(view) == "buyer" else view.buyer
        boxes = await self._boxes(key, parse_address(other.address))
        commitment = terms.review_commitment(network, purchase, me, stars, key)
        return await self._send(actions.SealReview(purchase, commitment, file, boxes))

    async def _boxes(self, key: bytes, reviewed: bytes) -> list[bytes]:
        """A review's key for the strongest validators that the reviewed side does not operate."""
        members = (await self._client.validators_proven()).members
        others = sorted((it for it in members if it.operator != reviewed), key=lambda it: -it.power)
        chosen = others[: actions.REVIEW_BOXES_ITEMS_MAX]
        return [sealing.seal_key(key, decode_node_record(one.node).sealing) for one in chosen]

    async def open_review(self, purchase: int) -> Submission:
        """Reveal your sealed review, if it is due and validators have not yet revealed it."""
        await self._allowed(purchase, "open_review")  # or the action would show the key too early
        key = sealing.review_key(self._client.network, self._secret, purchase)
        return await self._send(actions.OpenReview(purchase, key))

    async def answer(self, purchase: int, text: str) -> Submission:
        """Reply to a buyer's published review. You can reply only once."""
        await self._allowed(purchase, "answer")
        line = bundles.document_line(ReviewDocument(text))
        file = await self._upload([line], terms.NOTE_BYTES_MAX)
        return await self._send(actions.AnswerReview(purchase, file))

    async def register_arbiter(
        self, bond: Amount, fee_percent: Amount, languages: Sequence[str]
    ) -> Submission:
        """Register as an arbiter, or update your terms.

        `bond` is your total bond, denominated in the stake token.
        """
        if not all(re.fullmatch("[a-z]{2,3}", language) for language in languages):
            raise DraftInvalid("a language is not an ISO 639 code; write it like en")
        units = amounts.units(bond, self._client.stake_token)
        fee_ppm = amounts.ppm_or_zero(fee_percent, terms.ARBITER_FEE_PPM_MAX)
        return await self._send(actions.SetArbiter(units, fee_ppm, list(languages)))

    async def retire_arbiter(self) -> Submission:
        """Retire as an arbiter. Your bond is released 30 days after your last dispute ends."""
        return await self._send(actions.RetireArbiter())
