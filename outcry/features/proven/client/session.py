"""A connected trader's checks before it signs, so that the guarantee rests on no node.

The state's location comes from a signed root, and its tokens from the chain; the wallet keeps both.
It follows to a successor only if the chain shows that the kept state is closed.
A node has a say in the fee and in an order's number, each within a limit.
"""

import time
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from itertools import count
from typing import TYPE_CHECKING, Final

import msgspec
import trio
from msgspec.structs import astuple, replace

from outcry.client.faults import AmountOffGrid, NodeMisbehaved, UnknownSymbol
from outcry.client.store import RecordStore
from outcry.client.transport.polling import poll
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, Token
from outcry.features.proven.client.faults import ProvenStateDoubtful
from outcry.features.proven.client.viewer import ProvenViewer
from outcry.features.proven.types.actions import ProvenConsent
from outcry.features.proven.types.responses import ProvenAccountView, ProvenStateView
from outcry.features.proven.types.terms import OPERATED, ProvenLocation
from outcry.features.states.holder.faults import (
    StateAccountMissing,
    StateFolderUnusable,
    StateKeyForeign,
)
from outcry.features.states.holder.signing import FENCE, own_key
from outcry.features.states.types.blocks import state_domain
from outcry.features.states.types.ledger import HISTORY_PLACES
from outcry.features.states.types.slots import StateOrder, account_key
from outcry.primitives.bn254.babyjubjub import JubjubKey
from outcry.primitives.runtime.threads import in_thread

if TYPE_CHECKING:
    from outcry.client.trader import Trader
    from outcry.features.proven.client.chain import ProvenOwner

VIEW_S_MAX: Final = 60.0  # then fees and open orders are read again
VIEW_NUMBERS_MAX: Final = HISTORY_PLACES // 2  # likewise after so many numbers
SKIPPED_FENCES_MAX: Final = 64  # beyond the wallet's and the chain's; more: E443
SIGNED_S_MAX: Final = 30.0  # until a root after a new resolution is signed; then E941
KEYS_MAX: Final = 256  # that are tried for an account; then E870


class CheckedState(msgspec.Struct, frozen=True, tag="outcry/proven/checked/1"):
    """A state whose `tokens`, by number, have the contracts and units of the exchange's."""

    location: ProvenLocation
    tokens: list[Token]
    is_successor: bool = False  # of a state that this wallet has checked

    @property
    def prefix(self) -> str:
        """What sets the wallet's records of this state apart from those of earlier ones."""
        return f"{self.location.contract.hex()}-{self.location.state}-" if self.is_successor else ""

    def find(self, symbol: str) -> tuple[int, Token]:
        """A token with its number. Errors: `UnknownSymbol`."""
        symbols = [token.symbol for token in self.tokens]
        if (wanted := symbol.strip().upper()) not in symbols:
            raise UnknownSymbol("proven token", symbol, symbols)
        return symbols.index(wanted), self.tokens[symbols.index(wanted)]


@dataclass(frozen=True)
class SigningView:
    """The wallet's newest account with its key, and the `state` by the node's word."""

    state: ProvenStateView
    checked: CheckedState
    account: ProvenAccountView
    key: JubjubKey
    domain: int
    places: frozenset[int]  # of open orders
    last_rank: int


