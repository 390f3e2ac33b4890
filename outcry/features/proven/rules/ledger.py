"""The proven ledger after all that is matched, and the events of all that changes it.

It hashes no tree: the validators' services build each block from its slots.

Whatever it accepts must be provable. All fills of an order in a block become one slot, at the place
of the first, when its money was reserved already. A higher fence, a new key or a forced withdrawal
first cancels the orders that it ends. After a revert, order numbers stay used.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable

from outcry.exchange.types.actions import Lifetime
from outcry.exchange.types.events import NO_SOURCE, Event
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.scopes import NOBODY
from outcry.features.proven.rules.backlog import Backlog, BacklogRecord, PendingBlock, SlotRecord
from outcry.features.proven.types.events import (
    ProvenClosed,
    ProvenConditionChanged,
    ProvenFilled,
    ProvenKeySet,
    ProvenMoved,
    ProvenMovement,
    ProvenPlaced,
    ProvenVoided,
)
from outcry.features.proven.types.reports import ProvenEntry
from outcry.features.proven.types.terms import (
    PROVED_SLOTS_MAX,
    WAITING_S_MAX,
    ProvenCondition,
    ProvenTerms,
)
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.rules.netting import Netting
from outcry.features.states.rules.sequencer import Sequencer, StateTrade
from outcry.features.states.types.blocks import state_domain
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import HEAD, Slot, Source, StateOrder, Target, pack
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned

_PAYMENTS: dict[int, ProvenMovement] = {
    Target.OWN: "fence",
    Target.PAYEE: "sent",
    Target.WALLET: "withdrawal",
}


class ProvenAccountRecord(Record):
    """A stored account, with its units by token, reserved ones included."""

    number: Unsigned
    owner: Bytes20
    key: Bytes32
    ranks: list[Unsigned]
    balances: list[tuple[Unsigned, Unsigned]]


class ProvenLedgerRecord(Record):
    """The stored `ProvenLedger`. Each of the `orders` has its lots in the book."""

    terms: ProvenTerms
    condition: ProvenCondition
    entries: Unsigned
    trades: Unsigned
    accounts: list[ProvenAccountRecord]
    orders: list[tuple[SlotRecord, Lifetime, Unsigned]]
    backlog: BacklogRecord


class ProvenLedger:
    """The validators' state, which has consumed so many `entries` of its inbox.

    `owners` are by account, and `accounts` by owner. Only this class changes the `sequencer`.
    """

    def __init__(self, terms: ProvenTerms, chain_id: int, emit: Callable[[Event], None]) -> None:
        self.terms, self._emit = terms, emit
        self.domain = state_domain(chain_id, terms.location.blocks, terms.location.state)
        self._netting = Netting(1, terms.block_slots, 0)
        self.sequencer = Sequencer(terms.offered(), self.domain, StateLedger(), self._netting)
        self.backlog = Backlog(self._netting, emit)
        self.condition: ProvenCondition = "running"
        self.is_abandoned = False  # `ProvenAbandonment` stores it
        self.entries = self._trades = 0
        self.owners: dict[int, bytes] = {}
        self.accounts: dict[bytes, list[int]] = {}
        self._trading: defaultdict[bytes, set[int]] = defaultdict(set)  # may have open orders

    # ---- reading -------------------------------------------------------------------------------

    @property
    def is_full(self) -> bool:
        """Whether the backlog has too many unproved slots, or too many that await confirmation."""
        return (
            self.backlog.unproved_slots > self.terms.backlog_slots
            or self.backlog.proved_slots > PROVED_SLOTS_MAX
        )

    @property
    def has_ended(self) -> bool:
        """Whether it will never take another order or inbox entry."""
        return self.condition == "closed" or self.is_abandoned

    def waiting(self, now_s: int) -> str:
        """Why it takes no orders; or empty."""
        if self.condition == "closed":
            return "the state is closed"
        if self.is_abandoned:
            return "the chain has diverged from the exchange, so the validators close the state"
        if self.condition == "foreign_block":
            return "the chain has a block that the exchange has not made"
        if self.backlog.proved_slots > PROVED_SLOTS_MAX:
            return f"{self.backlog.proved_slots} proved slots wait for the chain's finality"
        if self.is_full:
            return f"{self.backlog.unproved_slots} slots wait for proofs"
        if (age_s := self.backlog.age_s(now_s)) > WAITING_S_MAX:
            return f"a block has waited {age_s // 60} minutes to become final"
        return ""

    def balances(self, account: int) -> Counter[int]:
        """An account's units by the state's tokens, reserved ones included."""
        wallets = self.sequencer.account(account).funds.wallets.used()
        return Counter({at: units for at, one in wallets if (units := one.free + one.reserved)})

    def due_ms(self) -> int:
        """When the next order expires, or the open block is cut."""
        return min(self.sequencer.next_expiry_ms, self.backlog.cut_ms(self.terms.block_s))

    # ---- changing ------------------------------------------------------------------------------

    def advance(self, now_ms: int) -> None:
        """Move the time on: close the orders that have expired, and cut the block if it is due."""
        self.sequencer.advance(now_ms // 1_000)
        if now_ms >= self.backlog.cut_ms(self.terms.block_s):
            self._netting.cut()
        self._publish(NO_SOURCE)

    def submit(self, taken: TakenOrder, source: bytes) -> None:
        """Match an order, or make a payment. Errors: those of `Sequencer.submit`."""
        try:
            trades = self.sequencer.submit(taken)
            if _is_payment(taken.order):
                self._publish_payment(taken.order, source)
            else:
                self._publish_order(taken, source)
            for trade in trades:
                self._publish_trade(trade, source)
        finally:
            self._publish(source)

    def cancel(self, orders: Iterable[TakenOrder], reason: str, source: bytes) -> None:
        """Take open orders out of their books."""
        for taken in orders:
            self.sequencer.cancel(taken, reason)
        self._publish(source)

    def cancel_all(self, owner: bytes, source: bytes) -> None:
        """Cancel the orders of all accounts of an owner."""
        for account in sorted(self._trading.pop(owner, ())):
            self.cancel(self.sequencer.orders_of(account), "cancelled", source)

    def clear_books(self, reason: str, source: bytes = NO_SOURCE) -> None:
        """Cancel all orders and cut the block."""
        self._netting.cut()
        self.cancel(self.sequencer.open_orders(), reason, source)

    def enter(self, entry: ProvenEntry) -> None:
        """Consume the next entry of the inbox."""
        self._open_account(entry.account, entry.owner)
        self._enter(entry.slot, int.from_bytes(entry.key))

    def set_condition(self, condition: ProvenCondition) -> None:
        """Follow the state's condition. Unless it is running, no order stays in the books."""
        self.condition = condition
        self._emit(ProvenConditionChanged(NO_SOURCE, NOBODY, condition))
        self.clear_books(condition.replace("_", " "))

    def undo(self, first: PendingBlock) -> None:
        """Undo a block and all later ones, and consume their inbox entries again.

        All orders are cancelled, because the money that they reserve may be gone.
        """
        self.cancel(self.sequencer.open_orders(), "revert", NO_SOURCE)
        void = self.backlog.drop(first)
        slots = [one for block in void for one in block.draft.slots]
        orders: dict[int, set[int]] = {one.slot.account: set() for one in slots}
        for slot, *_ in reversed(slots):
            self.sequencer.undo(slot)
            if slot.is_order:
                orders[slot.account].add(slot.rank)
        for account, ranks in orders.items():
            blocks = first.serial, void[-1].serial
            self._emit(ProvenVoided(*self._about(account, NO_SOURCE), *blocks, sorted(ranks)))
        entries = [one for one in slots if one.slot.source == Source.INBOX]
        self.entries -= len(entries)
        if not self.has_ended:  # otherwise the contract returns the deposits
            for entry in entries:
                self._enter(entry.slot, entry.extra)

    def abandon(self) -> None:
        """Cancel all orders, and undo all blocks that are not final, for good."""
        self.is_abandoned = True
        self.cancel(self.sequencer.open_orders(), "revert", NO_SOURCE)
        if blocks := self.backlog.blocks:
            self.undo(blocks[0])

    def continue_numbering(self, earlier: "ProvenLedger") -> None:
        """Give blocks and trades the serials and numbers that follow an earlier state's."""
        self.backlog.open.serial, self._trades = earlier.backlog.open.serial, earlier._trades

    def _open_account(self, number: int, owner: bytes) -> None:
        if number not in self.owners:
            self.owners[number] = owner
            self.accounts.setdefault(owner, []).append(number)
            self.sequencer.last_payee = max(self.sequencer.last_payee, number)
            self.sequencer.accounts = self.sequencer.last_payee + 1

    def _enter(self, entry: Slot, key: int) -> None:
        self.sequencer.enter(entry, key)
        about, draft = self._about(entry.account, NO_SOURCE), self._netting.draft
        if entry.target == Target.REKEY:
            self._emit(ProvenKeySet(*about, key.to_bytes(32)))
        else:
            kind: ProvenMovement = "deposit" if entry.target == Target.OWN else "forced_withdrawal"
            amount = self.terms.token_id(entry.buys), draft.slots[-1].slot.got
            block = self.backlog.serial_of(draft)
            self._emit(ProvenMoved(*about, block, kind, self.entries, *amount, fee=0, other=0))
        self.entries += 1
        self._publish(NO_SOURCE)

    # ---- events --------------------------------------------------------------------------------

    def _about(self, account: int, source: bytes) -> tuple[bytes, bytes, int]:
        """The first fields of an event about an account."""
        return source, self.owners[account], account

    def _publish(self, source: bytes) -> None:
        """Emit the ends of orders, and the cuts of blocks."""
        for taken in self.sequencer.drain():
            if taken.reason and not _is_payment(taken.order):
                about = self._about(taken.order.account, source)
                self._emit(ProvenClosed(*about, taken.rank, taken.reason))
        self.backlog.follow()

    def _publish_order(self, taken: TakenOrder, source: bytes) -> None:
        order = taken.order
        market = self.sequencer.terms.markets[self.sequencer.market_of(order)]
        fields = taken.rank, market.symbol, *market.limit(order), taken.lifetime, order.until
        self._trading[self.owners[order.account]].add(order.account)
        self._emit(ProvenPlaced(source, self.owners[order.account], order.account, *fields))

    def _publish_trade(self, trade: StateTrade, source: bytes) -> None:
        self._trades += 1
        fill, tokens = trade.fill, self.terms.tokens
        maker, taker = (one.slot for one in trade.slots)
        for own, other, side in (maker, taker, fill.side.opposite), (taker, maker, fill.side):
            event = ProvenFilled(
                *self._about(own.account, source),
                order=own.rank,
                block=self.backlog.serial_of(trade.draft),
                trade=self._trades,
                symbol=self.terms.markets[fill.market].symbol,
                side=side,
                ticks=fill.price,
                lots=fill.size,
                is_maker=own is maker,
                sells=tokens[own.sells].token,
                sold=own.sold,
                buys=tokens[own.buys].token,
                got=own.got,
                fee=other.sold - own.got,
            )
            self._emit(event)

    def _publish_payment(self, order: StateOrder, source: bytes) -> None:
        token, block = self.terms.tokens[order.sells], self.backlog.serial_of(self._netting.draft)
        units = 0 if order.target == Target.OWN else order.most - token.fee_units
        fields, kind = (order.rank, token.token, units), _PAYMENTS[order.target]
        payer = self._about(order.account, source)
        self._emit(ProvenMoved(*payer, block, kind, *fields, token.fee_units, order.other))
        if order.target == Target.PAYEE:
            payee = self._about(order.other, source)
            self._emit(ProvenMoved(*payee, block, "received", *fields, 0, order.account))

    # ---- what is kept --------------------------------------------------------------------------

    def audit(self) -> None:
        """Check that no balance is negative. Errors: `StateCorrupt`."""
        for number in self.owners:
            wallets = self.sequencer.account(number).funds.wallets
            if any(wallet.free < 0 or wallet.reserved < 0 for wallet in wallets):
                raise StateCorrupt(f"account {number} of the proven state has a negative balance")

    def record(self) -> ProvenLedgerRecord:
        """All that it remembers."""
        accounts = []
        for number, owner in self.owners.items():
            live, balances = self.sequencer.account(number), list(self.balances(number).items())
            key, ranks = live.key.to_bytes(32), sorted(live.ranks.values())
            accounts.append(ProvenAccountRecord(number, owner, key, ranks, balances))
        orders = [
            (SlotRecord.of(one.consent), one.lifetime, one.lots)
            for one in self.sequencer.open_orders()
        ]
        counts = self.condition, self.entries, self._trades
        return ProvenLedgerRecord(self.terms, *counts, accounts, orders, self.backlog.record())

    def restore(self, record: ProvenLedgerRecord) -> None:
        """Remember what a record says, but for its terms."""
        self.condition, self.entries, self._trades = record.condition, record.entries, record.trades
        for stored in record.accounts:
            self._open_account(stored.number, stored.owner)
            live = self.sequencer.account(stored.number)
            live.key = int.from_bytes(stored.key)
            live.restore_ranks(stored.ranks)
            live.restore(stored.balances)
        for slot, lifetime, lots in record.orders:
            consent = slot.authorized()
            order = StateOrder.of(pack(consent.slot, HEAD), consent.terms)
            self.sequencer.restore(TakenOrder(order, consent, lifetime, lots=lots))
            self._trading[self.owners[order.account]].add(order.account)
        self.backlog.restore(record.backlog)


def _is_payment(order: StateOrder) -> bool:
    return order.sells == order.buys
