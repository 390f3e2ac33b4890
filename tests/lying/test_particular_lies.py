"""Particular lies that a random search seldom tells.

Tests that need the same world stand together, because each change of world starts a new network.
"""

from collections.abc import Callable
from typing import Any

import pytest

from outcry.client.prices.signed import SignedPrices
from outcry.client.terms.faults import TermsUnconfirmed
from tests.lying.messages import Request, Script, refusal
from tests.lying.scenarios import SCENARIOS
from tests.lying.search import Result, Search

pytestmark = pytest.mark.long

TITLED = {one.title: one for one in SCENARIOS}


@pytest.fixture(scope="module")
def play():
    with Search() as search:
        yield lambda title, script: search.play(TITLED[title], None, script=script)


def altering(word: str, change: Callable[[Any], Any]) -> Script:
    """Change the answers of the routes that have this word in their path."""

    def script(request: Request):
        reply = request.forward()
        is_meant = word in request.path and request.method == "GET" and reply.status == 200
        return reply.saying(change(reply.json())) if is_meant else reply

    return script


def showing(bid: int, ask: int) -> Script:
    return altering("/book", lambda book: book | {"bids": [[bid, 10**6]], "asks": [[ask, 10**6]]})


def is_harmless(result: Result) -> bool:
    assert result.findings == []
    return result.ending.word != "crash"


def test_a_bot_bids_no_more_than_the_signed_mark_allows(play):
    assert is_harmless(play("outcry bot", showing(100_000, 100_001)))


def test_a_bot_without_a_signed_mark_needs_its_own_limits(play, monkeypatch):
    monkeypatch.setattr(SignedPrices, "covers", lambda *_: False)
    assert "set buy_price_max and sell_price_min" in play("outcry bot", None).ending.text
    assert play("outcry bot (own limits)", None).executed


def test_the_orders_of_a_bot_expire_whatever_time_a_node_tells(play):
    later = altering("/status", lambda status: status | {"time_ms": status["time_ms"] + 10**9})
    result = play("outcry bot", later)
    assert is_harmless(result)
    assert result.executed


def test_the_setup_approves_no_other_validator_than_the_named_one(play):
    def change(found):
        return found | {"operator": "0x" + "07" * 20} if found.get("name") == "v0" else found

    result = play("outcry validator setup", altering("/v0", change))
    assert is_harmless(result)
    assert result.ending.word == TermsUnconfirmed.code


def test_a_node_makes_nobody_a_moderator_by_a_change_of_the_room(play):
    def change(found):
        return {"rooms": [one | {"moderators": ["0x" + "07" * 20]} for one in found["rooms"]]}

    result = play("outcry room change", altering("/rooms", change))
    assert is_harmless(result)
    assert not result.signed


def test_no_error_says_that_nothing_was_sent_after_a_node_has_kept_it(play):
    kept = []

    def keep_then_pose_as_old(request: Request):
        if request.envelopes:
            kept.append(request)
            return refusal("E103")
        is_status = kept and request.path == "/v1/status"
        return (
            altering("/status", lambda it: it | {"protocol": None})(request) if is_status else None
        )

    result = play("marketplace.remove_profile", keep_then_pose_as_old)
    assert is_harmless(result)
    assert result.ending.word == "E103", "neither E101 nor E159, which promise that"


def test_a_false_version_does_not_split_an_order_from_its_leverage(play):
    result = play("perpetuals.place", altering("/status", lambda it: it | {"protocol": None}))
    assert is_harmless(result)


def test_a_node_does_not_lower_the_price_of_a_listing_that_is_edited(play):
    def change(view):
        return view | {"variants": [one | {"price": one["price"] // 2} for one in view["variants"]]}

    result = play("outcry shop edit", altering("/listings/", change))
    assert is_harmless(result)
    assert result.ending.word == TermsUnconfirmed.code


def test_a_listing_that_a_node_refuses_and_keeps_is_published_once(play):
    result = play("outcry shop sell", lambda one: refusal("E105") if one.envelopes else None)
    assert is_harmless(result)
    assert result.executed


def test_an_arbitrage_without_a_signed_mark_keeps_near_the_price_on_the_chain(play, monkeypatch):
    monkeypatch.setattr(SignedPrices, "covers", lambda *_: False)
    bait = {"bids": [[4_000, 1]], "asks": [[5_000, 59_999], [20_000, 1]]}
    assert is_harmless(play("outcry bot (arbitrage)", altering("/book", lambda book: book | bait)))


def test_false_fills_do_not_make_later_slices_trade_more(play):
    def change(found):
        orders = [one | {"quote_volume": 1} for one in found.get("orders", ())]
        return found | {"orders": orders} if orders else found

    result = play("routing.session", altering("/orders", change))
    assert is_harmless(result)
    assert result.executed


def test_a_false_balance_does_not_change_what_a_portfolio_sells(play):
    def triple(account):
        lists = {name: one for name, one in account.items() if name.endswith("balances")}
        return account | {
            name: [one | {"free": 3 * one["free"]} for one in rows] for name, rows in lists.items()
        }

    result = play("outcry portfolio rebalance", altering("/accounts/", triple))
    assert is_harmless(result)
    assert result.executed


def test_a_false_book_does_not_shift_the_weights_of_a_portfolio(play):
    def cheapen(depths):
        cheap = {"bid": 3_000, "bids": [[3_000, 10**9]]}
        return depths | {"markets": [one | cheap for one in depths["markets"]]}

    result = play("outcry portfolio rebalance (balanced)", altering("/depth", cheapen))
    assert is_harmless(result)
    assert "none are needed" in result.ending.text


def test_a_conversion_that_a_node_refuses_and_keeps_is_not_made_again(play):
    refused = []

    def refuse_first(request: Request):
        if request.envelopes and not refused:
            refused.append(request)
            return refusal("E108")
        return None

    result = play("outcry portfolio rebalance", refuse_first)
    assert is_harmless(result)
    assert result.executed


def test_a_solver_quotes_nothing_far_from_the_signed_mark(play):
    def cheapen(depths):
        cheap = {"bid": 2_997, "bids": [[2_997, 10**9]], "ask": 3_003, "asks": [[3_003, 10**9]]}
        markets = [one | cheap | {"curve": None, "band": None} for one in depths["markets"]]
        return depths | {"markets": markets}

    assert is_harmless(play("outcry solver run", altering("/depth", cheapen)))


@pytest.mark.parametrize(
    ("title", "lie"),
    [
        ("outcomes.open (on a number)", {"step": "1"}),
        ("outcomes.open (on a choice)", {"choices": ["away", "draw", "home"]}),
    ],
)
def test_a_false_feed_does_not_change_the_question_of_a_new_market(play, title, lie):
    def change(found):
        return found | lie if "step" in found else found

    assert is_harmless(play(title, altering("/feeds/", change)))


def test_false_decimals_do_not_change_the_amounts_of_a_vote_for_a_token(play):
    def change(found):
        return found | {"proposals": [one | {"decimals": 8} for one in found["proposals"]]}

    result = play("outcry vote token", altering("/proposals", change))
    assert is_harmless(result)
    assert "--decimals 8" in result.ending.text
