"""Rollup blocks: what the chain learns of the exchange, so that nobody needs a validator's help.

    rollups.note()                                           # at the end of each block
    rollups.begin_full()                                     # when one is due
    rollup = rollups.finish()

Each one brings withdrawals to the chain, and the balances of all accounts: the root of their tree,
and the bytes that say what has changed since the one before. An owner who has read all of them can
prove its balance, and take it out of the vault when the validators are gone;
`primitives.evm.balances` says how.

One is cut where an epoch begins, because it names those who sign the next one. Else when somebody
waits for money, but not too often, as each costs gas; and after a while: the vault takes a long
silence for the end of the exchange.
Who withdraws without the fee that the network asks for waits for one of these. While the chain
lacks several, none but those of epochs are added: they would only make the others late.
`exchange.money.light_rollups` decides which of them value the accounts anew.

A leaf counts what an account has free, reserved, staked and with custodians, and what it withdraws
with a later rollup block. So all of them add up to what the vault owes besides. The money of a
subaccount is its owner's to take, that of accounts that belong to nobody the company's.

What is in private notes is no account's. From the first of them on, each rollup block has a pool
commitment (`primitives.evm.pool_commitment`), whose `hidden` counts among what the vault owes. It
also names later tokens, which the vault takes only from there.

The tree of balances is brought up to date only here: most changes between two rollup blocks are
overwritten before anybody asks. It is not the tree of the state root, whose proofs would cost the
vault four times as much input.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import chain
from operator import add
from typing import Protocol

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.custody import Custodian
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollup_draft import Contents, Draft
from outcry.exchange.money.system_accounts import (
    fee_collector_address,
    pool_address,
    reserve_address,
)
from outcry.exchange.money.unpublished import Unpublished
from outcry.exchange.money.valuation import (
    Valuation,
    add_units,
    select_accounts,
    sums_after,
    value_wallets,
)
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.types.block import Rollup
from outcry.exchange.types.events import RollupCut
from outcry.exchange.types.faults import StateCorrupt
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import withdrawal_leaf
from outcry.primitives.evm.balances import Leaf, balance_leaf, balance_root, leaf_units
from outcry.primitives.evm.guard import SAME_TREE, Terms
from outcry.primitives.evm.keccak_tree import KeccakTree
from outcry.primitives.evm.pool_commitment import (
    NOTHING,
    WITHOUT_NOTES,
    LaterToken,
    PoolCommitment,
    encode_pool_update,
    tokens_hash,
)
from outcry.primitives.sections import Form

SILENCE_MS_MAX = 6 * 3_600_000  # when the last one is so old in block time, the next is due
UNSETTLED_ITEMS_MAX = 24  # that the vault may lack; Ethereum's finality takes 19 minutes


class RollupsRecord(Record):
    """The stored state of `Rollups`.

    The last rollup block was cut at block time `last_ms`. `changed` are the indexes of accounts
    that have changed since; what was published of each is with the accounts.
    """

    number: Unsigned
    last_ms: Unsigned | None
    changed: list[Unsigned]


class PoolPublisher(Protocol):
    """The interface of a feature whose money belongs to no account.

    `commitment` is that of the last rollup block.
    """

    commitment: PoolCommitment | None

    def wants_rollup(self) -> bool:
        """Whether so much is unpublished that the next rollup block is due."""

    def publish(self) -> list[bytes]:
        """Bring the `commitment` up to date for a rollup block; the entries that it adds."""


class Rollups(Feature):
    """The rollup blocks so far, of which the last one has the number `number`."""

    form = Form("rollups", 1, RollupsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        staking = context.genesis.staking
        self._interval_ms = context.genesis.rollup_interval_ms
        self._stake_token = None if staking is None else staking.token
        self._nobodys = {fee_collector_address(context.network)}  # accounts that belong to nobody
        if staking is not None:
            self._nobodys |= {pool_address(context.network), reserve_address(context.network)}
        self._changed: set[int] = set()  # indexes of accounts
        self._tree = KeccakTree()
        self._balance_root = b""
        self._hashed_parts: tuple[bytes, PoolCommitment | None] | None = None
        self._owed = [0] * len(context.supply)  # the sum of all leaves, with those of the draft
        self._last_ms: int | None = None
        self.forced_height = 0  # of a block that cuts one as if it began an epoch
        self._custodians: list[Custodian] = []
        self._keeper: PoolPublisher | None = None
        self._tokens_hash = NOTHING
        self.named: list[LaterToken] = []
        """The later tokens that the last rollup block names."""
        self.shares: list[tuple[LaterToken, int]] = []
        """The funds' shares that it names behind them, each with its supply."""
        self.count_shares: Callable[[], list[tuple[LaterToken, int]]] = list
        """Gives those of the next one; set by their feature."""
        self.on_published: Callable[[list[Account]], None] | None = None
        """Hears of the accounts that a rollup block has valued anew; set by the allowances."""
        self.state_allowances: Callable[[Sequence[int]], Mapping[int, int]] | None = None
        """Gives the vault's allowances that change with these holdings; set by their feature."""
        self.state_tree: Callable[[], bytes] = lambda: SAME_TREE
        """Gives the root of a new tree of validators; set likewise."""
        self.number = 0
        self.askers: list[bytes] = []
        """The owners who have asked for the withdrawals of the one that was just cut."""
        self.draft: Draft | None = None
        """While there is one, the leaves and the commitment are those of no rollup block."""
        self.valued_height = 0
        """The height at which the accounts were last valued."""

    def add_token(self) -> None:
        self.context.widen(self._owed)

    def name_tokens(self, count: int) -> None:
        """Let the pool commitment name the first `count` later tokens."""
        self.named = [one.for_vault() for one in self.context.later_tokens.values()][:count]
        self._tokens_hash = tokens_hash(self.vault_tokens)

    def name_shares(self, shares: list[tuple[LaterToken, int]]) -> None:
        """Let the pool commitment have these `shares`."""
        self.shares = shares
        self._tokens_hash = tokens_hash(self.vault_tokens)

    @property
    def vault_tokens(self) -> list[LaterToken]:
        """All tokens that the vault can register by the last rollup block, in its order."""
        return self.named + [token for token, _ in self.shares]

    def ask(self, custodian: Custodian, own: Account | None = None) -> None:
        """From now on count what a feature keeps for accounts; its `own` one belongs to nobody."""
        self._custodians.append(custodian)
        if own is not None:
            self.mark_ownerless(own.address)

    def mark_ownerless(self, address: bytes) -> None:
        """From now on publish an account, which need not exist yet, as belonging to nobody."""
        self._nobodys.add(address)
        if (account := self.context.accounts.get(address)) is not None:
            self.context.touched.add(account)

    def attach(self, keeper: PoolPublisher) -> None:
        """From now on publish the pool commitment of this feature, if it has one."""
        self._keeper = keeper

    @property
    def commitment(self) -> PoolCommitment | None:
        """That of the last rollup block; None without notes and later tokens."""
        found = None if self._keeper is None else self._keeper.commitment
        if self._tokens_hash == NOTHING:
            return found
        found = found or WITHOUT_NOTES
        hidden = list(found.hidden)
        for token, supply in self.shares:
            hidden += [*[0] * (token.id - len(hidden)), supply]
        return replace(found, tokens=self._tokens_hash, hidden=hidden)

    @property
    def accounts_root(self) -> bytes:
        """The root over the accounts alone, which proves the `commitment`."""
        return self._tree.root

    @property
    def balance_root(self) -> bytes:
        """The root over the balances that the last rollup block has published."""
        parts = self._tree.root, self.commitment
        if parts != self._hashed_parts:  # every state root asks for it
            self._balance_root, self._hashed_parts = balance_root(*parts), parts
        return self._balance_root

    def note(self) -> None:
        """Remember who was touched in this block."""
        self._changed.update([account.index for account in self.context.engine.touched])

    def published_units(self, account: Account) -> Sequence[int]:
        """An account's units by token in the newest rollup block, or in the draft."""
        drafted = None if self.draft is None else self.draft.valuation.get(account)
        return drafted or account.published[1]

    def payee(self, account: Account) -> Account:
        """Who may take an account's money out of the vault."""
        return self.context.accounts.fees if account.address in self._nobodys else account.owner

    # ---- the schedule -------------------------------------------------------------------------

    def is_due(self) -> bool:
        """Whether this block has to cut one, even if it begins no epoch."""
        time_ms = self.context.time_ms
        if self._last_ms is None:
            self._last_ms = max(0, time_ms - self._interval_ms)  # nothing is too soon after genesis
        return not self.is_vault_behind and time_ms >= self.due_ms()

    def postpone(self) -> None:
        """Let the interval until the next one begin now."""
        self._last_ms = self.context.time_ms

    @property
    def is_vault_behind(self) -> bool:
        """Whether the vault lacks so many that further ones would only make them late."""
        return self.number - self.context.the(Inbox).settled > UNSETTLED_ITEMS_MAX

    def due_ms(self) -> int:
        if self._last_ms is None or self.is_vault_behind:
            return NEVER
        is_wanted = self.context.the(WithdrawalQueue).urgent > 0 or self.needs_valuation()
        return self._last_ms + min(SILENCE_MS_MAX, self._interval_ms if is_wanted else NEVER)

    def needs_valuation(self) -> bool:
        """Whether the exchange has moved so far from the last full block that another is due."""
        return (
            len(self.named) < len(self.context.later_tokens)
            or any(item.wants_rollup() for item in self._custodians)
            or (self._keeper is not None and self._keeper.wants_rollup())
        )

    def count_outdated(self) -> int:
        """An upper bound on the traders' accounts that a full block would value."""
        positions = sum(item.count_positions() for item in self._custodians)
        return min(len(self._changed) + positions, len(self.context.accounts.by_index))

    # ---- the steps of a rollup block ----------------------------------------------------------

    def cut(self) -> Rollup:
        """The next rollup block, with what the exchange is after this block.

        Effects: `RollupCut`.
        Errors: `StateCorrupt` when the balances do not add up to what the vault owes.
        """
        self.begin_full()
        return self.finish()

    def begin_full(self) -> None:
        """Begin a draft with what the exchange is after this block. Errors: those of `cut`."""
        context, inbox = self.context, self.context.the(Inbox)
        queue = context.the(WithdrawalQueue)
        withdrawals = queue.take()
        self.note()
        valuation = self._value(self._outdated())
        self._changed.clear()
        self.valued_height = context.height
        update = self._publish_commitment()
        contents = Contents(withdrawals, queue.askers, inbox.next_index, inbox.accumulator, update)
        self._begin(Draft(contents, valuation), {})

    def begin_light(self, unpublished: Unpublished) -> None:
        """Begin a draft with what is `unpublished`, and the withdrawals that it then covers.

        Errors: those of `cut`.
        """
        queue, balances = self.context.the(WithdrawalQueue), unpublished.applied()
        withdrawals = queue.take(balances.spend)
        unpublished.forget(balances)
        indexes = {account.index for account in balances.valuation}
        indexes.update(range(len(self._tree), max(indexes, default=0)))  # the tree has no gaps
        self.note()
        self._changed.update(indexes)
        accounts = map(self.context.accounts.by_index.__getitem__, sorted(indexes))
        valuation = {one: balances.valuation.get(one) or list(one.published[1]) for one in accounts}
        update = b"" if self.commitment is None else encode_pool_update(self.commitment, [], None)
        inbox = unpublished.entries, unpublished.accumulator
        draft = Draft(Contents(withdrawals, queue.askers, *inbox, update), valuation)
        self._begin(draft, unpublished.deposited())

    def _begin(self, draft: Draft, unconsumed: Mapping[int, int]) -> None:
        """Check a draft in the block that has made it: no recovery could change it later.

        `unconsumed` are the credited deposits that it leaves out, by token.
        """
        self._owed = sums_after(draft.valuation, self._owed)
        self._check_owed(unconsumed)
        self.draft = draft
        self.postpone()

    def continue_draft(self, draft: Draft) -> None:
        """Go on with a draft that was restored."""
        self.draft, self._owed = draft, sums_after(draft.valuation, self._owed)

    def publish_leaves(self, count: int | None = None) -> None:
        """Put the draft's next `count` leaves into the tree, or all that remain."""
        assert self.draft is not None
        changed: list[tuple[int, Leaf, Leaf]] = []
        valuation = self.draft.take(count)
        for account, units in valuation.items():
            before, now = account.published, self._leaf(account, units)
            if now != before:
                account.published = now
                changed.append((account.index, before, now))
        if self.on_published is not None:
            self.on_published(list(valuation))
        self._tree.update({index: balance_leaf(index, *now) for index, _, now in changed})
        self.draft.append(changed, len(self.context.genesis.tokens))

    def finish(self) -> Rollup:
        """Cut the draft. Effects: `RollupCut`."""
        assert self.draft is not None
        self.publish_leaves()
        contents, changes, self.draft = self.draft.contents, bytes(self.draft.changes), None
        self.number += 1
        self.askers = contents.askers
        leaves = [
            withdrawal_leaf(self.number, index, item.account, item.token, item.units, item.fee)
            for index, item in enumerate(contents.withdrawals)
        ]
        root = keccak_tree.root(leaves)
        self.context.engine.emit(
            RollupCut(self.number, len(leaves), root, contents.entries, self.balance_root)
        )
        return Rollup(
            self.number,
            self.context.height,
            contents.withdrawals,
            root,
            contents.entries,
            contents.accumulator,
            self.balance_root,
            changes + contents.pool_update,
            self._terms(contents.entries),
        )

    def _terms(self, consumed: int) -> bytes:
        if self.state_allowances is None:
            return b""
        inbox = self.context.the(Inbox)
        changes = self.state_tree(), self.state_allowances(self._holdings())
        if inbox.next_index == consumed:
            return Terms(*changes).encode()
        return Terms(*changes, inbox.next_index, inbox.accumulator).encode()

    def _holdings(self) -> list[int]:
        """The units by token of all accounts and notes in the newest rollup block, or the draft."""
        hidden = [] if self.commitment is None else self.commitment.hidden
        without_shares = hidden[: len(self.context.genesis.tokens)]
        return self._sums([self._owed, without_shares])

    def _publish_commitment(self) -> bytes:
        """Update the pool commitment; return its encoding, which is empty before there is one."""
        entries = [] if self._keeper is None else self._keeper.publish()
        before = self._tokens_hash
        self.name_tokens(len(self.context.later_tokens))
        self.name_shares(self.count_shares())
        if self.commitment is None:
            return b""
        listed = self.vault_tokens if self.shares and self._tokens_hash != before else None
        return encode_pool_update(self.commitment, entries, listed)

    def _check_owed(self, unconsumed: Mapping[int, int]) -> None:
        """Raise `StateCorrupt` if the published balances differ from what the vault owes."""
        owed = list(map(add, self.context.supply, self.context.the(WithdrawalQueue).units))
        add_units(owed, {token: -units for token, units in unconsumed.items()})
        published = self._holdings()
        if published != owed:
            raise StateCorrupt(
                f"rollup block {self.number + 1} would say that accounts and notes have "
                f"{published} units by token, and the vault owes them {owed}"
            )

    def _sums(self, rows: Iterable[Sequence[int]]) -> list[int]:
        """The sum for each token over rows that may end early."""
        sums = [0] * self.context.accounts.token_ids.count
        for row in rows:
            for token, units in enumerate(row):
                sums[token] += units
        return sums

    def _outdated(self) -> list[Account]:
        """All accounts whose leaves may have to change, by ascending index."""
        revalued = (item.revalued() for item in self._custodians)
        accounts = self.context.accounts.by_index
        return select_accounts(accounts, self._changed, chain.from_iterable(revalued))

    def _value(self, accounts: list[Account]) -> Valuation:
        """What these accounts would get if the exchange ended now."""
        valuation = value_wallets(accounts, self._stake_token)
        for account, waiting in self.context.the(WithdrawalQueue).by_account().items():
            if account in valuation:
                add_units(valuation[account], waiting)
        for custodian in self._custodians:
            custodian.add_holdings(valuation)
        return valuation

    def _leaf(self, account: Account, units: Sequence[int]) -> Leaf:
        return self.payee(account).address, leaf_units(units, account.genesis_tokens)

    # ---- stored state -------------------------------------------------------------------------

    def replant(self) -> None:
        """Make the tree anew from what was published."""
        self._tree = KeccakTree()
        leaves = [item.published for item in self.context.accounts.by_index if item.published[0]]
        self._tree.update({index: balance_leaf(index, *leaf) for index, leaf in enumerate(leaves)})

    def counters(self) -> tuple[int, bytes]:
        return self.number, self.balance_root

    def record(self) -> RollupsRecord:
        return RollupsRecord(self.number, self._last_ms, sorted(self._changed))

    def restore(self, record: RollupsRecord) -> None:
        self.number, self._last_ms = record.number, record.last_ms
        self._changed = set(record.changed)
        published = (item.published[1] for item in self.context.accounts.by_index)
        self._owed = self._sums(published)
        self.replant()

    def audit(self) -> None:
        """Raise `StateCorrupt` if the leaves do not add up or a balance change was missed."""
        accounts = self.context.accounts.by_index
        if self._owed != self._sums(map(self.published_units, accounts)):
            raise StateCorrupt("the published balances do not add up to what the vault owed")
        outdated = set(self._outdated())
        drafted = {} if self.draft is None else self.draft.valuation
        for account, units in self._value(accounts).items():
            newest = (
                self._leaf(account, drafted[account]) if account in drafted else account.published
            )
            if newest != self._leaf(account, units) and account not in outdated:
                raise StateCorrupt(f"no rollup block would tell what account {account.index} has")
