"""The commitments that take part in a market's next auction, and the actions that wait for it."""

from collections import Counter
from dataclasses import dataclass

from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Cancel, CancelAll, CancelClient, Commit, Fence
from outcry.exchange.types.faults import TooManyWaiting

WAITING_ITEMS_MAX = 20_000  # while so many actions wait in one market, orders are refused with
#                             E236, and commitments; cancellations never are because of others.
#                             Likewise commitments while so many orders are hidden
WAITING_OWNER_ITEMS_MAX = 1_000  # one more action or commitment of an owner: E236

CANCELLING = (Cancel, CancelClient, CancelAll, Fence)


@dataclass(slots=True, eq=False)
class Hidden(ActionContext):
    """A commitment; `order` is there once it was revealed."""

    action: Commit
    order: ActionContext | None = None


class PendingAuction:
    """The next auction of a market that takes commitments.

    `hidden` are these, by account and hash: who copies a hash must not get in the way of its owner.
    Once the book has closed, `left_ms` remain to reveal them, and `waiting` is what came since.
    """

    def __init__(self, reveal_ms: int) -> None:
        self.hidden: dict[tuple[Account, bytes], Hidden] = {}
        self.waiting: list[ActionContext] = []
        self.left_ms = reveal_ms
        self.committed: Counter[Account] = Counter()
        self._counts: Counter[Account] = Counter()

    def check_room(self, account: Account) -> None:
        """Raise `TooManyWaiting` if the owner has reached its limit of queued actions."""
        owner = account.owner
        mine = sum(self._counts[one] for one in (owner, *owner.subaccounts.values()))
        if mine >= WAITING_OWNER_ITEMS_MAX:
            raise TooManyWaiting(
                f"{mine} actions of yours wait for the auction; repeat this after it"
            )

    def commit(self, hidden: Hidden) -> None:
        """Add a commitment to the auction, or raise `TooManyWaiting` at a limit."""
        self.check_room(hidden.account)
        if len(self.hidden) >= WAITING_ITEMS_MAX:
            raise TooManyWaiting(
                f"{len(self.hidden)} hidden orders take part in the auction; place this "
                "one without --commit"
            )
        self.admit(hidden)

    def admit(self, hidden: Hidden) -> None:
        """Let a commitment take part, however many do."""
        self._counts[hidden.account] += 1
        self.committed[hidden.account] += 1
        self.hidden[hidden.account, hidden.action.hash] = hidden

    def wait(self, request: ActionContext) -> None:
        """Queue an action for the auction, or raise `TooManyWaiting` at a limit."""
        self.check_room(request.account)
        if len(self.waiting) >= WAITING_ITEMS_MAX and not isinstance(request.action, CANCELLING):
            raise TooManyWaiting(
                f"{len(self.waiting)} actions wait for the auction; repeat this after it"
            )
        self.insist(request)

    def concerns(self, account: Account) -> bool:
        """Whether the account has committed to an order, or something of it waits."""
        return bool(self._counts[account])

    def insist(self, request: ActionContext) -> None:
        """Let an action wait, however many do."""
        self._counts[request.account] += 1
        self.waiting.append(request)

    @property
    def is_revealed(self) -> bool:
        """Whether all orders are known."""
        return all(item.order is not None for item in self.hidden.values())
