"""Writes a network's first epoch without running its nodes.

One process holds the keys of all validators. It signs their reports, blocks, votes and rollup
blocks, and executes and records each block once, with the code of a node.
"""

from collections.abc import Sequence
from contextlib import suppress

from outcry import settlement
from outcry.consensus import Block
from outcry.consensus.block import make_block
from outcry.consensus.certificate import QuorumCertificate, VoteSignature, sign_vote
from outcry.consensus.handover import make_handover
from outcry.consensus.replica.state import ReplicaState
from outcry.consensus.report import sign_link
from outcry.devnet.faults import AgedNetworkFailed
from outcry.exchange import Entry, EntryKind, Observation, claimed
from outcry.exchange.types.block import Rollup
from outcry.exchange.types.events import ActionRejected, Rejected
from outcry.exchange.types.network import FIRST_EPOCH, NetworkGenesis
from outcry.node.execution.executor import ExecutedBlock, Execution
from outcry.node.execution.state import State, write_state
from outcry.node.genesis.document import agreement
from outcry.node.keys import NodeKeys
from outcry.node.settlement.pending import rollup_statement
from outcry.node.settlement.signers import first_signers
from outcry.node.sync.snapshots.contents import Head, parts
from outcry.node.sync.snapshots.history import history_up_to
from outcry.primitives import bls, codec
from outcry.primitives.prices import Price, PriceReport
from outcry.settlement import publication
from outcry.settlement.faults import ChainBehind
from outcry.storage import ChainRecord, Index, RollupRow, SnapshotFolder

HISTORY_MS_MAX = 1_000_000  # the blocks lie within so much time before the epoch's end
IDLE_REPORT_BLOCKS = 10  # without news, validators report once in so many blocks
UNRECORDED_BLOCKS_MAX = 100  # share one transaction of the index
ENTRIES_ITEMS_MAX = 64  # of the vault's inbox; the largest devnet begins with fewer


