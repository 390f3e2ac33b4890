"""Leases that validators decline to store. The next validator in a lease's draw takes it over.

Nobody can check a validator's reason, so each may decline only a part of its share.
"""

from collections import Counter, defaultdict
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.reports import ValidatorReport
from outcry.features.leases.rules import Leases
from outcry.features.moderation.types import DeclineChanged, DeclineReport
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

SHARE_PARTS: Final = 10  # a validator declines one such part of its files and bytes, and no more
DECLINED_FILES_MIN: Final = 32  # but so many in any case,
DECLINED_BYTES_MIN: Final = 64 * 2**20  # until they have so many bytes


class Decline(Record):
    """An operator's refusal, since an `epoch`, to store a lease of `size` bytes."""

    operator: Bytes20
    lease: Unsigned
    size: Unsigned
    epoch: Unsigned


class DeclinesRecord(Record):
    """The stored declines, by operator and then by age."""

    declines: list[Decline]


class LeaseDeclines(StakedFeature):
    """The feature that takes validators' declines, and enters them into the `Leases`."""

    reports = (DeclineReport,)
    needs = ("leases", "epochs")
    form = Form("lease_declines", 1, DeclinesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._leases, self._inbox = context.the(Leases), context.the(Inbox)
        self._by_operator: defaultdict[bytes, dict[int, Decline]] = defaultdict(dict)
        self._bytes: Counter[bytes] = Counter()

    def has_room(self, operator: bytes) -> bool:
        """Whether an operator can decline one more lease, of any size."""
        files_max, bytes_max = self._allowance(operator)
        files = len(self._by_operator.get(operator, ()))
        return files < files_max and self._bytes[operator] < bytes_max

    def can_withdraw(self, operator: bytes, number: int) -> bool:
        """Whether a decline is of an earlier epoch: nobody moves a file to and fro all the time."""
        decline = self._by_operator.get(operator, {}).get(number)
        return decline is not None and decline.epoch < self._leases.epoch

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Take those declines and withdrawals that are allowed. Effects: `DeclineChanged`."""
        if not isinstance(report, DeclineReport) or validator >= len(self._inbox.holders):
            return
        operator, emit = self._inbox.holders[validator], self.context.engine.emit
        for number in report.withdrawn:
            if self.can_withdraw(operator, number):
                self._remove(self._by_operator[operator][number])
                emit(DeclineChanged(NO_SOURCE, operator, number, is_declined=False))
        for number in report.declined:
            lease = self._leases.by_number.get(number)
            if lease and operator not in self._leases.decliners(number) and self.has_room(operator):
                self._add(Decline(operator, number, lease.size, self._leases.epoch))
                emit(DeclineChanged(NO_SOURCE, operator, number, is_declined=True))

    def begin_epoch(self, _epoch: EpochInput) -> None:
        """Drop the declines of ended leases, and the newest ones beyond an allowance that fell."""
        for operator, declines in self._by_operator.items():
            files_left, bytes_left = self._allowance(operator)
            for decline in list(declines.values()):
                if decline.lease in self._leases.by_number and files_left and bytes_left > 0:
                    files_left, bytes_left = files_left - 1, bytes_left - decline.size
                else:
                    self._remove(decline)

    def _allowance(self, operator: bytes) -> tuple[int, int]:
        """The files and the bytes at which an operator's declines end; none outside the set."""
        holders, powers, leased = self._inbox.holders, self._inbox.powers, self._leases.statistics()
        if not operator or operator not in holders:
            return 0, 0
        share = min(sum(powers), self._leases.rules.copies * powers[holders.index(operator)])
        whole = SHARE_PARTS * sum(powers)
        return (
            max(DECLINED_FILES_MIN, leased.files * share // whole),
            max(DECLINED_BYTES_MIN, leased.bytes * share // whole),
        )

    def _add(self, decline: Decline) -> None:
        self._by_operator[decline.operator][decline.lease] = decline
        self._bytes[decline.operator] += decline.size
        self._leases.decline(decline.lease, decline.operator, decline.epoch)

    def _remove(self, decline: Decline) -> None:
        del self._by_operator[decline.operator][decline.lease]
        self._bytes[decline.operator] -= decline.size
        self._leases.withdraw_decline(decline.lease, decline.operator)

    def record(self) -> DeclinesRecord:
        known = self._by_operator
        return DeclinesRecord([one for key in sorted(known) for one in known[key].values()])

    def restore(self, record: DeclinesRecord) -> None:
        for decline in record.declines:
            self._add(decline)
