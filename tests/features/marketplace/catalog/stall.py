"""A seller and a buyer that write their own bundles, as a stranger's client could."""

from contextlib import contextmanager
from io import BytesIO
from unittest.mock import patch

import httpx
import msgspec
from PIL import Image

from outcry.client import synchronous
from outcry.features.marketplace.lib import bundles, sealing
from outcry.features.marketplace.service.service import CatalogService, marketplace_of
from outcry.features.marketplace.types import actions
from outcry.features.marketplace.types.terms import review_commitment
from outcry.node.api.application import DOCUMENT
from outcry.node.api.route import JSON
from outcry.primitives.ipfs.cid import to_text
from tests.node.api.api_perpetual_world import route_of
from tests.node.api.api_promise import breaches

PRICE = 20 * 10**6
SHOP_PATHS = (  # of moderation and paid services
    "/v1/shop/reports",
    "/v1/shop/terms",
    "/v1/shop/terms/proposals",
    "/v1/shop/placements",
    "/v1/fees/services",
    "/v1/accounts/{address}/download-credit",
)


def line(**fields):
    return msgspec.json.encode(fields) + b"\n"


def bundle(title, pictures=(), attachments=(), **fields):
    for name, files in ("pictures", pictures), ("attachments", attachments):
        fields[name] = [bundles.describe('"\r\n\u202eé../page.html', [one]) for one in files]
    first = line(title=title, seller_key="0x" + "09" * 32, **fields)
    return b"".join([first, *pictures, *attachments])


def terms_of(data, price=PRICE, stock=5, token=0, **changes):
    document, variant = bundles.document_cid(bundles.first_line(data)), (1, price, stock)
    fields = "goods", "home", token, [actions.Variant(*variant)], [], 3, [], None
    terms = actions.ListingTerms(document, bundles.measure([data]), *fields)
    return msgspec.structs.replace(terms, **changes)


def picture(form="PNG", size=(3, 2), mode="RGB", **options):
    Image.new(mode, size).save(file := BytesIO(), form, **options)
    return file.getvalue()


def cid(data):
    return to_text(bundles.measure([data]).cid)


class Stall:
    def __init__(self, local, http, seller, buyer):
        self.local, self.http, self.seller, self.buyer = local, http, seller, buyer
        self.node = local._validator.node
        self.market, self.service = marketplace_of(self.node), self.node.service(CatalogService)
        self.address = f"0x{seller.address.hex()}"
        self.usd = [token.symbol for token in local.genesis.exchange.tokens].index("USD")

    def do(self, trader, *steps):
        trader.confirm(trader.batch(steps))

    def get(self, path, **query):
        return self.read(f"/v1/shop{path}", **query)

    def read(self, path, **query):
        response = self.http.get(path, params=query)
        assert response.is_success, response.text
        told = DOCUMENT["paths"][route_of(path)]["get"]["responses"]["200"]
        shapes = DOCUMENT["components"]["schemas"]
        assert not [*breaches(told["content"][JSON]["schema"], response.json(), shapes)]
        return response.json()

    def code(self, path, **query):
        return self.http.get(f"/v1/shop{path}", params=query).json()["error"]["code"]

    def file(self, data, index):
        return self.http.get(f"/v1/shop/bundles/{cid(data)}/files/{index}")

    def find(self, words="", **query):
        return [card["number"] for card in self.get("/listings", words=words, **query)["listings"]]

    def upload(self, data, trader=None):
        path = self.local.log.with_name("upload")
        path.write_bytes(data)
        (trader or self.seller).put_file(path, name=f"shop-{cid(data)}")
        return bundles.measure([data])

    def announce(self, data, number=0, is_premium=False, **terms):
        changes = self.market.listings.by_number[number].changes if number else 0
        terms = terms_of(data, token=self.usd, **terms)
        self.do(self.seller, actions.SetListing(number, changes, terms, 90, is_premium, 2**60))
        return number or self.market.listings.listed

    def publish(self, data, **options):
        self.upload(data)
        return self.announce(data, **options)

    def buy(self, number, note=b"sealed"):
        listing, note = self.market.listings.by_number[number], self.upload(note, self.buyer)
        seen = number, listing.revision, listing.seller, listing.terms.document
        self.do(self.buyer, actions.BuyItem(*seen, 0, 1, 0, self.usd, PRICE, None, note, None))
        return self.market.purchases.purchased

    def review(self, trader, purchase, stars, text, boxed=None):
        key = sealing.review_key(self.node.network, trader.address, purchase)
        sealed = b"".join(sealing.seal_bundle([line(text=text)], sealing.public_key(key)))
        commitment = review_commitment(self.node.network, purchase, trader.address, stars, key)
        boxes = [b"junk", sealing.seal_key(boxed or key, self.local.genesis.validators[0].sealing)]
        self.do(trader, actions.SealReview(purchase, commitment, self.upload(sealed), boxes))

    def is_pinned(self, data):
        self.get("")
        return any(pin.name.endswith(cid(data)) for pin in self.node.index.pins.all())

    @contextmanager
    def denying(self, rule):
        rules = self.node.deny_list
        reload = rules.reload
        with patch.object(rules, "reload"):  # or the node's thread may read the file meanwhile
            rules.path.write_text(f"{rule}\n")
            reload()
            assert rules.rules.count == 1
            try:
                yield
            finally:
                rules.path.unlink()
                reload()


@contextmanager
def open_stall(local):
    with (
        httpx.Client(base_url=local.url, trust_env=False, verify=False, timeout=60) as http,
        synchronous.Trader.connect(local.url, local.wallet(USD=100, XOM=100_000)) as seller,
        synchronous.Trader.connect(local.url, local.wallet(USD=1_000, XOM=10_000)) as buyer,
    ):
        for trader in seller, buyer:
            trader.confirm(trader.authorize())
        yield Stall(local, http, seller, buyer)
