"""`Wallets`: all addresses of a recovery phrase, and which of them pays for a swap."""

from collections.abc import Iterable
from functools import cached_property
from itertools import product

from outcry.client.evm.chain import COIN
from outcry.client.store import RecordStore
from outcry.client.trader import Trader
from outcry.client.wallet import Wallet
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ChainReader, EvmBlock
from outcry.routing.execution.outbox import Outbox
from outcry.routing.execution.place import PartContext
from outcry.routing.faults import BalanceTooLow
from outcry.routing.gas import GasOracle
from outcry.routing.intent import SwapTerms
from outcry.routing.protection import LEVELS
from outcry.routing.settings import RoutingSettings
from outcry.routing.tokens import ChainToken, TokenList
from outcry.routing.wallets.addresses import AddressBalances, OwnAddresses
from outcry.routing.wallets.faults import NoShieldedFunding
from outcry.routing.wallets.rotation import RotatingPayers
from outcry.routing.wallets.signers import TransactionSigner
from outcry.routing.wallets.stealth import StealthLeases, StealthPayers
from outcry.routing.wallets.transfers import CallSender

SLICE_GAS = 600_000  # counted for a slice whose route is not known yet


class Wallets:
    """The `main` address, rotating addresses and stealth addresses. `Treasury` moves money."""

    def __init__(
        self,
        wallet: Wallet,
        settings: RoutingSettings,
        tokens: TokenList,
        chain: ChainReader,
        gas: GasOracle,
        outbox: Outbox,
        records: RecordStore,
        trader: Trader | None = None,
    ) -> None:
        self._settings, self._chain, self._records = settings, chain, records
        rules = trader.genesis.exchange if trader else None
        self.has_pool = bool(rules and rules.chain_id == settings.chain_id and rules.pays_notes)
        self._trader = trader
        self.addresses = OwnAddresses(wallet, settings, chain, records)
        self.main, self.coin = self.addresses.main, tokens.at(COIN)
        self.sender = CallSender(chain, outbox, gas)
        self.leases = StealthLeases(self.addresses, records)
        self._rotating = RotatingPayers(self.addresses, chain, records, settings.wallets, self.coin)

    @cached_property
    def stealth(self) -> StealthPayers:
        """The stealth addresses. Errors: `NoShieldedFunding` without a shielded pool."""
        if self._trader is None or not self.has_pool:
            raise NoShieldedFunding(
                "this needs the shielded pool of an Outcry network on the same chain; name one of "
                "its nodes in --node"
            )
        from outcry.routing.wallets.shielded import ShieldedFunds  # loads the prover

        pool, announcer = ShieldedFunds(self._trader, self.sender), self._settings.announcer
        return StealthPayers(
            self.addresses, self.leases, pool, self.sender, self._records, self.coin, announcer
        )

    def signer(self, address: bytes) -> TransactionSigner:
        """Return the signer for an address.

        Errors: `ForeignAddress`.
        """
        return self.addresses.signer(address)

    async def balances(self, tokens: Iterable[ChainToken], block: EvmBlock) -> AddressBalances:
        """Return the on-chain balances of every address in use, starting with the main address."""
        return await self.addresses.balances(self.addresses.known(), list(tokens), block)

    async def under_way(self, tokens: Iterable[ChainToken], block: EvmBlock) -> AddressBalances:
        """Return the amounts in transit between the shielded pool and each derived address."""
        if not self.has_pool:
            return {}
        owners = [owner for owner, kind in self.addresses.known().items() if kind != "main"]
        pool, found = self.stealth.pool, AddressBalances({owner: {} for owner in owners})
        for token, owner in product(filter(pool.has, tokens), owners):
            leaving = await pool.under_way(owner, token, block)
            found[owner][token] = leaving or await pool.in_account(owner, token)
        return found

    async def search(self, tokens: Iterable[ChainToken], block: EvmBlock) -> None:
        """Find the addresses that were used before a recovery, or on another machine."""
        if self.has_pool:
            await self.stealth.find_funded()
        await self.addresses.search({*tokens, self.coin}, block)

    async def funds(self, terms: SwapTerms, block: EvmBlock) -> int | None:
        """Return the amount available to sell on chain, or None if addresses are funded later."""
        if LEVELS[terms.protection].is_stealth:
            return None
        held = sorted((await self._spendable(terms, block)).values())
        return sum(held[-terms.slices :])

    async def holder(self, terms: SwapTerms, amount: int, block: EvmBlock) -> bytes | None:
        """Return an address that could sell the whole amount now."""
        if LEVELS[terms.protection].is_stealth:
            return None
        spendable = await self._spendable(terms, block)
        return next((owner for owner, held in spendable.items() if held >= amount), None)

    async def check(self, terms: SwapTerms, amount: int, block: EvmBlock) -> None:
        """Reject a swap that its addresses cannot pay for, or that would link them to their owner.

        Errors: `BalanceTooLow`, `WouldLink`, `NoShieldedFunding`.
        """
        kind = LEVELS[terms.protection].addresses
        if terms.receiver:
            await self.addresses.check_unlinked(kind, terms.receiver, block)
        if kind != "main":
            payers = self.stealth if kind == "stealth" else self._rotating
            await payers.check(terms, amount, await self._gas_wei(terms, block), block)
        elif (held := await self.funds(terms, block) or 0) < amount:
            raise BalanceTooLow(
                f"{checksum_address(self.main.address)} can spend {terms.sell.text(held)} on the "
                f"chain, and the swap needs {terms.sell.text(amount)}"
            )
        elif not await self._chain.balance(block, COIN, self.main.address):
            raise BalanceTooLow(
                f"{checksum_address(self.main.address)} has no {self.coin.symbol} for gas; send "
                "some there"
            )

    async def payer(self, context: PartContext, gas_wei: int) -> TransactionSigner:
        """Fund the address that trades one part of a swap, and return its signer.

        The address gets both tokens and gas. This call is safe to retry.
        """
        match LEVELS[context.swap.terms.protection].addresses:
            case "main":
                return self.main
            case "rotating":
                return self.signer(await self._rotating.payer(context, gas_wei))
            case "stealth":
                return await self.stealth.payer(context, gas_wei)

    async def _spendable(self, terms: SwapTerms, block: EvmBlock) -> dict[bytes, int]:
        if LEVELS[terms.protection].addresses == "rotating":
            return await self._rotating.spendable(terms, await self._gas_wei(terms, block), block)
        held = await self._chain.balance(block, terms.sell.address, self.main.address)
        if terms.sell == self.coin:
            held = max(0, held - await self._gas_wei(terms, block))
        return {self.main.address: held}

    async def _gas_wei(self, terms: SwapTerms, block: EvmBlock) -> int:
        return await self.sender.gas_wei(SLICE_GAS, block, terms.urgency)
