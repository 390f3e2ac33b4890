"""A trader on an Outcry network: orders, money, history and chat through any node.

    async with Trader.connect("http://127.0.0.1:8001", wallet) as trader:
        order = await trader.buy("BTC-USD", "0.25", "30000")
        await trader.confirm(order)

Numbers are decimal text or `Decimal` in whole tokens and are converted exactly; what does not
fit the market's grid is refused here, before anything is signed. A node's answers are checked
where they can be: the network id against the genesis, receipts against their signatures.
"""

import time
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AbstractAsyncContextManager, AsyncExitStack, asynccontextmanager
from copy import copy
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Self

import trio

from outcry.answers.accounts import BalanceView
from outcry.answers.files import FileView
from outcry.client import files
from outcry.client._owner import Owner
from outcry.client._renewal import Renewal
from outcry.client.aliases import TraderAliases
from outcry.client.amounts import milliseconds
from outcry.client.background import beside, shielded_beside
from outcry.client.envelopes.joiner import Joiner
from outcry.client.envelopes.joining import JOIN_S, JOIN_S_MAX
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission, Submitter
from outcry.client.envelopes.versions import VersionWatch
from outcry.client.evm.chain import Chain
from outcry.client.faults import AmountOffGrid, NoChain, NodeMisbehaved, NotExecuted, RefusedByNode
from outcry.client.files import Progress, no_progress
from outcry.client.genesis import verified_genesis
from outcry.client.money import Money
from outcry.client.operator import Operator
from outcry.client.orders.hiding import check_order, commit_to, hide, send_reveal, wait_closed
from outcry.client.orders.offers import Offers
from outcry.client.orders.outcomes import Outcomes
from outcry.client.orders.switch import keep_alive
from outcry.client.talk import AllSaid, room_name, sign_talk
from outcry.client.transport.http import BUSY_S, HttpStatistics, Nodes
from outcry.client.viewer import ROWS_DEFAULT, open_nodes
from outcry.client.views import FilesView, FillView, OrderView
from outcry.client.wallet import AUTHORIZED_S, SCOPE_DEFAULT, Wallet, parse_address
from outcry.exchange.envelope import NOBODY, Scope, sign_authorization
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.types.actions import Action, Commit, Place, Refer
from outcry.exchange.types.faults import NoCommitments
from outcry.exchange.types.file_request import KeepFile, RemoveFile, sign_file_request
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ipfs.cid import from_text
from outcry.primitives.text.human_text import composed, harmless
from outcry.primitives.text.wording import duration_text

if TYPE_CHECKING:
    from outcry.chat import Body
    from outcry.client.private_chat import Private

SILENCE_S = 30.0  # after which a program counts as dead by default
SEQUENCE_AHEAD_NS_MAX = 86_400 * 10**9  # of the clock; a higher sequence is not believed (E443):
#                                         before version 6 the highest one locks an account's keys


@dataclass(frozen=True)
class TraderStatistics:
    """The work of a trader since it was connected."""

    http: HttpStatistics
    envelopes_sent: int
    signed_again: int
    nonce_collisions: int


