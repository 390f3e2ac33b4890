"""The slow book with a band: it halts where somebody insists on a price beyond."""

from dataclasses import dataclass

from outcry.exchange.types.actions import Lifetime, Place, SelfTrade
from tests.exchange.matching.reference_auction import ReferenceAuction
from tests.exchange.matching.reference_book import ReferenceBook, Refusal, Resting


@dataclass
class ReferenceHalts(ReferenceAuction):
    band: tuple[int, int] | None = None
    may_halt: bool = True
    is_calling: bool = False
    stops_at_band: bool = False

    def place(self, account: int, action: Place) -> None:
        action = self.cut(account, action)
        if self.is_calling:
            try:
                super().place(account, action)
            except Refusal as refusal:
                raise Refusal(str(refusal).replace("E211", "E280")) from None
            return
        best = None if action.price else self._best_against(action)
        names = {order.client_id for order in self.resting if order.account == account}
        is_new = not action.client_id or action.client_id not in names
        can_end = action.lifetime in (Lifetime.IOC, Lifetime.FOK)
        if best is not None and is_new and can_end and self._is_beyond(best):
            raise Refusal("E281")
        ReferenceBook.place(self, account, action)

    def auction(self) -> int:
        self.is_calling = False
        return super().auction()

    def _is_beyond(self, order: Resting) -> bool:
        return self.band is not None and not self.band[0] <= order.price <= self.band[1]

    def _best_against(self, action: Place, account: int | None = None) -> Resting | None:
        found = super()._best_against(action, account)
        if found is None or not self.stops_at_band or found.account == self.taker:
            return found
        return None if self._is_beyond(found) else found

    def _match(self, order: Resting, action: Place) -> str:
        self.stops_at_band, self.taker = True, order.account
        reason = super()._match(order, action)
        self.stops_at_band = False
        met = self._best_against(action)
        if reason or not order.remaining or met is None or not self._is_beyond(met):
            return reason
        if action.lifetime is not Lifetime.GTC or not self.may_halt:
            return "band"
        self.said.append(("halted", order.number, met.price))
        self.is_calling = True
        while (met := self._best_against(action, order.account)) is not None:
            if action.self_trade in (SelfTrade.CANCEL_RESTING, SelfTrade.CANCEL_BOTH):
                self._drop(met, "self")
            if action.self_trade is not SelfTrade.CANCEL_RESTING:
                return "self"
        return ""
