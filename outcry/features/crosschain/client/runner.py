"""Carries one lock through, for the trader or the solver.

    journal.begin(terms)    # only the program that begins a swap, and before there is a lock
    swap = await SwapRunner(trader, terms, chain, journal).run()

Each step gathers evidence, asks `next_move`, and acts. A new runner continues at any point.
"""

import time
from contextlib import suppress
from typing import TYPE_CHECKING, Final

import trio
from msgspec.structs import replace

from outcry.client.faults import ClientFault, NodeMisbehaved, RefusedByNode
from outcry.exchange.types.pauses import ActionPaused
from outcry.features.crosschain.client.answers import SeenLock
from outcry.features.crosschain.client.backing import check_backing
from outcry.features.crosschain.client.chains.base import AssetAmount, OtherChain
from outcry.features.crosschain.client.faults import (
    LockUnbacked,
    PaymentNotSwept,
    SwapJournalInUse,
    SwapJournalUnwritable,
)
from outcry.features.crosschain.client.journal import SwapJournal, UnfinalSweep
from outcry.features.crosschain.client.sending import StepSender, authorized
from outcry.features.crosschain.client.swaps import (
    CrosschainAmount,
    CrosschainState,
    CrosschainSwap,
    OnSwapProgress,
    kinds_of,
)
from outcry.features.crosschain.client.viewer import CrosschainViewer
from outcry.features.crosschain.client.watch import LockWatch
from outcry.features.crosschain.lib.policy import (
    PATIENCE_MS,
    Paying,
    Payment,
    SwapEvidence,
    SwapMove,
    next_move,
)
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.messages import RefusalReason, RelayedRefusal, RelayedRequest
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client.trader import Trader

PAUSE_S_MIN: Final = 0.2  # between two steps; it grows to a tenth of the time without a change
PAUSE_S_MAX: Final = 60.0  # and a sixteenth of a turn at most
AWAITING_PAUSE_S_MAX: Final = 1.5  # while the owner expects the payment or its finality
ANSWER_S: Final = 2.0  # one step waits so long for the solver's answer
CHAIN_DEADLINE_S: Final = 20.0  # to read the payment; then it is unknown
STEP_DEADLINE_S: Final = 180.0  # then the step begins again, with new evidence
SWEEP_FINALITIES: Final = 2  # after so many times the usual finality, a sweep is checked

_UNPAID: Final = (Paying.UNSIGNED, Paying.DECLINED)
_UNSEEN: Final = (Payment.UNKNOWN, Payment.MISSING)


