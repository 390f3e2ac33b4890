"""What the marketplace keeps for accounts: money in escrow, bonds, and files.

Accounts are free, so only a price protects the validators' room. Large bundles share as much room
again as all leases have. Each doubling of their price halves the largest new bundle (E270), so a
listing can always be renewed. With the default room and prices, keeping out all bundles above 512
MiB, 16 MiB or 1 MiB costs about 107, 500 or 7,000 dollars for 60 days. Small bundles always fit,
and only their number limits them, to about 25 GB.

Validators keep a listing's bundle until it is off sale and its reviews have closed, an order note
until the purchase ends, a delivery until reviews close, and a review as long as its purchase.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.counting import count
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.transfers import Transfers
from outcry.features.leases.rules import Leases
from outcry.features.leases.types import LEASE_BYTES_MAX, FileToLease, LeasesFull
from outcry.features.marketplace.rules.state import ShopPurchase
from outcry.features.marketplace.types.errors import ListingRefused
from outcry.features.marketplace.types.events import SidePaymentMade
from outcry.features.marketplace.types.terms import (
    SMALL_FILE_BYTES_MAX,
    billed_bytes,
    escrow_address,
)
from outcry.features.pricing.rules import Pricing
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.liquidity.arithmetic import ceil_div

LISTING_BONDS_PER_STAKE: Final = 1_000  # so many are worth the least stake of a validator
ARBITER_BONDS_PER_STAKE: Final = 10
ROOM_PARTS: Final = 32  # from half of the room on, each such part doubles the price of storage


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
        self._large_files: Counter[FileToLease] = Counter()  # with the number of holds
        self._large_bytes = 0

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

    def note(self, address: bytes, reason: str, token: int, units: int, source: bytes) -> None:
        """Say why an account has paid or was paid. Effects: `SidePaymentMade`, unless it is 0."""
        if units:
            self.context.engine.emit(SidePaymentMade(source, address, reason, token, units))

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

    @property
    def storage_factor(self) -> int:
        """How many times the table's price a large file costs now."""
        parts = min(
            ROOM_PARTS, ROOM_PARTS * self._large_bytes // (self.leases.rules.bytes_max or 1)
        )
        return 1 << max(0, parts + 1 - ROOM_PARTS // 2)

    def storage_cost(self, file: FileToLease, ms: int) -> int:
        """The cost of holding a file for a time, if there is room for it. Errors: `LeasesFull`."""
        factor, room = self.storage_factor, self.leases.rules.bytes_max - self._large_bytes
        most = max(SMALL_FILE_BYTES_MAX, min(room, LEASE_BYTES_MAX // factor))
        if file.size > most and file not in self._large_files:
            raise LeasesFull(f"validators now take files of up to {most} bytes; use smaller files")
        return self.pricing.table.storage_cost(billed_bytes(file.size, factor), ms)

    def replace_files(
        self, old: Iterable[FileToLease | None], new: Iterable[FileToLease | None]
    ) -> None:
        """Have validators store other files. One that is in both keeps its lease."""
        for file in filter(None, new):
            self.leases.hold(self.account, file)
            self._count_file(file, 1)
        for file in filter(None, old):
            self.leases.release(file)
            self._count_file(file, -1)

    def _count_file(self, file: FileToLease, by: int) -> None:
        if file.size > SMALL_FILE_BYTES_MAX:
            was_held = file in self._large_files
            count(self._large_files, file, by)
            self._large_bytes += file.size * ((file in self._large_files) - was_held)
