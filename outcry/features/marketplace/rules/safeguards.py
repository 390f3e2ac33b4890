"""The corrections of version 8 to the rules of the marketplace."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.features.marketplace.rules.feature import Marketplace
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form


class ShopSafeguardsRecord(Record):
    """The stored times of arbiters' bonds; see `Arbiters`."""

    raises: dict[Bytes20, list[tuple[Unsigned, Unsigned]]]
    free_ms: list[tuple[Bytes20, Unsigned]]


class ShopSafeguards(StakedFeature):
    """The rules that an arbiter's bond is older than its cases and unbonds slowly, that each review
    is paid for, and that no purchase is released before it is shipped."""

    form = Form("shop_safeguards", 1, ShopSafeguardsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        marketplace = context.the(Marketplace)
        marketplace.custody.has_safeguards = True
        self._arbiters = marketplace.arbiters

    def record(self) -> ShopSafeguardsRecord:
        return ShopSafeguardsRecord(self._arbiters.raises, list(self._arbiters.free_ms.items()))

    def restore(self, record: ShopSafeguardsRecord) -> None:
        self._arbiters.raises, self._arbiters.free_ms = record.raises, dict(record.free_ms)
