"""The interface of every part of the exchange that has rules of its own.

    class Names(Feature):
        actions = (TakeName,)
        form = Form("names", 1, NamesRecord)

        def act(self, request: ActionContext) -> None: ...
        def record(self) -> NamesRecord: ...
        def restore(self, record: NamesRecord) -> None: ...

At each stage of a block, `Exchange.apply` calls that stage's hook on all features, in the order in
which `exchange.protocol` lists them. A feature overrides only the hooks that it needs, and a lint
test finds a misspelt one. Few features need the further hooks of `Custodian` (money outside of
wallets) or `BufferedFeature` (state that grows without end).
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING, Any, ClassVar

from outcry.exchange.due import NEVER
from outcry.exchange.types.reports import NONE_OWED

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from outcry.exchange.context import ExchangeContext
    from outcry.exchange.envelope import Admitted, Refused
    from outcry.exchange.governance.parameters import Parameter
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.action_context import ActionContext
    from outcry.exchange.types.actions import Action
    from outcry.exchange.types.block import EpochInput, Observation, Reported
    from outcry.exchange.types.events import Event
    from outcry.exchange.types.faults import ActionFault
    from outcry.exchange.types.genesis import ExchangeGenesis, Market
    from outcry.exchange.types.reports import OwedReports, ValidatorReport
    from outcry.primitives.sections import Form


class Feature:
    """A part of the state machine with rules of its own.

    actions          the action types that it executes; each declares the key scope that it needs
    reports          the types of validators' reports that it handles
    form             the format of its state in snapshots; None if it has no state of its own
    defines_markets  it defines tokens or terms of markets, so it is restored before the books

    These attributes control how it is paused when a block fails (see `exchange.recovery`):

    needs             the names of the features and core functions whose pause also pauses it
    exits             the actions with which traders get their money out; they are paused last
    coupled           the actions that are paused only with the whole feature, because pausing
                      one of them alone would cost somebody money
    paused_by_owner   the coupled actions that can still be paused for a single owner
    is_shared         several markets depend on it, so a single market is paused first
    sees_every_epoch  `begin_epoch` is called even while the feature is paused
    """

    actions: ClassVar[tuple[type[Action], ...]] = ()
    reports: ClassVar[tuple[type[ValidatorReport], ...]] = ()
    form: ClassVar[Form[Any] | None] = None
    defines_markets: ClassVar[bool] = False
    needs: ClassVar[tuple[str, ...]] = ()
    exits: ClassVar[tuple[type[Action], ...]] = ()
    coupled: ClassVar[tuple[type[Action], ...]] = ()
    paused_by_owner: ClassVar[tuple[type[Action], ...]] = ()
    is_shared: ClassVar[bool] = False
    sees_every_epoch: ClassVar[bool] = False

    def __init__(self, context: ExchangeContext) -> None:
        self.context = context

    @classmethod
    def is_in(cls, _genesis: ExchangeGenesis) -> bool:
        """Return whether a network with this genesis has the feature."""
        return True

    @classmethod
    def ordinary_actions(cls) -> list[type[Action]]:
        """Return the actions that can be paused for everybody without locking or risking money."""
        return [action for action in cls.actions if action not in (*cls.exits, *cls.coupled)]

    @classmethod
    def refusal(cls) -> ActionFault:
        """Return the error that rejects the feature's actions in a network that lacks it."""
        raise AssertionError(f"every network has {cls.__name__}")

    # ---- the stages of a block, in their order -------------------------------------------------

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Handle the start of an epoch. This is called in the first block of the epoch."""

    def observe(self, validator: int, observation: Observation) -> None:
        """Record what a validator has observed on the settlement chain.

        Here and in the next two hooks, a validator is identified by its index in the current set.
        """

    def on_prices(self, reported: Reported) -> None:
        """Record the oracle prices that a validator has reported."""

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Record a validator's report. Ignore it unless its type is listed in `reports`."""

    def begin_block(self) -> None:
        """Run the scheduled work that precedes the block's transactions."""

    def on_transactions(self, transactions: Sequence[Admitted | Refused]) -> None:
        """Inspect the block's transactions before any of them is accepted or rejected.

        Use this for data that a transaction makes public even if it is rejected.
        """

    def resume(self) -> None:
        """Continue the work that the previous block left unfinished.

        The signatures of this block's transactions have been checked by now.
        """

    def act(self, request: ActionContext) -> None:
        """Execute an action whose type is listed in `actions`.

        To reject it, raise an `ActionFault` before changing any state.
        """
        raise AssertionError(f"{type(self).__name__} does not carry out {request.action}")

    def leave(self, account: Account, source: bytes) -> None:
        """Remove the feature's state for an account that the transaction `source` closes.

        If it is a main account, also remove the state that belongs to its owner.
        """

    def end_block(self) -> None:
        """Run the work that follows the block's transactions."""

    def after_block(self, events: Sequence[Event]) -> None:
        """Update the feature's state from all events of the block. This must not emit events."""

    def on_beacon(self, beacon: bytes) -> None:
        """Use the epoch's random seed, which no earlier action could predict.

        This is called once per epoch. It precedes the validators' observations in its block.
        """

    def due_ms(self) -> int:
        """Return the block time at which the feature next has work, even in an empty block.

        `NOW` and `NEVER` are valid results. An idle network produces no blocks until that time, so
        a time that is too early only costs empty blocks. This must not change any state.
        """
        return NEVER

    def owed_reports(self) -> OwedReports:
        """Return the reports that voters have owed in this epoch, for the duty "oracle"."""
        return NONE_OWED

    def other_funds(self) -> Iterable[tuple[bytes, int, int]]:
        """Return the balances that refill a work allowance but are not listed in rollup blocks.

        Each is a tuple of address, token and units. Include balances that have dropped to zero.
        """
        return ()

    def open_market(self, number: int, market: Market) -> None:
        """Handle a newly listed market. It has the highest number, and its order book exists."""

    def add_token(self) -> None:
        """Handle a newly listed token: call `ExchangeContext.widen` on lists indexed by token."""

    def parameters(self) -> Iterable[Parameter]:
        """Declare the numbers that proposals can change. Once declared, a parameter has to stay."""
        return ()

    # ---- pauses, see `exchange.pauses` ---------------------------------------------------------

    def own_markets(self) -> Iterable[int]:
        """Return the markets that cannot trade while this feature is paused."""
        return ()

    def pause_market(self, number: int) -> None:
        """Handle the pause of a market, which begins with this block."""

    def resume_market(self, number: int) -> None:
        """Handle the end of a market's pause. The market trades again from this block on."""

    def on_pauses_changed(self) -> None:
        """Handle a possible change of the pauses in force. Paused features are called, too."""

    # ---- invariants ----------------------------------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        """Add the change in the feature's custody since the last call to `held`, by token.

        The exchange uses this to check after each block that no money was created or lost. Raise
        `StateCorrupt` if the feature's own records do not add up.
        """

    def custodied_units(self) -> Counter[int]:
        """Return the units of each token that the feature holds outside of all wallets.

        Stakes are excluded, because accounts keep track of those themselves.
        """
        return Counter()

    def bonds(self) -> Counter[tuple[Account, int]]:
        """Return the units, by account and token, that cancelling orders does not release."""
        return Counter()

    def reserved(self) -> Counter[tuple[Account, int]]:
        """Return all units that the feature has reserved, by account and token."""
        return self.bonds()

    def audit(self) -> None:
        """Recompute the feature's totals from scratch, and raise `StateCorrupt` on a mismatch."""

    def counters(self) -> tuple[object, ...]:
        """Return the values that the state root commits to, in addition to accounts and events."""
        return ()

    # ---- snapshots -----------------------------------------------------------------------------

    def record(self) -> Any:
        """Return the feature's state for a snapshot, as declared by `form`, or None if empty."""
        raise AssertionError(f"{type(self).__name__} remembers nothing")

    def restore(self, record: Any) -> None:
        """Load the feature's state from a snapshot's record.

        Accounts, order books and all earlier features have been restored already.
        """
        raise AssertionError(f"{type(self).__name__} remembers nothing of {record}")
