"""The pay of the validators that commit and prove blocks."""

from collections import Counter, deque
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.transfers import Transfers
from outcry.features.listings.rules import NO_SOURCE
from outcry.features.proven.rules.backlog import PendingBlock
from outcry.features.proven.types.terms import provers_address

PAID_CALLS_ITEMS_MAX: Final = 256  # the newest commits and proofs, which share each payment


class ProverRewards:
    """The newest `work` on final blocks: an operator, and the slots that it committed or proved.

    A payment does not clear it, or anybody could settle others' work with a gift of one unit.
    """

    def __init__(self, context: ExchangeContext) -> None:
        self._context = context
        self.work: deque[tuple[bytes, int]] = deque(maxlen=PAID_CALLS_ITEMS_MAX)

    def count(self, block: PendingBlock) -> None:
        """Note which validators have made a block final."""
        registry = self._context.registry
        assert registry is not None, "only a network with staking has this feature"
        for operator in self._context.the(Inbox).holders:
            if registration := registry.registration(operator):
                calls = block.senders.count(registration.node.evm)
                self.work += [(operator, len(block.draft.slots))] * calls

    def pay(self) -> None:
        """Share out the provers' account by slots, rounded down. Effects: `Transferred`."""
        context, slots = self._context, Counter[bytes]()
        if (provers := context.accounts.get(provers_address(context.network))) is None:
            return
        for operator, count in self.work:
            slots[operator] += count
        for token, free in enumerate([wallet.free for wallet in provers.wallets]):
            for operator, count in slots.items():
                units, payee = free * count // slots.total(), context.accounts.get(operator)
                if units and payee is not None:
                    context.the(Transfers).move(provers, payee, token, units, NO_SOURCE)
