"""The steps of an operator: follow the chain, build, commit, prove, and claim payouts.

    with StateOperator(state, wallet, terms, settings, say) as operator:
        await operator.start()
        await operator.run(provers)

Each step finds its work by comparing the store with the chain. So a restart, a revert and a
reorganisation take the same path.
"""

import time
from collections import deque
from collections.abc import Awaitable, Callable
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Final, NamedTuple

import trio

from outcry.evm import needs
from outcry.evm.polling import IDLE_POLL_S, IDLE_READ_S, IdleBackoff
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.states.api import OperatorStatus
from outcry.features.states.lib.faults import BlockUnprovable, ProversStalled
from outcry.features.states.lib.provers import Provers
from outcry.features.states.operator import drafts
from outcry.features.states.operator.calls import OperatorCalls
from outcry.features.states.operator.desk import REBUILDING, OperatorDesk
from outcry.features.states.operator.faults import OperatorPaused
from outcry.features.states.operator.store import OperatorStore, OwnBlock
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.rules.netting import Netting
from outcry.features.states.rules.sequencer import Sequencer
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import PIECES_MAX
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.markets import OperatorTerms
from outcry.features.states.types.slots import StateOrder
from outcry.primitives.bn254.field import to_word
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.closing import Closing
from outcry.primitives.runtime.threads import in_thread
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement.faults import ChainFault, TransactionReverted

POLL_S: Final = 0.5
BACKLOG_SLOTS_MAX: Final = 12_000  # that are not final; more: E857, and the inbox waits
PROVER_SLOTS_MAX: Final = 3_000  # likewise for each prover, or blocks get too old to commit
WAITING_S_MAX: Final = 1_200  # of a block that is not final; longer: E857
UNREAD_S_MAX: Final = 300  # since the chain was read; longer: E857
AHEAD_S_MAX: Final = 300  # of this machine's clock against a public chain's; more: E857
PENDING_BLOCKS_MAX: Final = 4  # further commits wait, so that slow provers do not cost the bond
INTAKE_ITEMS_MAX: Final = 500  # entries, or registered orders, in one step


class OperatorSettings(NamedTuple):
    """A block is cut after `block_s`. The inbox is read `confirmations` chain blocks late."""

    folder: Path
    block_s: float
    confirmations: int = 0


class _Counts(NamedTuple):
    """How many inbox entries and registered orders the chain had at a height."""

    height: int
    entries: int
    orders: int


