"""The feature that runs the marketplace."""

from collections import Counter
from collections.abc import Iterable
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.custody import Custodian
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.faults import AccountBound, StateCorrupt
from outcry.exchange.types.reports import ValidatorReport
from outcry.features.marketplace.rules.arbiters import Arbiters
from outcry.features.marketplace.rules.buying import buy
from outcry.features.marketplace.rules.custody import ShopCustody
from outcry.features.marketplace.rules.escrow import Escrows
from outcry.features.marketplace.rules.listings import ShopListings
from outcry.features.marketplace.rules.members import ShopMembers
from outcry.features.marketplace.rules.purchases import Purchases
from outcry.features.marketplace.rules.reviews import Reviews
from outcry.features.marketplace.rules.state import MARKETPLACE, MarketplaceRecord
from outcry.features.marketplace.types.actions import (
    STEPS,
    AnswerReview,
    BuyItem,
    CloseListing,
    Delist,
    OpenReview,
    PurchaseStep,
    RetireArbiter,
    SealReview,
    SetArbiter,
    SetListing,
    SetProfile,
)
from outcry.features.marketplace.types.reports import ReviewKeyReport
from outcry.features.marketplace.types.terms import DAY_MS
from outcry.features.names.types import NotMainAccount

GRACE_MS: Final = 3 * DAY_MS  # after a pause, before any deadline of a purchase passes


