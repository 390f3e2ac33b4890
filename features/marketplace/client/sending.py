"""What all actions of the marketplace need: the shop key, uploads, and checked sending."""

from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final, TypeVar

import msgspec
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
from outcry.features.marketplace.lib.bundles import invalid_field
from outcry.features.marketplace.lib.faults import DraftInvalid
from outcry.features.marketplace.types.actions import ShopAction
from outcry.primitives.ipfs.cid import to_text

SHOWN_DEADLINE_S: Final = 20.0  # for a node to show what it has executed; then E377
UPLOAD_PREFIX: Final = "shop-"

T = TypeVar("T")


def check_fields(record: msgspec.Struct) -> None:
    """Check the bounds of an action or of a part of it. Errors: `DraftInvalid`."""
    try:
        msgspec.convert(msgspec.to_builtins(record), type(record))
    except msgspec.ValidationError as error:
        raise invalid_field(error) from None


class ShopSender(MarketplaceViewer, TraderNamespace):
    """The base of the marketplace's methods that sign."""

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
