"""A node as the relayer of private payments: it brings the proofs of owners who have no account.

    nursery.start_soon(relayer.run)
    carried = await relayer.carry(spend)

A wrong proof costs its relayer a bond, and nothing else does: so the node checks each one itself.
It keeps nothing on disk, and nothing about who has asked. If it loses a spend, the wallet sends it
again: notes are spent once.
"""

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Final

import trio

from outcry.exchange import Exchange
from outcry.exchange.types.genesis import PoolTerms
from outcry.features.funds.types.actions import BuyShares, RedeemShares
from outcry.features.funds.types.errors import UnknownFund
from outcry.features.loans.types.actions import Deal
from outcry.features.loans.types.errors import NoLoans
from outcry.features.notes.rules import Notes
from outcry.features.notes.rules.verifying import Case
from outcry.features.notes.service import faults
from outcry.features.notes.service.account import CarryingAccount, loads_of
from outcry.features.notes.service.proofs import Proofs
from outcry.features.notes.types.actions import Spend
from outcry.features.notes.types.errors import PoolClosed
from outcry.features.notes.types.responses import CarriedView, CarrierView
from outcry.node.own_account import UNDER_WAY_ITEMS_MAX, Sent
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.faults import RemoteFault

HEIGHTS_LEFT_MIN: Final = 20  # a spend that is valid for fewer is refused with E163
UNCHECKED_ITEMS_MAX: Final = 200  # spends that wait for the check of their proof; one more: E161
GATHER_MS: Final = 20  # spends that come within this time share envelopes


@dataclass(frozen=True)
class RelayerStatistics:
    """Private payments that this node relays for others.

    ready        1 while this node carries private payments
    sent         private payments that this node has sent, since start
    under_way    private payments that this node has taken, and that are not executed yet
    refused      private payments that this node has refused since start, by code
    """

    ready: bool
    sent: int
    under_way: int
    refused: dict[str, int]


@dataclass(eq=False, slots=True)
class _QueuedSpend:
    """A spend that was taken. Once it is `done`, it has its `position` in an envelope, or none."""

    spend: Spend | BuyShares
    done: trio.Event = field(default_factory=trio.Event)
    outcome: Sent | faults.CarrierBusy | None = None
    position: int = 0


def open_pool(exchange: Exchange) -> tuple[Notes, PoolTerms]:
    """The pool of a network, and its terms. Errors: `PoolClosed`."""
    notes = exchange.notes
    if notes is None or notes.terms is None:
        raise PoolClosed(f"this network has no open pool of private notes; {PoolClosed.advice}")
    return notes, notes.terms


