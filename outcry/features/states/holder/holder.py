"""Orders and payments in a proven state, through an operator that may lie.

An operator can execute what it has refused. So a repeated request sends the same order, and only
the chain can show that a payment has failed. The operator has a say in two things that are signed,
each within a limit: its fee, and how many numbers are skipped.
"""

import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, suppress
from itertools import islice
from pathlib import Path
from typing import Final, Literal, NamedTuple

from outcry.client.amounts import Amount
from outcry.client.faults import RefusedByNode
from outcry.exchange.types.actions import Side
from outcry.features.states.api import (
    SignedStateOrder,
    StateAccountView,
    StateCancellation,
    StateLifetime,
    StateOrderView,
)
from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.faults import (
    OperatorFeeHigh,
    StatePaymentRepeated,
    StateRequestInvalid,
)
from outcry.features.states.holder.journal import SigningJournal, open_journal
from outcry.features.states.holder.link import NO_ANSWER
from outcry.features.states.holder.signing import (
    FENCE,
    IMMEDIATE_S,
    PAYMENT_S,
    RESTING_S,
    check_order_fee,
    payment_fee_max,
)
from outcry.features.states.operator.faults import OperatorPaused
from outcry.features.states.settlement.connection import COIN
from outcry.features.states.settlement.messages import pull_digest
from outcry.features.states.types.blocks import AGE_S_MAX
from outcry.features.states.types.errors import StateBalanceShort
from outcry.features.states.types.ledger import HISTORY_PLACES
from outcry.features.states.types.markets import StateMarket
from outcry.features.states.types.slots import HEAD, Slot, StateOrder, Target, pack
from outcry.primitives.text.numerals import is_all
from outcry.primitives.text.wording import quoted

SKIPPED_NUMBERS_MAX: Final = 2 * HISTORY_PLACES  # an operator that asks for more is ignored


class OrderTerms(NamedTuple):
    """How an order trades. `max_fee` is in percent, and `to_wallet` pays out what it gets."""

    lifetime: StateLifetime = "gtc"
    all_or_none: bool = False
    to_wallet: bool = False
    expires_s: int | None = None
    max_fee: Amount | None = None


class HeldOrder(NamedTuple):
    """An order, what the operator has `said` of it, and whether it was signed before."""

    order: StateOrder
    said: StateOrderView | None = None
    is_repeated: bool = False


_PLAIN: Final = OrderTerms()


