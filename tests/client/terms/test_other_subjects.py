"""Offers, outcomes, validators and purchases, whose numbers or names do not show their terms."""

import pytest

from outcry.client import NodeMisbehaved, TermsContradicted, TermsUnconfirmed, UnknownSymbol
from outcry.node.keys import create_keys
from tests.client.terms.conftest import altering
from tests.features.marketplace.shoppers import buy, sell
from tests.features.outcomes.local import add_feed

THIEF = "0x" + "07" * 20


@pytest.mark.long
def test_an_offer_is_not_accepted_at_a_price_that_one_node_tells(connect, liar, opener, wallet):
    opener.confirm(opener.offer("XOM-USD", "sell", 1, 10_000, wallet.account))
    liar.script = altering("/offers", lambda found: found["offers"][0].update(price=10_000))
    for urls, error in (liar.url, TermsUnconfirmed), ([liar.url, liar.node.url], TermsContradicted):
        trader = connect(urls)
        with pytest.raises(error) as refusal:
            trader.accept(trader.offers()[0])
        assert "you buy at 1" in refusal.value.__notes__[0]
    assert not liar.captured


def test_an_offer_is_accepted_by_its_fingerprint(connect, opener, wallet):
    opener.confirm(opener.offer("XOM-USD", "buy", 1, 2, wallet.account))
    trader = connect()
    [offer] = trader.offers()
    subject = f"offer:{wallet.address}:{offer.offer}"
    trader.accept_terms(subject, opener.term_sheet(subject).fingerprint)
    trader.confirm(trader.accept(offer))
    assert [one.side for one in trader.private_trades()] == ["sell"]


@pytest.fixture(scope="module")
def outcome(node, opener):
    opener.confirm(opener.outcomes.open(add_feed(node), "1.0"))
    return 1


def test_the_question_that_was_shown_is_the_one_to_confirm(connect, liar, outcome):
    liar.script = altering("/outcomes", lambda found: found["outcomes"][0].update(question="Sun?"))
    trader = connect([liar.url, liar.node.url])
    assert trader.outcomes.list()[0].question == "Sun?"
    with pytest.raises(TermsContradicted):
        trader.outcomes.buy(outcome, "yes", 1, "0.5")
    with pytest.raises(NodeMisbehaved):
        trader.outcomes.get(outcome)


def test_an_outcome_market_is_confirmed_once(connect, liar, outcome):
    with pytest.raises(TermsUnconfirmed):
        connect().outcomes.buy(outcome, "yes", 1, "0.5")
    connect().accept_terms(f"outcome:{outcome}")
    assert connect().outcomes.buy(outcome, "yes", 1, "0.5").receipt
    liar.script = altering(f"/outcomes/{outcome}", lambda found: found.update(target=99))
    trader = connect()
    trader.outcomes.get(outcome)
    with pytest.raises(TermsContradicted):
        trader.outcomes.buy(outcome, "yes", 1, "0.5")


def test_the_terms_of_one_outcome_market_confirm_no_other(connect, liar, outcome):
    liar.script = altering(f"/outcomes/{outcome}", lambda found: found.update(outcome=2))
    with pytest.raises(NodeMisbehaved):
        connect(approve_terms=bool).outcomes.buy(outcome, "yes", 1, "0.5")


@pytest.mark.long
def test_a_stake_goes_to_no_operator_that_one_node_names(connect, liar, opener):
    keys = create_keys().prove(opener.network, opener.address, "eve", "")
    opener.confirm(opener.validators.join(keys, 1_000))
    trader = connect()
    for who in "v0", opener.address, opener.wallet.address:
        assert trader.validators.delegate(who, 100).receipt
    with pytest.raises(TermsUnconfirmed):
        trader.validators.delegate("eve", 100)
    liar.script = altering("/v0", lambda found: found.update(operator=THIEF))
    with pytest.raises(TermsUnconfirmed):
        trader.validators.delegate("v0", 100)


@pytest.mark.long
def test_no_refund_is_counted_in_a_token_that_one_node_names(connect, liar, opener):
    seller = connect()
    number = buy(opener, sell(seller))
    liar.script = altering(f"/purchases/{number}", lambda found: found.update(token="XOM"))
    liar.captured = {}
    with pytest.raises(TermsContradicted):
        connect([liar.url, liar.node.url]).marketplace.refund(number, "0.2")
    with pytest.raises(TermsUnconfirmed):
        seller.marketplace.split(number, "0.2")
    assert not liar.captured
    seller.confirm(seller.marketplace.refund(number))


@pytest.mark.parametrize("subject", ["", "SOL", "outcome:x", "fund:-1", "room:1", "payout-fee:"])
def test_an_unknown_subject_is_named(connect, subject):
    with pytest.raises(UnknownSymbol):
        connect().term_sheet(subject)


def test_a_node_does_not_choose_the_bid_for_a_featured_place(connect, liar):
    def raise_minimum(found):
        for one in found["parameters"]:
            one["value"] = (
                one["value"] * 10 if one["name"] == "featured_min_price" else one["value"]
            )

    changed = altering("/v1/status", lambda status: status.update(parameters_height=5))
    liar.script = lambda one: changed(one) or altering("parameters", raise_minimum)(one)
    trader, signed = connect(), []
    least = trader.genesis.exchange.prices.featured_min
    assert trader.pricing.table.featured_min == 10 * least
    trader._real._on_signed = lambda actions, _: signed.extend(actions)
    trader.marketplace.feature(1)
    assert [one.bid for one in signed] == [least]


def test_a_pool_with_an_impossible_fee_is_the_node_s_fault(connect, liar):
    liar.script = altering("/pools/XOM-USD", lambda found: found.update(fee_ppm=7))
    with pytest.raises(NodeMisbehaved, match="impossible fee"):
        connect().liquidity.plan("XOM-USD", "0.9", "1.1", {"XOM": 100, "USD": 100})


def test_a_stake_token_without_a_price_is_the_node_s_fault(connect, liar):
    liar.script = altering("/v1/fees/services", lambda found: found.update(token_price=0))
    with pytest.raises(NodeMisbehaved, match="no price of the stake token"):
        connect().pricing.fee_max(10**6)
