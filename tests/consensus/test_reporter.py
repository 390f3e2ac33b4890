"""What a validator says of envelopes that it could not help to open."""

import pytest

from outcry.consensus.announcement import Announcement
from outcry.consensus.replica.reporter import Reporter
from outcry.consensus.report import ANSWER_BYTES_MAX, decode_link
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.prices import Price, PriceReport
from tests.consensus.world import NETWORK

ONE, OTHER = b"1" * 32, b"2" * 32


def test_it_names_them_and_names_them_again_once_it_can():
    reporter = Reporter(SigningKey(bytes(32)), NETWORK, 1)

    def said():
        link = decode_link(reporter.make(0, 1_000)[1])
        return link.items, link.shut

    reporter.see((ONE, OTHER), (OTHER,))
    assert said() == ([ONE, OTHER], [1])
    reporter.see((ONE, OTHER), (OTHER,))
    assert said() == ([], [])
    reporter.see((ONE, OTHER))
    assert said() == ([OTHER], [])
    reporter.start_epoch(2, lambda _: True)
    assert said() == ([ONE, OTHER], [])


def test_the_next_report_keeps_the_order_in_which_they_came():
    reporter = Reporter(SigningKey(bytes(32)), NETWORK, 1)
    reporter.see((ONE,), (ONE,))
    reporter.make(0, 1_000)
    reporter.see((OTHER,))
    reporter.see((ONE,))
    reporter.make(0, 1_000)
    reporter.start_epoch(2, lambda _: True)
    assert decode_link(reporter.make(0, 1_000)[1]).items == [ONE, OTHER]


def test_a_link_says_who_withheld_shares_of_any_batch_since_the_last():
    reporter = Reporter(SigningKey(bytes(32)), NETWORK, 1)

    def said():
        link = decode_link(reporter.make(0, 1_000)[1])
        return link.gave, link.withheld

    reporter.witness(1, 0b111, 0)
    reporter.witness(1, 0b101, 0b010)
    reporter.witness(2, 0, 0b111)
    assert said() == (0b101, 0b010)
    assert said() == (0, 0)


def test_each_link_has_room_for_one_answer_to_a_question_of_its_epoch():
    reporter = Reporter(SigningKey(bytes(32)), NETWORK, 1)

    def answered():
        return decode_link(reporter.make(0, 1_000)[1]).answer

    for answer in (b"one", b"two", b"three"):
        reporter.answer(1, answer)
    reporter.answer(2, b"of another epoch")
    assert reporter.has_content
    assert (answered(), answered()) == (b"one", b"two")
    reporter.start_epoch(2, lambda _: True)
    assert (reporter.has_content, answered()) == (False, b"")
    with pytest.raises(ValueError, match="at most"):
        reporter.answer(2, bytes(ANSWER_BYTES_MAX + 1))


def test_an_announcement_takes_the_next_link_without_an_answer_and_hurries_nothing():
    reporter = Reporter(SigningKey(bytes(32)), NETWORK, 1)
    announcement = codec.encode(Announcement([ONE], []))
    reporter.announce(2, b"of another epoch")
    reporter.announce(1, announcement)
    assert not reporter.has_content
    reporter.answer(1, b"answer")
    links = [decode_link(reporter.make(0, 1_000)[1]) for _ in range(3)]
    assert [link.answer for link in links] == [b"answer", announcement, b""]
    assert [link.is_worth_a_block for link in links] == [True, False, False]
    reporter.announce(1, announcement)
    reporter.start_epoch(2, lambda _: True)
    assert decode_link(reporter.make(0, 1_000)[1]).answer == b""


def prices(ticks):
    return codec.encode(PriceReport([Price(1, ticks, 0, 3)]))


def carried(reporter, now_ms):
    return decode_link(reporter.make(0, now_ms)[1]).answer


def test_the_newest_prices_ride_in_one_link_and_hurry_nothing():
    reporter = Reporter(SigningKey(bytes(32)), NETWORK, 1)
    reporter.price(prices(1), 2_000)
    reporter.price(prices(2), 2_000)
    reporter.start_epoch(2, lambda _: True)
    assert not reporter.has_content
    link = decode_link(reporter.make(0, 1_000)[1])
    assert (link.answer, link.is_worth_a_block) == (prices(2), False)
    assert carried(reporter, 1_001) == b""


@pytest.mark.parametrize(("newest", "until_ms"), [(b"", 2_000), (prices(2), 999)])
def test_prices_that_were_taken_back_or_have_waited_too_long_are_not_sent(newest, until_ms):
    reporter = Reporter(SigningKey(bytes(32)), NETWORK, 1)
    reporter.price(prices(1), 2_000)
    reporter.price(newest, until_ms)
    assert carried(reporter, 1_000) == b""


def test_many_answers_leave_prices_one_link_a_second():
    reporter, priced_ms = Reporter(SigningKey(bytes(32)), NETWORK, 1), []
    for now_ms in range(1_000, 3_500, 100):
        reporter.answer(1, b"answer")
        reporter.price(prices(1), now_ms)
        priced_ms += [now_ms] * (carried(reporter, now_ms) == prices(1))
    assert priced_ms == [1_000, 2_000, 3_000]


def test_prices_do_not_keep_an_announcement_out_of_rare_links():
    reporter, found = Reporter(SigningKey(bytes(32)), NETWORK, 1), []
    announcement = codec.encode(Announcement([ONE], []))
    reporter.announce(1, announcement)
    for now_ms in (5_000, 10_000, 15_000):
        reporter.price(prices(1), now_ms)
        found.append(carried(reporter, now_ms))
    assert found == [prices(1), announcement, prices(1)]
