"""Which addresses a wallet has, what they hold, and which of them must never meet."""

from collections.abc import Collection, Iterable

from outcry.client.evm.chain import BALANCE_OF, COIN
from outcry.client.store import RecordStore
from outcry.client.wallet import Wallet, parse_address
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ChainReader, EvmBlock
from outcry.routing.faults import InvalidRoutingSettings
from outcry.routing.multicall import call_many, view
from outcry.routing.protection import AddressKind
from outcry.routing.settings import ROTATING_ITEMS_MAX, RoutingSettings
from outcry.routing.tokens import ChainToken
from outcry.routing.wallets.faults import ForeignAddress, WouldLink
from outcry.routing.wallets.keys import STEALTH_SCHEME, DerivedKeys
from outcry.routing.wallets.signers import LocalSigner, OutsideSigner, TransactionSigner

STEALTH_GAP_ITEMS_MAX = 50  # unused stealth addresses in a row; a search ends there
STEALTH_KEYS_CONTRACT = bytes.fromhex("6538e6bf4b0ebd30a8ea093027ac2422ce5d6538")  # ERC-6538

AddressBalances = dict[bytes, dict[ChainToken, int]]


class OwnAddresses:
    """The addresses of one wallet on one chain. RecordStore only spare a `search`."""

    def __init__(
        self, wallet: Wallet, settings: RoutingSettings, chain: ChainReader, records: RecordStore
    ) -> None:
        self._settings, self._chain, self._records = settings, chain, records
        self.keys = DerivedKeys(wallet.evm.secret, settings.chain_id)
        self._owner = LocalSigner(wallet.evm.secret)
        self.main: TransactionSigner = self._owner
        url, address = settings.wallets.signer, settings.wallets.signer_address
        if bool(url) != bool(address):
            raise InvalidRoutingSettings("wallets.signer and wallets.signer_address go together")
        if url:
            self.main = OutsideSigner(url, parse_address(address))

    def rotating(self) -> list[bytes]:
        """The addresses that take turns."""
        return [self.keys.rotating(n).address for n in range(self._settings.wallets.addresses)]

    def used(self, kind: AddressKind) -> int:
        """How many addresses of a kind are known to be in use."""
        return self._records.get(f"addresses/{kind}", int) or 0

    def note_used(self, kind: AddressKind, count: int) -> None:
        """Remember that at least so many are."""
        if count > self.used(kind):
            self._records.put(f"addresses/{kind}", count)

    def note_funded(self, accounts: Collection[bytes]) -> None:
        """Remember the stealth addresses among the accounts that the shielded pool has paid."""
        number = count = self.used("stealth")
        while number < count + STEALTH_GAP_ITEMS_MAX:
            if self.keys.stealth(number).address in accounts:
                count = number + 1
            number += 1
        self.note_used("stealth", count)

    def known(self) -> dict[bytes, AddressKind]:
        """All addresses in use, the main one first."""
        rotating = max(self.used("rotating"), self._settings.wallets.addresses)
        return {one.address: kind for kind, one in self._signers(rotating, self.used("stealth"))}

    def kind(self, address: bytes) -> AddressKind | None:
        """What an address is to the wallet, even if it is not in use; None if it is another's."""
        return next((kind for kind, one in self._possible() if one.address == address), None)

    def signer(self, address: bytes) -> TransactionSigner:
        """Who signs for an address. Errors: `ForeignAddress`."""
        for _, signer in self._possible():
            if signer.address == address:
                return signer
        raise ForeignAddress(f"{checksum_address(address)} is not a known address of this wallet")

    async def balances(
        self, owners: Iterable[bytes], tokens: Collection[ChainToken], block: EvmBlock
    ) -> AddressBalances:
        """What some addresses hold. A token whose contract fails counts as 0."""
        found = {owner: dict.fromkeys(tokens, 0) for owner in owners}
        pairs = [(owner, token) for owner in found for token in tokens if token.address != COIN]
        calls = [view(token.address, BALANCE_OF, owner) for owner, token in pairs]
        answers = await call_many(self._chain, block, calls)
        for (owner, token), answer in zip(pairs, answers, strict=True):
            found[owner][token] = int.from_bytes((answer or b"")[:32])
        for coin in (token for token in tokens if token.address == COIN):
            for owner, held in found.items():
                held[coin] = await self._chain.balance(block, COIN, owner)
        return found

    async def search(self, tokens: Collection[ChainToken], block: EvmBlock) -> None:
        """Find the addresses that have any of these tokens, with or without gas."""
        rotating = [self.keys.rotating(n).address for n in range(ROTATING_ITEMS_MAX)]
        for count, held in enumerate((await self.balances(rotating, tokens, block)).values(), 1):
            if any(held.values()):
                self.note_used("rotating", count)
        count = self.used("stealth")
        while numbers := range(count, self.used("stealth") + STEALTH_GAP_ITEMS_MAX):
            stealth = [self.keys.stealth(n).address for n in numbers]
            for owner, held in (await self.balances(stealth, tokens, block)).items():
                count += 1
                if any(held.values()) or await self._chain.nonce(block, owner):
                    self.note_used("stealth", count)

    async def check_unlinked(self, payer: AddressKind, to: bytes, block: EvmBlock) -> None:
        """Refuse a payment between a stealth address and a known one. Errors: `WouldLink`."""
        kind, text, safe = self.kind(to), checksum_address(to), self._settings.safe
        if kind == "stealth":
            raise WouldLink(
                f"paying the stealth address {text} would link it to you; shield the money with "
                "outcry private shield, and it gets tokens and gas from there"
            )
        if payer != "stealth":
            return
        if kind or (safe and parse_address(safe.address) == to):
            raise WouldLink(f"{text} is known to be yours, so no stealth address pays it")
        lookup = "stealthMetaAddressOf(address,uint256)", "bytes", to, STEALTH_SCHEME
        has_registry = await self._chain.code(block, STEALTH_KEYS_CONTRACT)
        if has_registry and any(await self._chain.read(block, STEALTH_KEYS_CONTRACT, *lookup)):
            raise WouldLink(f"{text} has registered stealth keys, so no stealth address pays it")

    def _possible(self) -> Iterable[tuple[AddressKind, TransactionSigner]]:
        return self._signers(ROTATING_ITEMS_MAX, self.used("stealth") + STEALTH_GAP_ITEMS_MAX)

    def _signers(
        self, rotating: int, stealth: int
    ) -> Iterable[tuple[AddressKind, TransactionSigner]]:
        yield "main", self.main
        yield "main", self._owner
        yield from (("rotating", self.keys.rotating(n)) for n in range(rotating))
        yield from (("stealth", self.keys.stealth(n)) for n in range(stealth))
