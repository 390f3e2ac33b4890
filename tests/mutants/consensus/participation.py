"""Mistakes in scores, punishments, and in who is released."""

from contextlib import AbstractContextManager

from msgspec import structs

from outcry.consensus.participation import election, eligibility, fixed, judgement, score
from outcry.consensus.participation.records import SCORE_ONE
from outcry.consensus.participation.score import share_done
from outcry.consensus.participation.weights import DUTY_WEIGHTS
from outcry.primitives.election import scores
from tests.mutants.consensus.society import Society
from tests.mutants.registry import Mutant, patched


def buy_a_duty_back_with_another() -> AbstractContextManager[None]:
    def arithmetic(duties, convicted=()):
        if convicted:
            return score.quality(duties, convicted)
        shares = {name: share_done(name, tally) for name, tally in duties.items() if tally.chances}
        if not shares:
            return SCORE_ONE
        total = sum(DUTY_WEIGHTS[name] * share for name, share in shares.items())
        return total // sum(DUTY_WEIGHTS[name] for name in shares)

    return patched((judgement, "quality", arithmetic))


def take_the_logarithm_of_nearly_nothing() -> AbstractContextManager[None]:
    return patched((score, "SHARE_FLOOR", 1))


def judge_the_first_bad_round() -> AbstractContextManager[None]:
    def raw_share(_name, tally):
        return max(tally.hits * SCORE_ONE // tally.chances, score.SHARE_FLOOR)

    return patched((score, "share_done", raw_share))


def forget_what_a_duty_weighs() -> AbstractContextManager[None]:
    """Duties without a chance keep their weight, as if they had been done."""

    def over_all(duties, convicted=()):
        shares = {name: share_done(name, tally) for name, tally in duties.items() if tally.chances}
        total = sum(DUTY_WEIGHTS[name] * fixed.ln(share) for name, share in shares.items())
        del convicted
        return fixed.exp(total // sum(DUTY_WEIGHTS.values()))

    return patched((judgement, "quality", over_all))


def forgive_contradictions() -> AbstractContextManager[None]:
    quality = score.quality
    return patched((judgement, "quality", lambda duties, _convicted=(): quality(duties)))


def rise_fast_and_fall_slowly() -> AbstractContextManager[None]:
    return patched((scores, "RISE_DIVISOR", 2), (scores, "FALL_DIVISOR", 10))


def trust_newcomers() -> AbstractContextManager[None]:
    return patched((judgement, "SCORE_START", SCORE_ONE))


def _counting(count):
    def counted(standing, duties):
        return structs.replace(standing, idle=count(standing, duties["vote"]))

    return patched((judgement, "_counted", counted))


def count_silence_twice() -> AbstractContextManager[None]:
    return _counting(lambda standing, vote: 0 if vote.hits else standing.idle + 2)


def count_no_silence() -> AbstractContextManager[None]:
    return _counting(lambda _standing, _vote: 0)


def count_silence_with_gaps() -> AbstractContextManager[None]:
    return _counting(lambda standing, vote: standing.idle + (not vote.hits))


def slash_for_every_proof() -> AbstractContextManager[None]:
    convictions = judgement._convictions

    def each(measured):
        slots, offences = convictions(measured)
        for item in measured.convicted:
            offences[item.operator].add((item.epoch, item.height))
        return slots, {
            name: {one for one in found if isinstance(one, tuple)}
            for name, found in offences.items()
        }

    return patched((judgement, "_convictions", each))


def let_go_who_has_left() -> AbstractContextManager[None]:
    judge_all = judgement._convictions

    def present(measured):
        slots, offences = judge_all(measured)
        here = measured.duties.keys()
        return slots, {name: found for name, found in offences.items() if name in here}

    return patched((judgement, "_convictions", present))


def shorten_the_sentence() -> AbstractContextManager[None]:
    def jailed(standing, epoch, epochs):
        until = epoch + judgement.SET_AHEAD_EPOCHS + epochs
        return structs.replace(standing, idle=0, jailed_until=until - 1)

    return patched((judgement, "_jailed", jailed))


def reward_power_alone() -> AbstractContextManager[None]:
    def weight(member, standings, _qualities):
        operator = member.operator
        return operator, 0 if standings[operator].jailed_until else member.power * SCORE_ONE

    return patched((judgement, "_weight", weight))


def reward_who_is_jailed() -> AbstractContextManager[None]:
    def weight(member, _standings, qualities):
        return member.operator, member.power * qualities[member.operator]

    return patched((judgement, "_weight", weight))


def release_without_being_asked() -> AbstractContextManager[None]:
    def served(item, standing, epoch):
        return 0 < standing.jailed_until <= epoch and not item.leaving

    return patched((eligibility, "_is_released", served))


def release_nobody() -> AbstractContextManager[None]:
    return patched((eligibility, "_is_released", lambda _item, _standing, _epoch: False))


def forget_who_left_in_jail() -> AbstractContextManager[None]:
    remembered = election._remembered

    def members_only(rules, standings, field, chosen, in_force, candidates, epoch):
        kept = remembered(rules, standings, field, chosen, in_force, candidates, epoch)
        return {
            name: found
            for name, found in kept.items()
            if in_force.member(name) or any(name == item.candidate.operator for item in chosen)
        }

    return patched((election, "_remembered", members_only))


def _mutant(name: str, mistake: str, plant, check: str, engine: Society | None = None) -> Mutant:
    return Mutant(
        name, mistake, "docs/internals/participation.md", plant, engine or Society(), check
    )


MUTANTS = [
    _mutant(
        "quality-arithmetic",
        "The quality of an epoch is the arithmetic mean: one duty buys back another.",
        buy_a_duty_back_with_another,
        "quality",
    ),
    _mutant(
        "duty-floor-dropped",
        "A duty that is not done at all counts as nearly nothing instead of 0.01.",
        take_the_logarithm_of_nearly_nothing,
        "quality",
    ),
    _mutant(
        "proposing-not-smoothed",
        "A leader is judged by the bare share of its rounds, however few they are.",
        judge_the_first_bad_round,
        "quality",
    ),
    _mutant(
        "missing-duties-keep-their-weight",
        "Duties that nobody had a chance at count as done.",
        forget_what_a_duty_weighs,
        "quality",
    ),
    _mutant(
        "contradiction-costs-no-score",
        "A proved contradiction is slashed, and the duty that it betrays counts as done.",
        forgive_contradictions,
        "quality",
    ),
    _mutant(
        "score-rates-swapped",
        "Scores rise by half and fall by a tenth.",
        rise_fast_and_fall_slowly,
        "score",
    ),
    _mutant(
        "newcomer-starts-at-one",
        "Who enters has the best score from the first day.",
        trust_newcomers,
        "score",
    ),
    _mutant(
        "silent-epoch-counts-twice",
        "Two epochs without a vote jail instead of three.",
        count_silence_twice,
        "idleness",
    ),
    _mutant(
        "silence-never-jails",
        "Epochs without a vote are not counted.",
        count_no_silence,
        "idleness",
    ),
    _mutant(
        "silent-epochs-not-in-a-row",
        "A vote does not end the count of epochs without one.",
        count_silence_with_gaps,
        "idleness",
    ),
    _mutant(
        "slashed-for-every-proof",
        "Each proof of one epoch is an offence of its own.",
        slash_for_every_proof,
        "punishment",
    ),
    _mutant(
        "leaving-ends-guilt",
        "A contradiction of somebody who is in the set no more is not punished.",
        let_go_who_has_left,
        "punishment",
    ),
    _mutant(
        "sentence-too-short",
        "Jail is over an epoch early, and a lighter sentence shortens a heavier one.",
        shorten_the_sentence,
        "jail",
    ),
    _mutant(
        "reward-by-power-alone",
        "Rewards go by power, whatever somebody did for it.",
        reward_power_alone,
        "weights",
    ),
    _mutant(
        "jailed-earn",
        "Who is jailed earns on while the set still has it.",
        reward_who_is_jailed,
        "weights",
    ),
    _mutant(
        "released-unasked",
        "Jail ends by itself.",
        release_without_being_asked,
        "jail",
    ),
    _mutant(
        "never-released",
        "Who has served and asks is not released.",
        release_nobody,
        "jail",
    ),
    _mutant(
        "jail-forgotten-on-leaving",
        "Who ends its registration in jail and joins again is free.",
        forget_who_left_in_jail,
        "jail",
    ),
]
