"""Withdrawals that wait for a rollup block.

    queue.ask(ActionContext(account, Withdraw(token, units, recipient), source, position))
    chosen = queue.take()                                   # for the next rollup block

What was asked for has left the free balance of its account. Owners take turns: one that withdraws
single units again and again holds up only itself. Every other place is for what was asked
for through the vault: an owner who writes there may be kept from writing elsewhere, and however
many do, they do not keep out the others.
"""

from collections import Counter, deque
from collections.abc import Callable, Iterable
from itertools import chain
from typing import TypeAlias

from outcry.exchange import counting
from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.block import Withdrawal
from outcry.exchange.types.events import Withdrawn
from outcry.exchange.types.faults import FeeTooHigh, TooManyWithdrawals, UnknownRecipient
from outcry.exchange.types.genesis import Token
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.evm.anchors import WITHDRAWAL_TREE_DEPTH_MAX
from outcry.primitives.sections import Form

ROLLUP_WITHDRAWALS_MAX = 2**WITHDRAWAL_TREE_DEPTH_MAX  # the rest waits for the next rollup block
WITHDRAWALS_PER_OWNER_MAX = 64  # one more, while these wait, is refused with E210
DUST_VOID_BONDS = 50  # a void bond is about a cent, and the gas of a claim is worth so many
DUST_TOKEN_PARTS = 10_000  # of a token that has neither a payout fee nor a void bond

Spend: TypeAlias = Callable[[Account, int, int], bool]
"""Takes units of a token from an account's published balance, and says whether it could."""

_Queue: TypeAlias = dict[Account, deque[tuple[Account, Withdrawal]]]  # by owner, whose turn is next


_Turns: TypeAlias = list[tuple[Unsigned, list[tuple[Unsigned, Withdrawal]]]]


class WithdrawalsRecord(Record):
    """The stored state of the `WithdrawalQueue`.

    Withdrawals are by owner, in the order of their turns, each with the account that it left.
    Accounts are given by their index.
    """

    insisting: _Turns
    waiting: _Turns


