"""Imports listings and exports sales.

An import keeps no record of its own: the seller's listings, with their handles, say what is done.

An update replaces the variants, keeps what else the rows leave empty, and cannot change a listing's
kind or token. A product whose listing has ended with sales is listed again only by a restock; it is
recognised by the title in those sales. A listing that the node's deny list hides is not found.
"""

from contextlib import nullcontext
from datetime import UTC, datetime
from pathlib import Path
from typing import Final

import httpx
from msgspec.structs import replace

from outcry.client.files import Progress, no_progress
from outcry.features.marketplace.client.drafts import units_or_zero
from outcry.features.marketplace.client.listing import ListingMethods, ListingPlan
from outcry.features.marketplace.client.paging import purchase_pages
from outcry.features.marketplace.client.sheets.faults import RowsRefused, SheetUnreadable
from outcry.features.marketplace.client.sheets.notes import RowNote
from outcry.features.marketplace.client.sheets.pictures import DOWNLOAD_DEADLINE_S, PictureFolder
from outcry.features.marketplace.client.sheets.plans import (
    ImportItem,
    ImportOptions,
    ImportPlan,
    draft_for,
    match_products,
)
from outcry.features.marketplace.client.sheets.products import (
    Products,
    SheetTerms,
    handle_of,
    read_products,
)
from outcry.features.marketplace.client.sheets.sales import SalesTable
from outcry.features.marketplace.lib.faults import BundleUnreadable, DraftInvalid, PictureInvalid
from outcry.features.marketplace.types import terms
from outcry.features.marketplace.types.responses import ListingCard
from outcry.primitives.text.tables import CODE_PAGE, LineRefused
from outcry.primitives.text.text_files import TextUnreadable, read_text

SHEET_BYTES_MAX: Final = 32 * 2**20  # a longer file: E385
_PUBLISHING: Final = ("new", "update")


class SheetMethods(ListingMethods):
    """The methods of `trader.marketplace` for CSV files."""

    async def plan_import(
        self,
        path: str | Path,
        options: ImportOptions | None = None,
        *,
        progress: Progress = no_progress,
    ) -> ImportPlan:
        """Check all rows and pictures of a CSV file of products, without sending anything.

        Errors: `SheetUnreadable`, `RowsRefused` with its `problems`, OSError.
        """
        options = options or ImportOptions()
        table = await self._read_table(Path(path), options)
        items, is_readable = await self._match(table, options), not table.problems
        due = [item for item in items if item.step in _PUBLISHING]
        web = httpx.AsyncClient(timeout=DOWNLOAD_DEADLINE_S) if options.may_download else None
        async with web or nullcontext():
            folder = PictureFolder(Path(options.pictures or Path(path).parent), table, web)
            for done, item in enumerate(due, 1):
                item.pictures = await folder.pictures_of(item.product)
                try:
                    if is_readable:
                        item.fee_max = (await self._plan_item(item, options)).action.fee_max
                except (DraftInvalid, PictureInvalid) as fault:
                    note = RowNote(item.product.row, "listing", "other", "", fault.sentence)
                    table.problems.append(note)
                progress(done, len(due))
        if table.problems:
            raise RowsRefused(table.problems)
        bond = (await self.overview()).listing_bond * sum(item.step == "new" for item in due)
        fee_max = sum(item.fee_max for item in due)
        return ImportPlan(options, items, table.drafts, table.remarks, bond, fee_max)

    async def import_listings(
        self, plan: ImportPlan, *, progress: Progress = no_progress
    ) -> list[ImportItem]:
        """Publish a plan's listings one by one, and return its items with their listing numbers.

        To resume an interrupted import, plan and import the same file again.

        Errors: any error from `publish`.
        """
        due = [item for item in plan.items if item.step in _PUBLISHING]
        listed = _by_handle(await self._own_cards())
        for done, item in enumerate(due, 1):
            if item.step == "new" and (card := listed.get(item.product.handle)):
                item.step, item.listing = "keep", card.number
            elif item.step == "update" or item.listing is None:
                fresh = await self._plan_item(item, plan.options)  # all bundles would fill memory
                action = replace(fresh.action, fee_max=item.fee_max)
                item.listing = await self.publish(ListingPlan(action, fresh.bundle))
            progress(done, len(due))
        await self._close_twins([item for item in due if item.step == "new"])
        return plan.items

    async def sales(self) -> SalesTable:
        """Return your sales as a table with `rows()` and `csv()` methods.

        The table may omit sales that the node no longer stores; see its `forgotten` field.
        """
        found = await purchase_pages(self._client, self._client.address, role="seller")
        tokens = {sale.token: await self._token(sale.token) for sale in found.purchases}
        return SalesTable(found.purchases, found.forgotten, tokens)

    async def _read_table(self, path: Path, options: ImportOptions) -> Products:
        token, least = await self._token(options.token), (await self.overview()).prices_min
        units_or_zero(options.shipping or 0, token)
        tokens = {name: ((await self._token(name)).decimals, least[name]) for name in least}
        today = datetime.fromtimestamp((await self._client.status()).time_ms // 1_000, UTC).date()
        try:
            text = read_text(path, bytes_max=SHEET_BYTES_MAX, fallback=CODE_PAGE)
            return read_products(text, SheetTerms(tokens, token.symbol, options.is_premium, today))
        except LineRefused as error:
            raise SheetUnreadable(f"{path}, row {error.line}: {error}") from None
        except TextUnreadable as error:
            raise SheetUnreadable(f"{path}: {error}") from None

    async def _match(self, table: Products, options: ImportOptions) -> list[ImportItem]:
        """The step of each product. An ended listing is gone, but its sales have its title."""
        cards = await self._own_cards()
        listed, numbers = _by_handle(cards), {card.number for card in cards}
        sales = [] if options.existing == "restock" else (await self.sales()).sales
        ended = (sale for sale in sales if sale.listing not in numbers and sale.state != "refunded")
        sold = {handle_of(sale.title) for sale in ended}
        return match_products(table, listed, sold, options.existing)

    async def _own_cards(self) -> list[ListingCard]:
        cards = await self.listings_of(self._client.address)
        if unread := [card.number for card in cards if not card.title]:
            raise BundleUnreadable(
                f"the node lacks the text of your listing {unread[0]}, so an import could list it "
                "twice; repeat this later, or close that listing"
            )
        return cards

    async def _plan_item(self, item: ImportItem, options: ImportOptions) -> ListingPlan:
        old = await self.draft(item.listing) if item.listing else None
        plan = await self._plan(
            draft_for(item, options, await self._token(item.product.token), old)
        )
        most = terms.PREMIUM_BUNDLE_BYTES_MAX if plan.action.is_premium else terms.BUNDLE_BYTES_MAX
        if len(plan.bundle) > most:
            raise DraftInvalid(f"its files have more than {most} bytes; leave pictures out")
        return plan

    async def _close_twins(self, items: list[ImportItem]) -> None:
        """Close new listings that have an older twin, which a killed import had still under way."""
        listed = _by_handle(await self.listings_of(self._client.address))
        for item in items:
            oldest = listed.get(item.product.handle)
            if oldest and item.listing and oldest.number < item.listing:
                await self._client.confirm(await self.close(item.listing))
                item.step, item.listing = "keep", oldest.number


def _by_handle(newest_first: list[ListingCard]) -> dict[str, ListingCard]:
    """The oldest listing with each handle. One without a handle counts by its title."""
    return {handle_of(card.handle or card.title): card for card in newest_first}
