"""What a node says after a listing was published neither repeats it nor changes another one."""

import pytest

from outcry.client import TermsUnconfirmed
from outcry.features.marketplace.client import DraftVariant, ListingDraft, sending
from outcry.features.marketplace.client.faults import NotShownYet
from tests.client.terms.conftest import altering
from tests.lying.proxy import honest


def draft(title, price):
    return ListingDraft(title, "USD", [DraftVariant("", price)], kind="digital")


@pytest.mark.long
def test_a_listing_that_a_node_hides_is_not_published_again(connect, liar, monkeypatch):
    seller = connect()
    liar.script = altering("/listings", lambda found: found.update(listings=[]))
    with monkeypatch.context() as patch:
        patch.setattr(sending, "SHOWN_DEADLINE_S", 0.01)
        with pytest.raises(NotShownYet):
            seller.marketplace.publish(draft("Plans", 25))
    liar.script = honest
    number = seller.marketplace.publish(draft("Plans", 25))
    assert [one.number for one in seller.marketplace.listings_of(seller.address)] == [number]


@pytest.mark.long
def test_a_false_number_does_not_confirm_a_new_listing_s_price_for_an_old_one(connect, liar):
    def renumber(found):
        others = [one for one in found["listings"] if one["number"] != old]
        found["listings"] = [one | {"number": old} for one in others]

    def cheapen(found):
        found["variants"][0]["price"] = 5 * 10**6

    shop = connect().marketplace
    old = shop.publish(draft("Novel", 500))
    liar.script = altering("/listings", renumber)
    shop.publish(draft("Poem", 5))
    liar.script = altering(f"/listings/{old}", cheapen)
    with pytest.raises(TermsUnconfirmed):
        shop.plan(shop.draft(old))
