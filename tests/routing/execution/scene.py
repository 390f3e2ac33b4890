"""Alice's swaps through endpoints and a clock that the test steers."""

import time
from contextlib import ExitStack
from random import Random

from eth_account.typed_transactions.typed_transaction import TypedTransaction
from hexbytes import HexBytes

from outcry.routing.chain import to_hex
from outcry.routing.contracts.aggregator import SWAPPED, SwapCall
from outcry.routing.intent import Intent
from tests.providers import provider

RETRY_S = 0.02


def fields(raw):
    return TypedTransaction.from_bytes(HexBytes(raw)).as_dict()


def signed_swap(raw):
    return SwapCall.decode(bytes(fields(raw)["data"]))


def intent(amount=1_000, sell="USD", buy="ETH", **options):
    return Intent(amount, sell, buy, **options)


class Scene(ExitStack):
    def __init__(self, world):
        super().__init__()
        self.world, self.ahead_s = world, 0

    def now_s(self):
        return time.time() + self.ahead_s

    def advance(self, seconds):
        self.ahead_s += seconds
        self.world.advance(seconds)

    def urls(self, *manners):
        return tuple(self.enter_context(provider(self.world.url, one)) for one in manners)

    def routing(self, *manners, **changes):
        settings = {"retry_s": RETRY_S, "endpoints": self.urls(*manners) or (self.world.url,)}
        return self.world.routing(clock=self.now_s, rng=Random(1), **settings | changes)

    def approve(self):
        """Then the swap is the only transaction."""
        self.world.approve(self.world.alice, "USD", 10**18)

    def follow(self, watch=lambda _: None, between=lambda _: None):
        """Progress that skips the time up to each slice, and calls `between` shortly before it."""

        def progress(swap):
            watch(swap)
            wait_s = swap.times_s[0] - self.now_s() if swap.times_s else 0
            if wait_s > 0 and not swap.parts and swap.state == "open":
                self.advance(int(wait_s) + 1)
                between(swap)

        return progress

    async def swap(self, routing, wanted=None, **hooks):
        quote = await routing.quote(wanted or intent())
        return await routing.swap(quote, swap_id="one", progress=self.follow(**hooks))

    def trades(self):
        """The hashes of all transactions that have traded through the aggregator."""
        return [log["transactionHash"] for log in self.world.logs(topics=[to_hex(SWAPPED)])]

    def assert_traded(self, swap, times=1):
        """No trade twice, and none forgotten."""
        assert (swap.state, swap.left, len(swap.fills)) == ("filled", 0, times), swap.reason
        assert self.trades() == [to_hex(fill.reference) for fill in swap.fills]
