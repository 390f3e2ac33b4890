"""The kinds of rollup blocks: a large exchange publishes all balances hourly, and pays in between.

A *full* rollup block values every account that may have changed. With 50,000 holders of positions,
that takes too much gas for each withdrawal. A *light* one publishes no trades: it adds deposits to
the published balances, and pays the withdrawals that these cover (`exchange.money.unpublished`).
The vault and its readers cannot tell the two kinds apart.

While few accounts have changed, every rollup block is full. Otherwise a full one fixes its contents
in one block, hashes its leaves in the following ones, and is cut when that is done.

A full one is also due when a token was admitted, or much of the shielded pool's log is unpublished.
If an epoch begins while one is due or unfinished, that one block does all the remaining work.
"""

from bisect import bisect_right
from collections import deque
from operator import itemgetter
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.money.rollup_draft import Draft, DraftRecord
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.system_accounts import pool_address
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.money.unpublished import Unpublished, UnpublishedRecord
from outcry.exchange.money.withdrawals import WithdrawalQueue, dust_units
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import RequestFullRollup
from outcry.exchange.types.block import Rollup
from outcry.exchange.types.faults import FullRollupRefused
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

ALWAYS_FULL_ACCOUNTS_MAX: Final = 500  # with more to value, rollup blocks can be light
FULL_INTERVAL_MS_MAX: Final = 65 * 60_000  # more than an hour, so that an hourly epoch comes first
LEAVES_PER_BLOCK_MAX: Final = 1_000  # the other leaves of a rollup block wait for the next block
ACCOUNTS_PER_CLAIM: Final = 250  # publishing this many takes about as much gas as one claim
INCLUSIONS_ITEMS_MAX: Final = 2_048  # older rollup blocks count as including no trades

_Inclusion = tuple[Unsigned, Unsigned | None]
"""Rollup blocks from a height on include the trades up to a second one; None means their own."""


class LightRollupsRecord(Record):
    """The stored state of `LightRollups`, with the draft and valued height of `Rollups`."""

    is_large: bool
    full_due_ms: Unsigned
    valued_ms: Unsigned
    valued_height: Unsigned
    unpublished: UnpublishedRecord
    inclusions: list[_Inclusion]
    draft: DraftRecord | None


