"""Orders in proven markets. Each has two signatures: the envelope's, and one that is proved."""

from dataclasses import dataclass, fields
from http import HTTPStatus
from typing import Final, Literal

from outcry.client.amounts import Amount, milliseconds
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import AmountOffGrid, RefusedByNode
from outcry.client.holdings.device import DevicePart
from outcry.client.markets.words import side_of
from outcry.client.transport.polling import poll
from outcry.exchange.types.actions import Action, Lifetime, Side
from outcry.features.proven.client.faults import ProvenOrderEnded, ProvenStepLate
from outcry.features.proven.client.money import STEP_S, ProvenMoney, payment
from outcry.features.proven.client.viewer import ProvenGrid, find_grid
from outcry.features.proven.types import queries
from outcry.features.proven.types.actions import CancelProven, PayProven, PlaceProven
from outcry.features.proven.types.errors import NotProvenOwner
from outcry.features.proven.types.responses import (
    ProvenBalanceView,
    ProvenOrderDetail,
    ProvenOrderView,
)
from outcry.features.states.holder.faults import StateRequestInvalid
from outcry.features.states.holder.signing import (
    FENCE,
    IMMEDIATE_S,
    PAYMENT_S,
    RESTING_S,
    check_order_fee,
)
from outcry.features.states.types.errors import (
    StateBalanceShort,
    StateNumberUsed,
    StateOrderUnsigned,
)
from outcry.features.states.types.ledger import HISTORY_PLACES
from outcry.features.states.types.slots import StateOrder
from outcry.primitives.text.numerals import is_all

STATES: Final = ("open", "matched", "committed", "proved", "final")


@dataclass(frozen=True, slots=True)
class ProvenSubmission(Submission):
    """A submitted envelope, with the id of its `order`."""

    order: int = 0


