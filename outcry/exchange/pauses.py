"""The parts of the exchange that are paused, because a block has failed or by a resolution.

    pauses.begin(block.pauses)            # `exchange.recovery` has found them
    pauses.check(account, action)         # or ActionPaused
    pauses.end_due(...)                   # with the next epoch, after a resolution

An action   is refused, for everybody or for one owner. Parent orders of its kind place no children.
A market    takes no orders, and trades nothing. Its book waits for an auction as in a halt, so
            triggered orders and parent orders wait, too. Cancellations go on.
A feature   does no scheduled work and refuses its actions. The features that need it and the
            markets that it runs are paused with it. Its accounting goes on.

An action that only frees reserved money goes on in all three cases, unless `RELEASES` is paused.

A pause ends with the first block of the next version, or of the epoch after a resolution: features
that have missed an epoch's start go on with one, and traders have time to cancel. A pause that
operators have resolved also ends with the first epoch after its time.

A pause locks the money that depends on it; docs/operations/recovery.md lists the main cases.

- A perpetual market is halted at its last mark. An account with a position there opens no other,
  and is deleveraged at that mark if another market bankrupts it. Loans treat the price as missing.
  If nobody could add margin, all perpetual markets are paused.
- A closed auction keeps its orders and bonds, and its time to reveal stands still.
- No turn of a cross-chain swap ends while `crosschain` or `locks` is paused.
- No pool quotes while `amm` or `RemoveLiquidity` is paused for everybody.
- Free cover leaves a paused market only by a withdrawal through the vault.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from outcry.exchange.due import NEVER
from outcry.exchange.feature import Feature
from outcry.exchange.types.actions import Action, Cancel, CancelAll, CancelClient, market_of
from outcry.exchange.types.block import EpochInput, VerdictInput
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.pauses import (
    RELEASES,
    ActionPaused,
    Pause,
    Paused,
    Resumed,
    TransactionPaused,
)
from outcry.exchange.types.scopes import NOBODY
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

if TYPE_CHECKING:
    from outcry.exchange.context import ExchangeContext
    from outcry.exchange.envelope import Admitted, Transaction
    from outcry.exchange.money.accounts import Account

_CANCELLATIONS: Final = (Cancel, CancelClient, CancelAll)  # go on in a paused market


class PauseRecord(Record):
    """A pause that began with the block at `height`; if `is_ending`, it lasts this epoch only."""

    pause: Pause
    height: Unsigned
    is_ending: bool = False


class PausesRecord(Record):
    """The stored state of `Pauses`: the pauses in force, the oldest first, and the verdicts on
    validators that wait for the end of one. A state without any has no such record."""

    pauses: list[PauseRecord]
    verdicts: list[VerdictInput]


class Pauses(Feature):
    """The pauses that are `in_force`, and the `markets` and `features` that they stop.

    `until_ms` has the end times of those that operators have resolved. Their feature stores it.
    """

    form = Form("pauses", 1, PausesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.in_force: list[PauseRecord] = []
        self.until_ms: dict[Pause, int] = {}
        self.markets: frozenset[int] = frozenset()
        self.features: frozenset[Feature] = frozenset()
        self._refused: dict[tuple[str, bytes | None], Pause] = {}  # by name and owner
        self._verdicts: list[VerdictInput] = []

    # ---- what is paused -----------------------------------------------------------------------

    def __contains__(self, pause: Pause) -> bool:
        return any(item.pause == pause for item in self.in_force)

    def of(self, name: str, account: Account | None = None) -> Pause | None:
        """The pause of an action or a kind of transaction, for all or for an account's owner."""
        owner = None if account is None else account.owner.address
        return self._refused.get((name, None)) or self._refused.get((name, owner))

    def check(self, account: Account, action: Action) -> None:
        """Check that no pause refuses an action. Errors: `ActionPaused`."""
        pause, market = self.of(type(action).__name__, account), market_of(action)
        if market is not None and market in self.markets and not isinstance(action, _CANCELLATIONS):
            pause = market_pause(self.context, market)
        if pause is not None and (not action.only_releases() or RELEASES in self):
            raise ActionPaused(f"the {pause} is paused")

    def check_transaction(self, account: Account, transaction: Transaction) -> None:
        """Check that no pause refuses a transaction whole. Errors: `TransactionPaused`."""
        if (pause := self.of(type(transaction).__name__, account)) is not None:
            raise TransactionPaused(f"the {pause} is paused")

    def concern(self, account: Account, item: Admitted) -> bool:
        """Whether the kind of any action in an envelope is paused."""
        return any(self.of(type(action).__name__, account) for action in item.actions)

    # ---- beginning and end --------------------------------------------------------------------

    def schedule(self, pause: Pause, until_ms: int) -> None:
        """Let a pause last from the next block until the first epoch after `until_ms`."""
        self.until_ms[pause] = until_ms
        self.in_force = [
            replace(item, is_ending=False) if item.pause == pause else item
            for item in self.in_force
        ]

    def scheduled(self) -> list[Pause]:
        """The pauses that begin with the next block."""
        return [pause for pause in self.until_ms if pause not in self]

    def begin(self, found: Collection[Pause]) -> None:
        """Put these and the scheduled ones in force, before their block. Effects: `Paused`."""
        pauses = [*found, *(pause for pause in self.scheduled() if pause not in found)]
        self._announce(Paused, pauses)
        self._change([*self.in_force, *(PauseRecord(one, self.context.height) for one in pauses)])

    def end_with_epoch(self, height: int) -> None:
        """Let the pauses that began at `height` end when the next epoch begins."""
        self.in_force = [
            PauseRecord(item.pause, item.height, item.is_ending or item.height == height)
            for item in self.in_force
        ]

    def end_due(self, *, is_new_version: bool, is_new_epoch: bool) -> None:
        """End all with a new version, with a new epoch those resolved. Effects: `Resumed`."""
        ended = [
            one for one in self.in_force if is_new_version or (is_new_epoch and self._is_due(one))
        ]
        for item in ended:
            self.until_ms.pop(item.pause, None)
        self._announce(Resumed, [item.pause for item in ended])
        self._change([item for item in self.in_force if item not in ended])

    def _is_due(self, item: PauseRecord) -> bool:
        return item.is_ending or self.until_ms.get(item.pause, NEVER) <= self.context.time_ms

    def defer_verdicts(self, epoch: EpochInput, staking: Feature) -> EpochInput:
        """The start of an epoch for the features. Its verdicts wait while `staking` is paused, and
        come with the first epoch after that."""
        verdicts = [*self._verdicts, *epoch.verdicts]
        self._verdicts = verdicts if staking in self.features else []
        return replace(epoch, verdicts=verdicts)

    def _announce(self, event: type[Paused], pauses: Iterable[Pause]) -> None:
        for pause in pauses:
            self.context.engine.emit(
                event(NO_SOURCE, pause.owner or NOBODY, pause.kind, pause.name)
            )

    def _change(self, in_force: list[PauseRecord]) -> None:
        """Let other pauses be in force, and tell the features which markets stop and go on."""
        before = self.markets
        self.restore(PausesRecord(in_force, self._verdicts))
        for number in sorted(self.markets ^ before):
            for feature in self.context.features.values():
                (feature.resume_market if number in before else feature.pause_market)(number)
        for feature in self.context.features.values():
            feature.on_pauses_changed()

    # ---- what is kept -------------------------------------------------------------------------

    def record(self) -> PausesRecord | None:
        has_any = self.in_force or self._verdicts
        return PausesRecord(self.in_force, self._verdicts) if has_any else None

    def restore(self, record: PausesRecord) -> None:
        self.in_force, pauses = record.pauses, [item.pause for item in record.pauses]
        self._verdicts = record.verdicts
        self._refused = {(one.name, one.owner): one for one in pauses if one.kind == "action"}
        markets = {pause.market for pause in pauses if pause.market is not None}
        features = set[Feature]()
        for kind, feature in self.context.features.items() if pauses else ():
            causes = feature_pause(kind), *(Pause("feature", name) for name in kind.needs)
            if (cause := next((one for one in causes if one in pauses), None)) is not None:
                features.add(feature)
                markets.update(feature.own_markets())
                for action in kind.actions:
                    self._refused[action.__name__, None] = cause
        self.markets, self.features = frozenset(markets), frozenset(features)


def action_pause(kind: type, owner: bytes | None = None) -> Pause:
    """The pause of a type of action or transaction, for everybody or for one owner."""
    return Pause("action", kind.__name__, owner=owner)


def market_pause(context: ExchangeContext, number: int) -> Pause:
    """The pause of the market with this number."""
    return Pause("market", context.markets[number].symbol, market=number)


def feature_pause(kind: type[Feature]) -> Pause:
    """The pause of a feature, by the name of its stored state, which never changes."""
    return Pause("feature", kind.__name__.lower() if kind.form is None else kind.form.name)
