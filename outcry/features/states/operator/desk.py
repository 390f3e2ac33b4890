"""The sequencer behind the store: traders get no answer that a crash could take back."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

from msgspec.json import encode

from outcry.exchange.types.actions import Lifetime
from outcry.features.states.api import (
    SignedStateOrder,
    StateAccountView,
    StateBalanceView,
    StateBookView,
    StateCancellation,
    StateOrderView,
    cancellation_hash,
)
from outcry.features.states.operator.faults import OperatorPaused, UnknownToOperator
from outcry.features.states.operator.store import OperatorStore
from outcry.features.states.rules.accounts import LiveAccount, TakenOrder
from outcry.features.states.rules.sequencer import Sequencer
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import HEAD, StateOrder
from outcry.primitives.faults import RemoteFault

BOOK_LEVELS_MAX: Final = 100  # of each side are shown
REBUILDING: Final = "it is rebuilding its books"


class OperatorDesk:
    """Takes orders, and answers queries. Errors: `OperatorPaused` while it is not open."""

    def __init__(self, store: OperatorStore, now_s: Callable[[], int]) -> None:
        self._store, self._now_s = store, now_s
        self._sequencer: Sequencer | None = None

    @property
    def is_open(self) -> bool:
        """Whether it has a sequencer that agrees with the store."""
        return self._sequencer is not None

    @property
    def sequencer(self) -> Sequencer:
        """The sequencer, for reading."""
        if self._sequencer is None:
            raise OperatorPaused(f"the operator cannot answer: {REBUILDING}")
        return self._sequencer

    def open(self, sequencer: Sequencer) -> None:
        """Go on with a new sequencer, which gets the stored numbers and open orders."""
        if self._store.note("markets") != (markets := encode(sequencer.terms.markets)):
            self.end_orders("new markets")
            self._store.set_note("markets", markets)
        sequencer.used_ranks = self._store.ranks
        for taken in self._store.open_orders():
            sequencer.restore(taken)
        self._sequencer = sequencer

    def close(self) -> None:
        """Drop the sequencer."""
        self._sequencer = None

    def end_orders(self, reason: str) -> None:
        """Cancel all stored orders, while it is not open."""
        orders = self._store.open_orders()
        for taken in orders:
            taken.lots, taken.reason = 0, reason
        self._store.save(orders, {})

    @contextmanager
    def changing(self) -> Iterator[Sequencer]:
        """The sequencer, whose changes are then stored. Any error but a refusal closes the desk."""
        sequencer, self._sequencer = self.sequencer, None
        try:
            sequencer.advance(self._now_s())
            yield sequencer
        except RemoteFault:
            self._save(sequencer)
            raise
        self._save(sequencer)

    def submit(self, request: SignedStateOrder, paused: str = "") -> StateOrderView:
        """Take an order, unless it is known. Errors: those of `Sequencer.submit`."""
        known = self._store.order(*_name(request.order))
        if known and known.order == request.order:
            return known
        if paused:
            raise OperatorPaused(f"the operator takes no orders: {paused}")
        with self.changing() as sequencer:
            sequencer.submit(authorize(sequencer, request))
        return self.order(*_name(request.order))

    def cancel(self, request: StateCancellation) -> StateOrderView:
        """Take an order out of the book. Errors: `StateOrderUnsigned`, `UnknownToOperator`."""
        with self.changing() as sequencer:
            check_cancellation(sequencer, request)
            if (taken := sequencer.find(*_name(request.order))) and taken.order == request.order:
                sequencer.cancel(taken)
        return self.order(*_name(request.order))

    def order(self, account: int, rank: int) -> StateOrderView:
        """An order's state. Errors: `UnknownToOperator`."""
        if view := self._store.order(account, rank):
            return view
        raise UnknownToOperator(f"account {account} has no order with this fence and number")

    def book(self, symbol: str) -> StateBookView:
        """A market's best levels. Errors: `UnknownToOperator`."""
        for book in self.sequencer.engine.books:
            if book.symbol == symbol:
                return StateBookView(*(s.depth(BOOK_LEVELS_MAX) for s in (book.bids, book.asks)))
        raise UnknownToOperator("the operator has no such market; see its /v1/markets")

    def live(self, number: int) -> LiveAccount:
        """An account in the sequencer. Errors: `UnknownToOperator`."""
        if number >= self.sequencer.accounts:
            raise UnknownToOperator(f"the operator knows no account {number}")
        return self.sequencer.account(number)

    def account(self, number: int, final: StateLedger, tokens: int) -> StateAccountView:
        """An account with its first so many tokens. Errors: `UnknownToOperator`."""
        live, settled = self.live(number), final.account(number).balances
        wallets = enumerate(map(live.wallet, range(tokens)))
        return StateAccountView(
            number,
            hex(live.key),
            *divmod(live.next_rank(), 1 << HEAD["number"]),
            [StateBalanceView(at, one.free, one.reserved, settled[at]) for at, one in wallets],
            [self.order(number, live.ranks[place]) for place in live.open],
            [self.order(number, rank) for rank in self._store.void_ranks(number)],
        )

    def _save(self, sequencer: Sequencer) -> None:
        self._store.save(sequencer.drain(), sequencer.netting.drain())
        self._sequencer = sequencer


def authorize(sequencer: Sequencer, request: SignedStateOrder) -> TakenOrder:
    """Check an order's signature. Errors: `StateOrderUnsigned`."""
    consent = sequencer.authorize(request.order, request.jubjub)
    return TakenOrder(request.order, consent, Lifetime[request.lifetime.upper()], request.wallet)


def check_cancellation(sequencer: Sequencer, request: StateCancellation) -> None:
    """Check a cancellation's signature. Errors: `StateOrderUnsigned`."""
    message = cancellation_hash(request.order, sequencer.domain)
    sequencer.check_signature(request.order.account, message, request.jubjub)


def _name(order: StateOrder) -> tuple[int, int]:
    return order.account, order.rank
