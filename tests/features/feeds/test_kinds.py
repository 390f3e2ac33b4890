"""The arguments of each kind of source, and the meaning of its answers."""

import pytest
from msgspec.structs import replace

from outcry.features.feeds.lib.kinds import SIMULATED, FeedArgumentsInvalid, check_arguments
from outcry.features.feeds.service.sources import interpret
from tests.features.feeds.source_server import (
    AT,
    BARE,
    CLOSES,
    ELSEWHERE,
    FORECAST,
    HISTORICAL,
    HOUR,
    RIVER,
    TEMPERATURE,
    WINNER,
    changed,
    hour,
    iso,
    match,
    score,
    weather,
)

RAIN = changed(replace(TEMPERATURE, unit="mm"), element="precipitation", hours="3", aggregate="sum")
SHOWERS = [hour(AT - at * HOUR, precipitation=f"0.{2**at}") for at in range(4)]


def read(terms, answer):
    reading = interpret(terms, answer)
    return reading.state if reading.value is None else reading.value


@pytest.mark.parametrize(
    ("record", "expected"),
    [
        (hour(temperature="-3.4"), -34),
        (hour(temperature=0, source=HISTORICAL), 0),
        (hour(temperature=5, fallback_source_ids={"sunshine": FORECAST}), 50),
        (hour(temperature=5, fallback_source_ids={"temperature": FORECAST}), "missing"),
        (hour(temperature=5, source=FORECAST), "missing"),
        (hour(temperature=5, source=ELSEWHERE), "missing"),
        (hour(temperature=None), "missing"),
        (hour(AT - HOUR, temperature=5), "missing"),
        (hour(temperature="warm"), "failed"),
        (hour(timestamp="noon"), "failed"),
        ({}, "failed"),
    ],
)
def test_only_the_stations_own_observation_counts(record, expected):
    assert read(TEMPERATURE, weather(record)) == expected


def test_a_period_takes_exactly_its_hours():
    for aggregate, expected in {"sum": 7, "mean": 2, "min": 1, "max": 4}.items():
        assert read(changed(RAIN, aggregate=aggregate), weather(*SHOWERS)) == expected
    assert read(RAIN, weather(*SHOWERS[1:])) == "missing"


def test_a_period_that_begins_before_the_closing_has_no_result():
    assert read(replace(RAIN, closes_ms=CLOSES + 1), weather(*SHOWERS)) == "cancelled"


@pytest.mark.parametrize(
    ("played", "expected"),
    [
        (match(score(2, 2, 1), score(1, 0, 1)), 0),
        (match(score(1, 1, 0), score(2, 1, 2)), 2),
        (match(score(2, 0, 0), begins_ms=CLOSES + HOUR), 1),
        (match(score(2, 1, 1, resultTypeKind="After90Minutes"), score(4, 2, 1)), 1),
        (match(score(2, 2, 1), score(4, 2, 1)), "missing"),
        (match(score(2, 1, 0), is_finished=False), "missing"),
        (match(score(1, 1, 0)), "missing"),
        (match(score(2, None, None)), "missing"),
        (match(score(2, 1, 0), score(2, 0, 1)), "missing"),
        (match(score(2, 1, 0), begins_ms=CLOSES - 1_000), "cancelled"),
        (match(begins_ms=AT + HOUR, is_finished=False), "cancelled"),
        (match(score(2, 1, 0), number=8), "failed"),
        (match(score(2, -1, 0)), "failed"),
    ],
)
def test_a_match_counts_after_regular_time_if_it_began_as_planned(played, expected):
    assert read(WINNER, [{"matchID": 6}, played]) == expected


def test_goals_and_margins_are_numbers():
    number, answer = replace(WINNER, choices=()), [match(score(2, 1, 3))]
    assert [read(changed(number, result=it), answer) for it in ("goals", "margin")] == [4, -2]


def test_numbers_are_exact_and_halves_round_away_from_zero():
    cases = {"0.25": 3, "-0.25": -3, "0.24999999999999999999": 2, "1.5E2": 1_500, 7: 70}
    cases |= dict.fromkeys(["1e99", "1e999999999", "NaN", "1/2", " 1", True], "failed")
    assert {written: read(RIVER, {"level": written}) for written in cases} == cases


def test_pointers_follow_the_standard():
    document = {"a/b": 1, "~1": 2, "": 3, "list": [4, 5, None], "0": 6}
    cases = {"/a~1b": 10, "/~01": 20, "/": 30, "/list/1": 50, "/0": 60, "": "failed"}
    cases |= {f"/list/{token}": "missing" for token in ("01", "-", "-1", "2", "3", "0/0")}
    assert {it: read(changed(RIVER, pointer=it), document) for it in cases} == cases


def test_a_choice_is_found_by_its_text():
    terms = replace(RIVER, choices=("low", "true", "3"), decimals=0)
    found = [read(terms, {"level": it}) for it in ("low", True, 3, "Low", [])]
    assert found == [0, 1, 2, "failed", "failed"]


def test_further_pointers_tell_when_an_event_began_and_whether_it_is_over():
    terms = changed(RIVER, begins="/from", finished="/done")
    answer = {"level": 1, "from": iso(CLOSES), "done": True}
    assert read(terms, answer) == 10
    assert read(terms, answer | {"done": False}) == "missing"
    assert read(terms, answer | {"from": CLOSES - 1}) == "cancelled"


def test_simulated_weather_varies_around_twenty_degrees():
    values = [read(replace(BARE, kind=SIMULATED, at_ms=at), None) for at in range(40)]
    assert 100 < min(values) < 200 < max(values) <= 300


@pytest.mark.parametrize(
    ("terms", "words"),
    [
        (BARE, "argument pointer"),
        (changed(RIVER, pointer="/a~2"), "argument pointer"),
        (changed(RAIN, aggregate=None), "argument aggregate"),
        (changed(RAIN, hours="4"), "close at least 4 h"),
        (changed(RAIN, hours="9" * 99), "at most 168"),
        (changed(RAIN, lat="52"), "unknown arguments: lat"),
        (replace(RAIN, unit="in"), "unit mm"),
        (replace(RAIN, at_ms=AT + 1), "full hour"),
        (replace(WINNER, choices=("yes", "no")), "three choices"),
        (changed(WINNER, result="goals"), "cannot have choices"),
    ],
)
def test_a_proposal_with_wrong_terms_is_refused(terms, words):
    with pytest.raises(FeedArgumentsInvalid, match=words):
        check_arguments(terms)


@pytest.mark.parametrize(
    ("terms", "name"), [(RIVER, "gauge"), (RAIN, "station"), (WINNER, "league"), (WINNER, "season")]
)
def test_no_argument_has_a_meaning_in_a_url(terms, name):
    check_arguments(terms)
    for word in ("", ".", "..", "%2e%2e", *(f"AB{char}CD" for char in "/\\@?#&=;:%{ ")):
        with pytest.raises(FeedArgumentsInvalid):
            check_arguments(changed(terms, **{name: word}))
