"""Reviews. Blocks are public, so a review is sealed until the other side can no longer react.

If all validators that have its key are gone, the author can publish it. A purchase that the buyer
cancels has no reviews, or anybody could write a thousand for nothing.
"""

from outcry.exchange.orders.action_context import ActionContext
from outcry.features.marketplace.rules.custody import check_size
from outcry.features.marketplace.rules.purchases import Purchases
from outcry.features.marketplace.rules.state import Review, ShopPurchase
from outcry.features.marketplace.types.actions import AnswerReview, OpenReview, SealReview
from outcry.features.marketplace.types.errors import ReviewRefused
from outcry.features.marketplace.types.events import ReviewChanged
from outcry.features.marketplace.types.terms import NOTE_BYTES_MAX, SIDES, Role
from outcry.features.pricing.types.events import ServicePaid


class Reviews:
    """The sealing, publishing and answering of reviews. None of it touches an escrow."""

    def __init__(self, purchases: Purchases) -> None:
        self._purchases, self._context = purchases, purchases.custody.context

    def steps(self, purchase: ShopPurchase, role: Role) -> list[str]:
        """What a role can do now: review, open_review, answer."""
        own, buyers = purchase.review_by(role), purchase.review_by("buyer")
        is_in_time = not purchase.is_open and not self._purchases.is_overdue(purchase)
        allowed = {
            "review": role in SIDES and is_in_time and purchase.is_reviewable and own is None,
            "open_review": own in purchase.due_reviews(),
            "answer": role == "seller" and buyers and buyers.stars and not buyers.answer,
        }
        return [step for step, is_allowed in allowed.items() if is_allowed]

    def _check(self, request: ActionContext, number: int, step: str) -> tuple[ShopPurchase, Role]:
        """The purchase and the sender's role. Errors: `UnknownPurchase`, `ReviewRefused`."""
        purchase = self._purchases.find(number)
        role = purchase.parties().get(request.account.address)
        if role is None or step not in self.steps(purchase, role):
            raise ReviewRefused(
                f"purchase {number} takes no {step} from you now; {ReviewRefused.advice} {number}"
            )
        return purchase, role

    def _charge(self, request: ActionContext, purchase: ShopPurchase) -> None:
        """Have the author pay the commission of the cheapest purchase, if this one has paid less.

        Effects: `ServicePaid`. Errors: `InsufficientFunds`.
        """
        custody, author, token = self._purchases.custody, request.account, purchase.token
        fee = self._context.size_units(token)
        if purchase.commission < fee:
            self._context.money.check_free(author, token, fee, "a review of a refunded purchase")
            custody.pricing.collect(author, "storage", token, fee)
            paid = ServicePaid(request.source, author.address, "storage", token, fee)
            self._context.engine.emit(paid)

    def seal(self, request: ActionContext, action: SealReview) -> None:
        """Take a sealed review. Errors: `ListingRefused`, those of `_check` and `_charge`."""
        purchase, role = self._check(request, action.purchase, "review")
        check_size(action.text, NOTE_BYTES_MAX, "the review")
        self._charge(request, purchase)
        with self._purchases.changing(purchase, request.source):
            purchase.reviews.append(Review(role, self._context.time_ms, action))
        self._announce(purchase, role, "sealed", request.source)

    def open(self, action: OpenReview, source: bytes) -> None:
        """Publish a review with a key from any account. Errors: `ReviewRefused`."""
        if not self.publish(action.purchase, action.key, source):
            raise ReviewRefused(f"this key opens no review that is due; {ReviewRefused.advice}")

    def publish(self, number: int, key: bytes, source: bytes) -> bool:
        """Publish the due review that a key opens; whether there is one."""
        purchase = self._purchases.by_number.get(number)
        if purchase is None:
            return False
        for review in purchase.due_reviews():
            if stars := purchase.stars_of(review, self._context.network, key):
                with self._purchases.changing(purchase, source):
                    review.stars, review.key = stars, key
                self._purchases.members.count_review(purchase, review.role, stars)
                self._announce(purchase, review.role, "published", source)
                return True
        return False

    def answer(self, request: ActionContext, action: AnswerReview) -> None:
        """Take a seller's answer. Errors: `ListingRefused`, those of `_check` and `_charge`."""
        purchase, _ = self._check(request, action.purchase, "answer")
        check_size(action.text, NOTE_BYTES_MAX, "the answer")
        self._charge(request, purchase)
        review = purchase.review_by("buyer")
        assert review is not None, "see `steps`"
        with self._purchases.changing(purchase, request.source):
            review.answer = action.text
        self._announce(purchase, "buyer", "answered", request.source)

    def _announce(self, purchase: ShopPurchase, role: Role, change: str, source: bytes) -> None:
        for side in purchase.buyer, purchase.seller:
            self._context.engine.emit(ReviewChanged(source, side, purchase.number, role, change))
