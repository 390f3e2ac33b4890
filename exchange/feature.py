"""The interface of every part of the exchange that has rules of its own.

    class Names(Feature):
        actions = (TakeName,)
        form = Form("names", 1, NamesRecord)

        def act(self, request: ActionContext) -> None: ...
        def record(self) -> NamesRecord: ...
        def restore(self, record: NamesRecord) -> None: ...

`Exchange.apply` walks all of them in one order, that of `exchange.protocol`, and asks each for what
it has to do at that point of the block. What a feature has no rules for, it leaves out.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING, Any, ClassVar

from outcry.exchange.due import NEVER

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from outcry.exchange.context import ExchangeContext
    from outcry.exchange.envelope import Admitted, Refused
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.action_context import ActionContext
    from outcry.exchange.types.actions import Action
    from outcry.exchange.types.block import EpochInput, Observation, Reported
    from outcry.exchange.types.events import Event
    from outcry.exchange.types.faults import ActionFault
    from outcry.exchange.types.genesis import ExchangeGenesis, Market
    from outcry.exchange.types.reports import ValidatorReport
    from outcry.primitives.buffers import Buffer
    from outcry.primitives.sections import Form


class Feature:
    """One part of an exchange, made when this begins, or when a version of the protocol brings it.

    actions  what it carries out; the class of each says what a key needs for it
    reports  what validators can report to it
    form     how its state is kept; None if all that it knows follows from other parts

    If it `defines_markets`, by their tokens or terms, it is restored before the books.

    How it is paused if a block fails (`exchange.recovery`):

    needs             the names of the features and last resorts whose pause is its own, too
    exits             actions with which traders get their money out; these are paused last
    coupled           actions that stop only with the whole feature, or somebody would lose money
    paused_by_owner   those of them that can still be paused for a single owner
    is_shared         several markets depend on it, so one market is paused first
    sees_every_epoch  `begin_epoch` is called even while it is paused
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
        """Whether a network that began so has this feature."""
        return True

    @classmethod
    def ordinary_actions(cls) -> list[type[Action]]:
        """The actions that can be paused for everybody without locking or risking any money."""
        return [action for action in cls.actions if action not in (*cls.exits, *cls.coupled)]

    @classmethod
    def refusal(cls) -> ActionFault:
        """The error for one of its `actions` in a network that does not have it."""
        raise AssertionError(f"every network has {cls.__name__}")

    # ---- what happens in a block, in this order ------------------------------------------------

    def begin_epoch(self, epoch: EpochInput) -> None:
        """An epoch begins with this block."""

    def observe(self, validator: int, observation: Observation) -> None:
        """Take over what the validator at a place reports."""

    def hear_prices(self, reported: Reported) -> None:
        """Take over the prices that a validator reports."""

    def hear_report(self, validator: int, report: ValidatorReport) -> None:
        """Take over what the validator at a place reports, if it is one of its `reports`."""

    def begin_block(self) -> None:
        """Do what is due before anybody acts."""

    def hear_transactions(self, transactions: Sequence[Admitted | Refused]) -> None:
        """Use what the block's transactions make public, before any is accepted or rejected."""

    def resume(self) -> None:
        """Go on with what the block before has left over; signatures are checked by now."""

    def act(self, request: ActionContext) -> None:
        """Carry out one of the `actions`.

        Errors: an `ActionFault`; then nothing changed.
        """
        raise AssertionError(f"{type(self).__name__} does not carry out {request.action}")

    def leave(self, account: Account, source: bytes) -> None:
        """An account is closed by the transaction `source`: end what is kept for it here, with a
        main account what is kept for its owner."""

    def end_block(self) -> None:
        """Do what follows from all that was asked for."""

    def look_back(self, events: Sequence[Event]) -> None:
        """Learn from what has happened in the block; nothing more happens in it."""

    def hear_beacon(self, beacon: bytes) -> None:
        """Use randomness that no action so far could foresee. It comes once in an epoch. Before
        version 8 that is between two blocks, so it must emit no event and make no payment."""

    def due_ms(self) -> int:
        """The block time from which on it has work even in an empty block; `NOW`, or `NEVER`.

        Until then the network may rest. Too early only costs blocks. It must change nothing.
        """
        return NEVER

    def other_funds(self) -> Iterable[tuple[bytes, int, int]]:
        """Money that refills an account's allowance of work although no rollup block lists it as
        that account's: (address, token, units). Balances that have become empty are included."""
        return ()

    def open_market(self, number: int, market: Market) -> None:
        """There is one more market, behind all others; its book is there."""

    def add_token(self) -> None:
        """There is one more token: `ExchangeContext.widen` the lists that are by token."""

    # ---- pauses, see `exchange.pauses` ---------------------------------------------------------

    def own_markets(self) -> Iterable[int]:
        """The markets that cannot trade without its scheduled work."""
        return ()

    def pause_market(self, number: int) -> None:
        """A market is paused from this block on."""

    def resume_market(self, number: int) -> None:
        """A market's pause has ended with this block."""

    def hear_pauses(self) -> None:
        """Other pauses may be in force from this block on. Paused features hear this, too."""

    # ---- what must hold ------------------------------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        """Add to `held`, by token, by how much the units have changed that are in no wallet but in
        this feature's care, since they were counted last.

        Errors: `StateCorrupt`.
        """

    def in_care(self) -> Counter[int]:
        """All such units by token, but for stakes, which accounts know themselves."""
        return Counter()

    def bonds(self) -> Counter[tuple[Account, int]]:
        """The units that stay reserved whatever orders an account cancels, by account and token."""
        return Counter()

    def reserved(self) -> Counter[tuple[Account, int]]:
        """All units that it has reserved, by account and token."""
        return self.bonds()

    def audit(self) -> None:
        """Count everything again from nothing. Errors: `StateCorrupt`."""

    def counters(self) -> tuple[object, ...]:
        """What the state root binds of it, beside accounts and events."""
        return ()

    # ---- what is kept --------------------------------------------------------------------------

    def record(self) -> Any:
        """All that it remembers after a block, as `form` says; None if there is nothing."""
        raise AssertionError(f"{type(self).__name__} remembers nothing")

    def attachments(self) -> dict[str, Buffer]:
        """What it remembers beside its record, by name; `restore` finds it in the context.

        Only append to these buffers: a snapshot reads them while later blocks are executed.
        """
        return {}

    def restore(self, record: Any) -> None:
        """Remember what a record says. Accounts, books and the features before it are there."""
        raise AssertionError(f"{type(self).__name__} remembers nothing of {record}")
