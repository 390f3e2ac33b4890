"""Addresses that take turns. One that lacks tokens or gas passes its turn to the next."""

from dataclasses import dataclass

import msgspec

from outcry.client.store import RecordStore
from outcry.primitives.liquidity.arithmetic import ceil_div
from outcry.routing.chain import ChainReader, EvmBlock
from outcry.routing.execution.place import PartContext
from outcry.routing.faults import BalanceTooLow
from outcry.routing.intent import SwapTerms
from outcry.routing.protection import LEVELS
from outcry.routing.settings import WalletSettings
from outcry.routing.tokens import ChainToken
from outcry.routing.wallets.addresses import OwnAddresses

DAY_S = 86_400
TURN_WAIT_S_MAX = 120.0  # while another swap chooses its address; then E570

_TURNS = "addresses/turns"


class _Turns(msgspec.Struct):
    """Whose turn is next, and the strategies in the order of their addresses."""

    following: int = 0
    labels: list[str] = []


@dataclass(frozen=True)
class RotatingPayers:
    """Chooses among the rotating addresses. It never moves money between them."""

    addresses: OwnAddresses
    chain: ChainReader
    records: RecordStore
    settings: WalletSettings
    coin: ChainToken

    async def spendable(self, terms: SwapTerms, gas_wei: int, block: EvmBlock) -> dict[bytes, int]:
        """What each address with gas can sell, in the order of their turns."""
        owners = self.addresses.rotating()
        first = self._turn(terms) % len(owners)
        owners = owners[first:] + owners[:first]
        balances = await self.addresses.balances(owners, {terms.sell, self.coin}, block)
        for held in balances.values():
            held[self.coin] -= gas_wei
        return {owner: held[terms.sell] for owner, held in balances.items() if held[self.coin] >= 0}

    async def check(self, terms: SwapTerms, amount: int, gas_wei: int, block: EvmBlock) -> None:
        """Check the funds of the rotating addresses before a swap.

        Errors: `BalanceTooLow` unless the addresses can pay all slices, at their mean size.
        """
        size = max(1, amount // terms.slices)
        spendable = await self.spendable(terms, gas_wei, block)
        if sum(held // size for held in spendable.values()) < terms.slices:
            slices = ceil_div(terms.slices, self.settings.addresses)
            is_uneven = LEVELS[terms.protection].has_random_sizes or terms.strategy != "twap"
            each = min(amount, size * (slices + 2 * is_uneven) + terms.slices)
            raise self._lack(terms.sell, each, gas_wei, spendable)

    async def payer(self, context: PartContext, gas_wei: int) -> bytes:
        """The address for a part; always the same one. Errors: `BalanceTooLow`."""
        terms, amount = context.swap.terms, context.part.order.sold_max
        key = f"payers/{context.part.key}"
        if chosen := self.records.get(key, bytes):
            return chosen
        async with self.records.lock(_TURNS, TURN_WAIT_S_MAX):
            spendable = await self.spendable(terms, gas_wei, await self.chain.head())
            chosen = next((owner for owner, held in spendable.items() if held >= amount), None)
            if chosen is None:
                raise self._lack(terms.sell, amount, gas_wei, spendable)
            turns = self._turns(terms)
            turns.following = self.addresses.rotating().index(chosen) + 1
            self.addresses.note_used("rotating", self.settings.addresses)
            self.records.put(_TURNS, turns)
            self.records.put(key, chosen)
        return chosen

    def _turns(self, terms: SwapTerms) -> _Turns:
        turns = self.records.get(_TURNS, _Turns) or _Turns()
        if self.settings.rotation == "strategy" and terms.label not in turns.labels:
            turns.labels.append(terms.label)
        return turns

    def _turn(self, terms: SwapTerms) -> int:
        match self.settings.rotation:
            case "trade":
                return self._turns(terms).following
            case "day":
                return int(self.chain.now_s()) // DAY_S
            case "strategy":
                return self._turns(terms).labels.index(terms.label)

    def _lack(
        self, token: ChainToken, each: int, gas_wei: int, spendable: dict[bytes, int]
    ) -> BalanceTooLow:
        needs = {token: each}
        if token == self.coin or len(spendable) < self.settings.addresses:
            needs[self.coin] = needs.get(self.coin, 0) + 10 ** len(str(2 * gas_wei))
        commands = (
            f"outcry wallet rebalance {one.symbol} --each {one.decimal(units)}"
            for one, units in needs.items()
        )
        return BalanceTooLow(
            f"the rotating addresses lack {' or '.join(one.symbol for one in needs)} for this "
            f"swap; spread the money: {' && '.join(commands)}"
        )