class WithdrawalQueue(Feature):
    """The withdrawals that wait for a rollup block.

    `units` are their sums by token, which are not in the `supply` of the exchange any more. They
    include those that `exchange.money.outflow` holds, which no rollup block takes yet.

    For `urgent` of them a rollup block is made: what was asked for through the vault, or pays the
    fee of its token. Where a token has no such fee, anything but dust is urgent. That has a real
    cost, too: its owner either pays the gas of a claim, or loses it.
    """

    actions = (Withdraw,)
    exits = actions
    form = Form("withdrawals", 1, WithdrawalsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.urgent = 0
        self._insisting: _Queue = {}
        self._waiting: _Queue = {}
        self._count = 0
        self._held: Counter[tuple[Account, int]] = Counter()  # units, by account and token
        self.hold: Callable[[Account, Withdrawal, bool], bool] | None = None
        """Hears of each withdrawal and whether it insists, and may hold it; set by the limits."""
        self.units = [0] * len(context.supply)
        self.askers: list[bytes] = []  # who asked for those that `take` gave last, by their owners

    def __len__(self) -> int:
        return self._count

    def add_token(self) -> None:
        self.context.widen(self.units)

    def act(self, request: ActionContext) -> None:
        """Take units out of an account, and let them wait for the next rollup block.

        From: an envelope of `account` with scope WITHDRAW.
        Effects: `Withdrawn`.
        Errors: `UnknownToken`, `InsufficientFunds`, `FeeTooHigh`, `TooManyWithdrawals`,
            `UnknownRecipient` for the address of a subaccount, which nobody has a key for, and for
            the vault's; then nothing changed.
        """
        account, action = request.account, request.action
        assert isinstance(action, Withdraw)
        token, units = action.token, action.units
        self.context.check_token(token)
        self.context.money.check_free(account, token, units, "the withdrawal")
        if 2 * action.fee > units:
            raise FeeTooHigh(
                f"a fee of {action.fee} units of token {token} is more than half of the amount; "
                f"withdraw {2 * action.fee} units of token {token} or more, or offer a fee of at "
                f"most {units // 2} units of token {token}"
            )
        self.check_room(account, 1)
        recipient = self.context.accounts.get(action.recipient)
        if action.recipient == self.context.vault:
            raise UnknownRecipient(
                "the vault cannot pay itself; withdraw to an address of your own"
            )
        if recipient is not None and recipient.number:
            raise UnknownRecipient(
                "this is the address of a subaccount, which has no key on the chain; transfer the "
                "tokens to it, or withdraw to an address that has a key"
            )
        self._put(self._waiting, request, action)

    def enqueue(self, request: ActionContext) -> None:
        """Queue a withdrawal of units that are free, however many wait. Effects: `Withdrawn`."""
        assert isinstance(request.action, Withdraw)
        self._put(self._waiting, request, request.action)

    def insist(self, request: ActionContext) -> None:
        """Queue a withdrawal of units that are free, in a queue of its own, however many wait.

        Effects: `Withdrawn`.
        """
        assert isinstance(request.action, Withdraw)
        self._put(self._insisting, request, request.action)

    def count_held_units(self, account: Account, token: int, units: int) -> None:
        """Count the units of a held withdrawal as its account's, or below 0 stop doing so."""
        counting.count(self._held, (account, token), units)
        self.units[token] += units

    def release(self, account: Account, withdrawal: Withdrawal, *, is_insisting: bool) -> None:
        """Let a held withdrawal wait for a rollup block."""
        self.count_held_units(account, withdrawal.token, -withdrawal.units)
        self._enter(self._insisting if is_insisting else self._waiting, account, withdrawal)

    def check_room(self, account: Account, count: int) -> None:
        """Raise `TooManyWithdrawals` if `count` more would exceed the owner's limit."""
        owner = account.owner
        waiting = sum(item.withdrawals for item in (owner, *owner.subaccounts.values()))
        if waiting + count > WITHDRAWALS_PER_OWNER_MAX:
            raise TooManyWithdrawals(
                f"{waiting} withdrawals wait for a rollup block; repeat this when one is paid"
            )

    def take(self, spend: Spend = lambda *_: True) -> list[Withdrawal]:
        """Those that the next rollup block brings to the chain; they wait no more.

        It takes only those for which it can `spend`. The others keep their places.
        """
        chosen: list[Withdrawal] = []
        self.askers = []
        queues = self._insisting, self._waiting
        turns = [deque(queue) for queue in queues]
        while any(turns) and len(chosen) < ROLLUP_WITHDRAWALS_MAX:
            side = len(chosen) % 2 if turns[len(chosen) % 2] else 1 - len(chosen) % 2
            queue, owner = queues[side], turns[side].popleft()
            if (found := _first_paid(queue[owner], spend)) is None:
                continue
            waiting, (account, withdrawal) = queue.pop(owner), found
            waiting.remove(found)
            self.urgent -= queue is self._insisting or self._pays(withdrawal)
            if waiting:
                queue[owner] = waiting  # behind all others
                turns[side].append(owner)
            self._count -= 1
            account.withdrawals -= 1
            self.units[withdrawal.token] -= withdrawal.units
            self.context.touched.add(account)
            chosen.append(withdrawal)
            self.askers.append(owner.address)
        return chosen

    def has_urgent(self, spend: Spend) -> bool:
        """Whether a rollup block could `spend` for any of the `urgent` ones."""
        waiting = chain.from_iterable(self._waiting.values())
        paying = (item for item in waiting if self._pays(item[1]))
        return _first_paid(chain(*self._insisting.values(), paying), spend) is not None

    def of_owner(self, owner: Account) -> list[tuple[Account, Withdrawal]]:
        """An owner's withdrawals, each with the account that it left."""
        return [*self._insisting.get(owner, ()), *self._waiting.get(owner, ())]

    def by_account(self) -> dict[Account, Counter[int]]:
        """How much waits, by account and token."""
        found: dict[Account, Counter[int]] = {}
        queues = chain(self._insisting.values(), self._waiting.values())
        for account, withdrawal in chain.from_iterable(queues):
            found.setdefault(account, Counter())[withdrawal.token] += withdrawal.units
        for (account, token), units in self._held.items():
            found.setdefault(account, Counter())[token] += units
        return found

    def count_urgent(self) -> None:
        """Count the `urgent` ones again, after a change of what makes one urgent."""
        waiting = chain.from_iterable(self._waiting.values())
        self.urgent = self._count - sum(not self._pays(withdrawal) for _, withdrawal in waiting)

    def _pays(self, withdrawal: Withdrawal) -> bool:
        """Whether a withdrawal offers its token's fee or, if there is none, is large enough."""
        token = self.context.tokens[withdrawal.token]
        if token.payout_fee_units is not None:
            return withdrawal.fee >= token.payout_fee_units
        later = self.context.later_tokens.get(withdrawal.token)
        dust = dust_units(token) if later is None else DUST_VOID_BONDS * later.size_units
        return withdrawal.units > dust

    def _put(self, queue: _Queue, request: ActionContext, action: Withdraw) -> None:
        account, token, units = request.account, action.token, action.units
        self.context.money.take(account, token, units)
        withdrawal = Withdrawal(action.recipient, token, units, action.fee)
        if self.hold is None or not self.hold(account, withdrawal, queue is self._insisting):
            self._enter(queue, account, withdrawal)
        self.context.supply[token] -= units
        account.withdrawals += 1
        fields = request.source, account.address, token, units, action.recipient
        self.context.engine.emit(Withdrawn(*fields))

    def _enter(self, queue: _Queue, account: Account, withdrawal: Withdrawal) -> None:
        queue.setdefault(account.owner, deque()).append((account, withdrawal))
        self.units[withdrawal.token] += withdrawal.units
        self._count += 1
        self.urgent += queue is self._insisting or self._pays(withdrawal)

    def record(self) -> WithdrawalsRecord:
        insisting, waiting = (
            [
                (owner.index, [(account.index, withdrawal) for account, withdrawal in items])
                for owner, items in queue.items()
            ]
            for queue in (self._insisting, self._waiting)
        )
        return WithdrawalsRecord(insisting, waiting)

    def restore(self, record: WithdrawalsRecord) -> None:
        accounts = self.context.accounts.by_index
        for queue, turns in (
            (self._insisting, record.insisting),
            (self._waiting, record.waiting),
        ):
            for _, items in turns:
                for account, withdrawal in items:
                    self._enter(queue, accounts[account], withdrawal)


def _first_paid(
    waiting: Iterable[tuple[Account, Withdrawal]], spend: Spend
) -> tuple[Account, Withdrawal] | None:
    paid = ((account, one) for account, one in waiting if spend(account, one.token, one.units))
    return next(paid, None)


def dust_units(token: Token) -> int:
    """Up to this many units, a withdrawal is not worth the gas of its claim."""
    worth = max(token.payout_fee_units or 0, DUST_VOID_BONDS * token.void_bond_units)
    return worth or max(1, int(10**token.decimals) // DUST_TOKEN_PARTS)
