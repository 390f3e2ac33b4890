"""Buying services."""

import secrets
import time
from functools import partial
from pathlib import Path

import trio
from msgspec.structs import replace

from outcry.client import files
from outcry.client.envelopes.submission import Submission
from outcry.client.files import Progress, no_progress
from outcry.client.namespace import TraderNamespace
from outcry.client.transport.http import bounded
from outcry.exchange.types.file_request import FetchFile, sign_file_request
from outcry.exchange.types.service_prices import GB
from outcry.features.leases.client.trader import measure_lease
from outcry.features.leases.types import FileToLease
from outcry.features.pricing.client.viewer import PricingViewer
from outcry.features.pricing.types import actions, queries
from outcry.features.pricing.types.actions import BuyDownloads, BuyLease, BuySubscription
from outcry.features.pricing.types.errors import ServiceRefused
from outcry.features.pricing.types.terms import Plan, lease_cost
from outcry.primitives.ipfs.cid import from_text


class PricingTrader(PricingViewer, TraderNamespace):
    """`trader.pricing`: methods that buy services.

    Each pays at most `fee_max` units, which defaults to 2% more than the node's quote.
    """

    async def subscribe(
        self, plan: Plan, months: int = 1, *, fee_max: int | None = None
    ) -> Submission:
        """Start or extend a "premium_chat" or "group_video" subscription, in 30-day months."""
        action = BuySubscription(plan, months, 0)
        wanted = f"premium_chat or group_video, for 1 to {actions.MONTHS_MAX} months"
        self._check(action, f"there is no such plan; choose {wanted}")
        return await self._buy(action, months * getattr(self.table, plan), fee_max)

    async def lease_file(
        self, path: str | Path, days: int, *, fee_max: int | None = None
    ) -> Submission:
        """Buy a storage lease for a file. Unlike `leases.lease_file`, this uses no free quota."""
        file = FileToLease(*await trio.to_thread.run_sync(measure_lease, Path(path)))
        action = BuyLease(file, days, 0)
        self._check(action, f"no such lease is sold; take 1 to {actions.LEASE_DAYS_MAX} days")
        return await self._buy(action, lease_cost(self.table, file.size, days), fee_max)

    async def buy_downloads(self, gigabytes: int, *, fee_max: int | None = None) -> Submission:
        """Buy download credit at the connected node. The trading key needs the `withdraw` scope."""
        recipient = (await self.download_credit(self._client.address)).recipient
        if recipient is None:
            await self.prices()
            raise ServiceRefused("this node sells no downloads; use another one")
        action = BuyDownloads(bytes.fromhex(recipient[2:]), gigabytes, 0)
        self._check(action, f"no such credit is sold; buy 1 to {actions.GIGABYTES_MAX} GB")
        return await self._buy(action, self.table.download_cost(gigabytes * GB), fee_max)

    async def get_file(
        self, cid: str, path: str | Path, *, key: bytes = b"", progress: Progress = no_progress
    ) -> int:
        """Download a file like `Viewer.get_file`, spending credit if all free slots are busy."""
        client, locate = self._client, partial(self._locate, cid)
        get = partial(files.get, client._nodes, cid, Path(path), progress, locate)
        size = await client._renewing(get)
        return await trio.to_thread.run_sync(files.decrypt, Path(path), key) if key else size

    async def _locate(self, cid: str, endpoint: str) -> str:
        """The URL of a paid download, signed for one node."""
        client = self._client
        owner, key = client._submitter.holder, client.wallet.trading
        path, _ = queries.DOWNLOAD_CREDIT.request({"address": f"0x{owner.hex()}"})
        async with client._nodes.stream("GET", endpoint + path) as response:
            credit = (await bounded(response, endpoint)).read(queries.DownloadCreditView)
        if credit.recipient is None:
            return f"{endpoint}/v1/files/{cid}"
        recipient, now_ms = bytes.fromhex(credit.recipient[2:]), time.time_ns() // 1_000_000
        asked = FetchFile(
            owner, key.public, from_text(cid), recipient, secrets.randbits(63), now_ms
        )
        wire = sign_file_request(asked, key, client.network)
        return f"{endpoint}{queries.PAID_DOWNLOAD_PATH}?request=0x{wire.hex()}"

    async def _buy(
        self, action: BuySubscription | BuyLease | BuyDownloads, cost: int, fee_max: int | None
    ) -> Submission:
        bound = await self.fee_max(cost) if fee_max is None else fee_max
        return await self._client.batch([replace(action, fee_max=bound)])