class Trader(TraderAliases, Operator, Offers, Money, Owner, Outcomes):
    """A wallet on a network: all methods of a `Viewer`, and those that sign. Made by `connect`.

    It acts for the account at `address`, which is the wallet's main account unless `subaccount` or
    `acting_for` made this trader. Methods that return a `Submission` raise the errors of `batch`.
    """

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
        if chain is not None:
            chain._contracts = self.known_tokens.contracts
        seals = self._seals if sealed else None
        self._submitter = Submitter(nodes, wallet, genesis, seals, self._bond_witnesses)
        self._submitter.is_perpetual = lambda market: self._known.terms(market) is not None
        self.wallet = wallet
        self.address = wallet.account
        self._number = 0
        self._is_insisting = False
        self._renewal = Renewal()
        self._joiner: Joiner | None = None

    @classmethod
    @asynccontextmanager
    async def connect(  # type: ignore[override]  # a trader needs a wallet
        cls,
        url: str | Sequence[str],
        wallet: Wallet,
        *,
        evm: str | Sequence[str] = (),
        network: bytes | None = None,
        sealed: bool = True,
        busy_s: float = BUSY_S,
        on_busy: Callable[[RefusedByNode], None] = lambda _: None,
        on_unsafe: Callable[[str], None] | None = None,
        join: bool = False,
        join_s: float = JOIN_S,
    ) -> AsyncIterator[Self]:
        """Connect a wallet. `evm` names endpoints of the EVM chain, which deposits and claims need.
        Unless `sealed` is False, nobody can read an order before its place in the sequence is
        fixed.

        If the network is busy, an order is sent again for `busy_s` seconds, and `on_busy` is called
        each time. Then `RefusedByNode` is raised, and the order will not be executed.

        If the network runs a protocol version with a known theft, a warning is logged, or passed to
        `on_unsafe`: now, and before the first request that notices another such version.

        With `join`, orders and cancels that come while an envelope is under way share the next one,
        which follows it after `join_s` seconds unless it is full. Each call keeps its own result.

        Errors: `NetworkMismatch`, `ChainUnreachable`, `WrongChain`.
        """
        if not 0 <= join_s <= JOIN_S_MAX:
            raise AmountOffGrid(f"join_s is {join_s}; give 0 to {JOIN_S_MAX:g} seconds")
        endpoints = [evm] if isinstance(evm, str) and evm else list(evm)
        async with open_nodes(url) as nodes:
            nodes.busy_s, nodes.on_busy = busy_s, on_busy
            genesis, status = await verified_genesis(nodes, network)
            nodes.on_status = VersionWatch(genesis.version, on_unsafe).check
            nodes.on_status(status)
            async with AsyncExitStack() as stack:
                chain = None
                if endpoints:
                    chain = await stack.enter_async_context(
                        Chain.connect(endpoints, wallet, genesis)
                    )
                trader = cls(nodes, genesis, wallet, chain, sealed=sealed)
                await trader.learn_markets(status)
                if join:
                    await stack.enter_async_context(trader._joining(join_s))
                yield trader

    @asynccontextmanager
    async def _joining(self, interval_s: float) -> AsyncIterator[None]:
        from outcry.client.transport.pipeline import Pipeline  # most of a second to import

        self._submitter.pipeline = pipeline = Pipeline(self._nodes)
        self._joiner = Joiner(interval_s, self._submitter.needs_seal)
        async with shielded_beside(pipeline.run), shielded_beside(self._joiner.run):
            yield

    def statistics(self) -> TraderStatistics:
        """Envelopes sent, envelopes signed again, taken nonces, and `http_statistics`."""
        submitter = self._submitter
        return TraderStatistics(
            self.http_statistics(),
            submitter.sent,
            submitter.signed_again,
            submitter.nonces.collisions,
        )

    @property
    def chain(self) -> Chain:
        """The EVM chain. Errors: `NoChain` if you connected without `evm`."""
        if self._chain is None:
            raise NoChain
        return self._chain

    # Accounts

    def subaccount(self, number: int) -> Self:
        """A trader for the wallet's subaccount with this number; 0 is the main account. Chat
        messages always come from the main account.
        """
        address = subaccount_address(self.network, self.wallet.account, number)
        return self._beside(address, self.wallet.account, number)

    def acting_for(self, account: bytes) -> Self:
        """A trader for another owner's account, if the owner has authorized this wallet's trading
        key.
        """
        return self._beside(account, account, 0)

    async def all_accounts(self) -> dict[int, Self]:
        """A trader for each account of this account's owner, by its number. Isolated positions and
        their orders are among them.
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
        """A trader that sends its actions through the vault, for the main account only; see
        `insist`.
        """
        other = copy(self)
        other._is_insisting = True
        return other

    # Orders

    async def commit(
        self, order: Place, on_committed: Callable[[Commit], None] = lambda _: None
    ) -> Submission:
        """Place an order in the next auction that nobody can read before its book has closed, and
        return the envelope that reveals it.

        `on_committed` is called once a bond is reserved. The account loses it if the program ends
        before the reveal, or if the order cannot enter the book by then.

        If nodes fail on the way, this call goes on by itself while the commitment can still be
        executed, and then until the auction. It gives up after an hour without a new block.

        Errors: `NoCommitments`; those of an order that cannot enter the book; `NotExecuted` if the
        commitment can have no effect any more, or if the auction was missed; those of `confirm`.
        """
        market = self._known[order.market]
        if self._is_insisting:
            raise NoCommitments(
                "the vault takes minutes, and a committed order has to be revealed within seconds; "
                "send it through a node"
            )
        commitment, reveal = hide(order, self.address, self.network, market)
        orders = await self.orders(limit=OPEN_ORDERS_PER_ACCOUNT_MAX)
        check_order(order, market, await self.all_balances(), orders)
        identity = await commit_to(self, commitment, self._submitter.lately.newest)
        on_committed(commitment)
        if not await wait_closed(self, market):
            raise NotExecuted(identity, "waiting for its auction")
        return await send_reveal(self, reveal)

    @asynccontextmanager
    async def switch(self, seconds: float = SILENCE_S) -> AsyncIterator[None]:
        """Cancel all orders of the account if this program is silent for `seconds`, or if the body
        ends by an exception.
        """
        say = partial(self.cancel_after, seconds)
        await self.confirm(await say())
        async with beside(partial(keep_alive, say, seconds)):
            yield
        await self.cancel_after(0)

    async def refer(self, referrer: bytes) -> Submission:
        """Name the account that referred this one, once, before the first trade."""
        return await self.batch([Refer(referrer)])

    async def batch(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> Submission:
        """Sign up to 64 actions in one envelope, and have a node accept it.

        They are executed in order within `lifetime_blocks` blocks, or never. A rejected one does
        not stop the others, unless `Together` is among them.

        Errors: `MalformedEnvelope`, `RefusedByNode`, `NodeUnreachable` and `NotSent` if nothing
        happened; `OutcomeUnknown` and `ReceiptInvalid` if it may be executed.
        """
        if self._is_insisting:
            return await self.insist(actions)
        if self._joiner is None:
            return await self._send_envelope(actions, lifetime_blocks)
        return await self._joiner.submit(
            self.address, actions, lifetime_blocks, self._send_envelope
        )

    async def _send_envelope(self, actions: Sequence[Action], lifetime_blocks: int) -> Submission:
        return await self._renewing(partial(self._submitter.submit, actions, lifetime_blocks))

    async def _bond_witnesses(self, account: bytes) -> set[str]:
        return {node for one in self._namespaces() for node in await one._bond_witnesses(account)}

    async def sign(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> bytes:
        """A signed envelope with the next nonce, for `send_many`."""
        return await self._submitter.sign(actions, lifetime_blocks)

    async def send_many(self, wires: Sequence[bytes]) -> list[Submission | RefusedByNode]:
        """Send signed envelopes in as few requests as possible, with one result for each. After an
        error, send the same bytes again, never newly signed ones.
        """
        return await self._submitter.deliver_many(wires)

    # Keys

    async def authorize(
        self,
        scope: Scope = SCOPE_DEFAULT,
        valid_s: float = AUTHORIZED_S,
        key: bytes | None = None,
        *,
        broker: bytes = NOBODY,
    ) -> Submission:
        """Let the wallet's trading key, or `key`, act with `scope` for `valid_s` seconds. Scope 0
        revokes it.

        It acts for all accounts of the wallet, or only for this trader's subaccount. `broker` is
        the address of another person who holds the key.
        """
        status = await self.status()
        account = await self.account(self.wallet.account)
        if account.authorization_sequence > time.time_ns() + SEQUENCE_AHEAD_NS_MAX:
            raise NodeMisbehaved(self._nodes.endpoints[0], "too high a sequence of authorizations")
        expires_ms = status.time_ms + milliseconds(valid_s)
        if not 0 <= expires_ms <= AMOUNT_MAX:
            most = duration_text(AMOUNT_MAX - status.time_ms)
            raise AmountOffGrid(f"no key can be valid for that time; give 0 to {most}")
        wire = sign_authorization(
            self.wallet.evm,
            self.genesis.domain(),
            self.wallet.trading.public if key is None else key,
            scope,
            expires_ms,
            account.authorization_sequence + 1,
            subaccount=self._number,
            broker=broker,
        )
        return await self._submitter.deliver(wire, status.height + LIFETIME_BLOCKS)

    # What the account has and did

    async def balances(self) -> list[BalanceView]:
        """Free and reserved units of the genesis' tokens; `all_balances` also has later ones."""
        return (await self.account(self.address)).balances

    async def all_balances(self) -> list[BalanceView]:
        """See `balances`."""
        return (await self.account(self.address)).all_balances

    async def orders(
        self, market: str | None = None, *, closed: bool = False, limit: int = ROWS_DEFAULT
    ) -> list[OrderView]:
        """Open orders, newest first; with `closed` also those that ended."""
        return await self.account_orders(self.address, market=market, closed=closed, limit=limit)

    async def fills(self, market: str, *, limit: int = ROWS_DEFAULT) -> list[FillView]:
        """Trades in one market's book, newest first. `account_fills` also has private trades,
        deleveraging and the end of a market.
        """
        return await self.account_trades(self.address, market, limit=limit)

    # Talk

    async def say(
        self, room: str, what: "str | Body", *, lasts_s: float = 0, heads: Sequence[str] = ()
    ) -> str:
        """Send a message, a text or one of `outcry.talk`, to a public room, and return its CID.
        Nodes delete it after `lasts_s` seconds, unless that is 0.

        `heads` are the CIDs of its predecessors, by default the newest that the node has.
        """
        from outcry.chat.bodies import Say

        followed = heads or await self.heads(room)
        body = Say(what) if isinstance(what, str) else what
        signer = self.wallet.trading, self._submitter.holder, self.network
        arguments = room_name(room), followed, body, lasts_s
        wire = await trio.to_thread.run_sync(sign_talk, *signer, *arguments)

        async def post() -> str:
            answer = await self._nodes.post("/v1/chat", {"messages": ["0x" + wire.hex()]})
            return answer.read(AllSaid).cid()

        return await self._renewing(post)

    def private(self, path: str | Path) -> "AbstractAsyncContextManager[Private]":
        """Groups and direct messages with end-to-end encryption. The file at `path` is created if
        there is none.

        Errors: `KeyNotAuthorized`, `DeviceInUse`, `DeviceDamaged`, OSError, `AccountUnproven`,
        `KeysUnproven`.
        """
        from outcry.client.private_chat import (  # it loads the libraries of encryption
            Identity,
            open_private,
        )

        me = Identity(self.network, self._submitter.holder, self.wallet.trading_seed)
        return open_private(self, self._nodes, self.validators_proven, me, Path(path))

    # Files

    async def put_file(
        self, path: str | Path, *, name: str = "", progress: Progress = no_progress
    ) -> FileView:
        """Store a file on a node for the main account, in place of its file of the same name.
        Errors: OSError; E417 if the account's storage is full.
        """
        wallet, account = self.wallet.trading, self._submitter.holder
        called = composed(name or harmless(Path(path).name))  # a Mac writes accents apart

        def sign(cid: bytes, size: int) -> bytes:
            request = KeepFile(account, wallet.public, cid, called, size, _now_ms())
            return sign_file_request(request, wallet, self.network)

        return await self._renewing(partial(files.put, self._nodes, Path(path), sign, progress))

    async def files(self) -> FilesView:
        """The files that a main account stores on the node that answers."""
        return await self.files_of(self._submitter.holder)

    async def remove_file(self, cid: str) -> None:
        """Delete a file of the main account from the node that answers."""
        key = self.wallet.trading
        request = RemoveFile(self._submitter.holder, key.public, from_text(cid), _now_ms())
        wire = sign_file_request(request, key, self.network)
        await self._nodes.ask(
            "DELETE", f"/v1/files/{cid}", parameters={"request": "0x" + wire.hex()}
        )


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
