"""Mistakes between the set that is computed and the set that decides."""

from contextlib import AbstractContextManager
from dataclasses import replace
from functools import reduce
from operator import or_

from outcry.consensus import Replica, decode_validator_set, late, set_agreement
from outcry.consensus.committee import Committee
from outcry.consensus.leaders import NO_FAILURES, Failures
from outcry.consensus.participation import duties, witness
from outcry.consensus.participation.duties import ProposeDuty, ReportDuty, VoteDuty
from outcry.consensus.participation.witness import Witness
from outcry.consensus.replica import replica, state, validity
from outcry.consensus.replica.epochs import Epochs
from outcry.consensus.replica.reporter import Reporter
from outcry.consensus.replica.state import Identity, ReplicaState
from outcry.consensus.replica.validity import Validity
from outcry.consensus.sequencer import NOWHERE, Sequencer
from outcry.consensus.set_agreement import SetCollector
from outcry.primitives.statement import statement
from outcry.primitives.validator_set import Member, SetCertificate, ValidatorSet
from tests.mutants.consensus.certificates import Offered
from tests.mutants.consensus.changing import Changing
from tests.mutants.registry import Mutant, patched

LATER_ROUNDS = 16  # as long as votes are kept


def decide_by_what_was_computed() -> AbstractContextManager[None]:
    hand_over = ReplicaState.hand_over

    def hand_over_own(self, handover, end):
        if end.following is None and self.sets._own:
            end = replace(end, following=decode_validator_set(self.sets._own))
        return hand_over(self, handover, end)

    return patched((ReplicaState, "hand_over", hand_over_own))


def begin_an_epoch_late() -> AbstractContextManager[None]:
    begin = Epochs.begin

    def begin_with_the_one_before(self, height, following=None):
        now, self.waiting = self.__dict__.get("waiting"), following
        epoch = self.current.epoch + 1
        return begin(self, height, None if now is None else now.succeeded(epoch))

    return patched((Epochs, "begin", begin_with_the_one_before))


def sign_with_the_next_key() -> AbstractContextManager[None]:
    """Who has another key in the next set has its place as soon as that is agreed on."""
    commit = ReplicaState.commit

    def commit_and_sit(self, node):
        commits = commit(self, node)
        following = self.tree.tip.following
        if self._identity is None and self._key is not None and following is not None:
            place = Committee.of(self.committee.network, following).place_of(self._key.public)
            if place in self.committee.members:
                self._identity = Identity(self._key, place)
        return commits

    return patched((ReplicaState, "commit", commit_and_sit))


def keep_old_keys() -> AbstractContextManager[None]:
    following = Committee.next

    def next_with_old_keys(self, set_=None):
        if set_ is None or self.set is None:
            return following(self, set_)
        members = []
        for item in set_.members:
            before = self.set.member(item.operator)
            key = item.consensus if before is None else before.consensus
            members.append(
                Member(item.operator, item.place, key, item.power, item.since, item.node)
            )
        return following(self, ValidatorSet(set_.epoch, members, set_.seed))

    return patched((Committee, "next", next_with_old_keys))


def _checking(check):
    return patched(
        (set_agreement, "check_set_certificate", check),
        (validity, "check_set_certificate", check),
    )


class _Heads:
    """A committee in which everybody has the same power."""

    def __init__(self, committee: Committee) -> None:
        self._committee = committee

    def __getattr__(self, name: str) -> object:
        return getattr(self._committee, name)

    def power(self, index: int) -> int:
        return min(1, self._committee.power(index))

    def is_quorum(self, heads: int) -> bool:
        return 3 * heads > 2 * len(self._committee.members)


def count_heads() -> AbstractContextManager[None]:
    check = set_agreement.check_set_certificate
    return _checking(lambda certificate, committee: check(certificate, _Heads(committee)))


def take_one_of_another_epoch() -> AbstractContextManager[None]:
    check = set_agreement.check_set_certificate

    def check_of_any(certificate, committee):
        found = committee.set.succeeded(certificate.epoch)
        check(certificate, Committee.of(committee.network, found, verify=committee.verify))

    return _checking(check_of_any)


def take_a_set_for_any_epoch() -> AbstractContextManager[None]:
    def following(self):
        return decode_validator_set(self.members)

    def body(self, network):
        found = following(self)
        return statement(found.epoch - 1, found.epoch, found.digest(network))

    return patched((SetCertificate, "following", following), (SetCertificate, "body", body))


