"""Validators' state as the first release stored it, read into the record of today.

    record = read_first_release(first_release.read(data).participation)

This file is frozen: it knows the names of that time's fields, and their meaning. So it uses no
class that may change, only version 1 of the record, and shapes that are signed or sent in the same
bytes. If the record gets another version, copy what is used here, and convert it like any stored
record.
"""

from collections.abc import Iterable, Mapping
from typing import Any, TypeVar

from outcry.consensus import Evidence, Member, ValidatorSet
from outcry.consensus.epoch_start import Turns
from outcry.consensus.participation import Standing
from outcry.consensus.participation.remembered import (
    CertifiedRecord,
    ConvictionRecord,
    CountedRecord,
    DutiesRecord,
    OpeningRecord,
    ReportsRecord,
    SharesRecord,
    VotesRecord,
    WitnessRecord,
)
from outcry.node.validators import remembered
from outcry.primitives import codec
from outcry.primitives.codec import Record
from outcry.primitives.first_release import Thing
from outcry.primitives.sealing import Sealed

R = TypeVar("R", bound=Record)


def read_first_release(stored: Thing) -> remembered.ParticipationRecord:
    """The record of a stored `node.participation.Participation`.

    Errors: those of `primitives.first_release.DAMAGED` for anything else.
    """
    witness, election = stored._witness, stored.election
    oldest = stored.reports[0].opening if stored.reports else witness.opening
    return remembered.ParticipationRecord(
        before=_set(oldest.before),
        epochs=[_epoch(report) for report in stored.reports],
        running=_running(witness),
        standings=_standings(stored._standings),
        election=None
        if election is None
        else remembered.ElectionRecord(
            _record(ValidatorSet, election.set), list(election.released), election.median
        ),
        agreed=_spans(stored._agreed_for),
        beacon=stored._beacon,
        seeds=_seeds(stored.seeds),
        challenges=_challenges(stored.challenges),
        proofs=[
            remembered.ProofRecord(
                item.height, _record(Evidence, item.evidence), _record(Member, item.member)
            )
            for item in stored.proofs
        ],
    )


def _record(shape: type[R], wire: bytes) -> R:
    return codec.decode(shape, wire, bytes_max=len(wire))


def _set(wire: bytes | None) -> ValidatorSet | None:
    return None if wire is None else _record(ValidatorSet, wire)


def _standings(found: Mapping[bytes, bytes]) -> list[Standing]:
    return [_record(Standing, found[operator]) for operator in sorted(found)]


def _spans(epochs: Iterable[int]) -> list[remembered.SpanRecord]:
    spans: list[remembered.SpanRecord] = []
    for epoch in epochs:
        if spans and epoch <= spans[-1].last + 1:
            spans[-1] = remembered.SpanRecord(spans[-1].first, epoch)
        else:
            spans.append(remembered.SpanRecord(epoch, epoch))
    return spans


# ---- epochs -----------------------------------------------------------------------------------


def _opening(stored: Thing) -> OpeningRecord:
    members = _record(ValidatorSet, stored.committee.set)
    return OpeningRecord(stored.height, members, _turns(stored.standing))


def _turns(standing: Iterable[Thing]) -> list[Turns]:
    return [Turns(item.count, item.until) for item in standing]


def _convictions(found: Iterable[Thing]) -> list[ConvictionRecord]:
    return [ConvictionRecord(item.operator, item.epoch, item.slot, item.height) for item in found]


def _shown(stored: Thing | None) -> remembered.ShownRecord | None:
    if stored is None:
        return None
    return remembered.ShownRecord(stored.height, stored.asked, stored.answered)


def _epoch(report: Thing) -> remembered.EpochRecord:
    opening, measured, judgement = _opening(report.opening), report.measured, report.judgement
    operators = [member.operator for member in opening.members.members]
    duties = []
    for name in measured.duties[operators[0]]:
        tallies = [measured.duties[operator][name] for operator in operators]
        hits = [item.hits for item in tallies]
        duties.append(remembered.TalliesRecord(name, hits, [item.chances for item in tallies]))
    return remembered.EpochRecord(
        opening=opening,
        duties=duties,
        convicted=_convictions(measured.convicted),
        qualities=[judgement.qualities[operator] for operator in operators],
        weights=[weight for _, weight in judgement.weights],
        verdicts=[
            remembered.VerdictRecord(item.operator, item.slash_ppm, item.jailed, item.reason)
            for item in judgement.verdicts
        ],
        standings=_standings(judgement.standings),
        shown=_shown(report.shown),
    )


# ---- the epoch that runs ----------------------------------------------------------------------


def _running(witness: Thing) -> WitnessRecord:
    vote, propose, report, shares, store = witness._duties
    waiting = [CertifiedRecord(round_, voters) for round_, (_, voters) in vote._open.items()]
    return WitnessRecord(
        opening=_opening(witness.opening),
        round=witness._round,
        standing=_turns(witness._standing),
        settled=_turns(witness._settled),
        following=_set(witness._following),
        convicted=_convictions(witness._convicted),
        duties=DutiesRecord(
            vote=VotesRecord(vote._blocks, _by_member(vote, vote._missed), waiting),
            propose=_counted(propose),
            report=ReportsRecord(
                report._blocks, _by_member(report, report._missed), list(report._linked)
            ),
            open=_shares(shares),
            store=_counted(store),
        ),
    )


def _by_member(duty: Thing, counts: Mapping[int, Any]) -> list[Any]:
    return [counts[place] for place in duty._members]


def _counted(duty: Thing) -> CountedRecord:
    return CountedRecord(_by_member(duty, duty._chances), _by_member(duty, duty._missed))


def _shares(duty: Thing) -> SharesRecord:
    """`_seen` has what was added up already: (withheld, chances). `_said` has the rest: how often
    an author reported who `gave` shares and who `kept` them, both as bit masks."""
    chances, withheld = [], []
    for author in duty._members:
        reports = [(item, times) for item, times in duty._said.items() if item[0] == author]
        due, missed = [], []
        for place, (bad, seen) in ((one, duty._seen[author][one]) for one in duty._members):
            missed.append(bad + sum(times * (kept >> place & 1) for (_, _, kept), times in reports))
            due.append(
                seen
                + sum(times * ((gave | kept) >> place & 1) for (_, gave, kept), times in reports)
            )
        chances.append(due)
        withheld.append(missed)
    return SharesRecord(chances, withheld)


def _seeds(stored: Thing) -> remembered.SeedsRecord:
    found = stored._found
    dealt = (
        None
        if found is None
        else [remembered.SeedRecord(item.place, _record(Sealed, item.sealed)) for item in found]
    )
    return remembered.SeedsRecord(stored._epoch, stored._closes_ms, dealt)


def _challenges(stored: Thing) -> remembered.ChallengesRecord:
    """`_answered` counts only while there are questions: the last numbers were left in it."""
    questions = [
        remembered.QuestionRecord(
            place=item.place,
            lease=item.lease,
            cid=item.cid,
            size=item.size,
            pieces=item.pieces,
            index=item.index,
            is_answered=number in stored._answered,
        )
        for number, item in enumerate(stored.questions)
    ]
    return remembered.ChallengesRecord(
        stored._epoch, stored._closes_ms, questions, _shown(stored.shown)
    )
