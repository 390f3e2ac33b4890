"""A trader on an Outcry network: orders, money, history and chat through any node.

    async with Trader.connect("http://127.0.0.1:8001", wallet) as trader:
        order = await trader.buy("BTC-USD", "0.25", "30000")
        await trader.confirm(order)

Numbers are decimal text or `Decimal` in whole tokens and are converted exactly; what does not
fit the market's grid is refused here, before anything is signed. A node's answers are checked
where they can be: the network id against the genesis, receipts against their signatures.
"""

import warnings
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AbstractAsyncContextManager, AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Self

import trio

from outcry.answers.holdings import PNL_DAYS_MAX, OwnerHoldings
from outcry.client.amounts import Amount
from outcry.client.background import beside, shielded_beside
from outcry.client.base_trader import BaseTrader
from outcry.client.envelopes.joiner import Joiner
from outcry.client.envelopes.joining import JOIN_S, JOIN_S_MAX
from outcry.client.envelopes.submission import Submission
from outcry.client.evm.chain import Chain
from outcry.client.evm.network_pin import Naming
from outcry.client.faults import (
    AmountOffGrid,
    LimitNeeded,
    NetworkOutdated,
    NotExecuted,
    RefusedByNode,
)
from outcry.client.genesis import verified_genesis
from outcry.client.ledger.device import device_of
from outcry.client.ledger.reading import LedgerRequest, OwnerLedger, open_ledger
from outcry.client.orders.cancelling import cancel_current
from outcry.client.orders.hiding import check_order, commit_to, hide, send_reveal, wait_closed
from outcry.client.orders.switch import keep_alive
from outcry.client.prices.limits import refuse_limit
from outcry.client.talk import AllSaid, room_name, sign_talk
from outcry.client.terms.guard import TermsApproval
from outcry.client.transport.http import BUSY_S, HttpStatistics
from outcry.client.viewer import open_nodes
from outcry.client.views import OrderView
from outcry.client.wallet import Wallet
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.types.actions import Commit, Place
from outcry.exchange.types.faults import NoCommitments
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.text.times import Time

if TYPE_CHECKING:
    from outcry.chat import Body
    from outcry.client.private_chat import Private
    from outcry.client.unwinding.plans import WithdrawalPlan, WithdrawalReport

SILENCE_S = 30.0  # after which a program counts as dead by default


@dataclass(frozen=True)
class TraderStatistics:
    """Counts of a trader's requests and envelopes since it connected."""

    http: HttpStatistics
    envelopes_sent: int
    signed_again: int
    nonce_collisions: int


