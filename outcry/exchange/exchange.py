"""The exchange as one state machine: blocks in, events and a state root out.

The root. After every block

    history = H("outcry/history/1", network, previous history, block)
    root    = H("outcry/state/1", network, account tree root, history, counters)

where `block` encodes the block's height, time, transaction ids, observations and events. The
account tree proves one account's balances, keys and nonces by a short path. Order books have no
tree of their own: an order enters, shrinks and leaves only by a `Placed`, `Filled`, `Resized` or
`Closed` event, and each says by how much. The history binds all events since genesis in order, so
two exchanges with the same root hold the same books, order by order and in the same queues. The
same holds for what was reported of the inbox and not consumed yet: the history binds the reports.
And for what waits until an auction is held, and for what ends by itself: the ids of transactions
bind all that was asked for. An order that waits for a price comes by `Armed` and goes by
`Triggered` or `Disarmed`; what moves its trigger, or makes it smaller, are trades and the events
above. A parent order comes by `ParentStarted` and goes by `ParentEnded`; its children are orders.
How far from the last trades a market may trade, and when it reopens, follows from trades and the
times of blocks.

The counters hold the root of the balances that the last rollup block has published, what fees were
collected, and to whom they went. Volumes, tiers and referrals follow from the events.

Where there are stakes, an account's leaf holds its own, and the counters hold the epoch. A block
that begins an epoch is encoded together with its `EpochInput`. Registrations, ballots and
delegations follow from their events and these inputs. Which files are leased follows from `Leased`
and `LeaseEnded`.

An owner's name is in the leaf of its main account. Which names rest follows from
`Named`, and which rooms there are from `RoomSet` and `RoomClosed`.

Where there is an oracle, a block is encoded with its price reports. Marks follow from these, and
margins and positions from their events. An open pool of private notes is in the counters, and so
are its lenders. What is paused follows from `Paused`, `Resumed` and the votes. Later tokens and
their proposals follow from their events and the votes. The marketplace follows from the ids of
transactions and its events. The locks of cross-chain swaps have a tree in the counters.
"""

from collections.abc import Iterable, Sequence

from outcry.exchange.acceptance import LIFETIME_HEIGHTS_MAX as LIFETIME_HEIGHTS_MAX
from outcry.exchange.acceptance import Acceptance
from outcry.exchange.context import ExchangeContext
from outcry.exchange.core_state import AccountsRecord, TimeRecord, restore_accounts
from outcry.exchange.dispatch import Dispatcher
from outcry.exchange.due import NEVER
from outcry.exchange.envelope import Admitted, SealedEnvelope
from outcry.exchange.hooks import Hooks
from outcry.exchange.money.conservation import Conservation
from outcry.exchange.money.deposits import Deposits
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.pauses import Pauses
from outcry.exchange.protocol import FEATURES
from outcry.exchange.queries import Queries
from outcry.exchange.types.block import BlockInput, BlockResult, Entry, EntryKind, Observation
from outcry.exchange.types.events import Event
from outcry.exchange.types.faults import BlockOutOfOrder, EntryMismatch, EpochInvalid, NoStaking
from outcry.exchange.types.genesis import ExchangeGenesis, check_genesis
from outcry.exchange.types.network import ValidatorGenesis
from outcry.exchange.types.pauses import EPOCHS, FILLS
from outcry.exchange.work.carry_over import CarryOver
from outcry.exchange.work.pacing import Pace
from outcry.exchange.work.scheduler import Scheduler, check_under_way
from outcry.primitives import codec, later_fields
from outcry.primitives.hashing import digest
from outcry.primitives.merkle import MerkleTree
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.runtime.buffers import NewBuffer

_STATE = "outcry/state/1"
_HISTORY = "outcry/history/1"


