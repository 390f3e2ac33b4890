"""A sandwich bot and an observer for the test's own chain. Both use only what is public."""

from bisect import bisect
from contextlib import suppress
from fractions import Fraction

import rlp

from outcry.devnet.lab.linking.observer import suspect
from outcry.features.notes.lib.clues import Trail, withdrawal_in
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.notes.entries import decode_entry
from outcry.routing.chain import from_hex, to_hex
from outcry.routing.contracts.aggregator import SwapCall
from outcry.routing.contracts.faults import NotASwap
from tests.waiting import wait_until

TRANSFER = to_hex(keccak(b"Transfer(address,address,uint256)"))


def paid(units, of_sold, of_bought):
    return units * 997 * of_bought // (of_sold * 1_000 + units * 997)


class SandwichBot:
    """Buys ETH on alpha before a swap that it sees, up to that swap's bound, and sells after it.

    It always gets both places, pays the pool's fee but no gas, and lets unprofitable swaps pass.
    """

    def __init__(self, world):
        self.world, self.profit, self._seen = world, 0, set()
        self._pair = world.pair("alpha", "USD", "ETH")

    def on_send(self, raw, forward):
        """For a `Scripted` endpoint."""
        fields, stake = rlp.decode(raw[1:]), 0
        with suppress(NotASwap):
            stake = 0 if raw in self._seen else self._stake(SwapCall.decode(fields[7]))
        self._seen.add(raw)
        ether = stake and self.world.trade("alpha", Fraction(stake, 10**6), "USD", "ETH")
        forward()
        if ether:
            wait_until(lambda: self.world.rpc("eth_getTransactionReceipt", to_hex(keccak(raw))))
            self.profit += self.world.trade("alpha", Fraction(ether, 10**18), "ETH", "USD") - stake

    def _stake(self, swap):
        usd, eth = (self.world.balance(self._pair, token) for token in ("USD", "ETH"))

        def left_to_victim(stake):
            return paid(swap.amount, usd + stake, eth - paid(stake, usd, eth))

        stake = bisect(range(1, usd), False, key=lambda one: left_to_victim(one) < swap.bought_min)
        ether = paid(stake, usd, eth)
        back = paid(ether, eth - ether - left_to_victim(stake), usd + stake + swap.amount)
        return stake if back > stake else 0


def suspects(world, address, known, pool_log):
    """The `known` main addresses that fit an address best: itself, the senders of its USD, or
    those to whom the clues of `outcry devnet linking` point.
    """
    if address in known:
        return {address}
    topics = [TRANSFER, None, to_hex(word(address))]
    logs = world.logs(address=to_hex(world.tokens["USD"]), topics=topics)
    if senders := known & {from_hex(log["topics"][1])[12:] for log in logs}:
        return senders
    trail = Trail()
    for entry in map(decode_entry, pool_log):
        if (withdrawal := withdrawal_in(entry)) and withdrawal.recipient == address:
            known = known & suspect(trail, withdrawal).accounts or known
        trail.read(entry)
    return known
