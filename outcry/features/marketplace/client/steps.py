"""Takes a purchase from its payment to its end."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import trio

from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.files import Progress, no_progress
from outcry.features.leases.types import LEASE_BYTES_MAX
from outcry.features.marketplace.client.drafts import units_or_zero
from outcry.features.marketplace.client.saving import file_parts, save_bundle
from outcry.features.marketplace.client.sending import ShopSender
from outcry.features.marketplace.client.terms import purchase_sheet
from outcry.features.marketplace.lib import bundles, sealing
from outcry.features.marketplace.lib.faults import DraftInvalid
from outcry.features.marketplace.types import actions
from outcry.features.marketplace.types.documents import DeliveryNote, OrderNote
from outcry.features.marketplace.types.errors import StepRefused
from outcry.features.marketplace.types.terms import NOTE_BYTES_MAX
from outcry.primitives.text.human_text import composed, harmless


@dataclass(frozen=True)
class SavedDelivery:
    """The seller's message, and the files that a download has written."""

    message: str
    files: list[Path]


class StepMethods(ShopSender):
    """The methods of `trader.marketplace` for the steps of a purchase."""

    async def order_note(self, purchase: int) -> OrderNote:
        """Decrypt the buyer's `address` and `message`.

        Only the seller can do this, from any device, while the purchase is open.

        Errors: `BundleUnreadable`.
        """
        view, role = await self._own(purchase)
        if role != "seller" or view.note is None:
            raise StepRefused("only the seller reads the address, and only of an open purchase")
        sealed = await self._read(view.note, NOTE_BYTES_MAX)
        return sealing.open_document(sealed, self._secret, OrderNote)

    async def accept(self, purchase: int) -> Submission:
        """Accept a purchase and commit to shipping it. The buyer can then no longer cancel."""
        return await self._step(actions.AcceptPurchase(purchase))

    async def cancel(self, purchase: int) -> Submission:
        """Cancel a purchase that the seller has not yet accepted, refunding the buyer in full."""
        return await self._step(actions.CancelPurchase(purchase))

    async def ship(
        self,
        purchase: int,
        message: str = "",
        files: Sequence[str | Path] = (),
        *,
        progress: Progress = no_progress,
    ) -> Submission:
        """Mark a purchase as shipped, accepting it first if necessary.

        Only the buyer can read the `message`, such as a tracking number, and the `files`. You pay
        for storing them.
        """
        view = await self._allowed(purchase, "ship", "accept")
        delivery, fee_max, pricing = None, 0, self._client.pricing
        if message or files:
            key = bytes.fromhex((await self.order_note(purchase)).buyer_key[2:])
            parts = sealing.seal_bundle(_delivery(message, list(map(Path, files))), key)
            delivery = await self._upload(parts, progress=progress)
            fee_max = await pricing.fee_max(await self._storage_cost(delivery))
        first = [actions.AcceptPurchase(purchase)] if view.state == "paid" else []
        return await self._send(*first, actions.ShipPurchase(purchase, delivery, fee_max))

    async def delivery_note(self, purchase: int) -> DeliveryNote:
        """Decrypt the seller's delivery `message`. Only the buyer can do this.

        Errors: `BundleUnreadable`, which is also raised if the delivery has large files. Use
        `download` for those.
        """
        sealed = await self._read(await self._delivery_cid(purchase), NOTE_BYTES_MAX)
        return sealing.open_document(sealed, self._secret, DeliveryNote)

    async def download(
        self, purchase: int, folder: str | Path, *, progress: Progress = no_progress
    ) -> SavedDelivery:
        """Save a delivery's `files` to `folder`, and return them with the seller's `message`.

        File names are sanitized, and existing files are never overwritten.

        Errors: `BundleUnreadable`, OSError.
        """
        cid = await self._delivery_cid(purchase)
        async with self._fetched(cid, LEASE_BYTES_MAX, progress) as path:
            parts = sealing.open_bundle(file_parts(path), self._secret)
            note, paths = await trio.to_thread.run_sync(
                save_bundle, parts, DeliveryNote, Path(folder)
            )
        return SavedDelivery(note.message, paths)

    async def confirm(self, purchase: int) -> Submission:
        """Confirm receipt of a purchase, releasing the escrowed payment to the seller."""
        return await self._step(actions.ConfirmPurchase(purchase))

    async def refund(self, purchase: int, refund: Amount = "all") -> Submission:
        """Refund the buyer in part or in full.

        As in `split` and `rule`, `refund` is the total including earlier refunds, or "all".
        """
        if refund == "all":  # the exchange refuses more than was paid
            units = (await self.purchase(purchase)).total
        else:
            units = await self._units(purchase, refund)
        return await self._step(actions.RefundPurchase(purchase, units))

    async def split(self, purchase: int, refund: Amount | None) -> Submission:
        """Offer to settle a purchase with the given refund, or pass None to retract your offer.

        The purchase is settled when both parties offer the same amount.
        """
        units = None if refund is None else await self._units(purchase, refund)
        return await self._step(actions.ProposeSplit(purchase, units))

    async def dispute(self, purchase: int) -> Submission:
        """Ask the arbiter for a ruling on a shipped purchase."""
        return await self._step(actions.DisputePurchase(purchase))

    async def rule(self, purchase: int, refund: Amount) -> Submission:
        """Decide a dispute as its arbiter, by setting the buyer's refund."""
        return await self._step(actions.RuleDispute(purchase, await self._units(purchase, refund)))

    async def appeal(self, purchase: int) -> Submission:
        """Appeal to a randomly drawn arbiter, whose ruling is final.

        This requires the purchase's `appeal_deposit`.
        """
        return await self._step(actions.AppealRuling(purchase))

    async def _step(self, step: actions.PurchaseStep) -> Submission:
        await self._allowed(step.purchase, step.verb)
        return await self._send(step)

    async def _units(self, purchase: int, refund: Amount) -> int:
        view = await self.purchase(purchase)
        units = (
            view.total if refund == "all" else units_or_zero(refund, await self._token(view.token))
        )
        if units > view.total:
            most = self.money_text(view.total, view.token)
            raise StepRefused(f"that is more than was paid; give at most {most}")
        if units:
            await self._client._terms.require(purchase_sheet(self._client, purchase, view))
        return units

    async def _delivery_cid(self, purchase: int) -> str:
        view, role = await self._own(purchase)
        if role != "buyer" or view.delivery is None:
            raise StepRefused(f"purchase {purchase} has no delivery for you")
        return view.delivery


def _delivery(message: str, paths: list[Path]) -> Iterator[bytes]:
    """The parts of a delivery's bundle. Each file is read twice, and never whole into memory."""
    if sum(path.stat().st_size for path in paths) > LEASE_BYTES_MAX:
        raise DraftInvalid(f"the files have more than {LEASE_BYTES_MAX} bytes; send less")
    if not all(path.is_file() for path in paths):
        raise DraftInvalid("only plain files can be delivered; pack a folder into an archive")
    goods = [bundles.describe(composed(harmless(one.name)), file_parts(one)) for one in paths]
    yield bundles.document_line(DeliveryNote(message, goods))
    for path, file in zip(paths, goods, strict=True):
        size = 0
        for part in file_parts(path):
            size += len(part)
            yield part
        if size != file.size:
            raise DraftInvalid(f"{path} has changed while it was read; ship it when it is complete")