class ProvenTrader(ProvenMoney):
    """The methods of `trader.proven`, for the wallet's newest account in the proven ledger."""

    async def balances(self) -> list[ProvenBalanceView]:
        """Return your free and reserved balances in units, and those in the last `final` block."""
        accounts = await self.accounts_of(self._client.wallet.account)
        return accounts[-1].balances if accounts else []

    async def orders(
        self, *, closed: bool = False, limit: int = queries.ROWS
    ) -> list[ProvenOrderView]:
        """Return open orders, newest first. Set `closed` to include closed orders."""
        return await self.orders_of(self._client.wallet.account, closed=closed, limit=limit)

    async def buy(
        self,
        market: str,
        size: Amount,
        price: Amount,
        *,
        lifetime: Lifetime = Lifetime.GTC,
        good_for_s: float | None = None,
        max_fee: Amount | None = None,
    ) -> ProvenSubmission:
        """Place a sealed order in a proven market. The result's `order` is its id.

        For a market order, pass `Lifetime.IOC` and the worst `price` that you accept. By default, a
        resting order expires after a day, an immediate order expires after a minute, and the fee is
        limited to 1 percent. `placement` signs the action without sending it, for use with `batch`.

        Errors: `ProvenStateDoubtful`, `OperatorFeeHigh`, `StateAccountMissing`, `StateKeyForeign`;
        `NoChain` if the wallet has not checked the contracts yet.
        """
        given = market, Side.BUY, size, price, lifetime, good_for_s, max_fee
        return await self._submit(await self.placement(*given))

    async def sell(
        self,
        market: str,
        size: Amount,
        price: Amount,
        *,
        lifetime: Lifetime = Lifetime.GTC,
        good_for_s: float | None = None,
        max_fee: Amount | None = None,
    ) -> ProvenSubmission:
        """See `buy`."""
        given = market, Side.SELL, size, price, lifetime, good_for_s, max_fee
        return await self._submit(await self.placement(*given))

    async def placement(
        self,
        market: str,
        side: Side | str,
        size: Amount,
        price: Amount,
        lifetime: Lifetime = Lifetime.GTC,
        good_for_s: float | None = None,
        max_fee: Amount | None = None,
    ) -> PlaceProven:
        """See `buy`."""
        span_s = IMMEDIATE_S if lifetime in (Lifetime.IOC, Lifetime.FOK) else RESTING_S
        if good_for_s is not None and (span_s := milliseconds(good_for_s) // 1_000) < 1:
            raise AmountOffGrid("the order would expire at once; give a second or more")
        session = self._session
        view = await session.view()
        grid = find_grid(view.state, market, view.checked.tokens)
        check_order_fee(grid.terms, max_fee)
        lots = await self._lots(grid, side, size)
        amounts = grid.terms.amounts(side_of(side), grid.price(price), lots)
        whole = int(lifetime == Lifetime.FOK)
        draft = StateOrder(view.account.state_account, *amounts, 0, 0, whole=whole)
        consent = await session.sign(view, draft, await session.take_rank(view), span_s)
        return PlaceProven(consent, lifetime)

    async def _lots(self, grid: ProvenGrid, side: Side | str, size: Amount, /) -> int:
        if not is_all(size) or side_of(side) != Side.SELL:
            return grid.size(size)
        free = sum(one.free for one in await self.balances() if one.number == grid.terms.base)
        if free < grid.terms.lot_units:
            raise StateBalanceShort(f"less than one lot of {grid.base.symbol} is free")
        return free // grid.terms.lot_units

    async def cancel(self, order: int | None = None) -> Submission:
        """Cancel one order, or all of your orders if you omit `order`.

        Cancelling is free, but colluding validators could still execute the order; use `revoke` to
        rule that out. `cancellation` builds the action without sending it.
        """
        return await self._client.batch([await self.cancellation(order)])

    async def cancellation(self, order: int | None = None) -> CancelProven:
        """See `cancel`."""
        return CancelProven(await self._session.account(), order)

    async def revoke(self, order: int | None = None, *, token: str, max_fee: Amount) -> Submission:
        """Revoke one order, or all of your orders and payments.

        Once the revocation is final, nobody can execute them. It costs the same fee as a payment in
        `token`.

        Errors: `OperatorFeeHigh`.
        """

        def ending(lowest: int) -> int:
            if order is None:
                return lowest + FENCE
            if not 0 <= order < lowest:
                raise StateRequestInvalid(f"you have no order {order}; see outcry proven orders")
            return lowest + (order - lowest) % HISTORY_PLACES

        session = self._session
        session.forget()
        view = await session.view()
        draft = payment(view, view.checked.find(token)[0], 0, max_fee)
        consent = await session.sign(view, draft, await session.take_rank(view, ending), PAYMENT_S)
        return await self._client.batch([PayProven(consent)])

    async def wait(
        self,
        order: ProvenSubmission | int,
        state: Literal["open", "matched", "committed", "proved", "final"] = "final",
        *,
        deadline_s: float = STEP_S,
    ) -> ProvenOrderDetail:
        """Wait until an order reaches `state` or a later state, and return it with its fills.

        An order is "open" while any part of it is in the book. Waiting for "open" returns as soon
        as the order has been executed, whatever its state.

        Errors: `ProvenOrderEnded`, `ProvenStepLate`, and any error from `confirm`.
        """
        if state not in STATES:
            raise AmountOffGrid(f"an order has no such state; give one of {', '.join(STATES)}")
        rank = order if isinstance(order, int) else order.order
        account = await self._session.account()

        async def reached() -> ProvenOrderDetail | None:
            try:
                found = await self.account_order(account, rank)
            except RefusedByNode as fault:
                if fault.status != HTTPStatus.NOT_FOUND or isinstance(order, int):
                    raise
                return None  # this node is behind the one that has confirmed it
            if state == "open" or found.state in STATES[STATES.index(state) :]:
                return found
            if found.state == "void":
                raise ProvenOrderEnded(f"a revert has undone trades of order {rank}")
            if found.state == "closed":
                raise ProvenOrderEnded(f"order {rank} has ended without a trade ({found.reason})")
            return None

        if not isinstance(order, int):
            await self._client.confirm(order)
        if (found := await poll(reached, deadline_s)) is None:
            raise ProvenStepLate(
                f"order {rank} is not {state} after {deadline_s:g} s; do not place it again, but "
                f"follow it with outcry proven orders {rank} --until {state}"
            )
        return found

    async def _submit(self, action: PlaceProven) -> ProvenSubmission:
        sent = await self._client.batch([action])
        known = {field.name: getattr(sent, field.name) for field in fields(sent)}
        return ProvenSubmission(**known, order=action.consent.order.rank)

    async def _explain(self, _action: Action, code: str, /) -> None:
        """Another device may have been at work, or the state may have a successor."""
        if code in (StateNumberUsed.code, StateOrderUnsigned.code, NotProvenOwner.code):
            self._session.forget()

    def _holdings(self) -> list[DevicePart]:
        from outcry.features.proven.client.portfolio import device_parts

        return device_parts(self._client)