class FirstEpoch:
    """The chain of a new network, which grows block by block until `end`.

    All validators report `prices`. Block time stops just before the end of the epoch.
    """

    def __init__(self, genesis: NetworkGenesis, keys: Sequence[NodeKeys], index: Index) -> None:
        """`keys` are those of the validators, by place."""
        self.genesis = genesis
        self.prices: list[Price] = []
        self._network, self._domain = genesis.network_id(), genesis.domain()
        self._signers = [item.signing() for item in keys]
        self._anchors = [bls.AnchorKey(item.anchor) for item in keys]
        self._index = index
        self._replica = ReplicaState(agreement(genesis), None, lambda _envelope: True)
        self._certificate = self._replica.start
        self._execution = Execution(State.first(genesis), self._domain)
        self.exchange = self._execution.exchange
        self._now_ms = max(genesis.time_ms, self._replica.epoch_ends_ms - HISTORY_MS_MAX)
        self._unrecorded: list[ChainRecord] = []
        self._unsettled: list[tuple[RollupRow, Rollup]] = []

    @property
    def left_ms(self) -> int:
        """The time that can still pass within the epoch."""
        return self._replica.epoch_ends_ms - 1 - self._now_ms

    def advance(self, ms: int) -> None:
        """Move the validators' clocks forward."""
        self._now_ms += min(ms, self.left_ms)

    def add_block(self, wires: Sequence[bytes] = (), observation: bytes = b"") -> None:
        """Add a block in which all validators report these envelopes, in this order.

        Errors: `AgedNetworkFailed` if the exchange refuses any part of them.
        """
        verdicts = [claimed(wire, self._domain) for wire in wires]
        links = self._links([item.id for item in verdicts], observation)
        commit = self._replica.replay(self._certified_block(links).wire)
        self._keep(self._execution.execute(commit, wires, verdicts))

    def add_idle_block(self) -> None:
        """Add a block without envelopes; most of these have no reports either."""
        if self.exchange.height % IDLE_REPORT_BLOCKS == 0:
            self.add_block()
            return
        commit = self._replica.replay(self._certified_block([]).wire)
        self._keep(self._execution.execute(commit, (), ()))

    async def settle(self, chain: settlement.Chain) -> None:
        """Send new rollup blocks to the vault, then report its deposits and last rollup block.

        Errors: those of `settlement.Chain`.
        """
        self._record()
        signers = first_signers(self.genesis)
        for row, rollup in self._unsettled:
            statement = rollup_statement(self.genesis, row, signers)
            signature = bls.aggregate([key.sign(statement.digest()) for key in self._anchors])
            published = publication.parts(rollup.withdrawals, rollup.changes)
            receipt = await chain.post_rollup(statement, published, signers, 0, signature)
            self._index.post_rollup(row.number, receipt.tx)
        self._unsettled.clear()
        self.add_block(observation=codec.encode(await self._observe(chain)))

    def end(self, folder: SnapshotFolder) -> None:
        """End the epoch, and write the snapshot with which nodes begin the next one."""
        replica = self._replica
        self._now_ms = replica.epoch_ends_ms
        self.add_block()
        self._record()
        following = self._certified_block([])
        replica.hand_over(make_handover(following, self._certificate), replica.tree.tip)
        head = Head(replica.epoch_start(), replica.tree.tip.cid, self.exchange.height)
        state = folder.directory / f"{head.height}.state"
        state.write_bytes(write_state(self._execution.state))
        value = parts(history_up_to(self._index, head.height), state)
        folder.write(head.height, head.encode(self._network), value)
        state.unlink()

    async def _observe(self, chain: settlement.Chain) -> Observation:
        view = None
        while view is None:
            with suppress(ChainBehind):  # each call reads a further part of the logs
                view = await chain.entries_view(self.exchange.inbox.next_index, ENTRIES_ITEMS_MAX)
        entries = [
            Entry(
                one.index, EntryKind(one.kind), one.account, one.token, one.units, one.accumulator
            )
            for one in view.entries
        ]
        seen = view.number, view.hash, view.count, view.accumulator
        return Observation(*seen, entries, view.rollup)

    def _links(self, names: list[bytes], observation: bytes) -> list[bytes]:
        """Sign the next link of each validator's report."""
        prices = codec.encode(PriceReport(self.prices)) if self.prices else b""
        links = []
        for place, tip in enumerate(self._replica.tree.tip.frontier):
            link = sign_link(
                self._signers[place],
                self._network,
                FIRST_EPOCH,
                place,
                tip.sequence + 1,
                tip.hash,
                names,
                self._now_ms,
                observation,
                answer=prices,
            )
            links.append(codec.encode(link))
        return links

    def _certified_block(self, links: list[bytes]) -> Block:
        """Sign the next block as its leader, and keep the votes of all validators for it."""
        parent = self._replica.tree.tip
        leader = self._replica.leader(parent.round + 1, parent)
        block = make_block(
            self._signers[leader],
            self._network,
            round_=parent.round + 1,
            height=parent.height + 1,
            author=leader,
            time_ms=self._now_ms if links else parent.time_ms,
            qc=self._certificate,
            tc=None,
            link_wires=links,
            checkpoint=None,
            end=parent.end,
        )
        subject = FIRST_EPOCH, block.round, block.cid
        votes = [
            VoteSignature(place, sign_vote(key, self._network, *subject, place).signature)
            for place, key in enumerate(self._signers)
        ]
        self._certificate = QuorumCertificate(*subject, votes)
        return block

    def _keep(self, done: ExecutedBlock) -> None:
        for event in done.result.events:
            if isinstance(event, Rejected | ActionRejected):
                raise AgedNetworkFailed(
                    f"the exchange refused a generated envelope with {event.code}; leave the rules "
                    "of XOM-USD as they are, or ask for fewer orders and positions"
                )
        if done.result.rollup is not None:
            self._unsettled.append((done.record.rollups[0], done.result.rollup))
        self._unrecorded.append(done.record)
        if len(self._unrecorded) == UNRECORDED_BLOCKS_MAX:
            self._record()

    def _record(self) -> None:
        if self._unrecorded:
            self._index.record_executed(self._unrecorded)
        self._unrecorded = []
