"""The states of an escrow. Each has a deadline, and an outcome that needs nobody.

The classes of the steps say who can take them when; `Escrows.expire` has the outcomes.

The seller can refund in every state. A release or a split needs a shipment, or the seller would
lose the order note. A step after its deadline is refused even if no block has come to it yet.

A seller's own arbiter earns its fee whatever it rules, so a buyer can always have one drawn
instead. A ruling that an appeal changes earns no fee. An appeal needs a deposit, because a side
that has lost everything has nothing in the escrow; if the appeal brings it nothing, the deposit
pays the second arbiter. If no arbiter is drawn in time, the ruling stands, or else each side gets
half.
"""

from typing import Final

from outcry.exchange.due import NOW
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.events import NO_SOURCE
from outcry.features.marketplace.rules.purchases import Purchases
from outcry.features.marketplace.rules.state import ShopPurchase
from outcry.features.marketplace.types import actions, terms
from outcry.features.marketplace.types.actions import PurchaseStep
from outcry.features.marketplace.types.errors import StepRefused
from outcry.features.marketplace.types.events import CommissionPaid
from outcry.features.marketplace.types.terms import DAY_MS, UNSHIPPED, PurchaseState, Role
from outcry.primitives.hashing import digest
from outcry.primitives.liquidity.arithmetic import PPM

VOIDING_WORK: Final = 15  # for each open purchase of a listing that is delisted

_DRAW: Final = "outcry/arbiter-draw/1"
_RELEASES: Final = (actions.ConfirmPurchase, actions.ProposeSplit)  # they would lose the order note


def duration_ms(purchase: ShopPurchase) -> int:
    """How long the present state of a purchase lasts if nobody acts."""
    item = purchase.item
    return {
        "paid": terms.ACCEPT_MS,
        "accepted": item.handling_days * DAY_MS + terms.SHIP_MS,
        "shipped": terms.CONFIRM_DIGITAL_MS if item.kind == "digital" else terms.CONFIRM_MS,
        "drawing": terms.RULE_MS,
        "disputed": terms.RULE_MS,
        "ruled": terms.APPEAL_MS,
    }.get(purchase.state, terms.REVIEW_MS)


