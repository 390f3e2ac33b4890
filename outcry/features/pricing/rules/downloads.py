"""Download credit: an owner pays a node's account in advance, and that node counts the bytes."""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.faults import UnknownRecipient
from outcry.exchange.types.service_prices import GB
from outcry.features.pricing.rules.feature import Pricing
from outcry.features.pricing.types.actions import BuyDownloads
from outcry.features.pricing.types.events import DownloadsBought
from outcry.primitives.codec import AMOUNT_MAX, Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

CREDITS_PER_OWNER_ITEMS_MAX: Final = 16  # one more ends the one that was topped up longest ago


class DownloadCredit(Record):
    """All bytes that an owner has bought from one recipient since the block at `height`."""

    height: Unsigned
    size: Unsigned


class DownloadCreditsRecord(Record):
    """The stored credits: owner, recipient and credit."""

    credits: list[tuple[Bytes20, Bytes20, DownloadCredit]]


class DownloadCredits(StakedFeature):
    """The credit that owners have bought. Its price goes to the recipient alone."""

    actions = (BuyDownloads,)
    form = Form("download_credits", 1, DownloadCreditsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._by_owner: dict[bytes, dict[bytes, DownloadCredit]] = {}

    def of(self, owner: bytes, recipient: bytes) -> DownloadCredit:
        """What an owner has bought from a recipient; it may be nothing."""
        return self._by_owner.get(owner, {}).get(recipient, DownloadCredit(self.context.height, 0))

    def act(self, request: ActionContext) -> None:
        """Pay for downloads.

        Effects: `Transferred`, `DownloadsBought`.
        Errors: `UnknownRecipient`, those of `Pricing.check`.
        """
        context, account, action = self.context, request.account, request.action
        assert isinstance(action, BuyDownloads)
        pricing, recipient = context.the(Pricing), context.accounts.get(action.recipient)
        if recipient is None or recipient is account:
            raise UnknownRecipient("the node's account is yours, or unknown; use another node")
        size, owner = action.gigabytes * GB, account.owner.address
        units = pricing.units(pricing.table.download_cost(size))
        pricing.check(account, units, action.fee_max)
        context.the(Transfers).move(account, recipient, pricing.token, units, request.source)
        before, own = self.of(owner, action.recipient), self._by_owner.setdefault(owner, {})
        own.pop(action.recipient, None)
        own[action.recipient] = DownloadCredit(before.height, min(before.size + size, AMOUNT_MAX))
        if len(own) > CREDITS_PER_OWNER_ITEMS_MAX:
            del own[next(iter(own))]
        bought = action.recipient, action.gigabytes, pricing.token, units
        context.engine.emit(DownloadsBought(request.source, account.address, *bought))

    def record(self) -> DownloadCreditsRecord:
        return DownloadCreditsRecord(
            [(owner, *item) for owner, own in self._by_owner.items() for item in own.items()]
        )

    def restore(self, record: DownloadCreditsRecord) -> None:
        for owner, recipient, credit in record.credits:
            self._by_owner.setdefault(owner, {})[recipient] = credit
