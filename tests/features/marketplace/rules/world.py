"""An exchange with a seller, a buyer, two arbiters, and listing 1."""

from msgspec.structs import replace

from outcry.exchange.types.genesis import Token
from outcry.exchange.types.scopes import Scope
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.terms import UNBONDING_MS, review_commitment
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ipfs.cid import cid_of
from tests.exchange.staking.staking_world import FUNDS, StakingWorld
from tests.exchange.world import NETWORK, codes

XOM, USD = 0, 1  # a unit of each is a cent
PRICE, RULING = 10_000, 8_000
FIRST_PPM, SECOND_PPM, BOND = 30_000, 40_000, 2_000


def file(name, size=100):
    return FileToLease(cid_of(name.encode()), size, bytes(32))


def terms(**changes):
    bundle, variants = file("lamp"), [shop.Variant(7, PRICE, 20)]
    usual = shop.ListingTerms(bundle.cid, bundle, "goods", "home", USD, variants, [], 2, [], None)
    return replace(usual, **changes)


def order(listing, **changes):
    """A purchase of one piece, as the listing is now."""
    seen = listing.number, listing.revision, listing.seller, listing.terms.document
    arbiter = next(iter(listing.terms.arbiters), None)
    paid = listing.terms.token, AMOUNT_MAX
    return replace(shop.BuyItem(*seen, 0, 1, 0, *paid, arbiter, file("note"), None), **changes)


def review_key(author):
    return author.ljust(32)


def sealed_review(purchase, author, stars):
    commitment = review_commitment(NETWORK, purchase, author, stars, review_key(author))
    return shop.SealReview(purchase, commitment, file("review"), [])


class Shop(StakingWorld):
    def __init__(self):
        super().__init__()
        self.seller, self.buyer, self.first, self.second = self.outsiders
        self.run(*(trader.authorize(~Scope(0)) for trader in self.traders))
        self.do(self.first, shop.SetArbiter(BOND, FIRST_PPM, ["en"]))
        self.do(self.second, shop.SetArbiter(BOND, SECOND_PPM, ["de"]))
        self.do(self.seller, self.offer())

    def make_exchange(self, **changes):
        return super().make_exchange(tokens=[Token("XOM", 2, 1), Token("USD", 2, 1)], **changes)

    @property
    def shop(self):
        return self.exchange.context.the(Marketplace)

    def listing(self, number=1):
        return self.shop.listings.by_number[number]

    def purchase(self, number=1):
        return self.shop.purchases.find(number)

    def do(self, trader, *actions):
        result = self.ask(trader, *actions)
        assert codes(result) == []
        return result

    def refused(self, trader, action):
        """The code of a refusal that has changed no balance."""
        before = [self.balance(trader, token) for token in (XOM, USD)]
        (code,) = codes(self.ask(trader, action))
        assert before == [self.balance(trader, token) for token in (XOM, USD)]
        return code

    def offer(self, listing=0, days=90, *, is_premium=False, **changes):
        seen = self.listing(listing).changes if listing else 0
        changed = terms(**{"arbiters": [self.first.address]} | changes)
        return shop.SetListing(listing, seen, changed, days, is_premium, AMOUNT_MAX)

    def reach(self, stage, buyer=None, **changes):
        """Bring a purchase of the newest listing to a stage of `STAGES`; its number."""
        number, buyer = self.shop.purchases.purchased + 1, buyer or self.buyer
        steps = [
            (buyer, order(self.listing(self.shop.listings.listed), **changes)),
            (self.seller, shop.AcceptPurchase(number)),
            (self.seller, shop.ShipPurchase(number, None, 0)),
            (buyer, shop.DisputePurchase(number)),
            (self.first, shop.RuleDispute(number, RULING)),
            (self.seller, shop.AppealRuling(number)),
        ]
        for trader, step in steps[: STAGES.index(stage) + 1]:
            self.do(trader, step)
        if stage == "heard again":
            self.draw()
        return number

    def draw(self):
        self.exchange.hear_beacon(b"b" * 32)
        self.run()

    def wait(self, number=1):
        """Let the deadline of a purchase come."""
        return self.run(time_ms=self.shop.purchases.deadline_ms(self.purchase(number)))

    def unbond(self):
        """Let the bonds of retired arbiters become free."""
        self.run(time_ms=self.exchange.time_ms + UNBONDING_MS)

    def gains(self, token=USD):
        """What buyer, seller and both arbiters have more than at first."""
        parties = self.buyer, self.seller, self.first, self.second
        return tuple(sum(self.balance(one, token)) - FUNDS for one in parties)


STAGES = ("paid", "accepted", "shipped", "disputed", "ruled", "appealed", "heard again")
