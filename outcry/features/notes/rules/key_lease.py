"""The permanent lease of the file with the proving keys.

The pool's terms have only its SHA-256, so validators report its CID, size and pieces. More than
half of the power decides: a minority can neither have a wrong file held, nor keep the right one
out.
"""

from collections import Counter

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.exchange.types.reports import ValidatorReport
from outcry.features.leases.rules import Leases
from outcry.features.leases.types import FileToLease
from outcry.features.notes.rules.feature import Notes
from outcry.features.notes.types.reports import ProvingKeysReport
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.sections import Form


class KeyLeaseRecord(Record):
    """The stored state of the `KeyLease`."""

    file: FileToLease | None
    reported: list[tuple[Bytes20, FileToLease]]


class KeyLease(Feature):
    """The feature that holds the `file`; until then it has what each operator has `reported`."""

    reports = (ProvingKeysReport,)
    needs = ("leases", "epochs")
    form = Form("key_lease", 1, KeyLeaseRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.file: FileToLease | None = None
        self.reported: dict[bytes, FileToLease] = {}
        self._inbox, self._notes = context.the(Inbox), context.the(Notes)

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return Leases.is_in(genesis) and Notes.is_in(genesis)

    @property
    def is_wanted(self) -> bool:
        """Whether the pool is open, so that there are keys to store."""
        return self._notes.terms is not None

    def candidates(self) -> list[FileToLease]:
        """The files that may have the keys, the likeliest first."""
        return [self.file] if self.file else [file for file, _ in self._powers().most_common()]

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Count an operator's first report: each further one would cost all nodes a download."""
        if not isinstance(report, ProvingKeysReport) or self.file or not self.is_wanted:
            return
        holders = self._inbox.holders
        if validator < len(holders) and holders[validator]:
            self.reported.setdefault(holders[validator], report.file)
            self._decide()

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Count the reports again, by the new set."""
        self.reported = {who: file for who, file in self.reported.items() if who in epoch.holders}
        self._decide()

    def _powers(self) -> Counter[FileToLease]:
        powers, inbox = Counter[FileToLease](), self._inbox
        for place, operator in enumerate(inbox.holders):
            if operator in self.reported:
                powers[self.reported[operator]] += inbox.powers[place]
        return powers

    def _decide(self) -> None:
        for file, power in self._powers().items():
            if 2 * power > sum(self._inbox.powers):
                self._hold(file)

    def _hold(self, file: FileToLease) -> None:
        self.file, self.reported = file, {}
        self.context.the(Leases).hold_permanently(file)

    def record(self) -> KeyLeaseRecord:
        return KeyLeaseRecord(self.file, list(self.reported.items()))

    def restore(self, record: KeyLeaseRecord) -> None:
        self.reported = dict(record.reported)
        if record.file is not None:
            self._hold(record.file)
