"""Submits rollup blocks to the vault.

    anchor = Anchor(open_chain(evm, genesis, key), rollups, index, members)
    await anchor.run()

Validators take turns at sending what has enough signatures; when one does not, the next takes over.
The sender of a rollup block has the vault pay its withdrawals, too, and gets their fees.
A node that is no validator only watches what the vault has.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import structlog
import trio

from outcry import settlement
from outcry.evm.polling import IDLE_READ_S, IdleBackoff
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.members import Members
from outcry.node.config import EvmSection
from outcry.node.genesis.document import deployment_of
from outcry.node.reading import read
from outcry.node.settlement.disputes import Disputes
from outcry.node.settlement.payer import Payer, published_withdrawals
from outcry.node.settlement.pending import PendingRollup
from outcry.node.settlement.rollups import Rollups
from outcry.node.settlement.schedule import PayoutSchedule
from outcry.primitives.faults import RemoteFault
from outcry.settlement import publication
from outcry.settlement.faults import TransactionReverted
from outcry.storage import Index

log = structlog.get_logger(__name__)

POLL_MS = 1_000  # how often to look whether there is something to do
FOREIGN_POLL_S = 10  # where calls count, while the vault has a rollup block that this node has not


@dataclass(frozen=True)
class AnchorStatistics:
    """Rollup blocks on the EVM chain.

    committed    number of the newest rollup block on the chain
    sent         rollup blocks that this node sent, since start
    failures     calls of the chain that failed, since start
    forged       number of a rollup block on the chain that this node's blocks contradict, or 0
    unknown      number of a rollup block on the chain whose blocks this node does not get, or 0
    """

    committed: int
    sent: int
    failures: int
    forged: int
    unknown: int


class Anchor:
    """The vault as one node sees it, and sends to it if `may_send`.

    `tokens` are those of the exchange, by id: they and `payouts_file` are for its `Payer`.
    """

    def __init__(
        self,
        chain: settlement.Chain,
        rollups: Rollups,
        index: Index,
        members: Members,
        *,
        tokens: Mapping[int, Token],
        turn_ms: int,
        may_send: bool,
        payouts_file: Path | None = None,
    ) -> None:
        self._chain = chain
        self._rollups = rollups
        self._index = index
        self._members = members
        self._payer = Payer(
            chain, rollups, index, members, tokens=tokens, turn_ms=turn_ms, file=payouts_file
        )
        self._turn_ms = turn_ms
        self._may_send = may_send
        self._turns_from_s = 0.0
        self._deferred = 0  # the rollup block whose sender was given a second turn
        self._foreign_backoff = IdleBackoff(FOREIGN_POLL_S)
        self._backoff = IdleBackoff(IDLE_READ_S)
        self._seen: tuple[int, int] | None = None
        self._sent = self._failures = 0
        self.last_revert = 0, ""
        """The number of the last rollup block that the vault refused, and its reason."""
        self.committed_height = 0
        """The height of the newest rollup block on chain."""
        self.final_height = 0
        """That of the newest one at the confirmed depth that cannot be disputed: there it stays."""
        self.disputes = Disputes(chain, rollups, index, may_send=may_send)
        self.schedule = PayoutSchedule(chain, rollups, self.disputes)
        self.is_stopped = False
        """Whether the vault has stopped for ever: it takes no rollup block any more."""
        self.has_looked = trio.Event()
        """Set once the vault's rollup blocks have been compared with this node's."""

    @property
    def chain(self) -> settlement.Chain:
        """The node's connection to the chain, with its only sender."""
        return self._chain

    @property
    def committed(self) -> int:
        """The newest rollup block known to be on chain."""
        return self._rollups.settled

    @property
    def payable(self) -> int:
        """The newest rollup block by which the vault pays."""
        return self.disputes.payable

    @property
    def missing_height(self) -> int:
        """The height of the vault's last rollup block, if this node lacks it and has no reason to
        doubt it; otherwise 0."""
        disputes = self.disputes
        if disputes.foreign is None or disputes.forged or disputes.unknown > disputes.payable:
            return 0
        return self.committed_height

    async def run(self) -> None:
        """Bring rollup blocks to the chain in order, for ever. Errors: `OtherHistory`."""
        while True:
            was_stopped = self.is_stopped
            try:
                if self._is_look_due():
                    await self.step()
                else:
                    await self._payer.pay_due()
            except RemoteFault as fault:
                self._turns_from_s = trio.current_time()  # else all would send when it is back
                self._failures += 1
                if isinstance(fault, TransactionReverted):
                    self.last_revert = self.committed + 1, fault.reason
                log.warning("rollup_not_sent", code=fault.code, reason=fault.sentence)
            if self.is_stopped and not was_stopped:
                log.error(
                    "vault_stopped",
                    meaning="it takes no more rollup blocks, and pays what the last one says",
                    next="tell traders to take their money out: outcry exit",
                )
            with trio.move_on_after(POLL_MS / 1_000):
                await self._rollups.wait_completed()

    def _is_look_due(self) -> bool:
        """Whether the vault is to be asked: where calls count, the observer's tell of most news."""
        if not self._chain.is_thrifty:
            return True
        item, seen, now = self._rollups.next_one(), self._chain.rollups_seen, trio.current_time()
        is_watching = self.disputes.foreign is not None
        if (
            seen == self._seen
            and not (is_watching and self._foreign_backoff.is_due(now))
            and not self._backoff.is_due(now)
            and (item is None or not self._is_my_turn(item))
        ):
            return False
        self._seen = seen
        self._foreign_backoff.note_poll(now)
        self._backoff.note_poll(now)
        return True

    async def step(self) -> None:
        """Note what is on chain already, then send the next one if it is this node's turn.

        Errors: `OtherHistory`, those of `settlement.Chain`.
        """
        # Asked first: then the last one is the last. A single endpoint may be wrong.
        is_stopped = await self._chain.is_stopped() and await self._chain.is_undisputed("stopped()")
        last = await self._chain.last_rollup()
        deep = last.number
        if last.height != self.final_height:
            deep = (await self._chain.entries_view(0, 0)).rollup
        is_sound = await self.disputes.look(last, deep)
        if forged := self.disputes.forged:  # its height is the thieves' choice
            row = await read(self._index.rollup, forged - 1)
            self.committed_height = 0 if row is None else row.height
        else:
            self.committed_height = last.height
        self.has_looked.set()
        if last.number != self._rollups.settled:
            await self._settle(last.number)
        self.is_stopped = is_stopped
        item = self._rollups.next_one()
        if item is not None and is_sound and not is_stopped and self._is_my_turn(item):
            await self._send(item)
        await self._note_final(last, deep)
        if self._may_send and await self.disputes.has_window():
            self._payer.note_final(self.payable)
            await self._payer.pay_due()

    async def _note_final(self, last: settlement.VaultRollup, deep: int) -> None:
        """Note up to which height all stays on the chain."""
        number = min(deep, self.payable)
        if forged := self.disputes.forged:
            number = min(number, forged - 1)
            self.final_height = min(self.final_height, self.committed_height)
        if number == last.number:
            self.final_height = last.height
        elif (row := await read(self._index.rollup, number)) is not None:
            self.final_height = row.height

    def _distance(self, number: int) -> int:
        """How many validators come before this one in the turns for a rollup block."""
        assert self._members.place is not None
        return self._members.turns(number).index(self._members.place)

    def _is_my_turn(self, item: PendingRollup) -> bool:
        """Turns rotate with the number; they are counted from when the chain could take it."""
        if not self._may_send or self._members.place is None or item.complete_s is None:
            return False
        begin_s = max(item.complete_s, self._turns_from_s)
        turns = self._distance(item.row.number) + (item.row.number == self._deferred)
        wait_s = turns * self._turn_ms / 1_000
        return trio.current_time() >= begin_s + wait_s

    async def _send(self, item: PendingRollup) -> None:
        row = item.row
        is_taking_over = self._distance(row.number) > 0 and row.number != self._deferred
        parts = await trio.to_thread.run_sync(self._parts, row.number)
        if is_taking_over and await self._chain.published(parts[:-1]):
            self._deferred = row.number  # only once, because anybody can publish a part
            return
        receipt = await self._chain.post_rollup(
            item.statement,
            parts,
            item.signers,
            row.absent,
            row.signature,
        )
        self._sent += 1
        tx = "0x" + receipt.tx.hex()
        log.info("rollup_committed", number=row.number, tx=tx, gas=receipt.gas)
        await trio.to_thread.run_sync(self._index.post_rollup, row.number, receipt.tx)
        self.committed_height = row.height
        await self._settle(row.number)
        await self._payer.pay_committed(row.number, has_window=await self.disputes.has_window())

    async def _settle(self, number: int) -> None:
        await self._rollups.settle(number)
        self._turns_from_s = trio.current_time()

    def _parts(self, number: int) -> list[bytes]:
        """What a rollup block publishes: its withdrawals, and the balances that changed."""
        changes = self._index.rollup_changes(number)
        assert changes is not None  # kept until the chain has it
        return publication.parts(published_withdrawals(self._index, number), changes)

    def statistics(self) -> AnchorStatistics:
        return AnchorStatistics(
            self.committed, self._sent, self._failures, self.disputes.forged, self.disputes.unknown
        )


def open_chain(
    evm: EvmSection, genesis: NetworkGenesis, key: bytes | None, hint_file: Path | None = None
) -> settlement.Chain:
    """The chain that holds this network's money; `key` is None for a node that does not send, and
    does not matter if `evm` names a signer."""
    return settlement.Chain(
        evm.endpoints,
        deployment_of(genesis),
        key=key
        if key is None or not evm.signer
        else settlement.Web3Signer(evm.signer, evm.account),
        confirmations=evm.confirmations,
        is_thrifty=evm.fixed_poll_ms is None,
        is_sole_sender=True,
        hint_file=hint_file,
    )