class StateOperator(Closing):
    """One operator of one state. `say` gets a line for all that happens to its blocks."""

    def __init__(
        self,
        state: StateContract,
        wallet: EvmKey,
        terms: OperatorTerms,
        settings: OperatorSettings,
        say: Callable[[str], None],
    ) -> None:
        self.terms, self._state, self._settings, self._say = terms, state, settings, say
        self._address, self._keys, folder = wallet.address, state.chain.plan.keys, settings.folder
        self.store = OperatorStore(folder / "operator.db", to_word(state.domain) + wallet.address)
        self.desk = OperatorDesk(self.store, self.now_s)
        self.history = StateHistory(state.domain)
        self._calls = OperatorCalls(state, wallet, folder)
        self.snapshot_file = folder / "snapshot"
        self._follower = StateFollower(
            state, folder / "logs", snapshot=self.snapshot_file, reads_all=True
        )
        self._ledger = StateLedger()  # after all built blocks
        self._head, self._read_s, self._final = self.history.head, time.monotonic(), 0
        self._obstacle, self._is_turn_ending, self._breaks = "", False, (0, False)
        self._counts, self._entered, self._registered = deque[_Counts](), 0, 0
        self._author, self._workers, self._proofs = 0, 0, dict[int, list[bytes]]()
        self._reads = IdleBackoff(0 if state.chain.chain_id in DEVELOPMENT_CHAINS else IDLE_READ_S)
        self._checks = IdleBackoff(IDLE_POLL_S)

    def close(self) -> None:
        """Close the store."""
        self.store.close()

    def now_s(self) -> int:
        """The later one of the chain's clock and this machine's, unless that is far ahead."""
        if self._is_ahead():
            return self._head.time_s + AHEAD_S_MAX
        return max(self._head.time_s, int(time.time()))

    def status(self) -> OperatorStatus:
        """How far it is, and why it takes no orders."""
        chain = self._state.chain
        return OperatorStatus(
            chain_id=chain.chain_id,
            contract=checksum_address(chain.states.address),
            state=self._state.number,
            operator=checksum_address(self._address),
            author=self._author,
            time_s=self.now_s(),
            paused=self.paused(),
            committed=len(self.history.blocks),
            final=self._final,
            unproved=[block.number for block in self.store.blocks("committed")],
            backlog=sum(block.slots for block in self._backlog()),
        )

    def paused(self) -> str:
        """Why it takes no orders; or empty."""
        is_late = any(self.now_s() - one.time_s > WAITING_S_MAX for one in self._backlog())
        reasons = {
            self._obstacle: bool(self._obstacle),
            REBUILDING: not self.desk.is_open,
            "its turn is ending": self._is_turn_ending,
            "it cannot read the chain": time.monotonic() - self._read_s > UNREAD_S_MAX,
            "its clock is ahead of the chain, or its endpoint lags": self._is_ahead(),
            "its blocks wait for proofs": is_late or self._is_full(),
        }
        return next((reason for reason, holds in reasons.items() if holds), "")

    async def start(self) -> None:
        """Check the endpoints, post the bond, and rebuild.

        Errors: `EndpointUnfit` if no endpoint can follow the state; `ChainFault`.
        """
        chain = self._state.chain
        wanted = needs.to_follow(
            checksum_address(chain.states.address), self._settings.confirmations
        )
        for fault in (await in_thread(chain.check_endpoints, wanted)).require_one():
            self._say(f"{fault.code}: {fault.sentence}")
        await in_thread(self._calls.post_bond)
        await self.follow()

    async def run(self, provers: Provers) -> None:
        """Take all steps until cancelled. What fails for the chain or the provers is repeated."""
        proving: dict[OwnBlock, trio.CancelScope] = {}

        async def prove(block: OwnBlock, scope: trio.CancelScope) -> None:
            with scope:
                await self._repeat(partial(self.prove, block, provers))
            self._proofs.pop(block.serial, None)

        async def assign() -> None:
            unproved = self.store.blocks("committed")
            for block in proving.keys() - unproved:
                proving.pop(block).cancel()
            for block in unproved:
                if block not in proving:
                    nursery.start_soon(prove, block, proving.setdefault(block, trio.CancelScope()))

        async def produce() -> None:
            if await self._is_read_due():
                await self.follow()
                self._reads.note_poll(trio.current_time())
            await self.revert()
            await self.build()
            self._workers = provers.statistics().workers
            if self._workers:
                await self.commit()

        async with trio.open_nursery() as nursery:
            for step in produce, assign, self.claim:
                nursery.start_soon(self._repeat, step)

    async def follow(self) -> None:
        """Read the chain, rebuild if the drafts no longer follow it, and take what it brings."""
        if (finished := self.store.finished()) is not None:
            self._follower.require_after(finished)
        history = await in_thread(self._follower.sync)
        breaks = history.reverts, history.is_closed  # a false block can have a later one's root
        if history is not self.history or breaks != self._breaks:
            self.history, self._breaks, self._final = history, breaks, self._follower.base.final
            self.desk.close()
        if history.head != self._head or not self.desk.is_open:
            await self._note_head()
        if not (self.desk.is_open and self._has_next()):
            await self._rebuild()
        self._read_s = time.monotonic()
        with self.desk.changing() as sequencer:
            self._take_accounts(sequencer)
            if not (self._obstacle or self._is_turn_ending or self._is_full()):
                self._take_inbox(sequencer)
        self._take_registered()
        await in_thread(self._follower.prune, self.store.finished() or 0)

    async def revert(self) -> None:
        """Revert the first pending block, if it is overdue and this operator cannot prove it."""
        own = {block.number for block in self.store.blocks("committed")}
        if self.history.pending and self._final + 1 not in own:
            await in_thread(self._calls.revert_overdue, self._final + 1, self.now_s())

    async def build(self) -> None:
        """Cut the block if it is due, and build the next one that is cut."""
        with self.desk.changing() as sequencer:
            netting = sequencer.netting
            is_old = netting.time_s - netting.block_time_s >= self._settings.block_s
            if is_old or self._is_turn_ending or len(netting.draft.slots) == netting.slots_max:
                netting.cut()
        if cut := [block for block in self.store.blocks("matched")[:-1] if block.hash is None]:
            await self._build(cut[0])

    async def commit(self) -> None:
        """Commit the next block, if it is built. If the contract calls it wrong, it is void."""
        if self._obstacle or len(self.history.pending) >= PENDING_BLOCKS_MAX:
            return
        if built := self.store.built(self.store.blocks("matched")[0]):
            try:
                await in_thread(self._calls.commit, built.block)
            except TransactionReverted as fault:
                if type(fault) is TransactionReverted and fault.reason:  # `follow` sees the others
                    self._void()
                raise

    async def prove(self, block: OwnBlock, provers: Provers) -> None:
        """Prove a committed block, and send the proofs."""

        def report(done: int, total: int) -> None:
            self._say(f"block {block.number}: {done} of {total} pieces are proved")

        if built := self.store.built(block):
            if block.serial not in self._proofs:
                proofs = await provers.prove(built.block.claims(), built.pieces, report)
                self._proofs[block.serial] = proofs
            await in_thread(
                self._calls.prove, block.number, built.block, self._proofs[block.serial]
            )

    async def claim(self) -> None:
        """Pay the payouts of its final blocks."""
        logged = self.history.blocks
        for block in self.store.blocks_from((self.store.note("claimed") or 0) + 1):
            if block.state == "final":
                await in_thread(self._calls.claim, block.number, logged[block.number - 1].payouts)
                self.store.set_note("claimed", block.number)

    async def _repeat(self, step: Callable[[], Awaitable[None]]) -> None:
        said = ""
        while True:
            try:
                await step()
                said = ""
            except (ChainFault, ProversStalled, BlockUnprovable, OperatorPaused) as fault:
                if said != fault.code:
                    self._say(f"{fault.code}, trying again: {fault.sentence}")
                said = fault.code
            await trio.sleep(POLL_S)

    async def _is_read_due(self) -> bool:
        """Whether to follow the chain now. An idle operator first checks cheaply for news."""
        now_s = trio.current_time()
        if self._has_work():
            self._reads.note_activity(now_s)
        if self._reads.is_due(now_s):
            self._checks.note_poll(now_s)
            return True
        if not self._checks.is_due(now_s):
            return False
        self._checks.note_poll(now_s)
        return await in_thread(self._has_news)

    def _has_work(self) -> bool:
        history = self.history
        is_read = self.desk.is_open and history.head == self._head  # not after a failed read
        has_intake = self._entered < len(history.inbox) or self._registered < len(history.orders)
        has_blocks = bool(history.pending or self._backlog())
        return not is_read or has_blocks or (has_intake and not self._obstacle)

    def _has_news(self) -> bool:
        before, height = self._head.number, self._state.chain.head().number
        return self._calls.has_turn_changed(before, height) or self._follower.has_new_logs(height)

    async def _note_head(self) -> None:
        """Note what a new head means for the own blocks, and whether more can be committed."""
        history, store = self.history, self.store
        changed = drafts.changed_states(history, store.blocks_from(self._final))
        store.set_states(changed)
        for block, state in reversed(changed.items()):
            self._say(f"block {block.number} is {'undone' if state == 'matched' else state}")
        self._final = history.final
        if (store.note("claimed") or 0) > history.final:
            store.set_note("claimed", history.final)
        if not self._has_next():
            self.desk.close()
        if history.is_closed:
            obstacle = "the state is closed"
        elif len(history.pending) > len(store.blocks("committed", "proved")):
            obstacle = "another operator's block is not final"
        else:
            obstacle = await in_thread(self._calls.obstacle)
        if obstacle != self._obstacle:
            self._say(f"the operator pauses: {obstacle}" if obstacle else "the operator goes on")
        self._obstacle = obstacle
        self._is_turn_ending = await in_thread(self._calls.is_turn_ending, history.head.number)
        self._head = history.head
        store.prune(history.head.time_s)

    def _has_next(self) -> bool:
        return drafts.are_next(self.history, self.store.blocks("matched"), self.now_s())

    async def _rebuild(self) -> None:
        """Open the desk after the chain's blocks, and after the drafts unless they are void."""
        self.desk.close()
        history, store = self.history, self.store
        stored = {block: store.draft(block) for block in store.blocks("matched") if block.slots}
        slots = [one for draft in stored.values() for one in draft.slots]
        resting = [taken.consent for taken in store.open_orders()]
        is_backed = drafts.are_backed(history, slots + resting)
        if history.is_closed or not is_backed or not self._has_next():
            self._void()
            stored, slots = {}, []
        number = len(history.blocks) + len(stored) + 1
        store.begin(number, drafts.last_root(history))  # or what building its parent gives
        self._ledger = await in_thread(history.committed_ledger)
        for block, draft in stored.items():
            if block.hash is None:
                await self._build(block)
            else:
                for one in draft.slots:
                    self._ledger.apply(one.slot, one.extra)
        self._entered, self._registered = history.consumed + len(drafts.entries_of(slots)), 0
        self._counts, self._author = deque([_Counts(0, 0, 0)]), 0
        time_s = max([self.now_s(), *(block.time_s for block in stored)])
        netting = Netting(number, PIECES_MAX * self._keys.large.size, time_s)
        self.desk.open(Sequencer(self.terms, self._state.domain, self._ledger, netting))

    async def _build(self, block: OwnBlock) -> None:
        build = partial(drafts.build_checked, self._ledger, self._state.domain, self._keys)
        try:
            self.store.save_built(block, await in_thread(build, self.store.draft(block)))
        except BlockUnprovable:
            self._void()
            raise

    def _void(self) -> None:
        self.desk.close()
        self.desk.end_orders("rebuilt")
        for block in self.store.blocks("matched"):
            if block.slots:
                self._say(f"block {block.number} is void, with all its trades and payments")
        self.store.void_drafts()

    def _take_accounts(self, sequencer: Sequencer) -> None:
        owners = self.history.owners
        own = (
            at for at in range(sequencer.accounts or 1, len(owners)) if owners[at] == self._address
        )
        self._author = sequencer.author = self._author or next(own, 0)
        sequencer.accounts = len(owners)

    def _take_inbox(self, sequencer: Sequencer) -> None:
        history, counts, height = self.history, self._counts, self._head.number
        if counts[-1].height < height:
            counts.append(_Counts(height, len(history.inbox), len(history.orders)))
        while len(counts) > 1 and counts[1].height <= height - self._settings.confirmations:
            counts.popleft()
        for entry in history.inbox[self._entered : counts[0].entries][:INTAKE_ITEMS_MAX]:
            sequencer.enter(*entry)
            self._entered += 1

    def _take_registered(self) -> None:
        """Take the confirmed orders, once the deposits that were pulled for them are in."""
        _, entries, orders = self._counts[0]
        if self._entered >= entries and self._registered < orders and not self.paused():
            first, self._registered = (
                self._registered,
                min(orders, self._registered + INTAKE_ITEMS_MAX),
            )
            with self.desk.changing() as sequencer:
                for order in islice(self.history.orders.values(), first, self._registered):
                    self._submit_registered(sequencer, order)

    def _submit_registered(self, sequencer: Sequencer, order: StateOrder) -> None:
        taken = TakenOrder.registered(order, self._state.domain)
        if order.until >= self.now_s() and sequencer.account(order.account).is_fresh(taken.rank):
            try:
                sequencer.submit(taken)
            except RemoteFault as fault:
                self._say(f"{fault.code} for order {order.number} of account {order.account}")

    def _backlog(self) -> list[OwnBlock]:
        return [one for one in self.store.blocks("matched", "committed", "proved") if one.slots]

    def _is_ahead(self) -> bool:
        is_public = self._state.chain.chain_id not in DEVELOPMENT_CHAINS  # others mine on demand
        return is_public and time.time() > self._head.time_s + AHEAD_S_MAX

    def _is_full(self) -> bool:
        limit = min(BACKLOG_SLOTS_MAX, PROVER_SLOTS_MAX * max(1, self._workers))
        return sum(block.slots for block in self._backlog()) > limit
