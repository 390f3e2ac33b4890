"""Windows, false alarms, deadlines, and outages of the chain."""

import pytest

from tests.settlement.guard.bench import WINDOW_S
from tests.settlement.guard.mistakes import catches
from tests.settlement.guard.rig import (
    ALICE,
    BLOCKS_MIN,
    BOB,
    DAY_S,
    EXTENSION_S,
    GRACE_S,
    HOLDINGS,
    THIEF,
    USD,
    WEEK_S,
    refused,
)

pytestmark = pytest.mark.long
LARGE = ALICE, USD, 100_000


@catches("disputes.is_over", "self._extension(number)", "0")
@catches("disputes.is_over", "self._extension(number)", "self._status >> NUMBER_BITS")
@catches(
    "disputes.extend",
    "self.end_of(packed.commit_moment(number), window_s)",
    "block.timestamp + window_s",
)
def test_a_false_alarm_delays_by_three_days_at_most_and_ends_nothing(rig):
    earlier, doubted, later = (rig.commit(LARGE, (BOB, USD, 5)) for _ in range(3))
    rig.alarm(doubted, range(30))
    rig.wait(EXTENSION_S - 1)
    rig.alarm(later)
    rig.claim(earlier)
    for number in (doubted, later):
        rig.claim(number, 1)
        with refused("not final yet"):
            rig.claim(number)
    rig.wait(1)
    for number in (doubted, later):
        rig.claim(number)
    rig.commit()
    assert (rig.owned(ALICE), rig.owned(BOB)) == (300_000, 10)


@catches("disputes.extend", "max(self._extensions[node], until)", "until")
@catches(
    "disputes.extend",
    "max(self._status, until << NUMBER_BITS | self.first_dropped())",
    "until << NUMBER_BITS",
)
@catches("disputes._extension", "max(until, self._extensions[node])", "self._extensions[node]")
@catches("disputes.payable_from", "self._extension(number)", "0")
def test_a_block_waits_for_the_latest_extension_up_to_its_number(rig):
    began_s = rig.evm.now - 2
    for _ in range(2, 10):
        rig.commit()
        rig.wait(1)
    for number in (7, 3, 5):
        rig.alarm(number)
    ends = [rig.vault.payable_from(number) - began_s for number in range(2, 10)]
    assert ends == [WINDOW_S + 2, *(EXTENSION_S + number for number in (3, 3, 5, 5, 7, 7, 7))]
    assert rig.vault.extended_until() == began_s + ends[-1]


@catches("Vault3.commit", "number <= packed.MASK_32", "True")
@catches("disputes.extend", "packed.MASK_32", "2**31 - 1")
def test_an_alarm_reaches_the_last_possible_number(rig):
    rig.alarm(rig.commit())
    rig.skip_to(2**32 - 1)
    assert rig.vault.payable_from(rig.commit()) == rig.evm.now + EXTENSION_S
    with refused("wrong number"):
        rig.commit()


@catches("deadlines.announce", '"not due"')
@catches("disputes.end_of", "blocks_min", "blocks_min - 1")
def test_all_goes_on_after_an_outage_of_a_day(rig):
    number = rig.commit(LARGE)
    rig.vault.request(2, 0, 0)
    rig.wait(DAY_S, BLOCKS_MIN - 1)
    with refused("not due"):
        rig.vault.announce(2)
    with refused("not final yet"):
        rig.claim(number)
    rig.commit()
    rig.wait(1, blocks=1)
    rig.claim(number)
    assert rig.owned(ALICE) == 100_000


@catches("Vault3.stop", '"in grace period"')
@catches("deadlines.announce", "entry >= consumed", "True")
@catches("deadlines.grace_end", "entry >= consumed", "True")
@catches("deadlines.grace_end", "moment != 0", "True")
def test_an_outage_of_eight_days_ends_nothing(rig):
    rig.vault.request(2, 0, 0)
    for _ in range(2):  # the second outage begins just after the announcement
        rig.wait(8 * DAY_S, blocks=1)
        with refused("in grace period"):
            rig.vault.stop(2)
        rig.vault.announce(2)
    rig.commit()
    rig.wait(GRACE_S)
    with refused("not due"):
        rig.vault.stop(2)
    rig.wait(8 * DAY_S)
    with refused("in grace period"):
        rig.vault.stop(2)


@catches(
    "disputes.extend",
    "self.end_of(packed.commit_moment(number), window_s)",
    "(packed.commit_moment(number) >> 64) + window_s",
)
def test_a_theft_just_before_an_outage_of_eight_days_is_still_stopped(rig):
    forged = rig.commit((THIEF, USD, 100_000))
    rig.wait(8 * DAY_S, blocks=1)
    rig.alarm(forged)
    rig.wait(EXTENSION_S - WINDOW_S)
    rig.claim_all(forged)
    rig.confirm(forged)
    assert (rig.owned(THIEF), rig.vault.disputed()) == (0, forged)


def check_two_steps(rig, entry):
    """The deadline passes in the next second."""
    with refused("not due"):
        rig.vault.announce(entry)
    rig.wait(1)
    rig.vault.announce(entry)
    rig.wait(GRACE_S - 1)
    rig.vault.announce(entry)
    assert rig.vault.stoppable_from(entry) == rig.evm.now + 1
    with refused("in grace period"):
        rig.vault.stop(entry)
    rig.wait(1)
    rig.vault.stop(entry)
    rig.exit(ALICE)
    assert rig.owned(ALICE) == HOLDINGS[ALICE]


@catches("deadlines.announce", "silence_s", "silence_s - 1")
@catches("deadlines.announce", "requested > 0", "True")
@catches("deadlines.announce", "self._silences[number] == 0", "True")
@catches("Vault3._announce", "_check_running")
def test_silence_ends_the_exchange_in_two_steps(rig):
    rig.wait(WEEK_S - WINDOW_S)
    check_two_steps(rig, 99)
    with refused("stopped"):
        rig.vault.stop(99)


@catches("deadlines.announce", "deadline_s", "deadline_s - 1")
@catches("deadlines.announce", "is_late and self._requests[entry] == 0", "is_late")
@catches(
    "deadlines.announce", "is_late and self._requests[entry] == 0", "self._requests[entry] == 0"
)
@catches(
    "deadlines.announce", "is_silent and self._silences[number] == 0", "self._silences[number] == 0"
)
def test_an_ignored_request_ends_the_exchange_in_two_steps(rig):
    rig.wait(WEEK_S)
    rig.vault.announce(2)  # of the silence, so it begins no grace period for the later request
    rig.vault.request(2, 0, 0)
    rig.wait(WEEK_S)
    rig.commit(entries=2)
    check_two_steps(rig, 2)
    assert rig.vault.stoppable_from(0) == 2**256 - 1
