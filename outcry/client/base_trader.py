"""The accounts, actions and files of a `Trader`, on which its longer procedures are built."""

import time
from collections.abc import Callable, Sequence
from copy import copy
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Self

from outcry.answers.files import FileView
from outcry.client import files
from outcry.client._features import TraderFeatures
from outcry.client.envelopes.proofs import Proofs
from outcry.client.envelopes.submission import Submitter
from outcry.client.evm.chain import Chain
from outcry.client.evm.network_pin import NetworkPin
from outcry.client.faults import NoChain
from outcry.client.files import Progress, no_progress
from outcry.client.money import Money
from outcry.client.orders.keys import Keys
from outcry.client.orders.offers import Offers
from outcry.client.orders.renewal import Renewal
from outcry.client.orders.sending import Sending
from outcry.client.orders.unconfirmed import Unconfirmed
from outcry.client.prices.limits import Limits
from outcry.client.terms.accepting import AcceptingTerms
from outcry.client.terms.guard import TermsGuard
from outcry.client.transport.http import Nodes
from outcry.client.views import FilesView
from outcry.client.wallet import Wallet, parse_address
from outcry.exchange.types.actions import Action
from outcry.exchange.types.file_request import KeepFile, RemoveFile, sign_file_request
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.primitives.ipfs.cid import from_text
from outcry.primitives.text.human_text import composed, harmless

if TYPE_CHECKING:
    pass


class BaseTrader(TraderFeatures, Money, Sending, Offers, Keys, AcceptingTerms):
    """The methods of `Trader` that its holdings, its ledger and its private rooms rely on."""

    def __init__(
        self,
        nodes: Nodes,
        genesis: NetworkGenesis,
        wallet: Wallet,
        chain: Chain | None = None,
        *,
        sealed: bool = True,
    ) -> None:
        super().__init__(nodes, genesis)
        self._chain = chain
        self._pin = NetworkPin(wallet, genesis) if chain is None else chain._pin
        self._terms = TermsGuard(self, wallet, self._pin)
        if chain is not None:
            chain._contracts = self.known_tokens.contracts
            chain._check_token = partial(self._terms.check_deposit, endpoints=chain._rpc.urls)
        self._proofs = Proofs(nodes, genesis, self.validators_proven, wallet)
        seals = self._seals if sealed else None
        self._submitter = Submitter(
            nodes, wallet, genesis, seals, self._proofs, self._bond_witnesses
        )
        self._submitter.is_perpetual = lambda market: self._known.terms(market) is not None
        self._limits = Limits(self, self._submitter.height, self.is_development)
        self._submitter.last_valid = self._limits.last_valid
        self._submitter.check_terms = self._terms.check
        self.wallet = wallet
        self.address = wallet.account
        self._number = 0
        self._is_insisting = False
        self._renewal = Renewal()
        self._joiner = None
        self._unconfirmed = Unconfirmed()
        self._on_signed: Callable[[Sequence[Action], bytes], None] | None = None

    @property
    def chain(self) -> Chain:
        """The wallet's connection to the EVM chain.

        Errors: `NoChain` if you connected without `evm`.
        """
        if self._chain is None:
            raise NoChain
        return self._chain

    async def is_development(self) -> bool:
        """Return whether the network runs on a development chain, whose tokens are worthless.

        A node's word does not count. Your own EVM endpoint has to say so, or must have said so to
        this wallet before. Wallets from `outcry.testing` and `outcry devnet` know it already.
        """
        return await self._pin.is_development()

    def subaccount(self, number: int) -> Self:
        """Return a trader for the wallet's subaccount `number`, where 0 is the main account.

        Chat messages are always sent from the main account.
        """
        address = subaccount_address(self.network, self.wallet.account, number)
        return self._beside(address, self.wallet.account, number)

    def acting_for(self, account: bytes) -> Self:
        """Return a trader for another owner's account.

        The owner must have authorized this wallet's trading key.
        """
        return self._beside(account, account, 0)

    async def all_accounts(self) -> dict[int, Self]:
        """Return a trader for each of the owner's accounts, keyed by subaccount number.

        This includes the subaccounts that hold isolated positions and their orders.
        """
        own = await self.account(self.address)
        owner = parse_address(own.owner or own.address)
        others = {
            one.subaccount: self._beside(
                subaccount_address(self.network, owner, one.subaccount), owner, one.subaccount
            )
            for one in await self.accounts_of(owner)
        }
        return others | {own.subaccount: self}

    def _beside(self, address: bytes, holder: bytes, number: int) -> Self:
        other = copy(self)
        other.address, other._number = address, number
        other._submitter = self._submitter.acting_for(address, holder)
        return other

    def through_vault(self) -> Self:
        """Return a trader that sends its actions through the vault, as `insist` does.

        This works only for the main account.
        """
        other = copy(self)
        other._is_insisting = True
        return other

    def noting(self, on_signed: Callable[[Sequence[Action], bytes], None]) -> Self:
        """Return a trader whose `batch` gives `on_signed` each envelope before it is sent.

        This is for programs that keep their own records instead of using `once`. `on_signed` gets
        the actions, also those of joined calls, and the signed bytes. If it raises, they stay here.
        """
        other = copy(self)
        other._on_signed = on_signed
        return other

    async def _bond_witnesses(self, account: bytes) -> set[str]:
        return {node for one in self._namespaces() for node in await one._bond_witnesses(account)}

    async def put_file(
        self, path: str | Path, *, name: str = "", progress: Progress = no_progress
    ) -> FileView:
        """Upload a file to a node, replacing the main account's file of the same name.

        Errors: OSError; E417 if the account's storage is full.
        """
        wallet, account = self.wallet.trading, self._submitter.holder
        called = composed(name or harmless(Path(path).name))  # a Mac writes accents apart

        def sign(cid: bytes, size: int) -> bytes:
            request = KeepFile(account, wallet.public, cid, called, size, _now_ms())
            return sign_file_request(request, wallet, self.network)

        return await self._renewing(partial(files.put, self._nodes, Path(path), sign, progress))

    async def files(self) -> FilesView:
        """Return the files that a main account has stored on the connected node."""
        return await self.files_of(self._submitter.holder)

    async def remove_file(self, cid: str) -> None:
        """Delete one of the main account's files from the connected node."""
        key = self.wallet.trading
        request = RemoveFile(self._submitter.holder, key.public, from_text(cid), _now_ms())
        wire = sign_file_request(request, key, self.network)
        await self._nodes.ask(
            "DELETE", f"/v1/files/{cid}", parameters={"request": "0x" + wire.hex()}
        )


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
