"""Carries a transfer out, once: merges notes, proves, finds a relayer, and waits for the log.

What a relayer answers only says what to try next. A transfer is done if the proven log shows it,
and is planned anew only if the log shows that its notes went to something else.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from typing import Final, Generic

import msgspec
import trio

from outcry.client.faults import ClientFault, NodeUnreachable, RefusedByNode
from outcry.client.transport.polling import poll
from outcry.features.funds.types.actions import BuyShares
from outcry.features.notes.client.faults import Unsettled
from outcry.features.notes.client.holdings import Holdings
from outcry.features.notes.client.keys import Prover
from outcry.features.notes.client.pending import Begun, T
from outcry.features.notes.client.progress import CARRYING, MERGING, Stages
from outcry.features.notes.client.relayers import Relayer
from outcry.features.notes.lib.drafts import Draft, RelayBinding, draft
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.planning import Intent, Payment, Plan, Step, Transfer, plan
from outcry.features.notes.lib.records import Kind, Movement
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.types.actions import Spend
from outcry.features.notes.types.errors import NoteSpent
from outcry.primitives.bn254.field import to_word
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.notes.entries import Dealing, PoolEntry, Spending
from outcry.privacy.statements import TRANSACTION

RELAYERS_ITEMS_MAX: Final = 3  # that are tried for one step; then the call ends with an error
SHOWN_DEADLINE_S: Final = 30.0  # from "executed" until the log shows it; then the next is tried
RECENT_S: Final = 5.0  # an older log is brought up to date before a step

_SPENT_OR_UNDER_WAY: Final = frozenset({NoteSpent.code, "E164"})

Attempt = Callable[[Relayer], Awaitable[Spend | BuyShares | None]]
"""Proves an action for a relayer; None if a note is spent, or the notes cannot pay its fee."""


@dataclass(frozen=True)
class Sent:
    """A payment or withdrawal that the validators have signed.

    `fees` are the units that this call paid for proofs, merges included. `begun_ms` is None unless
    an earlier call or another program had begun the same: this one made no second.
    """

    movement: Movement
    fees: int
    begun_ms: int | None


@dataclass(frozen=True)
class TransferRequest:
    """A requested transfer, before its fee is known.

    carriers  those that may bring it, the cheapest first
    transfer  says how much, given the fee of a proof; may raise to stop everything
    """

    relayers: Callable[[], Awaitable[list[Relayer]]]
    transfer: Callable[[int], Awaitable[Transfer]]


class StepRunner(Generic[T]):
    """The runner of one call's steps, which its caller plans; `fees` is what it paid for them."""

    def __init__(
        self,
        network: bytes,
        key: SpendingKey,
        holdings: Holdings,
        prover: Prover,
        progress: Stages,
        begun: Begun[T],
    ) -> None:
        self._network = network
        self.key = key
        self._holdings = holdings
        self._prover = prover
        self._progress = progress
        self._begun = begun
        self._leaves: set[bytes] = set()  # the first one of each attempt of this call
        self.fees = self._merges = 0

    async def take(self, planned: Plan, relayers: list[Relayer]) -> Movement:
        """What has spent a leaf of a plan's next step, be it this call or anything else.

        Errors: the first relayer's refusal if all have refused, else `Unsettled`.
        """
        if planned.proofs > 1:
            self._progress(MERGING, self._merges, self._merges + planned.proofs - 1)
            self._merges += 1
        moved = await self.carry(planned.step.leaves, relayers, partial(self._spend, planned.step))
        self.fees += moved.fee if self._is_ours(moved) else 0
        return moved

    def _is_ours(self, moved: Movement) -> bool:
        entry = self._holdings.pool.entry(moved.entry)
        return isinstance(entry, Spending) and entry.leaves[0] in self._leaves

    async def binding(self, relayer: Relayer) -> RelayBinding:
        """What a new proof for this relayer is bound to. Only the vault's inbox gets no end."""
        if (last_valid := await relayer.last_valid()) < AMOUNT_MAX:
            last_valid = await self._holdings.pool.believed_height(last_valid)
        return RelayBinding(self._network, relayer.account, last_valid)

    async def prove(self, made: Draft) -> bytes:
        """Prove a draft, and remember it as an attempt of this call."""
        self._leaves.add(to_word(made.claim.note_0))
        return await self._prover.prove(TRANSACTION, made.claim, made.secrets)

    async def carry(self, places: list[int], relayers: list[Relayer], prove: Attempt) -> Movement:
        """Try relayers until the log shows a leaf at one of the `places` as spent; see `take`."""
        await self._prover.ready()
        faults: list[ClientFault] = []
        for relayer in relayers[:RELAYERS_ITEMS_MAX]:
            try:
                if (action := await prove(relayer)) is None:
                    break
                return await self._submit(places, action, relayer)
            except ClientFault as fault:
                faults.append(fault)
        if moved := await self._shown(places):
            return moved
        if faults and all(isinstance(fault, RefusedByNode | NodeUnreachable) for fault in faults):
            raise faults[0]
        raise self._unsettled()

    async def _spend(self, step: Step, relayer: Relayer) -> Spend | None:
        """A new attempt; None if a note is spent, or the notes cannot pay a dearer relayer."""
        async with self._holdings.newest(RECENT_S) as wallet:
            if _spender(wallet, step.leaves) or relayer.fee > max(
                step.fee, _fee_room(wallet, step)
            ):
                return None
            binding = await self.binding(relayer)
            paying = msgspec.structs.replace(step, fee=relayer.fee)
            made = await trio.to_thread.run_sync(draft, wallet, self.key, paying, binding)
        return made.spend(await self.prove(made))

    async def _submit(
        self, places: list[int], spend: Spend | BuyShares, relayer: Relayer
    ) -> Movement:
        """Submit an attempt through a relayer.

        Errors: `Unsettled`; those of `Relayer.carry`.
        """
        self._progress(CARRYING, 0, 0)
        try:
            await relayer.carry(spend)
        except RefusedByNode as fault:
            if fault.code not in _SPENT_OR_UNDER_WAY:
                raise
        if moved := await poll(partial(self._shown, places), SHOWN_DEADLINE_S):
            return moved
        self._holdings.pool.change_node()
        raise self._unsettled()

    async def _shown(self, places: list[int]) -> Movement | None:
        """What has spent one of these leaves. A failing node is no answer: it may be executed."""
        try:
            async with self._holdings.newest() as wallet:
                return _spender(wallet, places)
        except ClientFault:
            return None

    def _unsettled(self) -> Unsettled:
        message = "the proof was sent, and the pool's log does not show it yet"
        if self._begun.is_written:
            return Unsettled(message)
        return Unsettled(
            f"{message}; it could not be noted beside the wallet, so wait ten minutes and look "
            "before you repeat it: outcry private history"
        )


