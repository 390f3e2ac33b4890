"""Moves money between the wallet's private notes and its addresses on the chain.

    notes -> the address' own account on Outcry -> a withdrawal that validators pay out -> address

The main account takes no part, and the address needs no gas. Each step follows from what the pool's
log, the account and the vault show, so any machine with the phrase can finish what another began.
"""

from collections.abc import Callable, Mapping
from contextlib import suppress

import trio

from outcry.answers.settlement import ClaimView
from outcry.client import amounts
from outcry.client.evm.chain import CLAIM, COIN, DEPOSIT, IS_CLAIMED, Mined
from outcry.client.faults import RefusedByNode, Reverted
from outcry.client.trader import Trader
from outcry.client.transport.polling import poll
from outcry.client.wallet import Wallet
from outcry.exchange.types.faults import InsufficientFunds, UnknownAccount
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.notes.client.faults import NoPool
from outcry.features.notes.client.spender import viewing_key_of
from outcry.features.notes.lib.drafts import shield
from outcry.features.notes.lib.habits import Assessment
from outcry.features.notes.lib.records import Kind, Movement
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ContractCall, EvmBlock, from_hex
from outcry.routing.contracts.allowances import approvals
from outcry.routing.faults import BalanceTooLow
from outcry.routing.tokens import ChainToken
from outcry.routing.wallets.faults import NoShieldedFunding, TransferOpen
from outcry.routing.wallets.signers import LocalSigner
from outcry.routing.wallets.transfers import CallSender

PAYOUT_S_MAX = 900.0  # for money from the pool to reach an address; then E785
CLAIM_AFTER_S = 60.0  # validators have so long for a payout
KEY_VALID_S = 3_600  # of the trading key with which an address shields

# Account 8 of the public mnemonic of anvil and the embedded chain; their faucet has account 9.
_DEVELOPMENT_KEY = "dbda1821b80551c9d65939329250298aa3472ba22feea921c0cf5d620ea67b97"

Notify = Callable[[str], None]