def count_a_signer_twice() -> AbstractContextManager[None]:
    return patched((set_agreement.itertools, "pairwise", lambda _items: ()))


def overlook_a_second_set() -> AbstractContextManager[None]:
    add = SetCollector.add

    def add_first(self, vote):
        if vote.voter not in self._votes:
            add(self, vote)

    return patched((SetCollector, "add", add_first))


def accuse_again_in_the_next_epoch() -> AbstractContextManager[None]:
    hand_over = ReplicaState.hand_over

    def hand_over_clean(self, handover, end):
        return hand_over(self, handover, replace(end, accused=frozenset()))

    return patched((ReplicaState, "hand_over", hand_over_clean))


def report_only_as_a_member() -> AbstractContextManager[None]:
    on_envelopes = Replica._on_envelopes

    def as_a_member(self, seen, now_ms):
        if self._state.own_index is None:
            with patched((Reporter, "see", lambda _self, _ids, _shut: None)):
                return on_envelopes(self, seen, now_ms)
        return on_envelopes(self, seen, now_ms)

    return patched((Replica, "_on_envelopes", as_a_member))


def keep_the_tally() -> AbstractContextManager[None]:
    begin = Sequencer.start_epoch

    def start_epoch(self, committee):
        if not hasattr(self, "_pending"):  # the first epoch
            begin(self, committee)
        missing = len(committee) - len(self._waiting)
        self._committee = committee
        self._waiting += [{} for _ in range(missing)]
        self._positions += [0] * missing
        for reports in self._pending.values():
            reports.places += [NOWHERE] * missing

    return patched((Sequencer, "start_epoch", start_epoch))


def carry_failures_by_place() -> AbstractContextManager[None]:
    def by_place(standing, last_round, _before, now):
        failed = [Failures(item.count, max(0, item.until - last_round)) for item in standing]
        return tuple((failed + [NO_FAILURES] * len(now))[: len(now)])

    return patched((state, "carried_over", by_place), (witness, "carried_over", by_place))


def forget_late_votes() -> AbstractContextManager[None]:
    see = VoteDuty.see
    return patched((VoteDuty, "see", lambda self, facts: see(self, replace(facts, late=()))))


def count_late_votes_apart() -> AbstractContextManager[None]:
    """A late vote is one more chance, and done."""
    tallies = VoteDuty.tallies
    see = VoteDuty.see

    def see_and_count(self, facts):
        extra = self.__dict__.setdefault("extra", dict.fromkeys(self._members, 0))
        for _, place in facts.late:
            extra[place] += 1
        see(self, facts)

    def with_extra(self):
        extra = self.__dict__.get("extra", {})
        return {
            place: type(tally)(tally.hits + extra.get(place, 0), tally.chances)
            for place, tally in tallies(self).items()
        }

    return patched((VoteDuty, "see", see_and_count), (VoteDuty, "tallies", with_extra))


def count_votes_for_longer() -> AbstractContextManager[None]:
    return patched(
        (late, "LATE_ROUNDS_MAX", LATER_ROUNDS),
        (duties, "LATE_ROUNDS_MAX", LATER_ROUNDS),
        (replica, "LATE_ROUNDS_MAX", LATER_ROUNDS),
    )


def carry_a_late_vote_again() -> AbstractContextManager[None]:
    def window(found, qc, height, round_, _late):
        return late.next_window(found, qc, height, round_, ())

    return patched((state, "next_window", window))


def check_no_late_vote() -> AbstractContextManager[None]:
    return patched((Validity, "_check_late", lambda _self, _block, _parent: None))


def forgive_skipped_rounds() -> AbstractContextManager[None]:
    see = ProposeDuty.see
    return patched((ProposeDuty, "see", lambda self, facts: see(self, replace(facts, failed=()))))


def excuse_who_is_passed_over() -> AbstractContextManager[None]:
    return patched((Committee, "forfeited", lambda _self, _round, _standing: None))


def want_a_link_in_every_few_blocks() -> AbstractContextManager[None]:
    def see(self, facts):
        self._linked.append(facts.linked)
        if len(self._linked) == self._linked.maxlen:
            self._blocks += 1
            missed = duties.Missed(facts.height, facts.round)
            self._miss(self._everybody & ~reduce(or_, list(self._linked)[-3:]), missed)

    return patched((ReportDuty, "see", see))


def judge_by_the_present_places() -> AbstractContextManager[None]:
    return patched((Witness, "accused", lambda self, item: self.in_force.at(item.signer)))


