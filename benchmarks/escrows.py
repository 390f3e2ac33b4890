"""What the marketplace costs a block: `python -m benchmarks.escrows`.

Exchanges with more and fewer listings or escrows take turns, and count processor time. Signatures
are left out.
"""

import gc
from functools import partial
from time import process_time

from benchmarks.rows import Row, report
from benchmarks.support.turns import compared, in_turns
from outcry.exchange import BlockInput, Exchange
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Action
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types import actions as shop
from outcry.node.keys import create_keys
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ipfs.cid import cid_of
from tests.node.api.api_people import make_genesis

LISTINGS, ESCROWS = 100_000, 100_000
OWNERS = 1_000
BLOCKS, REPETITIONS = 20, 25
PURCHASES_PER_BLOCK = 5
PRICE = 10**9


def _file(name: str) -> FileToLease:
    return FileToLease(cid_of(name.encode()), 1_000, bytes(32))


class Stocked:
    """An exchange with so many listings and open escrows."""

    def __init__(self, listings: int, escrows: int = 0) -> None:
        genesis = make_genesis([create_keys()], staked=True)
        self.exchange = Exchange(genesis.exchange, genesis.network_id(), genesis.validators)
        self._end_block()
        self.shop = self.exchange.context.the(Marketplace)
        self._owners = [self._open(number) for number in range(OWNERS)]
        for number in range(listings):
            bundle, variants = _file(f"listing {number}"), [shop.Variant(0, PRICE, 10**6)]
            offer = shop.ListingTerms(
                bundle.cid, bundle, "goods", "art", 1, variants, [], 1, [], None
            )
            self._act(number, shop.SetListing(0, 0, offer, 90, False, AMOUNT_MAX))
        for _ in range(escrows):
            self._buy()
        self._end_block()

    def _open(self, number: int) -> Account:
        context = self.exchange.context
        account = context.accounts.open(number.to_bytes(20, "big"))
        for token in context.tokens:
            context.money.give(account, token, 10**15)
            context.supply[token] += 10**15
        return account

    def _act(self, owner: int, action: Action) -> None:
        self.exchange.context.act(ActionContext(self._owners[owner % OWNERS], action, bytes(32), 0))

    def _end_block(self) -> None:
        exchange = self.exchange
        exchange.apply(BlockInput(exchange.height + 1, exchange.time_ms + 1, ()))

    def _buy(self) -> int:
        """Buy from the owner before the buyer; the number of the purchase and of its buyer."""
        number = self.shop.purchases.purchased + 1
        listing = self.shop.listings.find((number - 1) % OWNERS + 1)
        seen = listing.number, 1, listing.seller, listing.terms.document
        self._act(number, shop.BuyItem(*seen, 0, 1, 0, 1, PRICE, None, _file(str(number)), None))
        return number

    def block_us(self, purchases: int) -> float:
        """The time of a block in which so many purchases begin and end."""
        started = process_time()
        for _ in range(BLOCKS):
            for _ in range(purchases):
                number = self._buy()
                self._act(number - 1, shop.AcceptPurchase(number))
                self._act(number - 1, shop.ShipPurchase(number, None, 0))
                self._act(number, shop.ConfirmPurchase(number))
            self._end_block()
        return 1e6 * (process_time() - started) / BLOCKS


def measure(
    listings: int = LISTINGS, escrows: int = ESCROWS, repetitions: int = REPETITIONS
) -> list[Row]:
    """Blocks without and with purchases."""
    few, many = Stocked(OWNERS, escrows // 10), Stocked(OWNERS, escrows)
    works = [
        *(partial(one.block_us, 0) for one in (Stocked(0), Stocked(listings), few, many)),
        *(partial(one.block_us, PURCHASES_PER_BLOCK) for one in (few, many)),
    ]
    gc.collect()
    gc.freeze()
    bare, listed, idle_few, idle_many, busy_few, busy_many = in_turns(works, repetitions)
    gc.unfreeze()
    more, fewer = f"{escrows:,} open escrows", f"{escrows // 10:,}"
    return [
        compared(f"empty block, {listings:,} listings", listed, "none", bare),
        compared(f"empty block, {more}", idle_many, fewer, idle_few),
        compared(f"block with {PURCHASES_PER_BLOCK} purchases, {more}", busy_many, fewer, busy_few),
    ]


if __name__ == "__main__":
    report(measure(), title="Escrows")
