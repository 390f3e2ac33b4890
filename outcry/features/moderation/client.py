"""Reports and terms in the SDK: `viewer.moderation` and `trader.moderation`."""

from __future__ import annotations

from typing import TYPE_CHECKING, get_args

from outcry.client.faults import NodeMisbehaved
from outcry.client.namespace import Namespace, TraderNamespace
from outcry.client.transport.pages import PAGES_MAX
from outcry.features.moderation import types
from outcry.features.moderation.types import (
    ProposedTerms,
    ReportedListingView,
    ReportReason,
    SetShopTerms,
    ShopTermsView,
)
from outcry.primitives.text.human_text import composed, harmless

if TYPE_CHECKING:
    from outcry.client.envelopes.submission import Submission

_NO_NUMBER = "no listing has this number; find it with outcry shop reports"


class ModerationViewer(Namespace):
    """The marketplace's terms and reports. docs/operations/moderation.md has the rules."""

    async def terms(self) -> ShopTermsView:
        """Return the marketplace's terms, including the list of prohibited goods."""
        return await self._query(types.TERMS)

    async def proposed_terms(self) -> list[ProposedTerms]:
        """Return the proposed terms that operators are voting on, most supported first."""
        return (await self._query(types.PROPOSED_TERMS)).proposals

    async def reports(self, operator: bytes | None = None) -> list[ReportedListingView]:
        """Return the reported listings, most reported first.

        Pass an `operator` to exclude the listings that it has dismissed or voted to delist.
        """
        found: list[ReportedListingView] = []
        after, address = 0, None if operator is None else "0x" + operator.hex()
        for _ in range(PAGES_MAX):
            page = await self._query(types.REPORTS, operator=address, after=after)
            found += page.listings
            if page.next is None:
                return sorted(found, key=lambda entry: -len(entry.reports))
            after = page.next
        raise NodeMisbehaved(self._client._nodes.endpoints[0], "a list that does not end")


class ModerationTrader(ModerationViewer, TraderNamespace):
    """Methods that report and moderate listings. Operators need a key with the `stake` scope."""

    async def report(self, listing: int, reason: ReportReason, remark: str = "") -> Submission:
        """Report a listing to all operators. The report and your address are public."""
        action = types.ReportListing(listing, reason, harmless(remark))
        self._check(
            action,
            f"this is not a report; give a listing's number, a remark of up to "
            f"{types.REPORT_REMARK_CHARS_MAX} characters, and one of the reasons "
            f"{', '.join(get_args(ReportReason))}",
        )
        return await self._client.batch([action])

    async def dismiss(self, *listings: int) -> Submission:
        """Remove listings from your moderation queue until they are reported again."""
        actions = [types.DismissReports(listing) for listing in listings]
        for action in actions:
            self._check(action, _NO_NUMBER)
        return await self._client.batch(actions)

    async def delist(self, listing: int) -> Submission:
        """Vote to remove a listing from the network. This takes a third of the voting power."""
        from outcry.features.marketplace.types.actions import Delist

        self._check(Delist(listing), _NO_NUMBER)
        return await self._client.batch([Delist(listing)])

    def terms_motion(self, text: str) -> SetShopTerms:
        """Build a governance motion to replace the marketplace's terms, to pass to `batch`.

        The text is normalized, so the motion is the same whichever system it was saved on.

        Errors: `MotionRefused`.
        """
        motion = SetShopTerms(composed(harmless(text)).strip())
        motion.check()
        return motion