class LightRollups(Feature):
    """The feature that decides on the kind of each rollup block, and sells full ones.

    `is_large` says whether the next one can be light. If so, a full one begins at `full_due_ms`.
    """

    actions = (RequestFullRollup,)
    form = Form("light_rollups", 1, LightRollupsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._rollups, self._queue = context.the(Rollups), context.the(WithdrawalQueue)
        self.is_large = False
        self.full_due_ms = self._valued_ms = 0
        self.unpublished = self._nothing_unpublished()
        self._inclusions = deque[_Inclusion]([(0, None)], INCLUSIONS_ITEMS_MAX)

    def _nothing_unpublished(self) -> Unpublished:
        inbox = self.context.the(Inbox)
        return Unpublished(self._rollups.published_units, inbox.next_index, inbox.accumulator)

    # ---- the schedule -------------------------------------------------------------------------

    def cut_if_due(self, *, begins_epoch: bool) -> Rollup | None:
        """Do this block's work on rollup blocks; the one that is complete now.

        An epoch always gets one, because that names the next signers.
        Effects and errors: those of `Rollups.cut`.
        """
        rollups = self._rollups
        if rollups.draft is not None:
            return self._cut_for_epoch() if begins_epoch else self._continue()
        self.is_large = self.may_be_light
        is_wanted = rollups.is_due() or begins_epoch
        if not self.is_large:
            return self._cut_full() if is_wanted else None
        if begins_epoch:
            return self._cut_for_epoch()
        if self.is_due() or (is_wanted and rollups.needs_valuation()):
            self._begin_full()
            return None
        return self._cut_for_withdrawals() if is_wanted else None

    def due_ms(self) -> int:
        if self._rollups.draft is not None:
            return NOW
        return self.full_due_ms if self.is_large and not self._rollups.is_vault_behind else NEVER

    def is_due(self) -> bool:
        """Whether it is time for a full block."""
        return self.context.time_ms >= self.due_ms()

    @property
    def _can_be_large(self) -> bool:
        """Light blocks can only continue a full one."""
        has_many = len(self.context.accounts.by_index) > ALWAYS_FULL_ACCOUNTS_MAX
        return has_many and self._rollups.valued_height > 0

    def _cut_for_epoch(self) -> Rollup:
        """Cut a light block, and let a full one follow, unless that is overdue or cannot follow."""
        if self._rollups.draft is None:
            if self.is_due() or self._rollups.is_vault_behind:
                return self._cut_full()
            self._rollups.begin_light(self.unpublished)
        if self.is_large:  # else the draft is that of a full block
            self.full_due_ms = self.context.time_ms
        return self._cut()

    def _cut_for_withdrawals(self) -> Rollup | None:
        if self._queue.has_urgent(self.unpublished.applied().spend):
            self._rollups.begin_light(self.unpublished)
            return self._continue()
        self._rollups.postpone()
        return None

    def _begin_full(self) -> None:
        self.is_large, self._valued_ms = False, self.context.time_ms
        self.full_due_ms = self._valued_ms + FULL_INTERVAL_MS_MAX
        self.unpublished = self._nothing_unpublished()
        self._rollups.begin_full()

    def _cut_full(self) -> Rollup:
        self._begin_full()
        return self._cut()

    def _continue(self) -> Rollup | None:
        """Hash this block's share of the draft, and cut it if that was the last."""
        assert self._rollups.draft is not None
        self._rollups.publish_leaves(LEAVES_PER_BLOCK_MAX)
        return None if self._rollups.draft.valuation else self._cut()

    def _cut(self) -> Rollup:
        height, valued = self.context.height, self._rollups.valued_height
        included = None if valued == height else valued
        if included != self._inclusions[-1][1]:
            self._inclusions.append((height, included))
        return self._rollups.finish()

    # ---- full blocks on request ---------------------------------------------------------------

    def price(self, token: int) -> int | None:
        """Return what a full block costs now; None if it cannot be had for this token."""
        tokens = self.context.tokens
        if token >= len(self.context.genesis.tokens) or self._rollups.is_vault_behind:
            return None
        if not self._can_be_large or self.full_due_ms <= self._soonest_full_ms:
            return 0
        if not (tokens[token].payout_fee_units or tokens[token].void_bond_units):
            return None  # nothing says what the token is worth
        return dust_units(tokens[token]) * (
            self._rollups.count_outdated() // ACCOUNTS_PER_CLAIM + 1
        )

    @property
    def _soonest_full_ms(self) -> int:
        return max(self.context.time_ms, self._valued_ms + self.context.genesis.rollup_interval_ms)

    def act(self, request: ActionContext) -> None:
        """Bring the next full block forward, for a fee that goes to the validators.

        From: an envelope with scope WITHDRAW.
        Effects: `Transferred`; none if the next rollup block is full anyway.
        Errors: `UnknownToken`, `FullRollupRefused`, `InsufficientFunds`; then nothing changed.
        """
        context, account, action = self.context, request.account, request.action
        assert isinstance(action, RequestFullRollup)
        context.check_token(action.token)
        price = self.price(action.token)
        if price is None:
            raise FullRollupRefused(
                "the vault is behind, or this token has neither a payout fee nor a void bond; "
                "look at outcry status, or pay with another token"
            )
        if price > action.fee_max:
            raise FullRollupRefused(
                f"a full rollup block costs {price} units of token {action.token} now; offer that "
                "much, or wait for the next one"
            )
        if price:
            context.money.check_free(account, action.token, price, "the full rollup block")
            genesis = context.genesis
            payee = context.accounts.known(
                pool_address(context.network) if genesis.staking else genesis.fee_account
            )
            context.the(Transfers).move(account, payee, action.token, price, request.source)
            self.is_large, self.full_due_ms = True, self._soonest_full_ms

    # ---- questions ----------------------------------------------------------------------------

    @property
    def may_be_light(self) -> bool:
        """Whether the next rollup block that begins can be a light one."""
        return self.is_large or (
            self._can_be_large and self._rollups.count_outdated() > ALWAYS_FULL_ACCOUNTS_MAX
        )

    def payable(self, owner: Account, token: int) -> int | None:
        """Return how much more a light block would pay an owner; None if the next one is full."""
        if not self.may_be_light:
            return None
        balances = self.unpublished.applied()
        for account, withdrawal in self._queue.of_owner(owner):
            balances.spend(account, withdrawal.token, withdrawal.units)
        for held in self.context.the(OutflowLimits).held_of(owner, token):
            balances.spend(owner, token, held.withdrawal.units)
        return balances.total(owner, token)

    def included_height(self, height: int) -> int:
        """Return the height up to which the rollup block of a `height` includes all trades."""
        if height > self.context.height:
            return self._rollups.valued_height
        place = bisect_right(self._inclusions, height, key=itemgetter(0))
        included = self._inclusions[place - 1][1] if place else 0
        return height if included is None else included

    # ---- stored state -------------------------------------------------------------------------

    def record(self) -> LightRollupsRecord:
        draft = self._rollups.draft
        return LightRollupsRecord(
            self.is_large,
            self.full_due_ms,
            self._valued_ms,
            self._rollups.valued_height,
            self.unpublished.record(),
            list(self._inclusions),
            None if draft is None else draft.record(),
        )

    def restore(self, record: LightRollupsRecord) -> None:
        accounts = self.context.accounts.by_index
        self.is_large, self.full_due_ms = record.is_large, record.full_due_ms
        self._valued_ms, self._rollups.valued_height = record.valued_ms, record.valued_height
        self.unpublished.restore(record.unpublished, accounts)
        self._inclusions = deque(record.inclusions, INCLUSIONS_ITEMS_MAX)
        if record.draft is not None:
            self._rollups.continue_draft(Draft.restored(record.draft, accounts))
