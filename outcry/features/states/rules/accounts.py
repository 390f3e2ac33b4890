"""The accounts and orders of a proven state, after all that is matched."""

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import count

from outcry.exchange.money.accounts import Account
from outcry.exchange.money.wallets import Wallet
from outcry.exchange.types.actions import Lifetime
from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.ledger import HISTORY_PLACES, LedgerAccount
from outcry.features.states.types.slots import HEAD, Source, StateOrder


@dataclass(eq=False)
class TakenOrder:
    """An order with its `consent`, a slot without amounts. It has `lots` in the book, or has ended
    for a `reason`."""

    order: StateOrder
    consent: AuthorizedSlot
    lifetime: Lifetime = Lifetime.GTC
    wallet: int = 0
    lots: int = 0
    reason: str = ""

    @classmethod
    def registered(cls, order: StateOrder, domain: int) -> "TakenOrder":
        """An order whose hash the contract has."""
        slot = order.slot(Source.REGISTERED, 0, 0)
        return cls(order, AuthorizedSlot(slot, order.hash(domain), order.terms))

    @property
    def rank(self) -> int:
        """Its fence and number."""
        return self.consent.slot.rank

    def slot(self, sold: int, got: int) -> AuthorizedSlot:
        """Its slot with these amounts."""
        return self.consent._replace(slot=self.consent.slot._replace(sold=sold, got=got))


class LiveAccount:
    """An account after all that is matched.

    By place in the history, it has the highest `ranks`, and the engine's numbers of `open` orders.
    """

    def __init__(self, number: int, stored: LedgerAccount) -> None:
        self.key, self.fence = stored.key, stored.fence
        self.ranks = {place: stored.order_at(place)[0] for place in stored.history.leaves}
        self.open: dict[int, int] = {}
        self.funds = Account(number, b"", 0)
        self.restore(stored.balances.leaves.items())

    def restore(self, balances: Iterable[tuple[int, int]]) -> None:
        """Set its units by token, before it has orders."""
        for token, units in balances:
            self.wallet(token).free = units

    def restore_ranks(self, ranks: list[int]) -> None:
        """Set its ranks, given in ascending order, and its fence, before it has any."""
        self.ranks = {rank % HISTORY_PLACES: rank for rank in ranks}
        if ranks:
            self.use(ranks[-1])

    def wallet(self, token: int) -> Wallet:
        """Its balance of a token."""
        self.funds.wallets.ids.widen(token + 1)
        return self.funds.wallets[token]

    def is_fresh(self, rank: int) -> bool:
        """Whether neither its fence nor an earlier order rules out an order of this rank."""
        last = self.ranks.get(rank % HISTORY_PLACES, -1)
        return rank >> HEAD["number"] >= self.fence and rank > last

    def use(self, rank: int) -> None:
        """Note an order's number, and raise the fence to its own."""
        place = rank % HISTORY_PLACES
        self.ranks[place] = max(rank, self.ranks.get(place, 0))
        self.fence = max(self.fence, rank >> HEAD["number"])

    def next_rank(self) -> int:
        """The lowest rank above all used ones whose place is free."""
        ranks = count(max(self.ranks.values(), default=0) + 1)
        return next(rank for rank in ranks if rank % HISTORY_PLACES not in self.open)