class StateHolder(StateOwner):
    """An owner or broker that trades. Amounts are in whole tokens, such as "12.5", or "all".

    Errors: those of `holder.faults`, `AmountOffGrid`, and the operator's refusals.
    """

    def order(
        self,
        market: str,
        side: Literal["buy", "sell"],
        size: Amount,
        price: Amount,
        terms: OrderTerms = _PLAIN,
    ) -> HeldOrder:
        """Sign a limit order, and send it."""
        draft = self._draft(market, side, size, price, terms)
        self.signing_key(draft.target)
        is_immediate = terms.all_or_none or terms.lifetime == "ioc"
        span_s = terms.expires_s or (IMMEDIATE_S if is_immediate else RESTING_S)
        return self._send(self._trade(draft, price, span_s, "key"), terms.lifetime)

    def register(
        self,
        market: str,
        side: Literal["buy", "sell"],
        size: Amount,
        price: Amount,
        terms: OrderTerms = _PLAIN,
        *,
        pull: bool = False,
        exit_key: Path | None = None,
    ) -> HeldOrder:
        """Give a limit order to the contract. With `pull`, deposit what it sells."""
        if terms.lifetime != "gtc":
            raise StateRequestInvalid("a registered order has no such lifetime; leave that out")
        if pull and is_all(size):
            raise StateRequestInvalid("an order cannot pull all from the wallet; give a size")
        draft, state = self._draft(market, side, size, price, terms), self.state
        takes = state.amount(draft.sells, draft.most)
        if pull:
            if takes[0] == COIN:
                raise StateRequestInvalid("the chain's coin cannot be pulled; deposit it first")
            self.folder.prepare_exit(state, self.operator, exit_key)
        span_s = terms.expires_s or (PAYMENT_S if terms.all_or_none else RESTING_S)
        held = self._trade(draft, price, span_s, "pull" if pull else "register")
        if not state.is_registered(order := held.order):
            call = state.register_order(order)
            if pull:
                signature = self.wallet.sign(pull_digest(state, order))
                call = state.pull(order, signature)._replace(takes=takes)
            state.chain.send(call)
        with self._journal() as journal:
            journal.set_taken(order)
        return held

    def transfer(
        self, payee: str, token: str, amount: Amount, max_fee: Amount | None = None, label: str = ""
    ) -> HeldOrder:
        """Pay an address or account, with the fee on top. An equal payment needs a new `label`."""
        self.sync()
        if (other := self.find_account(payee)) == self.account:
            raise StateRequestInvalid(f"account {other} would pay itself; name another payee")
        draft = self._payment(token, amount)._replace(target=Target.PAYEE, other=other)
        return self._pay(draft, max_fee, label)

    def withdraw(
        self, token: str, amount: Amount, max_fee: Amount | None = None, label: str = ""
    ) -> HeldOrder:
        """Pay the owner's address on the chain, as `transfer` pays an account."""
        self.sync()
        draft = self._payment(token, amount)._replace(target=Target.WALLET)
        return self._pay(draft, max_fee, label)

    def cancel(self, number: int) -> HeldOrder:
        """Ask the operator to take an order out of the book. That is free, and does not bind it."""
        order = self._numbered(number)
        request = StateCancellation.of(order, self.signing_key(), self.state.domain)
        return HeldOrder(order, self.operator.send(request))

    def revoke(self, number: int, token: str = "0", max_fee: Amount | None = None) -> HeldOrder:
        """End an order once this is final, for a fee in `token`."""
        self._numbered(number)
        return self._end(self._payment(token), max_fee, number)

    def fence(self, token: str = "0", max_fee: Amount | None = None) -> HeldOrder:
        """End all earlier orders and payments once this is final, for a fee in `token`."""
        self.sync()
        return self._end(self._payment(token), max_fee, None)

    def orders(self, limit: int = 20) -> list[HeldOrder]:
        """The newest orders and payments, all that have not ended, and all that the operator calls
        open or void. The terms of another device's orders are the operator's word."""
        self.sync()
        with self._journal() as journal:
            own = sorted(
                {*(row.order for row in journal.newest()), *self._registered()},
                key=lambda order: order.rank,
            )
        newest, by_number = own[-limit:], {order.number: order for order in own}
        live = [order for order in own if not self.has_ended(order)]
        said: dict[StateOrder, StateOrderView | None] = dict.fromkeys(newest + live)
        if view := self.view():
            for one in view.void + view.orders:
                said[by_number.get(one.order.number, one.order)] = one
            for order in newest:
                with suppress(RefusedByNode):
                    said[order] = said[order] or self.operator.order(order)
        return [
            HeldOrder(order, said[order]) for order in sorted(said, key=lambda order: order.rank)
        ]

    def view(self) -> StateAccountView | None:
        """What the operator says of the account; None without an answer."""
        with suppress(*NO_ANSWER):
            self.operator.status()
            return self.operator.account(self.account)
        return None

    def slots(self) -> dict[int, list[tuple[bool, Slot]]]:
        """The known slots of the account's orders by head, each with whether it is final."""
        account, found = self.account, dict[int, list[tuple[bool, Slot]]]()
        pending = (slot for logged in self.history.pending for slot, _ in logged.block.slots())
        for is_final, slots in (True, self.history.final_slots({account})), (False, pending):
            for slot in slots:
                if slot.is_order and slot.account == account:
                    found.setdefault(pack(slot, HEAD), []).append((is_final, slot))
        return found

    def has_ended(self, order: StateOrder) -> bool:
        """Whether the chain shows that no further block can have the order."""
        account = self.history.ledger.account(order.account)
        return (
            self.history.is_closed
            or self.history.head.time_s > order.until + AGE_S_MAX
            or account.fence > order.fence
            or account.order_at(order.number) >= (order.rank, order.most)
        )

    def _draft(
        self, symbol: str, side: str, size: Amount, price: Amount, terms: OrderTerms
    ) -> StateOrder:
        """A limit order without number and expiry."""
        self.sync()
        market = self._market(symbol)
        check_order_fee(market, terms.max_fee)
        if is_all(size) and side == "sell":
            size = self._all_free(market.base, step=market.lot_units)
        amounts = market.amounts(Side[side.upper()], *self.tokens.steps(market, size, price))
        target = Target.WALLET if terms.to_wallet else Target.OWN
        return StateOrder(self.account, *amounts, 0, 0, whole=int(terms.all_or_none), target=target)

    def _market(self, symbol: str) -> StateMarket:
        """The market with the tokens that the chain calls so, whatever the operator calls it."""
        pair = tuple(map(self.tokens.find, symbol.replace("/", "-").split("-")))
        for market in self.operator.terms().markets:
            if (market.base, market.quote) == pair and market.base != market.quote:
                return market
        raise StateRequestInvalid(f"the operator has no market {quoted(symbol)}")

    def _trade(self, draft: StateOrder, price: Amount, span_s: int, way: str) -> HeldOrder:
        """A new order, or the same as before if that was not taken and still holds."""
        intent = f"{way} {draft.head} {draft.most} {draft.whole} {span_s} {price}"  # not the fee
        with self._journal() as journal:
            for order, is_taken in islice(journal.newest(intent), 1):
                is_fenced = order.fence < self._last_rank(journal) // FENCE
                if not (is_taken or is_fenced) and order.until >= self._now_s():
                    return HeldOrder(order, is_repeated=True)
            view = self._ready(draft.sells, 0 if way == "pull" else draft.most)
            rank = _free_rank(self._last_rank(journal) + 1, view)
            return self._add(journal, intent, draft, rank, span_s)

    def _payment(self, token: str, amount: Amount | None = None) -> StateOrder:
        """A payment to the own account, without fee, number and expiry."""
        number = self.tokens.find(token)
        if is_all(amount):
            amount = self._all_free(number, fee=sum(self.operator.terms().fee_units[number:][:1]))
        units = 0 if amount is None else self.tokens.units(number, amount)
        return StateOrder(self.account, number, number, units, units, 0, 0, whole=1)

    def _all_free(self, token: int, *, fee: int = 0, step: int = 1) -> str:
        """The amount that is free after a fee, in whole steps. Errors: `StateBalanceShort`."""
        free = sum(
            one.free for one in self._ready(token, fee + step).balances if one.token == token
        )
        return self.tokens.amount(token, (free - fee) // step * step)

    def _pay(self, draft: StateOrder, max_fee: Amount | None, label: str) -> HeldOrder:
        self.signing_key(draft.target)
        intent = f"pay {draft.head} {label}"
        with self._journal() as journal:
            if not (held := self._earlier_payment(journal, intent, draft.least)):
                draft = self._with_fee(draft, max_fee)
                view = self._ready(draft.sells, draft.most)
                rank = _free_rank(self._last_rank(journal) + 1, view)
                held = self._add(journal, intent, draft, rank, PAYMENT_S)
        return self._send(held)

    def _earlier_payment(
        self, journal: SigningJournal, intent: str, units: int
    ) -> HeldOrder | None:
        """The payment to send again, if any. Errors: `StatePaymentRepeated` if it is final, or if
        the operator has not taken one of another amount, which it still can."""
        rows = [
            row for row in journal.newest(intent) if row.order.least == units or not row.is_taken
        ]
        slots = self.slots() if rows else {}
        for order, _ in rows:
            name = f"your payment {order.number} of {self.tokens.text(order.buys, order.least)}"
            if any(is_final for is_final, _ in slots.get(order.head, ())):
                raise StatePaymentRepeated(f"{name} to this receiver is made, and final")
            if self.sold_unseen(order.account, order.rank, 0) != 0:
                raise StatePaymentRepeated(
                    f"{name} to this receiver may have been made: a final block has used its number"
                )
            if order.head in slots or not self.has_ended(order):
                if order.least != units:
                    raise StatePaymentRepeated(f"{name} to this receiver can still be made")
                return HeldOrder(order, is_repeated=True)
        return None

    def _end(self, draft: StateOrder, max_fee: Amount | None, number: int | None) -> HeldOrder:
        """Pay nothing with a higher number at the place of this one, or with a higher fence."""
        self.signing_key()
        intent = f"end {draft.head} {number}"
        with self._journal() as journal:
            last, row = self._last_rank(journal), next(journal.newest(intent), None)
            is_last = row and not row.is_taken and row.order.rank == last
            if row and is_last and row.order.until >= self._now_s():
                held = HeldOrder(row.order, is_repeated=True)
            else:
                draft, view = self._with_fee(draft, max_fee), self._ready(draft.sells, 0)
                rank = _free_rank(last + 1, view)
                rank += FENCE if number is None else (number - rank) % HISTORY_PLACES
                if number is not None and rank % FENCE <= number:
                    raise StateRequestInvalid(
                        "that order is another device's; run: outcry state cancel all --binding"
                    )
                held = self._add(journal, intent, draft, rank, PAYMENT_S)
        return self._send(held)

    def _with_fee(self, draft: StateOrder, max_fee: Amount | None) -> StateOrder:
        token, fees = draft.sells, self.operator.terms().fee_units
        if token >= len(fees):
            raise StateRequestInvalid(
                f"the operator makes no payments in {self.tokens.name(token)}; use another token, "
                "or outcry state withdraw --force"
            )
        if (fee := fees[token]) > payment_fee_max(self.tokens.token(token), draft.least, max_fee):
            raise OperatorFeeHigh(f"the operator asks for a fee of {self.tokens.text(token, fee)}")
        return draft._replace(most=draft.least + fee)

    def _ready(self, token: int, units: int) -> StateAccountView:
        """The operator's view, unless it would refuse an order: that is better never signed."""
        if paused := self.operator.status().paused:
            raise OperatorPaused(f"the operator takes no orders: {paused}")
        view, text = self.operator.account(self.account), self.tokens.text
        if (free := sum(one.free for one in view.balances if one.token == token)) < units:
            raise StateBalanceShort(
                f"this takes {text(token, units)}, and {text(token, free)} are free"
            )
        return view

    def _last_rank(self, journal: SigningJournal) -> int:
        """The highest rank that the account has surely used. A pending block can be false."""
        final = self.history.ledger.account(self.account)
        orders = [row.order for row in islice(journal.newest(), 1)] + self._registered()
        ranks = [final.order_at(place)[0] for place in final.history.leaves]
        return max([0, *ranks, *(order.rank for order in orders)])

    def _add(
        self, journal: SigningJournal, intent: str, draft: StateOrder, rank: int, span_s: int
    ) -> HeldOrder:
        fence, number = divmod(rank, FENCE)
        if fence >> HEAD["fence"]:
            raise StateRequestInvalid(
                f"account {draft.account} has reached the highest fence; empty it with outcry "
                "state withdraw --force, and go on with outcry state deposit --new-account"
            )
        order = draft._replace(fence=fence, number=number, until=self._now_s() + span_s)
        try:
            journal.add(order, intent)
        except ValueError as error:
            raise StateRequestInvalid(
                f"the order's field {error}; give a smaller amount or an earlier expiry"
            ) from None
        return HeldOrder(order)

    def _send(self, held: HeldOrder, lifetime: StateLifetime = "gtc") -> HeldOrder:
        order = held.order
        request = SignedStateOrder.of(order, self.signing_key(), self.state.domain, lifetime)
        try:
            said = self.operator.send(request)
        except NO_ANSWER as fault:
            fault.add_note(f"number {order.number} is signed, so the operator can still execute it")
            raise
        with self._journal() as journal:
            journal.set_taken(order)
        return held._replace(said=said)

    def _numbered(self, number: int) -> StateOrder:
        """The newest order with this number. The operator is asked for those of other devices."""

        def known() -> Iterator[StateOrder]:
            yield from (row.order for row in journal.newest())
            yield from self._registered()
            yield from (one.order for one in self.operator.account(account).orders)

        self.sync()
        account = self.account
        with self._journal() as journal:
            for order in known():
                if (order.account, order.number) == (account, number):
                    return order
        raise StateRequestInvalid(f"you have no order {number}; see outcry state orders")

    def _registered(self) -> list[StateOrder]:
        account = self.account
        return [order for order in self.history.orders.values() if order.account == account]

    def _journal(self) -> AbstractContextManager[SigningJournal]:
        return open_journal(self.folder.journal, self.account)

    def _now_s(self) -> int:
        return max(self.history.head.time_s, int(time.time()))


def _free_rank(lowest: int, view: StateAccountView) -> int:
    """A rank near the `lowest`, after the numbers and open orders that the operator knows."""
    skipped = view.next_number - lowest % FENCE
    if view.fence == lowest // FENCE and 0 < skipped <= SKIPPED_NUMBERS_MAX:
        lowest += skipped
    used = {one.order.number % HISTORY_PLACES for one in view.orders}
    ranks = range(lowest, lowest + HISTORY_PLACES)
    return next((rank for rank in ranks if rank % HISTORY_PLACES not in used), lowest)
