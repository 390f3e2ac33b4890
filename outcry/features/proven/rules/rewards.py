"""The pay of the validators that commit and prove blocks.

The state's fees reach the provers' account in the signed ledger, into which anybody can pay. A
call's sender is paid only if no quorum names a validator: near a change of turns, after all turns,
in the turn of a validator without a bond, or if validators disagree about the times. Only then can
a copied call earn anything.
"""

from collections import Counter, deque
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.types.events import NO_SOURCE
from outcry.features.proven.rules.backlog import PendingBlock
from outcry.features.proven.types.reports import ProvenCall
from outcry.features.proven.types.terms import provers_address

PAID_CALLS_ITEMS_MAX: Final = 256  # the newest commits and proofs, which share each payment


class ProverRewards:
    """The newest `work` on final blocks: a payee, and the slots that it committed or proved.

    A payment does not clear it, or anybody could settle others' work with a gift of one unit.
    `payees` has, by serial and call, the address in whose turn a quorum saw the call arrive.
    """

    def __init__(self, context: ExchangeContext) -> None:
        self._context, self._address = context, provers_address(context.network)
        self.work: deque[tuple[bytes, int]] = deque(maxlen=PAID_CALLS_ITEMS_MAX)
        self.payees: dict[tuple[int, ProvenCall], bytes] = {}
        context.the(Rollups).mark_ownerless(self._address)

    def open_account(self) -> None:
        """Open the provers' account, so that others can pay it."""
        self._open(self._address)

    def count(self, block: PendingBlock) -> None:
        """Note which validators have made a block final.

        Nobody proves the address that it registers. So if several name one, that is the payee.
        """
        registry = self._context.registry
        assert registry is not None, "only a network with staking has this feature"
        found = {one: registry.registration(one) for one in self._context.the(Inbox).holders}
        for sender in self._earners(block):
            if operators := [one for one, own in found.items() if own and own.node.evm == sender]:
                payee = operators[0] if len(operators) == 1 else sender
                self.work.append((payee, len(block.draft.slots)))

    def pay(self) -> None:
        """Share out the provers' account by slots, rounded down. Effects: `Transferred`."""
        context, slots = self._context, Counter[bytes]()
        if (provers := context.accounts.get(self._address)) is None:
            return
        for address, count in self.work:
            slots[address] += count
        for token, free in enumerate([wallet.free for wallet in provers.wallets]):
            for address, count in slots.items():
                if (units := free * count // slots.total()) and (payee := self._open(address)):
                    context.the(Transfers).move(provers, payee, token, units, NO_SOURCE)

    def _earners(self, block: PendingBlock) -> list[bytes]:
        """The address that has earned each call: the one whose turn it was, or else its sender.

        The first turn at a proof is the committer's, so it must not go to one that has copied.
        """
        committer, prover = block.senders
        for_commit = self.payees.get((block.serial, "commit"), committer)
        for_proof = self.payees.get((block.serial, "prove"), prover)
        return [for_commit, for_commit if for_proof == committer else for_proof]

    def _open(self, address: bytes) -> Account | None:
        """An address's account; None if there is no room for it."""
        if not self._context.accounts.can_open(address):
            return None
        self._context.touched.add(account := self._context.accounts.open(address))
        return account
