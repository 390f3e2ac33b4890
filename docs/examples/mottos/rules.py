"""The mottos in the state of the exchange: at most one for each account."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.mottos.types import MottoSet, RemoveMotto, SetMotto
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.sections import Form


class MottosRecord(Record):
    """All mottos in a snapshot, by ascending address, and the open votes with their operators."""

    mottos: list[tuple[Bytes20, str]]
    votes: list[tuple[Bytes20, RemoveMotto]]


class Mottos(StakedFeature):
    """The motto of each account. The state root binds them through the events."""

    actions = (SetMotto, RemoveMotto)
    needs = ("resolutions", "epochs")
    form = Form("mottos", 1, MottosRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.texts: dict[bytes, str] = {}
        self._resolutions = context.the(Resolutions)

    def act(self, request: ActionContext) -> None:
        action, source = request.action, request.source
        if isinstance(action, SetMotto):
            self._set(source, request.account.address, action.text)
        elif isinstance(action, RemoveMotto):
            self._resolutions.vote(
                request, action, self._check, lambda motion: self._set(source, motion.account, "")
            )

    def _check(self, motion: RemoveMotto) -> None:
        if motion.account not in self.texts:
            raise MotionRefused("this account has no motto; check its address")

    def _set(self, source: bytes, address: bytes, text: str) -> None:
        if text:
            self.texts[address] = text
        else:
            self.texts.pop(address, None)
        self.context.engine.emit(MottoSet(source, address, text))

    def leave(self, account: Account, _source: bytes) -> None:
        self.texts.pop(account.address, None)

    def record(self) -> MottosRecord:
        return MottosRecord(sorted(self.texts.items()), self._resolutions.votes_for(RemoveMotto))

    def restore(self, record: MottosRecord) -> None:
        self.texts = dict(record.mottos)
        self._resolutions.restore_votes(record.votes)
