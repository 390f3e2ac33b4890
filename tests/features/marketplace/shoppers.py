"""A seller and a buyer on a node in this process, and what they trade."""

from dataclasses import replace
from io import BytesIO

import pytest
from PIL import Image

from outcry.features.marketplace.client import DraftShipping, DraftVariant, ListingDraft

ADDRESS = "Ada Byron\n1 Main St, Leeds"
DAY_S = 86_400
LAMP = ListingDraft("Lamp", "USD", [DraftVariant("", 20, 5)], shipping=[DraftShipping("Post", 5)])


@pytest.fixture(name="seller")
def _seller(connect):
    return connect(XOM=1_000, USD=100)


@pytest.fixture(name="buyer")
def _buyer(connect):
    return connect(XOM=1_000, USD=100)


def photo(size=(40, 20), kind="JPEG", **options):
    file = BytesIO()
    Image.new("RGB", size, "red").save(file, kind, **options)
    return file.getvalue()


def sell(seller, **changes):
    return seller.marketplace.publish(replace(LAMP, **changes))


def buy(buyer, listing, another=False, **choices):
    quote = buyer.marketplace.quote(listing, **choices)
    return buyer.marketplace.buy(quote, address=ADDRESS, another=another).number


def take(trader, step, *arguments):
    trader.confirm(getattr(trader.marketplace, step)(*arguments))
