"""Publishes and edits a seller's listings and profile."""

from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

import trio
from msgspec.structs import replace

from outcry.client.envelopes.submission import Submission
from outcry.client.faults import RecordUnusable
from outcry.client.wallet import parse_address
from outcry.features.marketplace.client.drafts import DraftOrigin, ListingDraft, draft_of, pack
from outcry.features.marketplace.client.faults import NotShownYet
from outcry.features.marketplace.client.sending import ShopSender
from outcry.features.marketplace.client.terms import listing_sheet, shown_listing_sheet
from outcry.features.marketplace.lib import bundles
from outcry.features.marketplace.lib.pictures import AVATAR_PIXELS, clean_picture
from outcry.features.marketplace.types import queries, terms
from outcry.features.marketplace.types.actions import CloseListing, SetListing, SetProfile
from outcry.features.marketplace.types.documents import ListingDocument
from outcry.features.marketplace.types.errors import UnknownListing
from outcry.features.marketplace.types.terms import DAY_MS
from outcry.primitives.ipfs.cid import to_text
from outcry.primitives.liquidity.arithmetic import ceil_div

_IF_ENDED = "an earlier call sent it; if it has ended since, add --another, or another=True"


@dataclass(frozen=True)
class ListingPlan:
    """A checked draft: the `action` with its bound on the fee, and the `bundle` to upload."""

    action: SetListing
    bundle: bytes = field(repr=False)


class ListingMethods(ShopSender):
    """The methods of `trader.marketplace` for listings and the profile."""

    async def draft(self, number: int) -> ListingDraft:
        """Return one of your listings as a draft.

        Edit the draft with `dataclasses.replace`, and then pass it to `publish`.
        """
        view = await self._query(queries.LISTING, number=number)
        if parse_address(view.seller.address) != self._client.address:
            raise UnknownListing(f"listing {number} is not yours")
        view = replace(view, number=number)
        data = await self._read(view.bundle, terms.PREMIUM_BUNDLE_BYTES_MAX)
        origin = DraftOrigin(view, bundles.read_bundle(data, ListingDocument))
        return draft_of(origin, await self._token(view.token))

    async def plan(self, draft: ListingDraft) -> ListingPlan:
        """Validate a draft and prepare its pictures, without sending anything.

        The plan's `action.fee_max` is the maximum cost of publishing it.

        Errors: `DraftInvalid`, `PictureInvalid`, OSError; `TermsUnconfirmed` for a revision, unless
        this wallet has published the prices that the node shows.
        """
        if old := draft.origin and draft.origin.listing:
            await self._client._terms.require(shown_listing_sheet(self._client, old.number, old))
        return await self._plan(draft)

    async def _plan(self, draft: ListingDraft) -> ListingPlan:
        await self._token(draft.token)
        tokens = self._client.known_tokens
        listed, bundle = await trio.to_thread.run_sync(pack, draft, self._public, tokens)
        old = draft.origin.listing if draft.origin else None
        now_ms = (await self._client.status()).time_ms
        days = terms.PREMIUM_DAYS_MAX if draft.is_premium else terms.LISTING_DAYS_MAX
        if draft.days is not None:
            days = draft.days
        elif old:
            days = min(days, max(1, ceil_div(old.expires_ms - now_ms, DAY_MS)))
        number, changes = (old.number, old.changes) if old else (0, 0)
        action = SetListing(number, changes, listed, days, draft.is_premium, fee_max=0)
        bundles.check_fields(action)
        paid_days = max(0, old.premium_until_ms - now_ms) // DAY_MS if old else 0
        return ListingPlan(replace(action, fee_max=await self._fee_max(action, paid_days)), bundle)

    async def _fee_max(self, action: SetListing, paid_days: int) -> int:
        """The bound for a listing's storage, and for premium beyond the days that are paid."""
        table = self._client.pricing.table
        cost = await self._storage_cost(action.terms.bundle, action.days)
        if action.is_premium:
            days = max(0, action.days + 1 - paid_days) if paid_days else terms.PREMIUM_DAYS_MAX
            cost += ceil_div(table.premium_listing * days, terms.PREMIUM_DAYS_MAX)
        return await self._client.pricing.fee_max(cost)

    async def upload(self, plan: ListingPlan) -> SetListing:
        """Upload a plan's files and return its action, so you can `batch` several listings."""
        await self._upload([plan.bundle])
        return plan.action

    async def publish(self, draft: ListingDraft | ListingPlan, *, another: bool = False) -> int:
        """Publish or revise a listing, wait for execution, and return the listing's number.

        For a new listing this call is safe to retry, as `pay` is.

        Errors: any error from `plan` or `confirm`; E363 if an item has been sold since `draft` was
        read.
        """
        earlier = await self._newest()
        action = await self.upload(
            await self.plan(draft) if isinstance(draft, ListingDraft) else draft
        )
        if action.listing:
            await self._client.confirm(await self._send(action))
        number = action.listing or await self._list_once(action, earlier, another=another)
        self._note_terms(number, action)
        return number

    async def _list_once(
        self, action: SetListing, earlier: set[tuple[int, str]], *, another: bool
    ) -> int:
        """Send or resume a new listing, whose note lasts until a node shows its number."""
        bundle, client = to_text(action.terms.bundle.cid), self._client

        async def find() -> int | None:
            new = await self._newest() - (earlier if sent.begun_ms is None else set())
            return max((number for number, cid in new if cid == bundle), default=None)

        async with client.once([action], purpose=f"list {bundle}", another=another) as sent:
            await client.confirm(sent)
            try:
                return await self._shown(find, "the listing is published")
            except NotShownYet as fault:
                if sent.begun_ms is not None:
                    fault.add_note(_IF_ENDED)
                raise

    def _note_terms(self, number: int, action: SetListing) -> None:
        """Store what was signed. A new listing's number is a node's word, and replaces none."""
        listed, records = action.terms, self._client._terms.records
        token, prices = self._client.known_tokens[listed.token], [v.price for v in listed.variants]
        arbiters = [f"0x{one.hex()}" for one in listed.arbiters]
        sheet = listing_sheet(self._client, number, token.symbol, prices, listed.shipping, arbiters)
        with suppress(RecordUnusable):  # the listing stands; a revision then asks for its terms
            if action.listing or records.get(sheet.subject) is None:
                records.note(sheet)

    async def _newest(self) -> set[tuple[int, str]]:
        page = await self.search(seller=self._client.address, order="newest")
        return {(card.number, card.bundle) for card in page.listings}

    async def close(self, number: int) -> Submission:
        """Close a listing. Its bond is released once its last purchase has ended."""
        return await self._send(CloseListing(number))

    async def set_profile(
        self,
        *,
        about: str | None = None,
        location: str | None = None,
        picture: str | Path | bytes | None = None,
    ) -> Submission:
        """Publish your profile, or update only the fields that you pass."""
        old = await self._profile(self._client.address)
        texts = {"about": about, "location": location}
        document = replace(old.document, **{k: v for k, v in texts.items() if v is not None})
        content = b"".join(old.contents.values())
        if picture is not None:
            source = picture if isinstance(picture, bytes) else Path(picture)
            content = await trio.to_thread.run_sync(clean_picture, source, AVATAR_PIXELS)
            document = replace(document, picture=bundles.describe("picture.jpg", [content]))
        parts = bundles.document_line(document, old.line), content, old.rest
        return await self._send(SetProfile(await self._upload(parts, terms.PROFILE_BYTES_MAX)))

    async def remove_profile(self) -> Submission:
        """Remove your profile and release its bond."""
        return await self._send(SetProfile(None))