class SwapRunner:
    """The side of the `trader`'s wallet in the swap with these `terms`.

    Without a `chain` it still cancels, returns and takes. It pays only if the `journal`, by default
    the wallet's, has begun the swap. A trader's runner also sends the request, and keeps the
    solver's `refusal`.
    """

    def __init__(
        self,
        trader: "Trader",
        terms: LockTerms,
        chain: OtherChain | None,
        journal: SwapJournal | None = None,
        on_progress: OnSwapProgress | None = None,
    ) -> None:
        self._trader, self.terms, self._chain, self._on_progress = trader, terms, chain, on_progress
        self._journal = journal or SwapJournal.of(trader.wallet, trader.network)
        self._share = KeyShare(trader.network, trader.wallet.evm, terms)
        self._is_trader = trader.wallet.account == terms.trader
        self._watch, self._sender = LockWatch(trader, terms), StepSender(trader)
        self._entry = self._journal.read(terms)
        self._noted: dict[str, object] = {}  # fields of the entry, also if they were not stored
        self._payment = Payment.UNKNOWN
        self._fault: Fault | None = None
        self._is_emptied = self._is_done = False
        self.has_swept = False  # whether this runner has moved anything
        self.refusal: RefusalReason | None = None

    def back_out(self) -> None:
        """Undo the swap, or else sweep to the wallet itself. Programs of this journal follow."""
        self._note(backs_out=True)

    async def run(self) -> CrosschainSwap:
        """Step until nothing is left to do. Faults are reported as progress, and do not end it."""
        reported, before, changed_at = None, None, trio.current_time()
        while True:
            move = SwapMove.WAIT
            with trio.move_on_after(STEP_DEADLINE_S):
                try:
                    move = await self.step()
                except Fault as fault:
                    self._fault = fault
            swap = self.swap
            if reported is None or swap.state != reported[0]:
                changed_at = trio.current_time()
            news = swap.state, swap.fault and swap.fault.code, swap.seen and swap.seen.turn.number
            if news != reported and self._on_progress:
                self._on_progress(swap)
            if move is SwapMove.DONE:
                return swap
            if move in (SwapMove.WAIT, before):
                await self._pause(trio.current_time() - changed_at)
            reported, before = news, move

    async def step(self) -> SwapMove:
        """Make one move, and return it. Errors: any `Fault`; then step again."""
        self._fault = None
        self._read_entry()
        try:
            await self._watch.refresh()
        except ClientFault:
            if self._is_taking():
                await self._take()
            raise
        if (seen := self._watch.seen) is None:
            return await self._await_lock()
        if not self._share.is_of(seen.lock):
            raise NodeMisbehaved(self._trader.endpoints[0], "a lock without your key share")
        if seen.lock.status == "open":
            self._note(is_opened=True)
        move = SwapMove.TAKE if self._is_taking() else await self._decide(seen)
        return await self._act(move, seen.lock)

    async def check_sweep(self) -> None:
        """Repeat an ended swap's sweep if it is due and was undone; forget it once it is final.

        It needs no node. Errors: those of the chain.
        """
        chain, sweep, terms = self._chain, self._entry.unfinal, self.terms
        if chain is None or sweep is None or self._watch.now_ms < sweep.due_ms:
            return
        self._watch.seen, lock = sweep.seen, sweep.seen.lock
        units = await chain.sweep(self._share.joint_key(lock), terms.asset, sweep.to)
        left = await chain.balance(chain.address_of(lock.joint_point), terms.asset, final=True)
        self._is_emptied, self.has_swept = True, bool(units)
        if units or 2 * left >= int(terms.payment):
            self._note(swept=units or self._entry.swept, unfinal=self._unfinal(chain, sweep.to))
        else:
            self._note(unfinal=None)
            self._finish()

    @property
    def swap(self) -> CrosschainSwap:
        """The swap as the last step has left it."""
        return self.describe(self._watch.seen)

    def describe(self, seen: SeenLock | None) -> CrosschainSwap:
        """The swap if its lock is in this state."""
        terms, settings = self.terms, self._chain.settings if self._chain else None
        token, asset = kinds_of(terms, self._trader.known_tokens, settings)
        locked = CrosschainAmount.of(terms.units, token)
        payment = CrosschainAmount.of(int(terms.payment), asset)
        swept = CrosschainAmount.of(self._entry.swept, asset) if self._entry.swept else None
        status, is_owner = seen.lock.status if seen else "open", self._share.side == "owner"
        received = (swept if is_owner else locked) if status == "taken" else None
        refunded = None if status in ("open", "taken") else (locked if is_owner else swept)
        if self._entry.is_diverted:
            received, refunded = None, swept
        return CrosschainSwap(
            id=self._share.lock_id,
            terms=terms,
            state=self._state(seen.lock if seen else None),
            chain=settings.name if settings else terms.chain,
            gives=locked if is_owner else payment,
            gets=payment if is_owner else locked,
            seen=seen,
            received=received,
            refunded=refunded,
            fault=self._fault,
        )

    def _state(self, lock: SwapLock | None) -> CrosschainState:
        entry = self._entry
        if lock is None:
            ending: CrosschainState = "forgotten" if entry.is_opened else "expired"
            return ending if self._is_done else "requested"
        if lock.status == "open":
            if lock.decision == "confirmed":
                return "confirmed"
            if lock.decision == "cancelled" or entry.backs_out:
                return "cancelling"
            return "paid" if self._payment in (Payment.PENDING, Payment.FINAL) else "locked"
        if lock.key_holder == self._share.side and not (self._is_emptied or lock.is_closed):
            return "unswept"
        if lock.status != "taken" or entry.is_diverted:
            return "cancelled"
        return "completed" if self._share.side == "payer" or self._has_arrived(lock) else "unpaid"

    # ---- evidence -----------------------------------------------------------------------------

    async def _decide(self, seen: SeenLock) -> SwapMove:
        lock, side, entry = seen.lock, self._share.side, self._entry
        self._payment, paying = Payment.UNKNOWN, entry.paying
        is_payers_turn = seen.turn.side == "payer"
        is_relevant = not is_payers_turn or (side == "payer" and paying in _UNPAID)
        if self._chain and lock.status == "open" and is_relevant:
            with trio.move_on_after(min(CHAIN_DEADLINE_S, ANSWER_S + self.terms.turn_ms / 16_000)):
                try:
                    self._payment = await payment_of(lock, self._chain)
                except Fault as fault:
                    self._fault = fault
        if paying in _UNPAID and self._payment not in _UNSEEN:
            paying = Paying.UNKNOWN  # the journal may be an old copy, and a return loses the money
        age_ms = max(0, self._watch.now_ms - seen.time_ms)
        facts = self._payment, paying, age_ms, entry.backs_out
        move = next_move(lock, side, SwapEvidence(seen.clock_ms, seen.time_ms, *facts))
        if move is SwapMove.PAY and paying is Paying.UNSIGNED:
            try:
                check_backing(await self._trader.status(), self.terms.token)
            except LockUnbacked as fault:
                self._fault, move = fault, SwapMove.RETURN
        return move

    def _is_taking(self) -> bool:
        """Whether the share may be public, and a take can still count, however late in the turn."""
        seen = self._watch.seen
        if not (self._entry.is_taking and seen and seen.lock.status == "open"):
            return False
        clock_ms = seen.clock_ms + self._watch.now_ms - seen.time_ms
        return seen.turn.side == self._share.side and clock_ms < seen.turn.ends_ms

    def _has_arrived(self, lock: SwapLock) -> bool:
        """Whether the whole payment is known to have reached the joint address."""
        is_vouched = self._share.side == "owner" and lock.decision == "confirmed"
        return self._entry.has_arrived or is_vouched or lock.is_closed

    async def _pause(self, unchanged_s: float) -> None:
        pause_s = min(unchanged_s / 10, PAUSE_S_MAX, self.terms.turn_ms / 16_000)
        usual_s = PATIENCE_MS / 1_000 + 4 * (self._chain.settings.finality_s if self._chain else 0)
        if self._share.side == "owner" and unchanged_s < usual_s:
            pause_s = min(pause_s, AWAITING_PAUSE_S_MAX)
        began_at = trio.current_time()
        await self._watch.wait(max(pause_s, PAUSE_S_MIN))
        await trio.sleep_until(began_at + min(pause_s, 1))  # a node may announce false changes

    # ---- moves --------------------------------------------------------------------------------

    async def _await_lock(self) -> SwapMove:
        """Send the request. A depositor can give it up at once, an owner only when it expires."""
        entry, is_unwanted = self._entry, self._entry.backs_out or self.refusal is not None
        is_depositor = self._is_trader and self._share.side == "payer" and not entry.is_opened
        if self._watch.is_gone or (is_depositor and is_unwanted and entry.paying in _UNPAID):
            if entry.paying is Paying.UNSIGNED:
                self._decline()
            return self._finish()
        is_new = entry.paying is Paying.UNSIGNED and not entry.is_opened
        if self._is_trader and self._chain and is_new and not is_unwanted:
            trader, viewer = self._trader, CrosschainViewer(self._trader)
            token = trader.known_tokens[self.terms.token]
            proof = self._chain.prove_address(self._share.lock_id) if is_depositor else b""
            relayed = RelayedRequest(self._share.request(trader.genesis.domain(), token), proof)
            try:
                await viewer.relay(relayed)
            except ClientFault as fault:  # other nodes get it next
                self._fault = fault
            answer = await viewer.wait_for_answer(relayed, timeout_s=ANSWER_S)
            self.refusal = answer.reason if isinstance(answer, RelayedRefusal) else None
        return SwapMove.WAIT

    async def _act(self, move: SwapMove, lock: SwapLock) -> SwapMove:
        match move:
            case SwapMove.PAY if self._chain:
                await self._pay(lock, self._chain)
            case SwapMove.CONFIRM:
                await self._sender.send(self._share.step(lock, "confirm"))
            case SwapMove.CANCEL:
                await self._sender.send(self._share.step(lock, "cancel"))
            case SwapMove.RETURN:
                self._decline()
                await self._sender.send(self._share.step(lock, "return"))
            case SwapMove.TAKE:
                await self._take()
            case SwapMove.SWEEP if self._chain is None:
                return SwapMove.DONE
            case SwapMove.SWEEP if self._chain and not self._is_emptied:
                await self._sweep(lock, self._chain)
            case SwapMove.SWEEP | SwapMove.DONE:
                return self._finish()
            case _:
                return SwapMove.WAIT
        return move

    async def _pay(self, lock: SwapLock, chain: OtherChain) -> None:
        if not self._entry.signed:
            await authorized(self._trader)  # or it could not take
        terms, entry = self.terms, self._journal.read(self.terms)

        def keep(transaction: bytes) -> None:
            nonlocal entry
            signed = (*entry.signed, transaction)
            entry = self._journal.change(entry, paying=Paying.SIGNED, signed=signed)

        if entry.paying in (Paying.UNSIGNED, Paying.SIGNED):
            amount = AssetAmount(terms.asset, int(terms.payment), int(terms.gas))
            await chain.pay(chain.address_of(lock.joint_point), amount, entry.signed, keep)

    def _decline(self) -> None:
        """Make sure that no program has paid, or ever will. Errors: those of the journal."""
        entry = self._journal.read(self.terms)
        if entry.paying is not Paying.DECLINED:
            unsigned = replace(entry, paying=Paying.UNSIGNED)
            self._journal.change(unsigned, paying=Paying.DECLINED)
        self._read_entry()

    async def _sweep(self, lock: SwapLock, chain: OtherChain) -> None:
        """Empty the joint address, and close the lock unless the payment can still arrive.

        A balance of 0 may be a lagging endpoint's, so it always sweeps: that needs them to agree.
        """
        terms, joint = self.terms, chain.address_of(lock.joint_point)
        is_payer, payment = self._share.side == "payer", int(terms.payment)
        if is_payer and self._entry.paying is Paying.UNSIGNED:
            with suppress(SwapJournalUnwritable):
                self._decline()
        named = terms.address if self._is_trader and not is_payer else chain.address
        receiver = chain.address if self._entry.backs_out else named
        if (held := await chain.balance(joint, terms.asset)) >= payment:
            self._note(has_arrived=True, is_diverted=receiver != named)
        if units := await chain.sweep(self._share.joint_key(lock), terms.asset, receiver):
            entry = self._entry
            is_extra = entry.ended_s and not entry.has_failed  # the payment was reported before
            swept, self.has_swept = units + (0 if is_extra else entry.swept), True
            self._note(
                swept=swept,
                has_arrived=entry.has_arrived or swept >= payment,
                is_diverted=receiver != named,
                unfinal=self._unfinal(chain, receiver),
            )
        elif held and (terms.asset or 2 * held >= payment):  # less of the coin may be dust
            raise PaymentNotSwept(f"the payment still lies at {joint} on {chain.settings.name}")
        is_last = self._has_arrived(lock) or (is_payer and self._entry.paying is Paying.DECLINED)
        if is_last and not lock.is_closed and not self._watch.is_gone:
            if self._has_arrived(lock) and not self._entry.unfinal:  # an earlier program has swept
                self._note(unfinal=self._unfinal(chain, receiver))
            await self._close(lock)
        self._is_emptied = True

    def _unfinal(self, chain: OtherChain, to: str) -> UnfinalSweep:
        assert self._watch.seen, "a sweep follows a lock's end"
        wait_ms = round(SWEEP_FINALITIES * chain.settings.finality_s * 1_000)
        return UnfinalSweep(self._watch.seen, to, self._watch.now_ms + wait_ms)

    async def _close(self, lock: SwapLock) -> None:
        """Free the solver's bond. In a pause the lock stays pending, and a later run closes it."""
        try:
            await self._sender.send(self._share.step(lock, "close"))
        except RefusedByNode as refused:
            if refused.code != ActionPaused.code:
                raise

    async def _take(self) -> None:
        await self._sender.send(self._share.take(), lambda: self._note(is_taking=True))

    # ---- the journal --------------------------------------------------------------------------

    def _finish(self) -> SwapMove:
        """End the swap. Its entry stays to check its sweep, or to avoid a solver that failed."""
        self._is_done = True
        has_failed = self._is_trader and self.swap.state != "completed"
        if has_failed or self._entry.unfinal:
            self._note(has_failed=has_failed, ended_s=self._entry.ended_s or time.time())
        else:
            self._journal.remove(self.terms)
        return SwapMove.DONE

    def _read_entry(self) -> None:
        self._entry = replace(self._journal.read(self.terms), **self._noted)

    def _note(self, **fields: object) -> None:
        """Remember facts on which no payment depends, so a full disk stops no take or sweep."""
        self._noted |= fields
        stored = self._journal.read(self.terms)
        self._entry = replace(stored, **self._noted)
        if self._entry != stored:
            with suppress(SwapJournalInUse, SwapJournalUnwritable):
                self._journal.change(stored, **self._noted)


async def payment_of(lock: SwapLock, chain: OtherChain) -> Payment:
    """How much of the payment and its gas is at a lock's joint address. Errors: `ClientFault`."""
    terms, joint = lock.terms, chain.address_of(lock.joint_point)
    payment, gas = int(terms.payment), int(terms.gas)

    async def is_whole(units: int, *, final: bool) -> bool:
        if not (terms.asset and gas):
            return units >= payment + gas
        return units >= payment and await chain.balance(joint, "", final=final) >= gas

    units = await chain.balance(joint, terms.asset)
    if not await is_whole(units, final=False):
        return Payment.MISSING if 2 * units < payment else Payment.SHORT
    units = await chain.balance(joint, terms.asset, final=True)
    return Payment.FINAL if await is_whole(units, final=True) else Payment.PENDING
