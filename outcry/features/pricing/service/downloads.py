"""Paid downloads: further places beside the free ones, and the count of the credit that is used.

Credit is used only if no free place is left. The whole file counts when its download begins.
"""

from collections import deque
from contextlib import ExitStack
from typing import TYPE_CHECKING, Final

import trio
from starlette.responses import Response

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.exchange.types.file_request import FetchFile
from outcry.features.pricing.rules import DownloadCredits
from outcry.features.pricing.service.settings import DownloadsSection
from outcry.features.pricing.types.errors import NoDownloadCredit
from outcry.features.pricing.types.queries import DownloadCreditView, PaidDownloadQuery
from outcry.node.api.route import Call
from outcry.node.api.routes.files import BYTES_MEDIA
from outcry.node.api.sending import LongAnswer, ResponseSlots
from outcry.node.api.texts import hexed, unhexed
from outcry.node.faults import BadRequest, NotReady, TooManyRequests
from outcry.node.reading import read
from outcry.node.service import Service
from outcry.primitives.ipfs.cid import to_text

if TYPE_CHECKING:
    from outcry.node.node import Node

PAID_DOWNLOADS_MAX: Final = 64  # at once; one more: E494
PAID_DOWNLOADS_PER_OWNER_MAX: Final = 32  # at once; one more: E429
BILLED_BYTES_MIN: Final = 1_000_000  # a smaller file counts as much: it costs a write to the disk
BILLED_ITEMS_MAX: Final = 4_096  # requests that are remembered, so that none is billed twice


class DownloadMeter(Service):
    """The service that counts the bytes of paid downloads, in the index."""

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self.slots = ResponseSlots(PAID_DOWNLOADS_MAX, PAID_DOWNLOADS_PER_OWNER_MAX)
        self._billing = trio.Lock()
        self._billed: deque[bytes] = deque(maxlen=BILLED_ITEMS_MAX)

    def recipient(self) -> bytes | None:
        """The account that is paid for this node's downloads; None if it sells none."""
        node, staking = self._node, self._node.exchange.staking
        if staking is None or node.exchange.context.get(DownloadCredits) is None:
            return None
        if account := node.config.section(DownloadsSection).account:
            return unhexed(account)
        own = None if node.role == "gateway" else node.keys.evm_address()
        return next((one.operator for one in staking.registry.all() if one.node.evm == own), None)

    async def left(self, owner: bytes, recipient: bytes) -> int:
        """The bytes of an owner's credit that are not used."""
        _, bought, used = await self._reading(owner, recipient)
        return max(0, bought - used)

    async def check(self, request: FetchFile, size: int) -> None:
        """Check that a request can pay for a file. Errors: `BadRequest`, `NoDownloadCredit`."""
        if request.recipient != self.recipient() or request.signature in self._billed:
            raise BadRequest("this request is for another node, or was used; sign a new one")
        if (left := await self.left(request.account, request.recipient)) < size:
            raise NoDownloadCredit(
                f"all free downloads are in use, and your credit of {left} bytes is too small; "
                f"{NoDownloadCredit.advice}"
            )

    async def bill(self, request: FetchFile, size: int) -> None:
        """Take bytes from an owner's credit, durably. Errors: those of `check`."""
        async with self._billing:
            await self.check(request, size)
            self._billed.append(request.signature)
            mark, _, used = await self._reading(request.account, request.recipient)
            marks = [(mark, (used + size).to_bytes(8, "big"))]
            await trio.to_thread.run_sync(self._node.index.record_marks, marks)

    async def _reading(self, owner: bytes, recipient: bytes) -> tuple[str, int, int]:
        """The name of a credit in the index, and its bytes that were bought and used."""
        credit = self._node.exchange.context.the(DownloadCredits).of(owner, recipient)
        mark = f"downloads/{owner.hex()}/{recipient.hex()}/{credit.height}"
        used = await read(self._node.index.mark, mark)
        return mark, credit.size, int.from_bytes(used or b"", "big")


async def read_download_credit(call: Call[AccountQuery, Nothing]) -> DownloadCreditView:
    """Return an owner's credit at this node, and who is paid for more."""
    meter = call.node.service(DownloadMeter)
    if (recipient := meter.recipient()) is None:
        return DownloadCreditView(None, 0)
    left = await meter.left(unhexed(call.parameters.address), recipient)
    return DownloadCreditView(hexed(recipient), left)


async def read_paid_file(call: Call[PaidDownloadQuery, Nothing]) -> Response:
    """Send a file, and bill it only if the client gets no free place.

    Errors: those of `Files.admit`, `DownloadMeter.check`, and a free download.
    """
    node, meter = call.node, call.node.service(DownloadMeter)
    request = await node.files.admit(FetchFile, unhexed(call.parameters.request))
    with ExitStack() as held:
        try:
            held.enter_context(call.services.files.take(call.client))
        except (TooManyRequests, NotReady):
            await meter.check(request, BILLED_BYTES_MIN)
            held.enter_context(meter.slots.take(request.account.hex()))
            download = await node.downloads.open(request.cid)
            await meter.bill(request, max(download.size, BILLED_BYTES_MIN))
        else:
            download = await node.downloads.open(request.cid)
        name = to_text(request.cid)
        return LongAnswer(download.pieces(), download.size, held.pop_all(), BYTES_MEDIA, name)
