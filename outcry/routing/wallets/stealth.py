"""A stealth address for each slice. One that was funded and has not traded serves the next."""

from collections import Counter
from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.client import faults as client
from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.features.notes.client.faults import LogUnproven, Unsettled
from outcry.routing.chain import ContractCall, EvmBlock
from outcry.routing.execution.place import PartContext
from outcry.routing.execution.swap import Swap
from outcry.routing.faults import BalanceTooLow, TradePending
from outcry.routing.intent import SwapTerms
from outcry.routing.tokens import ChainToken
from outcry.routing.wallets.addresses import OwnAddresses
from outcry.routing.wallets.faults import TransferOpen
from outcry.routing.wallets.keys import StealthSigner
from outcry.routing.wallets.transfers import CallSender

if TYPE_CHECKING:
    from outcry.routing.wallets.shielded import Notify, ShieldedFunds

NOTES_WAIT_S_MAX = 600.0  # while another swap draws from the notes; then E570

_LEASES = "addresses/leases"
_UNFINISHED = (
    client.NodeUnreachable,
    client.NotExecuted,
    client.OutcomeUnknown,
    client.Unanswered,
    LogUnproven,
    TransferOpen,
    Unsettled,
)


def gas_money(wei: int) -> int:
    """Enough for higher fees, and a power of two, so that many draw the same amount."""
    return 1 << (wei * 3 // 2).bit_length()


@dataclass(frozen=True)
class StealthLeases:
    """Which swap has each stealth address that has not traded yet."""

    addresses: OwnAddresses
    records: RecordStore

    async def retire(self, address: bytes) -> None:
        """Let no swap use an address. Errors: `TransferOpen` if one is about to."""
        async with self.records.lock(_LEASES, NOTES_WAIT_S_MAX):
            leases = self._leases()
            for number, swap in list(leases.items()):
                if self.addresses.keys.stealth(number).address == address:
                    if swap.state == "open":
                        raise TransferOpen(
                            f"a swap is using this address; wait, or: outcry swap stop {swap.id}"
                        )
                    del leases[number]
            self._store(leases)

    async def take(self, swap: Swap) -> StealthSigner:
        """The swap's address that has not traded, or else an idle one, or else a new one."""
        async with self.records.lock(_LEASES, NOTES_WAIT_S_MAX):
            leases = self._leases()
            own = [number for number, holder in leases.items() if holder.id == swap.id]
            number, *_ = *own, *self.idle(), self.addresses.used("stealth")
            self.addresses.note_used("stealth", number + 1)
            self._store(leases | {number: swap})
        return self.addresses.keys.stealth(number)

    def idle(self) -> list[int]:
        """The numbers of the addresses that ended swaps have left unused."""
        return [number for number, swap in self._leases().items() if swap.state != "open"]

    def _leases(self) -> dict[int, Swap]:
        leases = {}
        for number, swap_id in (self.records.get(_LEASES, dict[int, str]) or {}).items():
            swap = self.records.get(f"swaps/{swap_id}", Swap)
            address = self.addresses.keys.stealth(number).address
            if swap and all(fill.account != address for fill in swap.fills):
                leases[number] = swap
        return leases

    def _store(self, leases: dict[int, Swap]) -> None:
        self.records.put(_LEASES, {number: swap.id for number, swap in leases.items()})


@dataclass(frozen=True)
class StealthPayers:
    """Funds stealth addresses from the shielded pool."""

    addresses: OwnAddresses
    leases: StealthLeases
    pool: "ShieldedFunds"
    sender: CallSender
    records: RecordStore
    coin: ChainToken
    announcer: str

    async def check(self, terms: SwapTerms, amount: int, gas_wei: int, block: EvmBlock) -> None:
        """Check that the private notes can fund all slices, with their gas.

        Errors: `NoShieldedFunding`, `NoPool`, `BalanceTooLow`.
        """
        await self.pool.check(terms.sell)
        needs = Counter({terms.sell: amount})
        if not self.pool.is_free(self.coin):
            await self.pool.check(self.coin)
            needs[self.coin] += terms.slices * gas_money(gas_wei)
        idle = [self.addresses.keys.stealth(n).address for n in self.leases.idle()]
        for token, needed in needs.items():
            held = await self.pool.spendable(token, terms.slices)
            for owner in idle[: terms.slices]:
                held += await self.sender.chain.balance(block, token.address, owner)
                held += await self.pool.under_way(owner, token, block)
            if held < needed:
                raise BalanceTooLow(
                    f"your private notes can pay out {token.text(held)} today, and the swap needs "
                    f"{token.text(needed)}; shield clearly more, some hours before you swap: "
                    f"outcry private shield AMOUNT {self.pool.symbol(token)}"
                )

    async def payer(self, context: PartContext, gas_wei: int) -> StealthSigner:
        """See `Wallets.payer`."""

        def notify(reason: str) -> None:
            context.check()
            context.notify(reason)

        order = context.part.order
        try:
            await self.find_funded()
            payer = await self.leases.take(context.swap)
            await self.fund(payer, order.sell, order.sold_max, gas_wei, notify)
            if self.announcer:
                context.check()
                call = ContractCall(parse_address(self.announcer), payer.announcement())
                await self.sender.send(payer, call, f"announcements/{payer.address.hex()}")
        except _UNFINISHED as fault:
            raise TradePending(f"a stealth address is not ready: {fault.told()[0]}") from None
        return payer

    async def fund(
        self, owner: StealthSigner, token: ChainToken, amount: int, gas_wei: int, notify: "Notify"
    ) -> None:
        """Bring an address up to an amount and its gas."""
        chain, needs = self.sender.chain, Counter({token: amount})
        held = await chain.balance(await chain.head(), self.coin.address, owner.address)
        if held < needs[self.coin] + gas_wei:
            needs[self.coin] += gas_money(gas_wei)
        async with self.records.lock(_LEASES, NOTES_WAIT_S_MAX):
            await self.pool.draw(owner.address, +needs, notify)
        await self.pool.receive(owner, list(+needs), notify)

    async def find_funded(self) -> None:
        """Learn from the pool's log which addresses are in use, also by other machines."""
        self.addresses.note_funded({one.account for one in await self.pool.withdrawals()})
