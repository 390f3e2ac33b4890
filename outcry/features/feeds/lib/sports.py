"""Results of matches by OpenLigaDB's API.

A match that is awarded to a team counts with the score that OpenLigaDB shows as finished. It has no
status for an abandoned match, whose feed is therefore void only after its last extension.
"""

from typing import Annotated, Final

import msgspec

from outcry.features.feeds.lib.reader import (
    AnswerMalformed,
    FeedReader,
    ValueMissing,
    shaped,
    time_ms,
)

_FULL_TIME: Final = 2  # the type of result that counts for a table; higher ones come after it
_REGULAR_TIME: Final = "After90Minutes"
_HOME, _DRAW, _AWAY = _CHOICES = range(3)

_Goals = Annotated[int, msgspec.Meta(ge=0)] | None


class _Score(msgspec.Struct):
    stage: int = msgspec.field(name="resultTypeID")
    home: _Goals = msgspec.field(name="pointsTeam1")
    away: _Goals = msgspec.field(name="pointsTeam2")
    kind: str | None = msgspec.field(name="resultTypeKind", default=None)


class _Match(msgspec.Struct):
    begins: str = msgspec.field(name="matchDateTimeUTC")
    is_finished: bool = msgspec.field(name="matchIsFinished")
    scores: list[_Score] = msgspec.field(name="matchResults")

    def goals(self) -> tuple[int, int]:
        """The score after regular time. Errors: `ValueMissing`."""
        if not self.is_finished:
            raise ValueMissing("the match is not finished")
        has_gone_on = any(score.stage > _FULL_TIME for score in self.scores)
        match [score for score in self.scores if score.stage == _FULL_TIME]:
            case [_Score(_, int(home), int(away), kind)] if (
                kind == _REGULAR_TIME or not has_gone_on
            ):
                return home, away
        raise ValueMissing("the match has no clear score after regular time")


class SportsReader(FeedReader):
    """The winner, the goals or the margin of a match. A matchday's feeds share one request."""

    interval_ms = 30_000
    correction_ms = 7 * 86_400_000  # any user can edit a result for six days

    def _take_arguments(self) -> None:
        league = self._take("league", "[A-Za-z][A-Za-z0-9_-]*", "a shortcut such as bl1")
        season = self._take("season", "[0-9]{4}", "a year")
        matchday = self._take("matchday", "[0-9]{1,3}", "a whole number")
        self._path = f"/getmatchdata/{league}/{season}/{matchday}"
        self._match = int(self._take("match", "[0-9]{1,9}", "OpenLigaDB's matchID"))
        forms = "winner|goals|margin", "winner, goals or margin"
        self._result = self._take("result", *forms, "winner")
        if self._result == "winner":
            is_valid = len(self.terms.choices) == len(_CHOICES)
            self._require(is_valid, "needs three choices: the home team, a draw, the away team")
        else:
            self._require(not self.terms.choices, "is a number, and cannot have choices")

    def path(self) -> str:
        return self._path

    def value(self, answer: object, /) -> int:
        matches = shaped(answer, list[dict[str, object]])
        found = [fields for fields in matches if fields.get("matchID") == self._match]
        if len(found) != 1:
            raise AnswerMalformed(f"its matchday does not list match {self._match} once")
        match = shaped(found[0], _Match)
        self._check_beginning(time_ms(match.begins))
        home, away = match.goals()
        if self._result == "winner":
            return _DRAW if home == away else _HOME if home > away else _AWAY
        return self._units(home + away if self._result == "goals" else home - away)
