"""Owners' profiles and reputations.

A score is the mean of each partner's newest stars, weighted by the commission that their purchases
have paid. So a faked score costs real fees, and a purchase that cost nothing moves nothing.
"""

from typing import Final

from outcry.exchange.money.accounts import Account
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.rules.custody import ShopCustody, check_size
from outcry.features.marketplace.rules.state import Reputation, ShopMember, ShopPurchase
from outcry.features.marketplace.types.events import ProfileSet
from outcry.features.marketplace.types.terms import PROFILE_BYTES_MAX, SIDES, Role

WEIGHT_UNITS_MIN: Final = 5_000  # millionths of a dollar; a smaller commission does not count
WEIGHT_UNITS_MAX: Final = 10_000_000  # of one partner, however much it has paid
PRIOR_WEIGHT: Final = 2_000_000  # of the network's mean in each score


class ShopMembers:
    """All owners that have used the marketplace, `by_address`."""

    def __init__(self, custody: ShopCustody) -> None:
        self._custody, self._context = custody, custody.context
        self.by_address: dict[bytes, ShopMember] = {}
        self._network = {role: Reputation() for role in SIDES}

    def join(self, address: bytes) -> ShopMember:
        """The member with this address, which is one from now on."""
        if address not in self.by_address:
            self.by_address[address] = ShopMember(address, self._context.time_ms)
        return self.by_address[address]

    def restore(self, member: ShopMember) -> None:
        """Add a stored member."""
        self.by_address[member.address] = member
        for role, sums in self._network.items():
            sums.weight += member.reputation(role).weight
            sums.weighted_stars += member.reputation(role).weighted_stars
        if member.profile is not None:
            self._custody.count_bond(member.address, self._custody.listing_bond)
            self._custody.replace_files([], [member.profile])

    def profile(self, address: bytes) -> FileToLease | None:
        """The bundle of an owner's profile."""
        return self.by_address[address].profile if address in self.by_address else None

    def set_profile(self, account: Account, bundle: FileToLease | None, source: bytes) -> None:
        """Publish or remove a profile.

        Effects: `ProfileSet`; its bond is reserved, or freed.
        Errors: `ListingRefused`, `LeasesFull`, `InsufficientFunds`.
        """
        custody, before = self._custody, self.profile(account.address)
        bond = custody.listing_bond * (bool(bundle) - bool(before))
        if bundle is not None:
            check_size(bundle, PROFILE_BYTES_MAX, "the profile")
            custody.leases.check_hold(bundle)
            custody.check_bond(account, bond)
        custody.change_bond(account.address, bond)
        custody.replace_files([before], [bundle])
        self.join(account.address).profile = bundle
        self._context.engine.emit(ProfileSet(source, account.address))

    def score(self, member: ShopMember, role: Role) -> int | None:
        """In hundredths of a star, rounded down; None without a review that has weight."""
        own, network = member.reputation(role), self._network[role]
        if not own.weight:
            return None
        prior = PRIOR_WEIGHT * network.weighted_stars // network.weight
        return 100 * (prior + own.weighted_stars) // (PRIOR_WEIGHT + own.weight)

    def count_commission(self, purchase: ShopPurchase) -> None:
        """Give both sides' reviews of each other the weight of an ended purchase."""
        value = self._custody.pricing.value(purchase.token, purchase.commission)
        for role in SIDES if value >= WEIGHT_UNITS_MIN else ():
            reputation, partner = self._pair(purchase, role)
            commission, stars = reputation.partners.get(partner, (0, 0))
            reputation.commission += value
            self._rate(purchase, role, commission + value, stars)

    def count_review(self, purchase: ShopPurchase, author: Role, stars: int) -> None:
        """Let a published review replace the author's earlier stars for the other side."""
        role: Role = "seller" if author == "buyer" else "buyer"
        reputation, partner = self._pair(purchase, role)
        reputation.reviews += 1
        if partner in reputation.partners:
            self._rate(purchase, role, reputation.partners[partner][0], stars)

    def count_loss(self, purchase: ShopPurchase, role: Role) -> None:
        """Count a dispute that a side has lost."""
        self._pair(purchase, role)[0].disputes_lost += 1

    def _pair(self, purchase: ShopPurchase, role: Role) -> tuple[Reputation, bytes]:
        """The reputation of one side, and the address of the other."""
        if role == "seller":
            return self.by_address[purchase.seller].as_seller, purchase.buyer
        return self.by_address[purchase.buyer].as_buyer, purchase.seller

    def _rate(self, purchase: ShopPurchase, role: Role, commission: int, stars: int) -> None:
        reputation, partner = self._pair(purchase, role)
        old_commission, old_stars = reputation.partners.get(partner, (0, 0))
        old, new = _weight(old_commission, old_stars), _weight(commission, stars)
        reputation.partners[partner] = commission, stars
        for sums in reputation, self._network[role]:
            sums.weight += new - old
            sums.weighted_stars += new * stars - old * old_stars


def _weight(commission: int, stars: int) -> int:
    return min(commission, WEIGHT_UNITS_MAX) if stars else 0