class Relayer:
    """The service that relays others' proofs with `account`, for the `fees` in units by token.

    It relays nothing while `closed` says why the node takes no envelopes.
    """

    def __init__(
        self,
        account: CarryingAccount,
        exchange: Exchange,
        proofs: Proofs,
        fees: Mapping[int, int],
        closed: Callable[[], RemoteFault | None],
    ) -> None:
        self._account = account
        self._exchange = exchange
        self._proofs = proofs
        self._fees = fees
        self._closed = closed
        self._parcels: set[_QueuedSpend] = set()
        self._by_nullifier: dict[bytes, _QueuedSpend] = {}
        self._unsent: list[_QueuedSpend] = []
        self._wake = trio.Event()
        self._unchecked = 0
        self._looked = 0  # the height at which it was last seen what is over
        self._sent = 0
        self._refused: Counter[str] = Counter()

    @property
    def trouble(self) -> str:
        """What its operator has to mend before the node carries; empty if nothing."""
        if self._account.has_bond():
            return ""
        return f"its account 0x{self._account.address.hex()} has no free balance for a bond"

    def offer(self) -> CarrierView | None:
        """For how much the node carries; None if it does not at present."""
        try:
            _, terms = self._check_ready()
        except RemoteFault:
            return None
        fees = [self._fee(terms, token) for token in range(len(terms.fee_units))]
        return CarrierView("0x" + self._account.address.hex(), fees, HEIGHTS_LEFT_MIN)

    async def carry(self, spend: Spend | BuyShares) -> CarriedView:
        """Send a spend; one that is on its way already is not sent again.

        From: anybody.
        Checks: all that a block would, the fee, the time that is left, room; at last the proof.
        Effects: the spend leaves in an envelope of the node's account, also if nobody waits.
        Errors: those of `Notes.check`, of `features.notes.service.faults`, and of a node that is
        closed.
        """
        try:
            queued = self._under_way(spend) or await self._take(spend)
            await queued.done.wait()
            sent = queued.outcome
            if not isinstance(sent, Sent):
                raise sent or faults.CarrierBusy("it is stopping")
        except RemoteFault as fault:
            self._refused[fault.code] += 1
            raise
        last_valid = min(sent.last_valid, spend.last_valid)
        return CarriedView("0x" + sent.name.hex(), queued.position, last_valid)

    async def run(self) -> None:
        """Send what was taken, until cancelled."""
        while True:
            await self._wake.wait()
            await trio.sleep(GATHER_MS / 1_000)
            self._wake = trio.Event()
            spends, self._unsent = self._unsent, []
            try:
                await self._send(spends)
            except faults.CarrierBusy as fault:
                for queued in spends:
                    queued.outcome = fault
            finally:
                for queued in spends:
                    queued.done.set()

    def _check_ready(self) -> tuple[Notes, PoolTerms]:
        if (closed := self._closed()) is not None:
            raise closed
        pool = open_pool(self._exchange)
        if trouble := self.trouble:
            raise faults.NotCarrying(trouble)
        return pool

    def _fee(self, terms: PoolTerms, token: int) -> int:
        """The network's part and the node's together."""
        networks = terms.fee_units[token]
        return min(networks + self._fees.get(token, networks), AMOUNT_MAX)

    def _required_fee(self, terms: PoolTerms, spend: Spend) -> int:
        """The fee for one spend, with the network's surcharge."""
        if isinstance(spend, RedeemShares):
            return self._fee(terms, spend.fee_token)
        loans = self._exchange.loans
        if loans is None or not isinstance(spend, Deal):
            return self._fee(terms, spend.token)
        return self._fee(terms, loans.deals.fee_token(spend)) + loans.deals.surcharge(spend)

    def _under_way(self, spend: Spend | BuyShares) -> _QueuedSpend | None:
        """The same spend, if it was taken before. Errors: `SpendUnderWay`."""
        self._forget()
        for nullifier in spend.nullifiers:
            queued = self._by_nullifier.get(nullifier)
            if queued is not None and not self._is_over(queued):
                if queued.spend != spend:
                    raise faults.SpendUnderWay
                return queued
        return None

    async def _take(self, spend: Spend | BuyShares) -> _QueuedSpend:
        """Only a proof shows who may use a nullifier: none is held for a spend before that."""
        case = self._check(spend)
        self._unchecked += 1
        try:
            for check in case.checks:
                if not await self._proofs.is_right(check.key, check.proof, check.inputs):
                    raise faults.ProofRefused(self._account.address)
        finally:
            self._unchecked -= 1
        return self._under_way(spend) or self._hold(spend)

    def _check(self, spend: Spend | BuyShares) -> Case:
        notes, terms = self._check_ready()
        height = self._exchange.height
        if isinstance(spend, Deal) and self._exchange.loans is None:
            raise NoLoans
        if not notes.verifier.knows(spend):
            raise UnknownFund("this network has no funds; provide liquidity in public")
        case = notes.check(spend, self._account.address, height + 1)
        for part in spend.spends if isinstance(spend, BuyShares) else [spend]:
            if part.fee < (fee := self._required_fee(terms, part)):
                raise faults.CarrierFeeTooLow(part.fee, fee)
        if spend.last_valid < height + HEIGHTS_LEFT_MIN:
            raise faults.SpendEndsTooSoon(spend.last_valid, height + HEIGHTS_LEFT_MIN)
        is_full = len(self._parcels) + self._unchecked >= UNDER_WAY_ITEMS_MAX
        if is_full or self._unchecked >= UNCHECKED_ITEMS_MAX:
            raise faults.CarrierBusy("too many others wait")
        return case

    def _hold(self, spend: Spend | BuyShares) -> _QueuedSpend:
        queued = _QueuedSpend(spend)
        self._parcels.add(queued)
        self._by_nullifier |= dict.fromkeys(spend.nullifiers, queued)
        self._unsent.append(queued)
        self._wake.set()
        return queued

    async def _send(self, spends: list[_QueuedSpend]) -> None:
        """Submit queued spends, and record the outcome of each.

        Errors: `CarrierBusy`, in which case nothing was sent.
        """
        await self._account.authorize()
        loads = list(loads_of([queued.spend for queued in spends]))
        rest = iter(spends)
        for load, outcome in zip(loads, await self._account.send(loads), strict=True):
            for position in range(len(load)):
                queued = next(rest)
                queued.outcome, queued.position = outcome, position
                self._sent += isinstance(outcome, Sent)

    def _is_over(self, queued: _QueuedSpend) -> bool:
        if isinstance(queued.outcome, Sent):
            return self._account.is_over(queued.outcome)
        return queued.done.is_set()

    def _forget(self) -> None:
        """Let go of the spends that are over, once for each block."""
        if self._looked == self._exchange.height:
            return
        self._looked = self._exchange.height
        self._parcels = {queued for queued in self._parcels if not self._is_over(queued)}
        held = self._by_nullifier.items()
        self._by_nullifier = {name: queued for name, queued in held if queued in self._parcels}

    def statistics(self) -> RelayerStatistics:
        under_way = sum(not self._is_over(queued) for queued in self._parcels)
        is_ready = self.offer() is not None
        return RelayerStatistics(is_ready, self._sent, under_way, dict(self._refused))