class ProvenSession:
    """What the calls of one connected trader share."""

    def __init__(self, client: "Trader") -> None:
        self._client, self._viewer = client, ProvenViewer(client)
        self._chain_id = client.genesis.exchange.chain_id
        self._states = client.wallet.store("states")
        self.store = network_store(self._states, client.network)
        self.sending = trio.Lock()  # an allowance is for one deposit
        self._view: SigningView | None = None
        self._reading, self._valid_until = trio.Lock(), float("-inf")

    def forget(self) -> None:
        """Ask the node again before the next order."""
        self._view = None

    async def view(self) -> SigningView:
        """A recent view. Errors: `StateAccountMissing`, `StateKeyForeign`, those of `chain`."""
        async with self._reading:
            if self._view is None or trio.current_time() > self._valid_until:
                self._view = await self._read()
                self._valid_until = trio.current_time() + VIEW_S_MAX
            return self._view

    async def account(self) -> int:
        """The number of the wallet's newest account. Errors: `StateAccountMissing`."""
        return (self._view.account if self._view else (await self._accounts())[-1]).state_account

    async def take_rank(self, view: SigningView, place: Callable[[int], int] | None = None) -> int:
        """A rank that no process of the wallet has taken: the next whose place is free, or the one
        that `place` gives for the lowest."""

        def free(lowest: int) -> int:
            return next(rank for rank in count(lowest) if rank % HISTORY_PLACES not in view.places)

        rank = await self._count(view.checked, view.account, lambda last: (place or free)(last + 1))
        if rank - view.last_rank >= VIEW_NUMBERS_MAX:
            self.forget()
        return rank

    async def sign(
        self, view: SigningView, draft: StateOrder, rank: int, span_s: int
    ) -> ProvenConsent:
        """Give an order its rank and expiry, and sign it. Errors: `AmountOffGrid`."""
        now_s, submitter = int(time.time()), self._client._submitter
        if self._chain_id in DEVELOPMENT_CHAINS:  # their clocks can be moved
            await submitter.height()
            now_s = max(now_s, submitter.time_ms // 1_000)
        order = draft._replace(fence=rank // FENCE, number=rank % FENCE, until=now_s + span_s)
        try:
            return ProvenConsent.sign(order, view.key, view.domain)
        except ValueError as error:
            raise AmountOffGrid(
                f"the order's field {error}; give a smaller amount or an earlier expiry"
            ) from None

    @asynccontextmanager
    async def chain(self) -> "AsyncIterator[tuple[ProvenOwner, CheckedState]]":
        """The wallet at the checked contracts.

        Errors: `NoChain`, `ProvenStateDoubtful`, `StatesNotGenuine`, any other `ChainFault`.
        """
        state, urls = await self._viewer.status(), self._client.chain._rpc.urls
        checked = self._kept(state)
        known = checked or await self._adopt(state, urls)
        owner = await trio.to_thread.run_sync(self._connect, known.location, urls)
        owner.follower.add_servers(self._client.endpoints)
        with owner.state.chain:
            if checked is None or len(checked.tokens) < len(state.tokens):
                await self._client._learn_tokens(one.token for one in state.tokens)
                for one in state.tokens:  # the wallet keeps their symbols
                    await self._client._terms.check_token(one.token)
                checked = await in_thread(self._check, owner, state, known)
                self.forget()
            yield owner, checked

    def _connect(self, location: ProvenLocation, urls: Sequence[str]) -> "ProvenOwner":
        from outcry.features.proven.client.chain import ProvenOwner

        place = self._chain_id, location.contract, location.state
        return ProvenOwner.connect(urls, place, self._client.wallet.evm, self._states)

    async def _adopt(self, state: ProvenStateView, urls: Sequence[str]) -> CheckedState:
        """A state that is new to the wallet, as yet without tokens."""
        await self._client._pin.require()
        kept = self.store.get("checked.json", CheckedState)
        if kept is not None and await in_thread(self._is_in_use, kept.location, urls):
            path = self.store.path("checked.json")
            raise ProvenStateDoubtful(
                f"the node names a proven state other than {path}, which is not closed"
            )
        return CheckedState(await self._signed_location(state), [], is_successor=kept is not None)

    def _is_in_use(self, location: ProvenLocation, urls: Sequence[str]) -> bool:
        """Whether a state is open, and has any account but that for fees."""
        contract = self._connect(location, urls).state
        with contract.chain:
            standing = contract.standing()
        return not standing.is_closed and standing.accounts > 1

    async def _signed_location(self, state: ProvenStateView) -> ProvenLocation:
        try:
            signed = await poll(lambda: self._client.proven_counter(OPERATED), SIGNED_S_MAX)
        except ValueError:
            signed = None
        if signed != list(astuple(location := _location(state))):
            raise ProvenStateDoubtful("the node shows no signed root that names its proven state")
        return location

    def _check(
        self, owner: "ProvenOwner", state: ProvenStateView, known: CheckedState
    ) -> CheckedState:
        """Compare the node's further tokens with the chain's, and keep the result."""
        exchange, listed, tokens = self._client.known_tokens, owner.state.tokens(), [*known.tokens]
        chain = owner.state.chain
        if (chain.chain_id, chain.blocks.address) != (self._chain_id, known.location.blocks):
            raise ProvenStateDoubtful("the proven state's two contracts do not belong together")
        for number in range(len(tokens), len(state.tokens)):
            token = state.tokens[number].token
            if token not in exchange or number >= len(listed):
                raise ProvenStateDoubtful(f"the proven state has no token {number}")
            held, contract, own = listed[number], exchange.contracts[token], exchange[token]
            wanted = f"0x{contract.address.hex()}", contract.scale, own.decimals
            if (held.address.lower(), held.scale, held.decimals) != wanted:
                raise ProvenStateDoubtful(
                    f"token {number} of the proven state has another contract or unit than "
                    f"{own.symbol}"
                )
            tokens.append(own)
        checked = replace(known, tokens=tokens)
        owner.folder.keep(owner.state)
        self.store.put("checked.json", checked)
        return checked

    def _kept(self, state: ProvenStateView) -> CheckedState | None:
        checked = self.store.get("checked.json", CheckedState)
        return checked if checked and checked.location == _location(state) else None

    async def _accounts(self) -> list[ProvenAccountView]:
        """The accounts that the wallet has opened, which the fee account is not."""
        found = await self._viewer.accounts_of(self._client.wallet.account)
        if own := [one for one in found if one.state_account]:
            return own
        raise StateAccountMissing(
            "you have no account in the proven ledger; begin with outcry proven move"
        )

    async def _read(self) -> SigningView:
        state, own = await self._viewer.status(), await self._accounts()
        account, checked = own[-1], self._kept(state)
        if checked is None or len(checked.tokens) < len(state.tokens):
            async with self.chain() as (_, found):
                checked = found
        domain = state_domain(self._chain_id, checked.location.blocks, checked.location.state)
        places = frozenset(rank % HISTORY_PLACES for rank in account.open_orders)
        if len(places) == HISTORY_PLACES:
            raise NodeMisbehaved(self._client.endpoints[0], "more open orders than are possible")
        key, last = self._key(account, domain, len(own) - 1), await self._catch_up(checked, account)
        return SigningView(state, checked, account, key, domain, places, last)

    def _key(self, account: ProvenAccountView, domain: int, earlier: int) -> JubjubKey:
        for generation in range(KEYS_MAX):
            key = own_key(self._client.wallet.evm, domain, earlier, generation)
            if account_key(key.public) == int(account.key, 16):
                return key
        raise StateKeyForeign(f"account {account.state_account} has no key of this wallet")

    async def _catch_up(self, checked: CheckedState, account: ProvenAccountView) -> int:
        """Count the ranks of other devices. A node must not use up the account's fences."""
        told = account.fence * FENCE + account.next_number - 1
        lowest = told // FENCE - SKIPPED_FENCES_MAX
        if await self._count(checked, account, lambda last: last) // FENCE < lowest:
            async with self.chain() as (owner, _):
                final = (await in_thread(owner.sync)).ledger.account(account.state_account)
            if final.fence < lowest:
                raise NodeMisbehaved(self._client.endpoints[0], "a fence far above the chain's")
        return await self._count(checked, account, lambda last: max(last, told))

    async def _count(
        self, checked: CheckedState, account: ProvenAccountView, following: Callable[[int], int]
    ) -> int:
        return await self.store.advance(f"{checked.prefix}{account.state_account}.rank", following)


def network_store(states: RecordStore, network: bytes) -> RecordStore:
    """The part of a wallet's store of proven states that is about one network's markets."""
    return RecordStore.of_files(states.path(f"network-{network.hex()}"), StateFolderUnusable)


def _location(state: ProvenStateView) -> ProvenLocation:
    contract, blocks = (bytes.fromhex(one[2:]) for one in (state.contract, state.blocks))
    return ProvenLocation(contract, blocks, state.state)