class Exchange(Queries):
    """All accounts and markets of one network, after the block at `height`.

    `root` is the state root (see the module), `time_ms` the time of that block. Genesis has
    height 0 and a root of its own. `validators` and `vault` are those of the network's genesis;
    where the exchange's genesis has staking, the former are the first registrations, and the latter
    names the rollup blocks that they answer for. `contracts` are the addresses of the genesis'
    tokens. `accounts` are those of a snapshot, among which the features find their own.

    Errors: `InvalidGenesis`.
    """

    def __init__(
        self,
        genesis: ExchangeGenesis,
        network: bytes,
        validators: Sequence[ValidatorGenesis] = (),
        vault: bytes = bytes(20),
        new_buffer: NewBuffer = bytearray,
        contracts: Sequence[bytes] = (),
        accounts: AccountsRecord | None = None,
    ) -> None:
        check_genesis(genesis)
        self.genesis = genesis
        self.network = network
        self.context = context = ExchangeContext(
            genesis, network, validators, vault, new_buffer, contracts
        )
        self.accounts, self.engine = context.accounts, context.engine
        context.touched.add(context.accounts.fees)
        self._tree = MerkleTree()
        self._money = Conservation(context)
        self._history = digest(_HISTORY, network, later_fields.encode(genesis))
        if accounts is not None:
            restore_accounts(context.accounts, accounts)
        self.features = tuple(context.add(kind) for kind in FEATURES if kind.is_in(genesis))
        self.pauses = context.the(Pauses)
        self._hooks = Hooks(self.features, self.pauses)
        self._dispatcher = Dispatcher(context)
        context.act = self._dispatcher.resume
        self._carry_over = context.the(CarryOver)
        self.scheduler = Scheduler(context, self._dispatcher)
        self._acceptance = Acceptance(context, self.scheduler)
        self.commitments = context.the(Commitments)
        self.withdrawals = context.the(WithdrawalQueue)
        self.inbox, self.fees, self.rollups = (
            context.the(Inbox),
            context.the(Fees),
            context.the(Rollups),
        )
        self._rollup_schedule = context.the(LightRollups)
        self.triggers = context.the(Triggers)
        self.root = b"" if accounts is not None else self._seal()  # see `begin_again`

    # ---- blocks -------------------------------------------------------------------------------

    def apply(self, block: BlockInput) -> BlockResult:
        """Execute the next block: the beginning of an epoch if it is one, what is due by itself,
        the inbox, transactions in sequence behind those that came through the inbox, auctions and
        all that follows from the transactions, and the rollup cut. The features are asked in the
        order that `exchange.protocol` gives.

        Whatever is wrong with a transaction becomes an event.
        Errors: `BlockOutOfOrder` and `EpochInvalid`, before anything changed. After `StateCorrupt`
        or any other exception this object must not be used: see `exchange.recovery`.
        """
        self._begin(block)
        context, hooks, scheduler = self.context, self._hooks, self.scheduler
        if (beacon := self._carry_over.beacon) is not None:
            for use in hooks.on_beacon:
                use(beacon)
            self._carry_over.beacon = None
        self._observe(block.observations)
        self._hear(block)
        for begin in hooks.begin_block:
            begin()
        requests = self._take_entries()
        for hook in hooks.on_transactions:
            hook(block.transactions)
        scheduler.begin_block(block)
        batch = self._acceptance.accept_all(block.transactions)
        for resume in hooks.resume:
            resume()
        for entry in requests:
            self._dispatcher.serve(entry)
        if not context.cancels_first:
            scheduler.forget_revoked()  # nobody was judged yet who could use them
        scheduler.execute(batch)
        scheduler.forget_revoked()
        for end in hooks.end_block:
            end()
        if self.triggers in self.pauses.features:
            self.triggers.follow()  # orders that wait still learn what has traded or ended
        balances = self._money.check(hooks.count_held)
        self.rollups.note()
        is_forced = block.epoch is not None or self.rollups.forced_height == block.height
        rollup = self._rollup_schedule.cut_if_due(begins_epoch=is_forced)
        leaves = context.accounts.leaves(context.touched)
        events = context.engine.drain()
        for after_block in hooks.after_block:
            after_block(events)
        self._tree.update(leaves)
        link = self._history, codec.encode(self._history_fields(block, events))
        self._history = digest(_HISTORY, self.network, *link)
        self.root = digest(_STATE, self.network, *self.root_parts)
        names = tuple(item.accumulator for item in requests if item.kind is EntryKind.ACT)
        waiting, resumed, carried = scheduler.end_block()
        askers = () if rollup is None else tuple(self.rollups.askers)
        details = waiting, resumed, balances, names, askers, carried
        return BlockResult(block.height, events, self.root, rollup, *details, *link)

    def hear_beacon(self, beacon: bytes) -> None:
        """Take an epoch's randomness, between two blocks.

        The next block uses it, so that a failure can be recovered from.
        """
        self._carry_over.beacon = beacon

    def due_ms(self) -> int:
        """The block time up to which it needs no empty block."""
        return min([due_ms() for due_ms in self._hooks.due_ms], default=NEVER)

    def _begin(self, block: BlockInput) -> None:
        """Let the time of a block and its epoch begin.

        Errors: `BlockOutOfOrder`, `EpochInvalid`; then nothing changed.
        """
        context, epoch, registry = self.context, block.epoch, self.context.registry
        if block.height != context.height + 1 or block.time_ms < context.time_ms:
            raise BlockOutOfOrder(
                f"block {block.height} at {block.time_ms} ms cannot follow block {context.height} "
                f"at {context.time_ms} ms; start the node again, which fetches missing blocks"
            )
        if epoch is not None:
            if registry is None:
                raise EpochInvalid(
                    "an epoch started in a network without staking, whose set never changes"
                )
            registry.check(epoch)
        context.before_ms, context.height, context.time_ms = (
            context.time_ms,
            block.height,
            block.time_ms,
        )
        context.verdicts, context.history = block.proofs, self._history
        context.clocks = block.clocks
        if block.is_upgrade or epoch is not None or block.pauses or self.pauses.scheduled():
            were_paused = bool(self.pauses.in_force)
            self.pauses.end_due(is_new_version=block.is_upgrade, is_new_epoch=epoch is not None)
            self.pauses.begin(block.pauses)
            if were_paused or self.pauses.in_force:
                self._hooks = Hooks(self.features, self.pauses)
            if FILLS in block.pauses:
                self.triggers.cancel_all()
        if epoch is not None and registry is not None:
            epoch = self.pauses.defer_verdicts(epoch, registry)
            for begin in self._hooks.begin_epoch:
                begin(epoch)

    def _history_fields(self, block: BlockInput, events: Sequence[Event]) -> tuple[object, ...]:
        """What the history binds of a block."""
        ids = [item.id for item in block.transactions]
        fields: tuple[object, ...] = (block.height, block.time_ms, ids, block.observations, events)
        if block.epoch is not None:
            fields = (*fields, block.epoch)
        fields = (*fields, PROTOCOL_VERSION)
        return (*fields, block.prices) if self._hooks.on_prices else fields

    def _observe(self, observations: Iterable[tuple[int, Observation]]) -> None:
        """Take over what validators saw on the EVM chain, and whom they accuse."""
        for validator, observation in observations:
            if self.inbox in self.pauses.features and EPOCHS not in self.pauses:
                self.inbox.note_rollup(validator, observation.rollup)  # withdrawals depend on it
            try:
                for observe in self._hooks.observe:
                    observe(validator, observation)
            except EntryMismatch:
                continue  # counted by the inbox; the report is the validator's own fault

    def _hear(self, block: BlockInput) -> None:
        """Take over validators' prices, and their reports to features."""
        for hook in self._hooks.on_prices:
            for reported in block.prices:
                hook(reported)
        for hook in self._hooks.on_report:
            for validator, report in block.reports:
                hook(validator, report)

    def _take_entries(self) -> list[Entry]:
        """Credit the deposits that two thirds have seen; the requests among the entries."""
        requests, deposits = list[Entry](), self.context.the(Deposits)
        for entry in () if self.inbox in self.pauses.features else self.inbox.agreed():
            if entry.kind is EntryKind.DEPOSIT:
                deposits.credit(entry)
            else:
                requests.append(entry)
        return requests

    def check(self, admitted: Admitted, height: int, under_way: int = 0) -> None:
        """Whether a transaction would be executed in a block at `height` now; changes nothing.

        Key expiry is judged by the time of the last block. `under_way` counts the account's pending
        sealed envelopes: each may cost a bond.
        Errors: the `EnvelopeFault` with which the block would reject it; `VoidBondMissing`,
            `Overdrawn`, `EnvelopesWait`.
        """
        account, _ = self._acceptance.check(admitted, height)
        self.scheduler.check(account, admitted)
        if isinstance(admitted.transaction, SealedEnvelope):
            self.context.the(VoidBonds).check(account, under_way)
            check_under_way(self.scheduler.sealed_max(account), under_way)

    def pace(self, address: bytes) -> Pace | None:
        """The bounds on an account's large envelopes, if there are any."""
        return self.scheduler.pace(self.accounts.known(address))

    def check_registering(self, admitted: Admitted, height: int) -> None:
        """`check`, and whether the account could have a validator at all; changes nothing.

        For a transaction that registers keys, before anybody looks at their proofs.
        Errors: those of `check`; `NoStaking`, `InsufficientFunds`.
        """
        account, _ = self._acceptance.check(admitted, height)
        self.scheduler.check(account, admitted)
        if self.context.registry is None:
            raise NoStaking
        self.context.registry.check_means(account)

    # ---- roots ---------------------------------------------------------------------------------

    def _seal(self) -> bytes:
        """The root of genesis."""
        self._tree.update(self.accounts.leaves(self.context.touched))
        self.rollups.note()
        self.engine.drain()
        return digest(_STATE, self.network, *self.root_parts)

    # ---- what is kept ---------------------------------------------------------------------------

    def time_record(self) -> TimeRecord:
        """Where it is; `exchange.snapshots` keeps it with all the rest."""
        context = self.context
        fields = PROTOCOL_VERSION, context.height, context.time_ms
        return TimeRecord(*fields, self._history, self.root, list(context.supply))

    def begin_again(self, record: TimeRecord) -> None:
        """Be where a record says."""
        context = self.context
        context.height, context.time_ms = record.height, record.time_ms
        context.supply[:] = record.supply
        self._history, self.root = record.history, record.root
        self._money.restore()

    def complete(self) -> bool:
        """Make what follows from accounts that were restored; whether the state root binds them."""
        for account in self.accounts.by_index:
            if account.waiting:
                account.waiting = dict(sorted(account.waiting.items()))  # the oldest first
        self.engine.drain()
        self._hooks = Hooks(self.features, self.pauses)
        self._tree = MerkleTree()
        self._tree.update({item.index: self.accounts.leaf(item) for item in self.accounts.by_index})
        return self.root == digest(_STATE, self.network, *self.root_parts)

    @property
    def root_parts(self) -> tuple[bytes, bytes, bytes]:
        """(account tree root, history, counters): `root` is their digest, see the module."""
        counters = [item for counters in self._hooks.counters for item in counters()]
        return self._tree.root, self._history, codec.encode(counters)
