"""A plan while the planners of all features add to it."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Awaitable, Callable, Mapping, Sequence
from enum import IntEnum, auto
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, Final, Generic, NamedTuple, Protocol, TypeAlias, TypeVar

from outcry.answers.holdings import HoldingRow
from outcry.client import amounts
from outcry.client.unwinding.plans import PlannedStep, Task, WaitingMoney
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Action

if TYPE_CHECKING:
    from outcry.client.envelopes.submission import Submission
    from outcry.client.markets.known_tokens import KnownTokens

Units: TypeAlias = Mapping[int, int]
"""Units by token."""
Stages: TypeAlias = Callable[[str, int, int], None]
"""Hears what a step is doing, how much of that is done, and the total."""

NOTHING: Final[Units] = MappingProxyType({})
CLAIM_GAS: Final = 100_000  # the table in docs/internals/vault.md, rounded up


class _Trader(Protocol):
    known_tokens: KnownTokens

    async def batch(self, actions: Sequence[Action], /) -> Submission: ...

    async def confirm(self, submission: Submission, /) -> object: ...


T = TypeVar("T", bound=_Trader)


class Stage(IntEnum):
    """The order of steps: each stage can use what the earlier ones have freed."""

    ORDERS = auto()
    RELEASE = auto()
    SUBACCOUNTS = auto()
    SHARES = auto()
    LOANS = auto()
    NOTES = auto()
    PAYOUT = auto()


class Planner(NamedTuple):
    """A function that adds the steps and waits for some `places` of the holdings to a draft.

    It sends nothing. If it `outlasts_closing`, its money stays when the account is closed, and
    still needs the trading key.
    """

    stage: Stage
    places: tuple[str, ...]
    plan: Callable[[Draft[Any]], Awaitable[None]]
    outlasts_closing: bool = False


class Draft(Generic[T]):
    """The steps and waits so far.

    accounts  a trader for each of the owner's accounts, by number
    rows      the public holdings that no planner has taken yet; those that remain become waits
    free      by account, the free units that are expected after the steps so far
    shared    what several planners use, by its class
    """

    def __init__(self, trader: T, time_ms: int, progress: Stages) -> None:
        self.trader, self.time_ms, self.progress = trader, time_ms, progress
        self.accounts: dict[int, T] = {}
        self.rows: list[HoldingRow] = []
        self.has_all_rows = True
        self.free: defaultdict[int, Counter[int]] = defaultdict(Counter)
        self.shared: dict[type, Any] = {}
        self.tasks: list[Task] = []
        self.waiting: list[WaitingMoney] = []
        self.costs: Counter[int] = Counter()
        self.receives: Counter[int] = Counter()

    def holders(self, *places: str) -> list[tuple[int, T]]:
        """Return the accounts that may have money in these places, with their numbers."""
        held = {row.subaccount for row in self.rows if row.place in places}
        return [one for one in self.accounts.items() if one[0] in held or not self.has_all_rows]

    def take(self, account: int, place: str, *items: str, locked: bool = False) -> Counter[int]:
        """Remove the rows of some items of a place, or of all, and return their units.

        Locked rows stay unless `locked` is true.
        """
        taken, others = Counter[int](), []
        for row in self.rows:
            is_there = (row.subaccount, row.place) == (account, place)
            if is_there and (not items or row.item in items) and (locked or not row.locked):
                taken[row.token] += row.units
            else:
                others.append(row)
        self.rows = others
        return taken

    def add(
        self,
        account: int,
        place: str,
        what: str,
        run: Callable[[], Awaitable[object]],
        units: Units = NOTHING,
        *,
        costs: Units = NOTHING,
        gas: int = 0,
        privacy: str = "",
        warning: str = "",
        needs: int | None = None,
        pays: int | None = None,
    ) -> None:
        """Add a step; see `PlannedStep` and `Task`. Running it twice must do no harm."""
        figures = self.by_symbol(units), self.by_symbol(costs), gas
        step = PlannedStep(place, account, what, *figures, privacy, warning)
        self.tasks.append(Task(step, run, needs, pays))
        self.costs.update(costs)

    def release(
        self, account: int, place: str, what: str, units: Units, *actions: Action, warning: str = ""
    ) -> None:
        """Add a step whose actions make `units` free in their account."""
        trader = self.accounts[account]
        self.add(account, place, what, lambda: execute(trader, *actions), units, warning=warning)
        self.free[account].update(units)

    def wait(
        self,
        account: int,
        place: str,
        what: str,
        units: Units,
        reason: str,
        until_ms: int | None = None,
        *,
        needs_key: bool = False,
    ) -> None:
        """Name money that cannot leave yet."""
        held = self.by_symbol(units)
        self.waiting.append(WaitingMoney(place, account, what, held, reason, until_ms, needs_key))

    def amount(self, token: int, units: int) -> tuple[str, str]:
        """Return a token's symbol and a decimal amount, as the SDK's methods take them."""
        if (known := self.trader.known_tokens.get(token)) is None:
            return f"units of token {token}", str(units)
        return known.symbol, amounts.text(units, known)

    def by_symbol(self, units: Units) -> dict[str, str]:
        """Return the amounts that are not 0."""
        return dict(self.amount(*one) for one in sorted(units.items()) if one[1])


async def execute(trader: _Trader, *actions: Action) -> None:
    """Have any number of actions executed. Errors: those of `batch` and `confirm`."""
    for first in range(0, len(actions), ACTIONS_ITEMS_MAX):
        await trader.confirm(await trader.batch(actions[first : first + ACTIONS_ITEMS_MAX]))
