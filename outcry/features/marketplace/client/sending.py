"""The shop key, uploads and checked sending, which all actions of the marketplace share."""

from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final, TypeVar, get_args

import trio

from outcry.client import files
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import ClientFault
from outcry.client.namespace import TraderNamespace
from outcry.client.transport.polling import poll
from outcry.features.leases.types import LEASE_BYTES_MAX, FileToLease
from outcry.features.marketplace.client.faults import NotShownYet, NotTheOwner
from outcry.features.marketplace.client.viewer import MarketplaceViewer
from outcry.features.marketplace.lib import sealing
from outcry.features.marketplace.lib.bundles import check_fields, document_line
from outcry.features.marketplace.lib.faults import DraftInvalid
from outcry.features.marketplace.types.actions import ShopAction
from outcry.features.marketplace.types.documents import ShopDocument
from outcry.features.marketplace.types.errors import StepRefused
from outcry.features.marketplace.types.responses import PurchaseView
from outcry.features.marketplace.types.terms import (
    DAY_MS,
    NOTE_BYTES_MAX,
    STORAGE_DAYS_MIN,
    Role,
    billed_bytes,
)
from outcry.primitives.ipfs.cid import to_text

SHOWN_DEADLINE_S: Final = 20.0  # for a node to show what it has executed; then E377
UPLOAD_PREFIX: Final = "shop-"

T = TypeVar("T")


class ShopSender(MarketplaceViewer, TraderNamespace):
    """The base class for marketplace methods that sign and send actions."""

    def role_in(self, purchase: PurchaseView) -> Role | None:
        """Return your role in a purchase, or None if you are not a party to it.

        The purchase's field of the same name lists the `steps` that you can take.
        """
        me = "0x" + self._client.address.hex()
        parties = ((role, getattr(purchase, role)) for role in get_args(Role))
        return next((role for role, one in parties if one and one.address.lower() == me), None)

    async def _own(self, number: int) -> tuple[PurchaseView, Role]:
        """A purchase and this trader's role in it. Errors: `StepRefused`."""
        purchase = await self.purchase(number)
        if (role := self.role_in(purchase)) is None:
            raise StepRefused(f"purchase {number} is not yours; see outcry shop purchases")
        return purchase, role

    async def _allowed(self, number: int, *steps: str) -> PurchaseView:
        """A purchase in which this trader can take one of these steps. Errors: `StepRefused`."""
        purchase, role = await self._own(number)
        if set(steps).isdisjoint(getattr(purchase, role).steps):
            raise StepRefused(
                f"purchase {number} is {purchase.state}, and the {role} cannot {steps[0]} now; "
                f"{StepRefused.advice} {number}"
            )
        return purchase

    @property
    def _secret(self) -> bytes:
        """The secret of the shop key. Errors: `NotTheOwner`."""
        if self._client.address != self._client.wallet.account:
            raise NotTheOwner("only a wallet's own main account has its shop key")
        return sealing.shop_secret(self._client.network, self._client.wallet.evm)

    @property
    def _public(self) -> str:
        return "0x" + sealing.public_key(self._secret).hex()

    async def _send(self, *actions: ShopAction) -> Submission:
        for action in actions:
            check_fields(action)
        return await self._client.batch(actions)

    async def _upload(
        self,
        parts: Iterable[bytes],
        bytes_max: int = LEASE_BYTES_MAX,
        progress: files.Progress = files.no_progress,
    ) -> FileToLease:
        """Put a bundle on a node, from which validators fetch it. Errors: those of `put_file`."""
        with TemporaryDirectory(prefix="outcry-") as folder:
            path = Path(folder) / "bundle"
            file = await trio.to_thread.run_sync(_write, path, parts, bytes_max)
            name = UPLOAD_PREFIX + to_text(file.cid)
            await self._client.put_file(path, name=name, progress=progress)
        return file

    async def _storage_cost(self, file: FileToLease, days: int = 0) -> int:
        """What a new bundle costs now, in millionths of a dollar."""
        size = billed_bytes(file.size, (await self.overview()).storage_factor)
        return self._client.pricing.table.storage_cost(size, max(days, STORAGE_DAYS_MIN) * DAY_MS)

    async def _upload_note(self, note: ShopDocument, public: bytes) -> FileToLease:
        """Upload a short document that is sealed to a key."""
        sealed = sealing.seal_bundle([document_line(note)], public)
        return await self._upload(sealed, NOTE_BYTES_MAX)

    @staticmethod
    async def _shown(find: Callable[[], Awaitable[T | None]], what: str) -> T:
        """The result of an executed action, once `find` has it. Errors: `NotShownYet`."""
        with suppress(ClientFault):
            if (found := await poll(find, SHOWN_DEADLINE_S)) is not None:
                return found
        raise NotShownYet(f"{what}, but the node does not show it yet")


def _write(path: Path, parts: Iterable[bytes], bytes_max: int) -> FileToLease:
    with path.open("wb") as file:
        for part in parts:
            file.write(part)
            if file.tell() > bytes_max:
                raise DraftInvalid(f"texts and files have more than {bytes_max} bytes; send less")
    return FileToLease(*files.measure(path))
