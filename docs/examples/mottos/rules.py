"""The mottos in the state of the exchange: at most one for each account."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.features.mottos.types import MottoSet, SetMotto
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.sections import Form


class MottosRecord(Record):
    """All mottos in a snapshot, by ascending address."""

    mottos: list[tuple[Bytes20, str]]


class Mottos(Feature):
    """The motto of each account. The state root binds them through the events."""

    actions = (SetMotto,)
    form = Form("mottos", 1, MottosRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.texts: dict[bytes, str] = {}

    def act(self, request: ActionContext) -> None:
        assert isinstance(request.action, SetMotto)
        address, text = request.account.address, request.action.text
        if text:
            self.texts[address] = text
        else:
            self.texts.pop(address, None)
        self.context.engine.emit(MottoSet(request.source, address, text))

    def leave(self, account: Account, _source: bytes) -> None:
        self.texts.pop(account.address, None)

    def record(self) -> MottosRecord:
        return MottosRecord(sorted(self.texts.items()))

    def restore(self, record: MottosRecord) -> None:
        self.texts = dict(record.mottos)
