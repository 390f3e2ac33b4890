"""Adds the clues of funds to the assessment of an ordinary withdrawal."""

from collections.abc import Sequence

from outcry.features.funds.lib.score import Outflow, Remedy, Scorer
from outcry.features.notes.lib.clues import Withdrawal
from outcry.features.notes.lib.habits import CAUTIONS, Assessment, Habit
from outcry.features.notes.lib.records import Kind, Movement


def with_proceeds(
    plain: Assessment, scorer: Scorer, own: Sequence[Movement], withdrawal: Withdrawal
) -> Assessment:
    """The score as a fund's proceeds; if the token also came in other ways, the lower of both."""
    now_ms, token, out, fee, recipient = withdrawal
    score = scorer.withdrawal(Outflow(token, out, fee), recipient, now_ms)
    if score is None:
        return plain
    is_mixed = any(one.token == token and one.kind in (Kind.SHIELDED, Kind.RECEIVED) for one in own)
    owners = min(score.owners, plain.owners) if is_mixed else score.owners
    habits = {caution.habit for caution in plain.warnings}
    mended = {Remedy.PART: Habit.EQUAL_AMOUNTS, Remedy.WAIT: Habit.AT_ONCE}
    if Habit.ONE_ACCOUNT not in habits:
        mended[Remedy.NEW_ACCOUNT] = Habit.SHIELDING_ACCOUNT
    habits.update(mended[remedy] for remedy in score.remedies if remedy in mended)
    return Assessment(owners, owners, tuple(one for one in CAUTIONS if one.habit in habits))
