"""Few questions while nothing happens, and none too late when something does."""

import pytest

from outcry.evm.polling import IDLE_POLL_S, POLL_S, ConfirmationSchedule, IdleBackoff

DAY_S = 86_400


def follow(lag_s, told_s=(), until_s=DAY_S):
    """A day with things told to the vault at these times: how often it was asked, how often blocks
    were looked at, and how late each thing was found to count."""
    pace, now, asked, looks, known, late = ConfirmationSchedule(), 0.0, 0, 0, 0, []
    while now < until_s:
        asked += 1
        newest = sum(at <= now for at in told_s)
        if newest != known:
            known = newest
            pace.observe(now, newest, 0)
        if pace.is_look_due(now):
            looks += 1
            deep = sum(at + lag_s <= now for at in told_s)
            late += [now - at - lag_s for at in told_s[len(late) : deep]]
            pace.looked(now, lag_s, deep, 0)
        now += pace.pause_s(now)
    return asked, looks, late


def test_a_quiet_day_takes_few_questions():
    asked, looks, _ = follow(lag_s=144)
    assert asked + 3 * looks < 10_000


@pytest.mark.parametrize("lag_s", [0, 3, 24, 144, 900])
def test_what_the_vault_was_told_is_found_as_soon_as_it_counts(lag_s):
    told = [1_000.5, 1_003.0, 5_000.2, 9_999.9]
    _, looks, late = follow(lag_s, told, until_s=12_000)
    assert len(late) == 4
    assert max(late) <= (1.0 if lag_s > POLL_S else IDLE_POLL_S)
    assert looks < 100 + 4 * 40


def test_a_vault_in_use_is_polled_at_the_full_rate():
    _, _, late = follow(0, [1_000.5 + 61 * step for step in range(20)], until_s=3_000)
    assert max(late[1:]) <= POLL_S


def test_a_poller_backs_off_only_some_time_after_its_last_activity():
    backoff, polls = IdleBackoff(60, active_s=3), []
    for now in range(200):
        if now == 70:
            backoff.note_activity(now)
        if backoff.is_due(now):
            backoff.note_poll(now)
            polls.append(now)
    assert polls == [0, 60, 70, 71, 72, 73, 133, 193]


def test_after_a_chain_stood_still_nothing_waits_long():
    pace = ConfirmationSchedule()
    pace.looked(0, 10_000, 0, 0)
    pace.observe(1, 1, 0)
    assert not pace.is_look_due(20)
    assert pace.is_look_due(30)


def test_what_counts_later_than_expected_is_still_looked_for():
    pace = ConfirmationSchedule()
    pace.looked(800, 800, 0, 0)
    pace.observe(10, 1, 0)
    assert pace.is_look_due(811)
    pace.looked(1_000, 800, 0, 0)
    assert not pace.is_look_due(1_005)
    assert pace.is_look_due(1_012)
    pace.looked(1_012, 800, 1, 0)
    assert not pace.is_look_due(1_030)