def _mutant(name: str, mistake: str, plant, check: str, engine=None) -> Mutant:
    return Mutant(name, mistake, "docs/internals/consensus.md", plant, engine or Changing(), check)


MUTANTS = [
    _mutant(
        "set-without-certificate",
        "Without a certificate a validator goes on with the set that it has computed itself.",
        decide_by_what_was_computed,
        "set-in-force",
        Changing(unsure=True, epochs=3),
    ),
    _mutant(
        "set-in-force-late",
        "A set comes in force one epoch after the one that it is for.",
        begin_an_epoch_late,
        "set-in-force",
        Changing(epochs=3),
    ),
    _mutant(
        "new-key-in-the-old-epoch",
        "A new key signs as soon as the set that holds it is agreed on.",
        sign_with_the_next_key,
        "no-refusals",
    ),
    _mutant(
        "old-key-in-the-new-epoch",
        "Who has rotated its key goes on with the old one.",
        keep_old_keys,
        "set-in-force",
    ),
    _mutant(
        "set-certified-by-heads",
        "More than two thirds of the validators certify a set, whatever their power.",
        count_heads,
        "set-certificate",
        Offered(),
    ),
    _mutant(
        "set-certificate-of-another-epoch",
        "A certificate of a set is good in every epoch.",
        take_one_of_another_epoch,
        "set-certificate",
        Offered(),
    ),
    _mutant(
        "set-for-any-epoch",
        "A certificate may be about the set of any epoch to come.",
        take_a_set_for_any_epoch,
        "set-certificate",
        Offered(),
    ),
    _mutant(
        "set-signer-counted-twice",
        "Who signs a set twice counts twice.",
        count_a_signer_twice,
        "set-certificate",
        Offered(),
    ),
    _mutant(
        "second-set-overlooked",
        "Of two sets that one validator signed for an epoch, the second is dropped unread.",
        overlook_a_second_set,
        "evidence",
        Changing(epochs=3),
    ),
    _mutant(
        "accused-again-in-the-next-epoch",
        "A new epoch forgets who was accused: the same proof slashes twice.",
        accuse_again_in_the_next_epoch,
        "evidence",
    ),
    _mutant(
        "entrant-reports-nothing-old",
        "An entrant does not report what it saw before it came in.",
        report_only_as_a_member,
        "liveness",
    ),
    _mutant(
        "tally-kept-over-an-epoch",
        "Reports of the epoch before count on, by place.",
        keep_the_tally,
        "agreement",
        Changing(rare=True),
    ),
    _mutant(
        "failures-carried-by-place",
        "An entrant takes over the failures of whoever had its place.",
        carry_failures_by_place,
        "standing",
    ),
    _mutant(
        "late-votes-not-counted",
        "Only votes in certificates count.",
        forget_late_votes,
        "measured",
        Changing(epochs=3),
    ),
    _mutant(
        "late-votes-counted-twice",
        "A vote that was late is counted with its block and by itself.",
        count_late_votes_apart,
        "measured",
        Changing(epochs=3),
    ),
    _mutant(
        "late-votes-for-longer",
        "A vote may come more than ten rounds late.",
        count_votes_for_longer,
        "late-votes",
        Changing(slow=True, epochs=4),
    ),
    _mutant(
        "late-votes-repeated",
        "Blocks carry a late vote again and again.",
        carry_a_late_vote_again,
        "late-votes",
        Changing(epochs=3),
    ),
    _mutant(
        "late-votes-not-checked",
        "Late votes may be for a block whose certificate has them already.",
        check_no_late_vote,
        "late-votes",
        Changing(liar=True, epochs=4),
    ),
    _mutant(
        "skipped-rounds-forgiven",
        "A leader whose round is skipped loses nothing.",
        forgive_skipped_rounds,
        "measured",
    ),
    _mutant(
        "passed-over-excused",
        "Who never proposes is asked once, and owes nothing while it is passed over.",
        excuse_who_is_passed_over,
        "measured",
        Changing(slow=True, epochs=4),
    ),
    _mutant(
        "reports-in-a-short-window",
        "Any three blocks in a row must have a link of everybody.",
        want_a_link_in_every_few_blocks,
        "measured",
    ),
    _mutant(
        "guilt-by-present-places",
        "Evidence of the epoch before is held against whoever has that place now.",
        judge_by_the_present_places,
        "measured",
    ),
]