class Trader(BaseTrader):
    """A client that signs with a wallet, and also has every `Viewer` method.

    Create one with `connect`. It acts for the account at `address`, which is the wallet's main
    account unless the trader came from `subaccount` or `acting_for`. Methods that return a
    `Submission` can raise the same errors as `batch`.
    """

    @classmethod
    @asynccontextmanager
    async def connect(  # type: ignore[override]  # a trader needs a wallet
        cls,
        url: str | Sequence[str],
        wallet: Wallet,
        *,
        evm: str | Sequence[str] = (),
        evm_if_needed: Sequence[str] = (),
        network: bytes | None = None,
        vault: bytes | None = None,
        ask_network: Callable[[], str] | None = None,
        sealed: bool = True,
        busy_s: float = BUSY_S,
        on_busy: Callable[[RefusedByNode], None] = lambda _: None,
        on_unsafe: Callable[[str], None] | None = None,
        approve_terms: TermsApproval | None = None,
        confirm_limit: Callable[[LimitNeeded], None] = refuse_limit,
        join: bool = False,
        join_s: float = JOIN_S,
    ) -> AsyncIterator[Self]:
        """Connect to a network with a wallet.

        `evm` lists RPC endpoints of the EVM chain, which are needed for deposits and claims. Unless
        `sealed` is False, orders stay encrypted until their position in the sequence is fixed.
        Without `evm`, the endpoints in `evm_if_needed` serve only to check the network.

        Name the network by its 32-byte id in `network`, or by the address of its `vault`. The
        wallet pins it, and then refuses others unless you name them. If it has none at its first
        deposit, `ask_network` has to return the id or the address as text, or else the deposit
        raises `NetworkUnnamed`. A development chain needs neither.

        If the network is busy, an order is retried for `busy_s` seconds, and `on_busy` is called on
        each retry. After that, `RefusedByNode` is raised.

        If the network still runs an earlier version of the protocol, which may have known
        vulnerabilities, `on_unsafe` is given a warning. You can then read, but orders and all else
        that the network would execute raise `NetworkOutdated` until it has upgraded.

        Nothing is signed with the terms of a later market or token until they are confirmed. If
        neither the wallet, nor the chain, nor two of your nodes do that, `approve_terms` is given
        the `TermSheet`. Unless it returns true, `TermsUnconfirmed` is raised; see `accept_terms`.
        If no signed price can limit a market order, `confirm_limit` is given the `LimitNeeded`. If
        it returns instead of raising, the order is signed with the limit that the error names.

        If `join` is true, orders and cancellations made while an envelope is in flight are batched
        into the next envelope. That envelope is sent `join_s` seconds after the previous one, or
        sooner if it is full. Each call still gets its own result.

        Errors: `NetworkMismatch`, `VaultUnproven`, `ChainUnreachable`, `WrongChain`.
        """
        if not 0 <= join_s <= JOIN_S_MAX:
            raise AmountOffGrid(f"join_s is {join_s}; give 0 to {JOIN_S_MAX:g} seconds")
        endpoints = [evm] if isinstance(evm, str) and evm else list(evm)
        async with open_nodes(url) as nodes:
            nodes.busy_s, nodes.on_busy = busy_s, on_busy
            genesis, status = await verified_genesis(nodes, network)
            if on_unsafe is not None and status.protocol_version < PROTOCOL_VERSION:
                on_unsafe(str(NetworkOutdated(status.protocol_version)))
            async with AsyncExitStack() as stack:
                chain = None
                if endpoints:
                    chain = await stack.enter_async_context(
                        Chain.connect(endpoints, wallet, genesis)
                    )
                trader = cls(nodes, genesis, wallet, chain, sealed=sealed)
                trader._pin.endpoints = endpoints or evm_if_needed
                trader._terms.approve, trader._limits.confirm = approve_terms, confirm_limit
                await trader._pin.check(nodes, Naming(network, vault, ask_network))
                await trader.learn_markets(status)
                stack.enter_context(trader._unconfirmed.closing())
                if join:
                    await stack.enter_async_context(trader._joining(join_s))
                yield trader

    @asynccontextmanager
    async def _joining(self, interval_s: float) -> AsyncIterator[None]:
        from outcry.client.transport.pipeline import Pipeline  # most programs open no stream

        self._submitter.pipeline = pipeline = Pipeline(self._nodes)
        self._joiner = Joiner(interval_s, self._submitter.needs_seal)
        async with shielded_beside(pipeline.run), shielded_beside(self._joiner.run):
            yield

    async def holdings(
        self,
        address: bytes | None = None,
        *,
        reference: str | None = None,
        pnl_days: int = PNL_DAYS_MAX,
    ) -> OwnerHoldings:
        """Return all holdings of the wallet, including private ones and money in transit.

        Any part that cannot be read is named in `unread`, as is all once the vault has stopped. If
        you give an `address`, or act for another owner, you get only the public holdings.
        """
        from outcry.client.holdings.complete import complete_holdings

        shown = address or (self.address if self.acts_for_others else self.wallet.account)
        read = partial(super().holdings, shown, reference=reference, pnl_days=pnl_days)
        if address or self.acts_for_others:
            return await read()
        return await complete_holdings(self.subaccount(0) if self._number else self, read)

    @asynccontextmanager
    async def ledger(
        self,
        address: bytes | None = None,
        *,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
        evm: str | Sequence[str] = (),
        partial: bool = False,
    ) -> AsyncIterator[OwnerLedger]:
        """Open the wallet's whole ledger, including its private history and outside swaps.

        If you give an `address`, or act for another owner, you get only the public entries. See
        `Viewer.ledger` for the options and errors.
        """
        own = None
        if not (address or self.acts_for_others):
            own = self.subaccount(0) if self._number else self
        history = self.complete_history(start_ms=start_ms, partial=partial)
        request = LedgerRequest(start_ms, end_ms, evm)
        device = None if own is None else device_of(own)
        async with open_ledger(
            history, address or (own or self).address, device, request
        ) as ledger:
            yield ledger

    async def shield(
        self, token: str, amount: Amount, *, memo: str = "", another: bool = False
    ) -> Submission:
        """Turn part of the free balance into a private note, as `notes.shield` does."""
        return await self.notes.shield(token, amount, memo=memo, another=another)

    async def close(
        self, market: str = "account", size: Amount | None = None, price: Amount | None = None
    ) -> Submission:
        """Call `perpetuals.close_position` if you pass a market, or `close_account` otherwise.

        Calling this without arguments issues a warning, because it closes the account rather than
        the connection. The connection closes when the `with` block exits.
        """
        if (market, size, price) != ("account", None, None):
            return await self.perpetuals.close_position(market, size, price)
        warnings.warn(
            "trader.close() closes the account, not the connection; if you mean that, call "
            "trader.close_account()",
            stacklevel=2,
        )
        return await self.close_account()

    def statistics(self) -> TraderStatistics:
        """Return counts of sent and re-signed envelopes, nonce collisions, and HTTP requests."""
        submitter = self._submitter
        return TraderStatistics(
            self.http_statistics(),
            submitter.delivery.sent,
            submitter.signed_again,
            submitter.nonces.collisions,
        )

    # Withdrawing everything

    async def plan_withdraw_all(
        self, *, progress: Callable[[str, int, int], None] | None = None
    ) -> "WithdrawalPlan":
        """Plan how to withdraw everything from all of the wallet's accounts, and send nothing.

        The plan has `steps`, each with its `costs` and its loss of `privacy`, and the money that is
        `waiting`. `progress` works as in `notes.wallet`, also while the steps run.

        Errors: `NotOwnAccounts`; `RefusedByNode` (E420) if the exchange has ended.
        """
        from outcry.client.unwinding.running import Unwinding

        return await Unwinding(self, progress=progress).plan()

    async def withdraw_all(
        self,
        plan: "WithdrawalPlan | None" = None,
        *,
        receive_s: float = 0,
        on_step: Callable[[str], None] | None = None,
    ) -> "WithdrawalReport":
        """Carry out a plan from `plan_withdraw_all`, or a new one, and withdraw all that is free.

        A step that fails does not stop the others, so check the report's `failed`, `left` and
        `is_complete`. Set `receive_s` to wait up to that long until the chain has paid. The notes
        of an error name the steps before it. After an error or a crash, call this again with a new
        plan: nothing is paid twice. If the exchange ends meanwhile, the report `has_ended`.

        Errors: `NotOwnAccounts`; `RefusedByNode` (E420) if the exchange had ended before.
        """
        from outcry.client.unwinding.running import Unwinding

        run = Unwinding(self, on_step)
        return await run.withdraw(plan or await run.plan(), receive_s)

    async def _prepare_closing(self, on_step: Callable[[str], None]) -> None:
        """Withdraw what closing would leave without a key. Errors: `KeyStillNeeded`."""
        from outcry.client.unwinding.running import Unwinding

        if self.address == self.wallet.account and not self._is_insisting:
            await Unwinding(self, on_step).prepare_closing()

    # Orders

    async def commit(
        self, order: Place, on_committed: Callable[[Commit], None] = lambda _: None
    ) -> Submission:
        """Place a commit-reveal order in the next auction, and return the revealing envelope.

        Nobody can read the order until the auction's book has closed.

        `on_committed` is called once the bond is reserved. The account forfeits the bond if the
        program exits before the reveal, or if the order cannot enter the book at that point.

        If nodes fail, this call keeps retrying for as long as the commitment can be executed, and
        then until the auction. It gives up after an hour without a new block.

        Errors: `NoCommitments`; the usual order errors if the order cannot enter the book;
        `NotExecuted` if the commitment can no longer take effect, or if the auction was missed; any
        error from `confirm`.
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
        """Keep a dead man's switch armed for the duration of the `with` block.

        All of the account's orders are cancelled if this program sends no heartbeat for `seconds`,
        or if the block exits with an exception.
        """
        say = partial(self.cancel_after, seconds)
        await self.confirm(await say())
        async with beside(partial(keep_alive, say, seconds)):
            yield
        await self.cancel_after(0)

    async def cancel_order(self, market: str, order: int | str) -> OrderView:
        """Cancel an order, wait for the execution, and return the order with its final fills.

        Unlike `cancel`, this also takes the number of a stop that has been triggered.

        Errors: `OrderRejected` with E203 if the order has already ended.
        """
        await self.confirm(await cancel_current(self, market, order))
        return await self.find_order(market, order)

    # Talk

    async def say(
        self, room: str, what: "str | Body", *, lasts_s: float = 0, heads: Sequence[str] = ()
    ) -> str:
        """Send a message to a public room, and return its CID.

        `what` is a string or a message body from `outcry.talk`. If `lasts_s` is not 0, nodes delete
        the message after that many seconds.

        `heads` lists the CIDs of the preceding messages, and defaults to the node's latest ones.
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
        """Open the wallet's end-to-end encrypted groups and direct messages.

        This device's state is stored at `path`, which is created if it does not exist.

        Errors: `KeyNotAuthorized`, `DeviceInUse`, `DeviceDamaged`, OSError, `AccountUnproven`,
        `KeysUnproven`.
        """
        from outcry.client.private_chat import (  # it loads the libraries of encryption
            Identity,
            open_private,
        )

        me = Identity(self.network, self._submitter.holder, self.wallet.trading_seed)
        return open_private(self, self._nodes, self.validators_proven, me, Path(path))