class Sending(StepRunner[Step]):
    """One call that sends a transfer."""

    async def send(self, request: TransferRequest) -> Sent:
        """Send a private transfer once, even if an earlier call began it.

        Errors: `Unsettled`; `NotEnough`; those of `request`, of a relayer and of the log.
        """
        async with self._holdings.newest() as wallet:
            moved = self._begun.step and _spender(wallet, self._begun.step.leaves)
        if moved and (sent := self._settle(moved)):
            return sent
        relayers = await request.relayers()
        left = self._begun.step
        transfer = (left and left.transfer) or await request.transfer(relayers[0].fee)
        while True:
            planned = await self._plan(transfer, relayers[0].fee)
            if sent := self._settle(await self.take(planned, relayers)):
                return sent

    def _settle(self, moved: Movement) -> Sent | None:
        """Note what has spent the notes of a step: the transfer, or something before it."""
        step, since_ms = self._begun.step, self._begun.since_ms
        # Reading can raise `CacheDamaged`. Without its step, a repeated call would pay again.
        entry, is_ours = self._holdings.pool.entry(moved.entry), self._is_ours(moved)
        if step is None or not _fulfils(moved, entry, step):
            self._begun.end()
            return None
        self._begun.settle()
        return Sent(moved, self.fees, None if is_ours else since_ms or moved.time_ms)

    async def _plan(self, transfer: Transfer, fee: int) -> Plan:
        """For the step that was begun, or else a new one, whose last step is written down."""
        async with self._holdings.newest(RECENT_S) as wallet:
            if (step := self._begun.step) is not None:
                if _spender(wallet, step.leaves) or _fee_room(wallet, step) >= fee:
                    return Plan(step, 1, fee)
                # Fees have risen beyond its notes. Others may be taken only once these are gone.
                return Plan(Step(step.token, step.places, fee), 1, fee)
            planned = plan(wallet.notes(), transfer, fee)
        if planned.proofs == 1:
            self._begun.begin(planned.step)
        return planned


def _spender(wallet: Wallet, places: list[int]) -> Movement | None:
    return next(filter(None, map(wallet.spender, places)), None)


def _fee_room(wallet: Wallet, step: Step) -> int:
    """The highest fee that the notes of a step can pay."""
    held = sum(wallet.note(place).units for place in step.places)
    return held - (step.transfer.units if step.transfer else 0) if step.pays_fee else AMOUNT_MAX


def _fulfils(moved: Movement, entry: PoolEntry, step: Step) -> bool:
    """Whether a movement is the transfer of a step."""
    transfer = step.transfer
    if transfer is None or moved.units != transfer.units:
        return False
    if isinstance(transfer, Intent):
        return isinstance(entry, Dealing) and entry.deed == transfer.deed
    if isinstance(transfer, Payment):
        return (moved.kind, moved.payee, moved.memo) == (Kind.PAID, transfer.payee, transfer.memo)
    return (moved.kind, moved.account) == (Kind.WITHDRAWN, transfer.recipient)
