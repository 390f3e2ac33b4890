"""Reads, from one member's execution, what an epoch's beginning shows."""

from collections.abc import Mapping, Sequence

from outcry.devnet.lab.participation.cast import Cast
from outcry.devnet.lab.participation.history import EpochRecord, Money, Offence, Seat, Sentence
from outcry.exchange import BlockResult, Exchange, RegistrationView
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.rewards import EMISSION
from outcry.features.staking.types.delegation import FeesForfeited
from outcry.features.staking.types.events import EpochClosed, Rewarded, Slashed
from outcry.node.validators.participation import EpochReport, Participation


class Recorder:
    """Makes one `EpochRecord` after the first block of each epoch."""

    def __init__(self, cast: Cast, exchange: Exchange, participation: Participation) -> None:
        self._exchange = exchange
        self._participation = participation
        self._parts = cast.parts
        self._names = {part.operator.address: part.operator.name for part in cast.parts}
        self._sybils = [part.operator.address for part in cast.of("sybils")]
        self._since_ms = 0
        self.epochs: list[EpochRecord] = []
        self.sybils_held = 0

    def begin(self) -> None:
        """Record the first epoch, before any block."""
        self.epochs.append(self._record(None, (), 0))

    def see(self, result: BlockResult) -> bool:
        """An executed block; whether an epoch began with it."""
        if not self._since_ms:
            self._since_ms = self._exchange.time_ms
        if not any(isinstance(event, EpochClosed) for event in result.events):
            return False
        self.epochs.append(self._record(self._participation.reports[-1], result.events, 1))
        return True

    def registration(self, operator: bytes) -> RegistrationView | None:
        """An operator's registration as the newest block left it."""
        staking = self._exchange.staking
        return None if staking is None else staking.registration(operator)

    def _record(
        self, report: EpochReport | None, events: Sequence[object], elapsed: int
    ) -> EpochRecord:
        participation, names = self._participation, self._names
        in_force = participation.in_force
        views = {names[operator]: self.registration(operator) for operator in names}
        registered = {name: view for name, view in views.items() if view is not None}
        held = sum(self.registration(operator) is not None for operator in self._sybils)
        self.sybils_held = max(self.sybils_held, held)
        seats = {
            names[item.operator]: Seat(item.place, item.power, item.since)
            for item in in_force.members
        }
        standings = participation.standings
        now_ms = self._exchange.time_ms
        elapsed_ms = (now_ms - self._since_ms) * elapsed
        self._since_ms = now_ms if elapsed else self._since_ms
        return EpochRecord(
            epoch=in_force.epoch,
            height=self._exchange.height,
            time_ms=now_ms,
            seats=seats,
            stakes={
                name: view.stake + sum(units for units, _ in view.unbonding)
                for name, view in registered.items()
            },
            statuses=self._statuses(views, seats, in_force.epoch),
            scores={names[operator]: item.score for operator, item in standings.items()},
            qualities={}
            if report is None
            else {names[who]: value for who, value in report.judgement.qualities.items()},
            duties={}
            if report is None
            else {
                names[who]: {duty: (tally.hits, tally.chances) for duty, tally in found.items()}
                for who, found in report.measured.duties.items()
            },
            failing=tuple(
                part.operator.name
                for part in self._parts
                if part.operator.name in seats and part.habit.fails(in_force.epoch)
            ),
            sentences=()
            if report is None
            else tuple(
                Sentence(names[item.operator], item.reason, item.slash_ppm, item.jailed)
                for item in report.judgement.verdicts
            ),
            offences=()
            if report is None
            else tuple(
                Offence(names[item.operator], item.epoch, item.height)
                for item in report.measured.convicted
            ),
            rewards=self._rewards(events),
            money=self._money(events, elapsed_ms),
        )

    def _statuses(
        self,
        views: Mapping[str, RegistrationView | None],
        seats: Mapping[str, Seat],
        epoch: int,
    ) -> dict[str, str]:
        statuses = {}
        for name, view in views.items():
            if name in seats:
                ramping = seats[name].since and epoch - seats[name].since < 3
                status = "entering" if ramping else "member"
            elif view is None:
                continue
            elif view.jailed:
                status = "jailed"
            elif view.leaving:
                status = "leaving"
            else:
                status = "not in the set"
            statuses[name] = status
        return statuses

    def _rewards(self, events: Sequence[object]) -> dict[str, tuple[int, ...]]:
        tokens = len(self._exchange.genesis.tokens)
        paid: dict[str, list[int]] = {}
        for event in events:
            if isinstance(event, Rewarded):
                units = paid.setdefault(self._names[event.operator], [0] * (1 + tokens))
                units[0 if event.source == EMISSION else 1 + event.token] += event.units
        return {name: tuple(units) for name, units in paid.items()}

    def _money(self, events: Sequence[object], elapsed_ms: int) -> Money:
        """Counted from every account, not taken from the exchange's own sums."""
        exchange, staking = self._exchange, self._exchange.staking
        assert staking is not None
        token = staking.token
        held = 0
        for account in exchange.accounts.by_index:
            wallet = account.wallets[token]
            held += wallet.free + wallet.reserved + account.bonded + account.unbonding
        closed = next((item for item in events if isinstance(item, EpochClosed)), None)
        counted, fees = staking.statistics(), exchange.fees.statistics()
        incomes = exchange.context.the(Payouts).period.incomes
        forfeited = {one.token: one.units for one in events if isinstance(one, FeesForfeited)}
        return Money(
            held=held,
            reserve=counted.reserve,
            pools=counted.pool,
            collected=fees.collected,
            shared=fees.validators,
            slashed=sum(item.units for item in events if isinstance(item, Slashed)),
            due=sum(one.units for one in incomes if one.source == EMISSION),
            emitted=0 if closed is None else closed.emitted,
            fees=(0,) * len(counted.pool) if closed is None else tuple(closed.fees),
            forfeited=tuple(forfeited.get(number, 0) for number in range(len(counted.pool))),
            elapsed_ms=elapsed_ms,
        )
