"""Nonces never repeat inside a process, and keep out of the way of other programs' ones."""

from itertools import islice
from random import Random

import pytest

from outcry.client.envelopes.nonces import BRIEF_EVERY, BRIEF_ITEMS_MAX, FENCE_NONCES, LANES, Nonces
from outcry.exchange.money.nonces import NonceWindow


def taking(lowest=0, skip=0):
    """A program's counter, behind its first envelopes if `skip`."""
    nonces = Nonces()
    nonces.learn(lowest)
    for _ in range(skip):
        nonces.take()
    return nonces


def test_a_program_that_goes_on_counts_from_what_the_exchange_says():
    nonces = taking(7, skip=BRIEF_ITEMS_MAX)
    assert [nonces.take() for _ in range(9)] == [7, 8, 9, 10, 11, 12, 13, 14, 16]


def test_an_older_count_takes_nothing_back():
    nonces = taking(7, skip=BRIEF_ITEMS_MAX + 1)
    nonces.learn(3)
    assert nonces.take() == 8


def test_nothing_is_signed_before_the_count_is_known():
    nonces = Nonces()
    assert not nonces.is_known
    with pytest.raises(RuntimeError):
        nonces.take()


def test_a_command_takes_no_number_that_a_bot_beside_it_takes():
    """Whatever the exchange has counted of the bot's envelopes by then."""
    bot = taking(skip=BRIEF_ITEMS_MAX)
    taken = {bot.take() for _ in range(500)}
    for counted in range(0, 500, 10):
        command = taking(counted)
        assert taken.isdisjoint(command.take() for _ in range(BRIEF_ITEMS_MAX))


def test_twenty_commands_in_a_row_leave_the_bots_envelopes_in_the_window(monkeypatch):
    """Nearly always: about one row in 1,200 does not, and the bot signs that envelope again."""
    monkeypatch.setattr("outcry.client.envelopes.nonces.secrets.randbelow", Random(7).randrange)
    for _ in range(50):
        window, bot = NonceWindow(), taking(skip=BRIEF_ITEMS_MAX)
        for _ in range(20):
            window.use(taking(window.next).take())
            window.use(bot.take())


def test_bots_that_have_met_soon_count_apart():
    """Whoever finds a number taken chooses a lane; after that all go on without a collision."""
    for _ in range(50):
        window = NonceWindow()
        bots = [taking(skip=BRIEF_ITEMS_MAX) for _ in range(2)]
        collisions = [0]
        for _ in range(200):
            for bot in bots:
                while not window.is_free(nonce := bot.take()):
                    bot.collided(nonce, window.next)
                window.use(nonce)
            collisions.append(sum(bot.collisions for bot in bots))
        assert collisions[-1] == collisions[-100]
        assert collisions[-1] < 60


def test_a_lane_is_every_fourth_number_but_brief_ones():
    nonces = taking(skip=BRIEF_ITEMS_MAX)
    nonces.collided(nonces.take(), 40)
    assert nonces.is_shared
    found = list(islice(iter(nonces.take, None), 20))
    assert found[0] >= 40
    assert len({nonce % LANES for nonce in found}) == 1
    assert all(nonce % BRIEF_EVERY != BRIEF_EVERY - 1 for nonce in found)


def test_a_command_whose_number_is_taken_gets_another_brief_one():
    for _ in range(50):
        nonces = taking()
        for _ in range(30):
            before = nonces.take()
            nonces.collided(before, before + 1)
            after = nonces.take()
            assert after > before
            assert {before % BRIEF_EVERY, after % BRIEF_EVERY} == {BRIEF_EVERY - 1}
            nonces.collided(after, after + 1)
        assert not nonces.is_shared


def test_a_fence_stands_above_what_a_program_that_is_gone_may_have_signed():
    nonces = taking(7)
    before, fence, after = nonces.take(), nonces.fence(), nonces.take()
    assert fence > before + FENCE_NONCES
    assert [nonces.is_fenced(nonce) for nonce in (before, fence, after)] == [True, False, False]