class Marketplace(StakedFeature, Custodian):
    """Listings, purchases in escrow, arbiters and reviews."""

    actions = (
        SetListing,
        CloseListing,
        Delist,
        SetProfile,
        SetArbiter,
        RetireArbiter,
        BuyItem,
        *STEPS,
        SealReview,
        OpenReview,
        AnswerReview,
    )
    exits = (CloseListing, RetireArbiter)
    reports = (ReviewKeyReport,)
    coupled = STEPS
    form = MARKETPLACE

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.custody = ShopCustody(context)
        self.members = ShopMembers(self.custody)
        self.arbiters = Arbiters(self.custody)
        self.listings = ShopListings(self.custody, self.arbiters)
        self.purchases = Purchases(self.custody, self.members, self.arbiters, self.listings)
        self.escrows = Escrows(self.purchases)
        self.reviews = Reviews(self.purchases)
        self._height = context.height  # of the last block in which it was not paused
        context.the(Rollups).ask(self, self.custody.account)

    def act(self, request: ActionContext) -> None:
        """Carry out one of the `actions`.

        Errors: `NotMainAccount`, and those of the action's handler; then nothing changed.
        """
        account, source = request.account, request.source
        if account.number and not isinstance(request.action, Delist):
            raise NotMainAccount("a subaccount cannot use the marketplace; use the main account")
        match action := request.action:
            case SetListing():
                self.listings.publish(request, action)
            case CloseListing():
                self.listings.end(self.listings.find(action.listing, account), "closed", source)
            case Delist():
                if self.listings.vote(account.address, action.listing, source):
                    self.escrows.void(action.listing)
            case SetProfile():
                self.members.set_profile(account, action.bundle, source)
            case SetArbiter():
                self.arbiters.register(account, action, source)
            case RetireArbiter():
                self.arbiters.retire(self.arbiters.find(account.address), source)
            case BuyItem():
                buy(self.purchases, request, action)
            case PurchaseStep():
                self.escrows.take(request, action)
            case SealReview():
                self.reviews.seal(request, action)
            case OpenReview():
                self.reviews.open(action, source)
            case AnswerReview():
                self.reviews.answer(request, action)
        self.members.join(account.address)

    # ---- blocks -------------------------------------------------------------------------------

    def on_report(self, _validator: int, report: ValidatorReport) -> None:
        if isinstance(report, ReviewKeyReport):
            self.reviews.publish(report.purchase, report.key, NO_SOURCE)

    def on_beacon(self, beacon: bytes) -> None:
        self.escrows.draw(beacon)

    def due_ms(self) -> int:
        purchases = self.purchases
        deadline_ms = max(purchases.deadlines.next_ms, purchases.grace_until_ms)
        return min(deadline_ms, self.listings.expiries.next_ms, self.arbiters.next_free_ms)

    def begin_block(self) -> None:
        """End the listings, the states of purchases and the bonds whose time is over."""
        purchases, listings, now_ms = self.purchases, self.listings, self.context.time_ms
        if self.context.height > self._height + 1 and purchases.deadlines.entries:
            purchases.grace_until_ms = now_ms + GRACE_MS
        self._height = self.context.height
        for number in listings.expiries.passed(now_ms):
            listings.end(listings.by_number[number], "closed", NO_SOURCE)
        if now_ms >= purchases.grace_until_ms:
            for number in purchases.deadlines.passed(now_ms):
                self.escrows.expire(purchases.by_number[number])
        self.arbiters.free_due(NO_SOURCE)

    # ---- as a custodian -----------------------------------------------------------------------

    def holdings(self, account: Account) -> dict[int, int]:
        return dict(self.custody.shares.get(account.address, {}))

    def holders(self) -> Iterable[Account]:
        return map(self.context.accounts.known, self.custody.shares)

    def revalued(self) -> Iterable[Account]:
        return ()

    def wants_rollup(self) -> bool:
        return False

    def check_unbound(self, account: Account) -> None:
        if self.purchases.open_by_party.get(account.address):
            raise AccountBound("the account has open purchases, sales or cases; end them first")
        if account.address in self.arbiters.by_address:
            raise AccountBound(
                "the account has an arbiter's bond; retire, and wait until it is free"
            )

    def leave(self, account: Account, source: bytes) -> None:
        """End an account's listings, profile and arbitration. If it leaves through the vault, its
        purchases go on, and pay into the account."""
        self.context.engine.meter.add(len(self.listings.by_seller.get(account.address, ())))
        for listing in list(self.listings.by_seller.get(account.address, {}).values()):
            if listing.state == "open":
                self.listings.end(listing, "closed", source)
        if self.members.profile(account.address):
            self.members.set_profile(account, None, source)
        if arbiter := self.arbiters.active.get(account.address):
            self.arbiters.retire(arbiter, source)

    def give_back(self, account: Account, token: int, units: int, source: bytes) -> None:
        """No side can withdraw from an escrow alone."""

    def forfeitable(self, _account: Account, _token: int) -> int:
        return 0

    def surrender(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Nothing in escrow is `forfeitable`."""

    # ---- what must hold, and what is kept -----------------------------------------------------

    def bonds(self) -> Counter[tuple[Account, int]]:
        return self.custody.bonds

    def audit(self) -> None:
        """Count the escrows and the held files again. Errors: `StateCorrupt`."""
        escrow, owed = self.custody.account, Counter[int]()
        listings = self.listings.by_number.values()
        files = Counter(one.terms.bundle for one in listings if one.state == "open")
        files.update(one.profile for one in self.members.by_address.values() if one.profile)
        for purchase in self.purchases.by_number.values():
            owed[purchase.token] += purchase.held + purchase.dispute.deposit
            files.update(purchase.files())
        counted = self.holdings(escrow)
        for token, wallet in enumerate(escrow.wallets):
            if not wallet.free >= owed[token] == -counted.get(token, 0):
                raise StateCorrupt(f"the escrow account does not cover its debts in token {token}")
        if files != self.custody.leases.holds():
            raise StateCorrupt("the marketplace does not hold exactly the files that it needs")

    def record(self) -> MarketplaceRecord:
        return MarketplaceRecord(
            self._height,
            self.purchases.grace_until_ms,
            self.listings.listed,
            self.purchases.purchased,
            list(self.members.by_address.values()),
            list(self.arbiters.by_address.values()),
            list(self.listings.by_number.values()),
            list(self.purchases.by_number.values()),
            self.arbiters.raises,
            list(self.arbiters.free_ms.items()),
        )

    def restore(self, record: MarketplaceRecord) -> None:
        self._height, self.purchases.grace_until_ms = record.height, record.grace_until_ms
        self.listings.listed, self.purchases.purchased = record.listed, record.purchased
        for member in record.members:
            self.members.restore(member)
        for arbiter in record.arbiters:
            self.arbiters.restore(arbiter)
        self.arbiters.raises, self.arbiters.free_ms = record.raises, dict(record.free_ms)
        for listing in record.listings:
            self.listings.restore(listing)
        for purchase in record.purchases:
            self.purchases.insert(purchase)