class ShieldedFunds:
    """A trader's notes as a source of money. Amounts are in the units of the tokens' contracts."""

    def __init__(self, trader: Trader, sender: CallSender) -> None:
        self._trader, self._sender, self._chain = trader, sender, sender.chain
        self._genesis, self._tokens = trader.genesis, trader.known_tokens
        self._numbers = {one.address: n for n, one in enumerate(trader.genesis.contracts)}
        self._due: dict[tuple[int, int], float] = {}
        self.notes = trader.notes.wallet(trader.wallet)

    def has(self, token: ChainToken) -> bool:
        """Whether the pool takes a token."""
        return token.address in self._numbers

    def is_free(self, token: ChainToken) -> bool:
        """Whether it is the coin of a development chain whose vault takes none. An account that
        everybody shares pays the gas there.
        """
        is_development = self._chain.chain_id in DEVELOPMENT_CHAINS
        return is_development and token.address == COIN and not self.has(token)

    def symbol(self, token: ChainToken) -> str:
        """A token's symbol on Outcry. Errors: `NoShieldedFunding`."""
        return self._tokens[self._number(token)].symbol

    async def check(self, token: ChainToken) -> None:
        """Check that validators pay out a token.

        Errors: `NoShieldedFunding` unless a token can reach an address that has no gas.
        """
        if self._tokens[self._number(token)].payout_fee_units is None:
            raise NoShieldedFunding(f"this network's validators pay out no {token.symbol}")

    async def spendable(self, token: ChainToken, payouts: int) -> int:
        """What the notes can bring to so many addresses today, after fees."""
        number, pool = self._number(token), await self._trader.notes.pool()
        fee = pool.carrier.fees[number] if pool.carrier else pool.tokens[number].fee
        held = [one for one in await self.notes.balances() if one.token == number]
        units = sum(one.units - (max(0, one.notes - 2) + payouts) * fee for one in held)
        units = min(units, pool.tokens[number].may_leave) - payouts * self._payout_fee(number)
        return max(0, units) * self._scale(number)

    async def withdrawals(self) -> list[Movement]:
        """All that the notes have paid to accounts."""
        try:
            return [one for one in await self.notes.history() if one.kind is Kind.WITHDRAWN]
        except NoPool:  # it has not opened yet
            return []

    async def under_way(self, owner: bytes, token: ChainToken, block: EvmBlock) -> int:
        """What has left the pool for an address, and the vault will pay it after this block."""
        if (number := self._numbers.get(token.address)) is None:
            return 0
        moved = await self.withdrawals()
        units = sum(one.units for one in moved if (one.account, one.token) == (owner, number))
        for claim in await self._claims(owner, number) if units else ():
            question = self._genesis.vault, IS_CLAIMED, "bool", claim.rollup, claim.index
            if claim.state != "signed" and (await self._chain.read(block, *question))[0]:
                units -= claim.units
        return max(0, units - self._payout_fee(number)) * self._scale(number)

    async def draw(self, owner: bytes, needs: Mapping[ChainToken, int], notify: Notify) -> None:
        """Take from the notes what an address lacks beyond what is under way."""

        def tell(_: int, found: Assessment) -> None:
            habits = "".join(f" {one.sentence}" for one in found.warnings)
            notify(f"leaving the shielded pool, in an anonymity set of {found.owners}.{habits}")

        for token, needed in needs.items():
            head = await self._chain.head()
            missing = needed - await self._chain.balance(head, token.address, owner)
            if missing > 0 and self.is_free(token):
                sponsor = LocalSigner(bytes.fromhex(_DEVELOPMENT_KEY))
                await self._sender.send(sponsor, ContractCall(owner, value=missing))
            elif missing > 0:
                await self.check(token)
                number = self._number(token)
                scale, fee = self._scale(number), self._payout_fee(number)
                units = -((await self.under_way(owner, token, head) - missing) // scale)
                if units > 0:  # no payout's fee may be more than half of it
                    amount = self._amount(number, max(units, fee) + fee)
                    await self.notes.withdraw(*amount, owner, approve=tell)

    async def receive(self, owner: LocalSigner, tokens: list[ChainToken], notify: Notify) -> None:
        """Wait until nothing is under way; `notify` may raise to stop. Errors: `TransferOpen`."""
        reason = f"the vault has not paid {checksum_address(owner.address)} yet"

        async def has_arrived() -> bool | None:
            head = await self._chain.head()
            awaited = [one for one in tokens if await self.under_way(owner.address, one, head)]
            for token in awaited:
                await self._withdraw(owner, self._number(token))
                await self._claim(owner, self._number(token))
            if not awaited:
                self._chain.require(head.number)
                return True
            notify(reason)
            return None

        if not await poll(has_arrived, PAYOUT_S_MAX):
            raise TransferOpen(reason)

    async def in_account(self, owner: bytes, token: ChainToken) -> int:
        """What the account of an address has free on Outcry."""
        number = self._number(token)
        return await self._free(owner, number) * self._scale(number)

    async def shield(self, owner: LocalSigner, token: ChainToken, amount: int) -> int:
        """Deposit an amount, and turn all that the address' account then has into a note of the
        wallet. Returns the note's amount, or 0 if the fee would take it all.
        """
        number, account = self._number(token), self._account(owner)
        fee = (await account.notes.pool()).tokens[number].fee
        if (units := amount // self._scale(number)) > fee:
            await self._deposit(owner, token, units)
        head = await self._chain.head()
        [entries] = await self._chain.read(head, self._genesis.vault, "entry_count()", "uint256")
        await account.wait_credited(Mined(b"", head.number, 0, entries - 1))
        if (units := await self._free(owner.address, number) - fee) <= 0:
            return 0
        await account.confirm(await account.authorize(valid_s=KEY_VALID_S))
        action = shield(viewing_key_of(self._trader.wallet), number, units, "")
        await account.confirm(await account.batch([action]))
        return units * self._scale(number)

    async def _deposit(self, owner: LocalSigner, token: ChainToken, units: int) -> None:
        number, vault, head = self._number(token), self._genesis.vault, await self._chain.head()
        amount, data = units * self._scale(number), calldata(DEPOSIT, number, units, owner.address)
        before = await approvals(self._chain, head, token.address, owner.address, vault, amount)
        for call in *before, ContractCall(vault, data, amount if token.address == COIN else 0):
            await self._sender.send(owner, call)

    async def _withdraw(self, owner: LocalSigner, number: int) -> None:
        """Empty the account. If an earlier program's withdrawal comes first, this one fails."""
        if units := await self._free(owner.address, number):
            account = self._account(owner)
            try:
                await account.confirm(await account.withdraw(*self._amount(number, units)))
            except RefusedByNode as fault:
                if fault.code != InsufficientFunds.code:
                    raise

    async def _claim(self, owner: LocalSigner, number: int) -> None:
        """Claim what validators have failed to pay out, if the address has the gas."""
        for one in await self._claims(owner.address, number):
            now, place = trio.current_time(), (one.rollup, one.index)
            if one.state == "payable" and now >= self._due.setdefault(place, now + CLAIM_AFTER_S):
                paid = owner.address, one.token, one.units, one.fee, [*map(from_hex, one.proof)]
                call = ContractCall(self._genesis.vault, calldata(CLAIM, *place, *paid))
                with suppress(BalanceTooLow, Reverted):
                    await self._sender.send(owner, call)

    async def _free(self, owner: bytes, number: int) -> int:
        try:
            balances = (await self._trader.account(owner)).balances
        except RefusedByNode as fault:
            if fault.code != UnknownAccount.code:
                raise
            return 0
        return sum(one.free for one in balances if one.token == number)

    async def _claims(self, owner: bytes, number: int) -> list[ClaimView]:
        return [one for one in await self._trader.account_withdrawals(owner) if one.token == number]

    def _account(self, owner: LocalSigner) -> Trader:
        wallet = Wallet.from_hex(owner.key.secret.hex())
        return Trader(self._trader._nodes, self._genesis, wallet, sealed=False)

    def _number(self, token: ChainToken) -> int:
        if not self.has(token):
            raise NoShieldedFunding(f"this network's shielded pool takes no {token.symbol}")
        return self._numbers[token.address]

    def _amount(self, number: int, units: int) -> tuple[str, str]:
        return self._tokens[number].symbol, amounts.text(units, self._tokens[number])

    def _scale(self, number: int) -> int:
        return self._genesis.contracts[number].scale

    def _payout_fee(self, number: int) -> int:
        return self._tokens[number].payout_fee_units or 0
