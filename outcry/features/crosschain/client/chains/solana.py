"""Pays and sweeps SOL and SPL tokens.

A payment is signed once and never again. Solana has no nonces, so a second signature would be a
second payment if endpoints were wrong about the first one's expiry.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import Final, Literal

from nacl.bindings import crypto_core_ed25519_is_valid_point
from solders.compute_budget import set_compute_unit_limit, set_compute_unit_price
from solders.instruction import Instruction
from solders.message import Message
from solders.pubkey import Pubkey
from solders.signature import Signature
from solders.transaction import Transaction

from outcry.client.evm.rpc import Rpc
from outcry.client.wallet import SolanaKey, Wallet
from outcry.features.crosschain.client.chains.base import (
    AssetAmount,
    ChainSettings,
    OtherChain,
    check_funds,
    find_asset,
)
from outcry.features.crosschain.client.chains.faults import InvalidChainSettings
from outcry.features.crosschain.client.chains.solana_endpoints import SolanaEndpoints
from outcry.features.crosschain.client.chains.solana_faults import (
    BelowRentExemption,
    InvalidSolanaAddress,
    SolanaRefused,
    TokenAccountUnusable,
    UnsupportedMint,
)
from outcry.features.crosschain.client.chains.solana_holdings import (
    SolanaHolding,
    holding_of,
    mint_decimals,
)
from outcry.features.crosschain.client.chains.solana_tokens import (
    TOKEN_ACCOUNT_BYTES,
    SplToken,
    transfer_lamports,
)
from outcry.features.crosschain.types.curves import ED25519
from outcry.primitives import ed25519
from outcry.primitives.hashing import digest

COMPUTE_UNITS_MAX: Final = 100_000  # of a transaction; the priority fee is paid for all
# Endpoints report only each block's lowest fee, which can be 0 even if the chain is congested.
PRIORITY_LAMPORTS_MIN: Final = 50_000
PRIORITY_LAMPORTS_MAX: Final = 100_000  # if others pay more, a transaction may expire
SIGNATURE_LAMPORTS: Final = 5_000
FEE_LAMPORTS_MAX: Final = 2 * SIGNATURE_LAMPORTS + PRIORITY_LAMPORTS_MAX
# An account has no lamports, or enough to be exempt from rent. If Solana asks less, these still do.
WALLET_RENT_LAMPORTS: Final = 890_880
TOKEN_RENT_LAMPORTS: Final = 2_039_280
_PRICE_PER_LAMPORT: Final = 10**6 // COMPUTE_UNITS_MAX  # prices are microlamports a compute unit


class SolanaChain(OtherChain):
    """Solana, or another chain with its runtime."""

    def __init__(self, settings: ChainSettings, wallet: Wallet) -> None:
        key = SolanaKey(wallet.evm)
        self.settings, self.address = settings, key.address
        self._signer, self._own = key.signer, Pubkey(key.signer.public)
        self._endpoints = SolanaEndpoints(settings)
        self._tokens: dict[str, SplToken | None] = {"": None}

    def parse_address(self, text: str) -> str:
        return str(_wallet_address(text))

    def address_of(self, point: bytes) -> str:
        return str(Pubkey(point))

    def prove_address(self, lock_id: bytes) -> bytes:
        return self._signer.sign(_address_digest(lock_id))

    def is_proven(self, address: str, trader: bytes, lock_id: bytes, proof: bytes) -> bool:  # noqa: ARG002
        try:
            return ed25519.verify(bytes(_wallet_address(address)), _address_digest(lock_id), proof)
        except InvalidSolanaAddress:
            return False

    async def balance(self, address: str, asset: str, *, final: bool = False) -> int:
        owner, token = _wallet_address(address), await self._token(asset)
        commitment = "finalized" if final else "confirmed"
        seen = await self._endpoints.each(partial(self._read, token, [owner], commitment))
        usable = ("open", "shared") if owner == self._own else ("open",)
        return min(held.units if held.state in usable else 0 for (held,) in seen)

    async def highest_balance(self, address: str, asset: str) -> int:
        owner, token = _wallet_address(address), await self._token(asset)
        seen = await self._endpoints.each(partial(self._read, token, [owner], "confirmed"))
        return max(held.units for (held,) in seen)

    async def transfer_cost(self, asset: str) -> int:
        return FEE_LAMPORTS_MAX + WALLET_RENT_LAMPORTS + (TOKEN_RENT_LAMPORTS if asset else 0)

    async def check_receiver(self, address: str, asset: str) -> None:
        await self._holdings(await self._token(asset), _wallet_address(address))

    async def pay(
        self, to: str, amount: AssetAmount, signed: Sequence[bytes], keep: Callable[[bytes], None]
    ) -> None:
        if not signed:
            signed = [bytes(await self._payment(_wallet_address(to), amount))]
            keep(signed[0])
        await self._endpoints.submit(signed[0])

    async def sweep(self, key: bytes, asset: str, to: str) -> int:
        token, receiver = await self._token(asset), _wallet_address(to)
        with suppress(SolanaRefused):
            return await self._sweep(key, token, receiver, "closed")
        # Dust that arrives meanwhile keeps an account from closing, but not from paying.
        units = await self._sweep(key, token, receiver, "open")
        with suppress(SolanaRefused):
            units += await self._sweep(key, token, receiver, "closed")
        return units

    async def aclose(self) -> None:
        await self._endpoints.aclose()

    async def _payment(self, to: Pubkey, amount: AssetAmount) -> Transaction:
        """Sign a payment, unless it would fail."""
        own, token = self._own, await self._token(amount.asset)
        held, target = await self._holdings(token, own, to)
        lamports = amount.gas + (0 if token else amount.units)
        if lamports and target.lamports + lamports < WALLET_RENT_LAMPORTS:
            raise BelowRentExemption(f"{to} needs {WALLET_RENT_LAMPORTS} lamports, not {lamports}")
        self._check_funds(amount.asset, held.units, amount.units)
        self._check_funds("", held.lamports, lamports + await self.transfer_cost(amount.asset))
        steps = [token.create(own, to), token.transfer(own, to, amount.units)] if token else []
        if lamports:
            steps.append(transfer_lamports(own, to, lamports))
        return await self._signed(steps, own, await self._priority(own, to))

    async def _sweep(
        self, key: bytes, token: SplToken | None, to: Pubkey, leaves: Literal["open", "closed"]
    ) -> int:
        """Empty a joint address by one transaction; the units moved. Open accounts keep rent."""
        joint = Pubkey(ED25519.point(key))
        held, target = await self._holdings(token, joint, to)
        priority = await self._priority(joint, to)
        if not (token and held.units):  # a small balance offers only what it can afford
            spare = held.lamports - SIGNATURE_LAMPORTS - WALLET_RENT_LAMPORTS
            priority = min(priority, max(0, spare))
        payer, lamports = joint, held.lamports - SIGNATURE_LAMPORTS - priority
        if token and held.units:
            if target.state == "absent":
                lamports -= await self._endpoints.rent(TOKEN_ACCOUNT_BYTES)
            if lamports < WALLET_RENT_LAMPORTS:
                payer, lamports = self._own, held.lamports
                needed = await self.transfer_cost(str(token.mint))
                self._check_funds("", await self.balance(self.address, ""), needed)
            steps = [token.create(payer, to), token.transfer(joint, to, held.units)]
        elif lamports >= WALLET_RENT_LAMPORTS:  # a fee must leave its payer exempt from rent
            steps = []
        else:
            return 0
        if leaves == "open":
            lamports = 0 if token else lamports - WALLET_RENT_LAMPORTS
        elif token and held.state != "absent":
            steps.append(token.close(joint, to))
        steps.append(transfer_lamports(joint, to, lamports))
        await self._endpoints.confirm(await self._signed(steps, payer, priority, key))
        return held.units if token else lamports

    async def _signed(
        self, steps: list[Instruction], payer: Pubkey, priority: int, joint_key: bytes = b""
    ) -> Transaction:
        """A transaction with the signatures of the wallet and the joint key, as it needs them."""
        price = set_compute_unit_price(priority * _PRICE_PER_LAMPORT)
        steps = [set_compute_unit_limit(COMPUTE_UNITS_MAX), price, *steps]
        message = Message.new_with_blockhash(steps, payer, await self._endpoints.blockhash())
        body = bytes(message)
        signatures = [
            self._signer.sign(body) if signer == self._own else ED25519.sign(joint_key, body)
            for signer in message.signer_keys()
        ]
        return Transaction.populate(message, [Signature(one) for one in signatures])

    async def _priority(self, *written: Pubkey) -> int:
        """The priority fee in lamports, rounded up."""
        price = await self._endpoints.unit_price(written)
        lamports = -(-price // _PRICE_PER_LAMPORT)
        return min(max(lamports, PRIORITY_LAMPORTS_MIN), PRIORITY_LAMPORTS_MAX)

    async def _holdings(self, token: SplToken | None, *owners: Pubkey) -> Sequence[SolanaHolding]:
        """What each owner holds, if all of them can send and receive the asset."""
        ask = partial(self._read, token, owners, "confirmed")
        holdings = await self._endpoints.agreed(f"the balance of {owners[0]}", ask)
        for owner, held in zip(owners, holdings, strict=True):
            if held.state == "no wallet":
                raise InvalidSolanaAddress(f"{owner} is a token account, or belongs to a program")
            if held.state in ("frozen", "foreign"):
                flaw = "is frozen" if held.state == "frozen" else "has another owner"
                raise TokenAccountUnusable(f"the token account of {owner} {flaw}")
        return holdings

    async def _read(
        self, token: SplToken | None, owners: Sequence[Pubkey], commitment: str, rpc: Rpc
    ) -> list[SolanaHolding]:
        addresses = [*owners, *map(token.account, owners)] if token else owners
        accounts = await self._endpoints.accounts(rpc, addresses, commitment)
        return [holding_of(owner, token, accounts) for owner in owners]

    def _check_funds(self, asset: str, held: int, needed: int) -> None:
        check_funds(self.settings, self.address, asset, held, needed)

    async def _token(self, asset: str) -> SplToken | None:
        """The listed token at an address, checked once against its mint; None for SOL."""
        if asset in self._tokens:
            return self._tokens[asset]
        listed = find_asset(self.settings, asset)
        try:
            mint = Pubkey.from_string(asset)
        except ValueError:
            raise UnsupportedMint(f"{asset} is not the address of a mint") from None

        async def ask(rpc: Rpc) -> int | None:
            accounts = await self._endpoints.accounts(rpc, [mint], "confirmed")
            return mint_decimals(accounts.get(mint))

        decimals = await self._endpoints.agreed(f"the decimals of {listed.symbol}", ask)
        if decimals is None:
            raise UnsupportedMint(f"{asset} is no mint, or one of Token-2022, which swaps refuse")
        if decimals != listed.decimals:
            raise InvalidChainSettings(
                f"{listed.symbol} has {decimals} decimals on Solana, not {listed.decimals}"
            )
        return self._tokens.setdefault(asset, SplToken(mint, decimals))


def _wallet_address(text: str) -> Pubkey:
    """An address that can have a private key, unlike that of an associated token account."""
    with suppress(ValueError):
        if crypto_core_ed25519_is_valid_point(bytes(address := Pubkey.from_string(text))):
            return address
    raise InvalidSolanaAddress("this is not the address of a wallet on Solana")


def _address_digest(lock_id: bytes) -> bytes:
    """What an address signs for a swap, whose id covers the trader and the network."""
    return digest("outcry/crosschain/solana-address/1", bytes(32), lock_id)
