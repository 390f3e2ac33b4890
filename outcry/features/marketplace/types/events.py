"""The events of the marketplace. Money moves into and out of escrow by `Transferred`."""

from typing import Final

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.primitives.codec import Unsigned

SIDE_PAYMENT_SIGNS: Final = {  # by reason: 1 if the account receives, -1 if it pays
    "arbiter_fee": 1,
    "appeal_deposit": -1,
    "appeal_deposit_returned": 1,
    "bond_lost": -1,
    "bond_received": 1,
}


class ListingSet(AccountEvent, tag=180):
    """The account has published a revision of a listing; the first is 1."""

    listing: Unsigned
    revision: Unsigned


class ListingEnded(AccountEvent, tag=181):
    """A listing of the account is no longer for sale: its `state` is closed or delisted."""

    listing: Unsigned
    state: str


class DelistingVoted(AccountEvent, tag=182):
    """An operator has voted against a listing, which `ppm` of the power now have."""

    listing: Unsigned
    ppm: Unsigned


class ProfileSet(AccountEvent, tag=183):
    """The account has changed or removed its profile."""


class ArbiterSet(AccountEvent, tag=184):
    """The account has this `bond` as an arbiter, and takes new disputes if it `is_active`."""

    bond: Unsigned
    is_active: bool


class PurchaseChanged(AccountEvent, tag=185):
    """Buyer, seller and arbiter each get this when a purchase has changed.

    `cause` is buy, deadline, draw, or the verb of a step. If `is_your_turn`, the account should
    act before block time `deadline_ms`.
    """

    purchase: Unsigned
    listing: Unsigned
    state: str
    cause: str
    deadline_ms: Unsigned
    is_your_turn: bool


class CommissionPaid(AccountEvent, tag=186):
    """`units` of the seller's part of an escrow have gone to the network's fees."""

    purchase: Unsigned
    token: Unsigned
    units: Unsigned


class ReviewChanged(AccountEvent, tag=187):
    """Both sides get this when the review of a `role` was sealed, published or answered."""

    purchase: Unsigned
    role: str
    change: str


class SidePaymentMade(AccountEvent, tag=188):
    """The `units` that were just transferred are an arbiter's fee, a deposit or a lost bond."""

    reason: str
    token: Unsigned
    units: Unsigned
