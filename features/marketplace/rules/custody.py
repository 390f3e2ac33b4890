"""What the marketplace keeps for accounts: money in escrow, bonds, and files."""

from collections import Counter
from collections.abc import Iterable
from typing import Final, TypeVar

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.transfers import Transfers
from outcry.features.leases.rules import Leases
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.rules.state import ShopPurchase
from outcry.features.marketplace.types.errors import ListingRefused
from outcry.features.marketplace.types.terms import escrow_address
from outcry.features.pricing.rules import Pricing
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.liquidity.arithmetic import ceil_div

LISTING_BONDS_PER_STAKE: Final = 1_000  # so many are worth the least stake of a validator
ARBITER_BONDS_PER_STAKE: Final = 10

K = TypeVar("K")


def count(counter: Counter[K], key: K, by: int) -> None:
    """Add to a count, and forget it at 0."""
    counter[key] += by
    if not counter[key]:
        del counter[key]


def check_size(file: FileToLease | None, bytes_max: int, what: str) -> None:
    """Check that a file, if there is one, is small enough. Errors: `ListingRefused`."""
    if file is not None and file.size > bytes_max:
        raise ListingRefused(f"{what} has {file.size} bytes; reduce it to {bytes_max}")


class ShopCustody:
    """The escrow `account`, each account's `shares` of it by token, and the reserved `bonds`."""

    def __init__(self, context: ExchangeContext) -> None:
        staking = context.the(Staking)
        self.context = context
        self.leases, self.pricing = context.the(Leases), context.the(Pricing)
        self.account = context.accounts.open(escrow_address(context.network))
        self.stake_token = staking.token
        self.listing_bond = ceil_div(staking.stake_min, LISTING_BONDS_PER_STAKE)
        self.arbiter_bond_min = ceil_div(staking.stake_min, ARBITER_BONDS_PER_STAKE)
        self.bonds: Counter[tuple[Account, int]] = Counter()
        self.shares: dict[bytes, Counter[int]] = {}

    def pay(self, payer: bytes, payee: bytes, token: int, units: int, source: bytes) -> None:
        """Move free units. Effects: `Transferred`, unless nothing moves."""
        if units and payer != payee:
            known = self.context.accounts.known
            self.context.the(Transfers).move(known(payer), known(payee), token, units, source)

    def pay_in(self, purchase: ShopPurchase, payer: bytes, units: int, source: bytes) -> None:
        """Move free units into a purchase's escrow."""
        self.pay(payer, self.account.address, purchase.token, units, source)

    def pay_out(self, purchase: ShopPurchase, payee: bytes, units: int, source: bytes) -> None:
        """Move units out of a purchase's escrow."""
        self.pay(self.account.address, payee, purchase.token, units, source)

    def count_shares(self, purchase: ShopPurchase, sign: int) -> None:
        """Add or subtract the shares of an escrow. The escrow account's own are negative."""
        for address, units in purchase.shares().items():
            for holder, change in (address, units), (self.account.address, -units):
                count(self.shares.setdefault(holder, Counter()), purchase.token, sign * change)

    def check_bond(self, account: Account, units: int) -> None:
        """Check that a bond is free. Errors: `InsufficientFunds`."""
        self.context.money.check_free(account, self.stake_token, units, "the bond")

    def change_bond(self, address: bytes, units: int) -> None:
        """Reserve free units of the stake token, or below 0 free them."""
        account = self.context.accounts.known(address)
        self.context.money.change(account, self.stake_token, -units, units)
        self.count_bond(address, units)

    def count_bond(self, address: bytes, units: int) -> None:
        """Count units that are reserved already."""
        count(self.bonds, (self.context.accounts.known(address), self.stake_token), units)

    def replace_files(
        self, old: Iterable[FileToLease | None], new: Iterable[FileToLease | None]
    ) -> None:
        """Have validators store other files. One that is in both keeps its lease."""
        for file in filter(None, new):
            self.leases.hold(self.account, file)
        for file in filter(None, old):
            self.leases.release(file)