class Escrows:
    """The transitions of all purchases, and their payments."""

    def __init__(self, purchases: Purchases) -> None:
        self._purchases, self._custody = purchases, purchases.custody
        self._context, self._members = purchases.custody.context, purchases.members

    # ---- steps --------------------------------------------------------------------------------

    def steps(self, purchase: ShopPurchase, role: Role) -> list[type[PurchaseStep]]:
        """The steps that a role can take now."""
        if self._purchases.is_overdue(purchase) or self._is_void(purchase):
            return []
        is_early = purchase.state in UNSHIPPED
        possible = (one for one in actions.STEPS if not (is_early and one in _RELEASES))
        return [one for one in possible if role in one.roles and purchase.state in one.states]

    def take(self, request: ActionContext, step: PurchaseStep) -> None:
        """Take a step.

        From: a party whose role can take it in the purchase's state, before the deadline.
        Effects: `Transferred` for each payment, `CommissionPaid`, `PurchaseChanged`.
        Errors: `UnknownPurchase`, `StepRefused`, those of `_check`.
        """
        purchase = self._purchases.find(step.purchase)
        role = purchase.parties().get(request.account.address)
        if role is None:
            raise StepRefused(f"purchase {step.purchase} is not yours; see outcry shop purchases")
        if type(step) not in self.steps(purchase, role):
            raise StepRefused(
                f"purchase {step.purchase} is {purchase.state}, and the {role} cannot {step.verb} "
                f"now; {StepRefused.advice} {step.purchase}"
            )
        self._check(request, purchase)
        with self._purchases.changing(purchase, request.source):
            self._apply(request, purchase, role)
        self._purchases.announce(purchase, step.verb, request.source)

    def _check(self, request: ActionContext, purchase: ShopPurchase) -> None:
        """Check a step's amounts, and charge for a large delivery.

        Errors: `StepRefused`, `InsufficientFunds`, `LeasesFull`, those of `Pricing.charge`.
        """
        token, pricing = purchase.token, self._custody.pricing
        match step := request.action:
            case actions.RefundPurchase() | actions.ProposeSplit() | actions.RuleDispute():
                if (step.refund or 0) > purchase.total:
                    raise StepRefused(
                        f"that is more than was paid; give at most {purchase.total} units of "
                        f"token {token}"
                    )
                if isinstance(step, actions.RefundPurchase) and step.refund <= purchase.refunded:
                    raise StepRefused(
                        f"{purchase.refunded} units of token {token} have already been refunded; "
                        "give the sum of all refunds"
                    )
            case actions.AppealRuling():
                deposit = purchase.appeal_deposit
                self._context.money.check_free(request.account, token, deposit, "the appeal")
            case actions.ShipPurchase(delivery=file) if file and file.size > terms.NOTE_BYTES_MAX:
                cost = self._custody.storage_cost(file, terms.STORAGE_DAYS_MIN * DAY_MS)
                pricing.charge(request, {"storage": cost}, step.fee_max)

    def _apply(self, request: ActionContext, purchase: ShopPurchase, role: Role) -> None:
        source, dispute = request.source, purchase.dispute
        match step := request.action:
            case actions.AcceptPurchase():
                self._enter(purchase, "accepted")
            case actions.CancelPurchase():
                purchase.is_reviewable = role == "seller"  # or anybody could review for nothing
                self._end(purchase, purchase.total, source)
            case actions.ShipPurchase():
                purchase.delivery = step.delivery
                self._enter(purchase, "shipped")
            case actions.ConfirmPurchase():
                self._end(purchase, 0, source)
            case actions.RefundPurchase() if purchase.total - step.refund <= dispute.fee:
                self._end(purchase, purchase.total, source)
            case actions.RefundPurchase():
                self._refund(purchase, step.refund - purchase.refunded, source)
            case actions.ProposeSplit():
                purchase.offers[role] = step.refund
                if step.refund is not None and [*purchase.offers.values()] == [step.refund] * 2:
                    self._end(purchase, step.refund, source)
            case actions.DisputePurchase() if dispute.chosen in self._purchases.arbiters.active:
                dispute.arbiter = dispute.chosen
                self._enter(purchase, "disputed")
            case actions.DisputePurchase():
                self._enter(purchase, "drawing")
            case actions.RuleDispute():
                self._rule(purchase, max(step.refund, purchase.refunded), source)
            case actions.AppealRuling():
                self._appeal(purchase, request.account.address, source)

    def _enter(self, purchase: ShopPurchase, state: PurchaseState) -> None:
        purchase.state, purchase.changed_ms = state, self._context.time_ms
        purchase.deadline_ms = purchase.changed_ms + duration_ms(purchase)
        purchase.offers.clear()

    # ---- disputes -----------------------------------------------------------------------------

    def _rule(self, purchase: ShopPurchase, ruling: int, source: bytes) -> None:
        """Record a ruling. If an appeal changes it, it earns no fee. A failed appeal pays."""
        dispute = purchase.dispute
        fee = purchase.held * dispute.fee_ppm // PPM
        change = ruling - (dispute.ruling or 0)
        gain = change if dispute.appellant == purchase.buyer else -change
        if dispute.appellant and gain <= 0:
            self._pay(purchase, dispute.arbiter, "arbiter_fee", fee, source)
            dispute.deposit -= fee
            dispute.fee = 0 if change else dispute.fee
        else:
            dispute.ruled_by, dispute.fee = dispute.arbiter, fee
        dispute.ruling = ruling
        self._members.by_address[dispute.arbiter].rulings += 1
        if dispute.first:
            self._enforce(purchase, source)
        else:
            self._enter(purchase, "ruled")

    def _appeal(self, purchase: ShopPurchase, appellant: bytes, source: bytes) -> None:
        dispute = purchase.dispute
        dispute.ruling = max(dispute.ruling or 0, purchase.refunded)
        dispute.appellant, dispute.deposit = appellant, purchase.appeal_deposit
        self._custody.pay_in(purchase, appellant, dispute.deposit, source)
        self._custody.note(appellant, "appeal_deposit", purchase.token, dispute.deposit, source)
        self._pass_on(purchase)

    def _pass_on(self, purchase: ShopPurchase) -> None:
        """Let a case wait for its second arbiter."""
        purchase.dispute.first, purchase.dispute.arbiter = purchase.dispute.arbiter, b""
        self._enter(purchase, "drawing")

    def _enforce(self, purchase: ShopPurchase, source: bytes) -> None:
        """End a dispute as it was ruled, or without a ruling with half each."""
        ruling = purchase.dispute.ruling
        self._end(purchase, purchase.half_refund if ruling is None else ruling, source)

    def draw(self, beacon: bytes) -> None:
        """Give the waiting cases their arbiters. The next block tells the parties."""
        purchases = self._purchases
        waiting = map(purchases.find, sorted(purchases.without_arbiter))
        for purchase, draw in purchases.arbiters.draws(waiting):
            seed = digest(_DRAW, self._context.network, beacon, purchase.number.to_bytes(8, "big"))
            dispute = purchase.dispute
            if drawn := draw.pick(seed, {purchase.buyer, purchase.seller, dispute.first}):
                with purchases.changing(purchase, NO_SOURCE):
                    dispute.arbiter, dispute.fee_ppm = drawn.address, drawn.fee_ppm
                    purchase.deadline_ms = NOW

    # ---- what needs nobody --------------------------------------------------------------------

    def expire(self, purchase: ShopPurchase) -> None:
        """Carry out the outcome of a state whose deadline has passed."""
        state, dispute = purchase.state, purchase.dispute
        if state == "disputed":
            self._members.by_address[dispute.arbiter].missed += 1
            self._purchases.arbiters.penalize(purchase, NO_SOURCE)
        with self._purchases.changing(purchase, NO_SOURCE):
            match state:
                case "paid" | "accepted":
                    self._end(purchase, purchase.total, NO_SOURCE)
                case "shipped":
                    self._end(purchase, 0, NO_SOURCE)
                case "drawing" if dispute.arbiter:
                    self._enter(purchase, "disputed")
                case "disputed" if not dispute.first:
                    self._pass_on(purchase)
                case "disputed":
                    dispute.ruling, dispute.fee = None, 0
                    self._enforce(purchase, NO_SOURCE)
                case "drawing" | "ruled":
                    self._enforce(purchase, NO_SOURCE)
                case _:
                    purchase.is_archived = True
        if not purchase.is_archived:
            cause = "draw" if purchase.state == "disputed" else "deadline"
            self._purchases.announce(purchase, cause, NO_SOURCE)

    def void(self, listing: int) -> None:
        """Let the next blocks refund the unshipped purchases of a delisted listing."""
        numbers = sorted(self._purchases.listings.open_purchases.get(listing, ()))
        self._context.engine.meter.add(VOIDING_WORK * len(numbers))
        for purchase in filter(self._is_void, map(self._purchases.find, numbers)):
            with self._purchases.changing(purchase, NO_SOURCE):
                purchase.deadline_ms = self._context.time_ms

    def _is_void(self, purchase: ShopPurchase) -> bool:
        listings = self._purchases.listings.by_number
        return purchase.state in UNSHIPPED and listings[purchase.item.listing].state == "delisted"

    # ---- payments -----------------------------------------------------------------------------

    def _pay(
        self, purchase: ShopPurchase, payee: bytes, reason: str, units: int, source: bytes
    ) -> None:
        self._custody.pay_out(purchase, payee, units, source)
        self._custody.note(payee, reason, purchase.token, units, source)

    def _refund(self, purchase: ShopPurchase, units: int, source: bytes) -> None:
        purchase.refunded += units
        self._custody.pay_out(purchase, purchase.buyer, units, source)

    def _end(self, purchase: ShopPurchase, refund: int, source: bytes) -> None:
        """Pay out an escrow. Both sides bear the arbiter's fee by their parts; the buyer's part and
        the commission are rounded down."""
        custody, dispute, held = self._custody, purchase.dispute, purchase.held
        to_buyer = max(0, refund - purchase.refunded) * (held - dispute.fee) // held
        to_seller = held - dispute.fee - to_buyer
        purchase.commission = to_seller * terms.COMMISSION_PPM // PPM
        purchase.proceeds = to_seller - purchase.commission
        self._refund(purchase, to_buyer, source)
        custody.pay_out(purchase, purchase.seller, purchase.proceeds, source)
        self._pay(purchase, dispute.ruled_by, "arbiter_fee", dispute.fee, source)
        self._pay(purchase, dispute.appellant, "appeal_deposit_returned", dispute.deposit, source)
        dispute.deposit = 0
        self._collect_commission(purchase, source)
        if dispute.ruling is not None and (lead := 2 * dispute.ruling - purchase.total):
            self._members.count_loss(purchase, "seller" if lead > 0 else "buyer")
        if to_seller:
            self._enter(purchase, "split" if purchase.refunded else "released")
            return
        if purchase.state in UNSHIPPED:
            self._purchases.listings.change_stock(purchase.item, purchase.item.quantity)
        self._enter(purchase, "refunded")

    def _collect_commission(self, purchase: ShopPurchase, source: bytes) -> None:
        token, units = purchase.token, purchase.commission
        if units:
            self._custody.pricing.collect(self._custody.account, "commission", token, units)
            self._members.count_commission(purchase)
            event = CommissionPaid(source, purchase.seller, purchase.number, token, units)
            self._context.engine.emit(event)
