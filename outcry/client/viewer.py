"""Reading from an Outcry network, without a wallet.

    async with Viewer.connect(["http://127.0.0.1:8001"]) as viewer:
        book = await viewer.book("BTC-USD")

Answers come from one node. The network's id is recomputed from the genesis that it shows, and the
validators to which orders are sealed are proven from there on.
You can name several nodes: if one does not answer, the next one is asked.
"""

from __future__ import annotations

from contextlib import asynccontextmanager, suppress
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any, Self, get_args

from outcry.answers.accounts import AllowanceView, RiskView
from outcry.answers.history import HistoryKind, Horizons
from outcry.answers.holdings import (
    OWNER_HOLDINGS,
    PNL_DAYS_MAX,
    REFERENCE_PRICES,
    OwnerHoldings,
    ReferencePriceList,
)
from outcry.answers.settlement import ClaimView
from outcry.client import amounts, views
from outcry.client._features import ViewerFeatures
from outcry.client._listening import Listener
from outcry.client.amounts import Amount, Grid
from outcry.client.envelopes.ids import envelope_id
from outcry.client.faults import HistoryIncomplete, NodeUnreachable, RefusedByNode, Unanswered
from outcry.client.genesis import find_token, verified_genesis
from outcry.client.markets.known_markets import PERPETUALS_VERSION, KnownMarkets
from outcry.client.markets.rates import RateView, market_rates
from outcry.client.namespace import Namespace
from outcry.client.queries.account_orders import AccountOrderQueries
from outcry.client.queries.market_data import MarketDataQueries
from outcry.client.transport.pages import all_claims
from outcry.exchange.types.faults import NoStaking
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.times import Time, read_time

if TYPE_CHECKING:  # methods that need more than answers import it: see `client.glance`
    from collections.abc import AsyncIterator, Callable, Iterable, Sequence
    from contextlib import AbstractAsyncContextManager

    from outcry.answers.queries import Query, Response
    from outcry.client.envelopes.proofs import Proofs, ProvenAccount
    from outcry.client.envelopes.sealing import Seals
    from outcry.client.faults import StreamBroken
    from outcry.client.files import Progress
    from outcry.client.ledger.reading import OwnerLedger
    from outcry.client.markets.known_tokens import KnownTokens
    from outcry.client.prices.limits import Limits
    from outcry.client.prices.price_check import PriceCheck
    from outcry.client.queries.term_sheets import ShownSheets, TermSheet
    from outcry.client.stream import Stream
    from outcry.client.transport.http import HttpStatistics, Nodes
    from outcry.exchange.types.genesis import StakingGenesis, Token
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.primitives.sealing import Group
    from outcry.primitives.validator_set import ValidatorSet

_NO_BLOCKS = "E642"
ROWS_DEFAULT = 100
CHECKED_DEPTH = 1_000  # levels of each side; `check_price` ignores further ones


class Viewer(Listener, AccountOrderQueries, MarketDataQueries, ViewerFeatures):
    """A read-only client for a network, which needs no wallet. Create one with `connect`.

    A call raises `NodeUnreachable`, `NodeMisbehaved` or `RefusedByNode` if no node returns a usable
    response. docs/programming/sdk.md lists the common errors, and each method documents any
    additional ones.
    """

    genesis: NetworkGenesis
    network: bytes  # its id, 32 bytes
    known_tokens: KnownTokens  # all by id, also those admitted after the genesis

    def __init__(self, nodes: Nodes, genesis: NetworkGenesis) -> None:
        self._nodes = nodes
        self.genesis = genesis
        self.network = genesis.network_id()
        self._known = KnownMarkets(genesis)
        self.known_tokens = self._known.tokens
        self._grids: dict[str, Grid] = {}  # by symbol; a market's steps never change

    @cached_property
    def _seals(self) -> Seals | None:
        """To whom orders are sealed; None where the set of validators never changes."""
        from outcry.client.envelopes.sealing import Seals

        first = self.genesis.first_set()
        if first is None:
            return None
        return Seals(self._nodes, first, self.network, self.genesis.epoch_ms)

    @cached_property
    def _proofs(self) -> Proofs:
        from outcry.client.envelopes.proofs import Proofs

        return Proofs(self._nodes, self.genesis, self.validators_proven)

    @cached_property
    def _limits(self) -> Limits:
        from outcry.client.prices.limits import Limits

        async def height() -> int:
            return (await self.status()).height

        return Limits(self, height)

    @cached_property
    def _shown(self) -> ShownSheets:
        from outcry.client.queries.term_sheets import ShownSheets

        return ShownSheets()

    @classmethod
    @asynccontextmanager
    async def connect(
        cls, url: str | Sequence[str], *, network: bytes | None = None
    ) -> AsyncIterator[Self]:
        """Connect to a network through one or more nodes.

        Errors: `NetworkMismatch` if the network's 32-byte id differs from `network`.
        """
        async with open_nodes(url) as nodes:
            genesis, status = await verified_genesis(nodes, network)
            viewer = cls(nodes, genesis)
            await viewer.learn_markets(status)
            yield viewer

    @property
    def endpoints(self) -> list[str]:
        """The URLs of the nodes. The next request goes to the first one."""
        return list(self._nodes.endpoints)

    def http_statistics(self) -> HttpStatistics:
        """Return the number of HTTP requests, failures and node failovers so far."""
        return self._nodes.statistics()

    def grid(self, market: str) -> Grid:
        """Return a market's tick and lot sizes, with methods to parse and format amounts."""
        grid = self._grids.get(market) or Grid(self.genesis, market, self._known)
        return self._grids.setdefault(grid.symbol, grid)

    async def query(self, query: Query[Response], **parameters: Any) -> Response:
        """Run a query that a feature declares, and return the node's response unchanged."""
        path, rest = query.request(parameters)
        return await self._nodes.get(path, query.response, **rest)

    async def status(self) -> views.Status:
        """Return the status of the connected node, and load any parameters that have changed."""
        status = await self._nodes.get("/v1/status", views.Status)
        await self._follow_parameters(status)
        return status

    async def _follow_parameters(self, status: views.Status) -> None:
        self._known.pending_proposals = status.pending_proposals
        if status.ready and status.parameters_height != self._known.parameters_height:
            await self.governance._refresh(status.parameters_height)

    async def horizons(self) -> Horizons:
        """Return how far back the node has each kind of history, and the archives that it lists."""
        from outcry.client.transport.archives import read_horizons

        return await read_horizons(self._nodes)

    @asynccontextmanager
    async def complete_history(
        self, kind: HistoryKind = "fills", *, start_ms: Time | None = None, partial: bool = False
    ) -> AsyncIterator[Viewer]:
        """Connect to one node that has all history since `start_ms`, or since genesis.

        This is one of your nodes, or an archive that they list. Read all pages of a list from the
        returned viewer, because cursors are local to a node. With `partial`, your first node is
        used if none has everything.

        Errors: `HistoryIncomplete`, also at the end of the block if rows were pruned meanwhile.
        """
        from outcry.client.transport.archives import complete_node

        if kind not in get_args(HistoryKind):
            raise ValueError(f"kind must be one of {', '.join(get_args(HistoryKind))}")
        start = 0 if start_ms is None else read_time(start_ms)

        def covers(found: Horizons) -> bool:
            return bool(getattr(found, kind).time_ms <= start)

        async with complete_node(self._nodes, self.network, covers, partial=partial) as nodes:
            viewer = Viewer(nodes, self.genesis)
            await viewer.learn_markets(await viewer.status())
            yield viewer

    @asynccontextmanager
    async def ledger(
        self,
        address: bytes,
        *,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
        evm: str | Sequence[str] = (),
        partial: bool = False,
    ) -> AsyncIterator[OwnerLedger]:
        """Open the public ledger of an owner, whose entries sum to its holdings.

        It is read from a node that has the period, as in `complete_history`. With `evm` endpoints,
        it also has the transactions of deposits and withdrawals, and emergency exits.

        Errors: `HistoryIncomplete`, `NoLedger`.
        """
        from outcry.client.ledger.reading import LedgerRequest, open_ledger

        request = LedgerRequest(start_ms, end_ms, evm, partial)
        async with open_ledger(self, address, None, request) as ledger:
            yield ledger

    async def export(self, first: int, last: int) -> bytes:
        """Export the blocks and batches from height `first` to `last` as a CARv1 file.

        Blocks that the node has pruned come from an archive that it lists. The file can be up to
        16 MiB. This method does not verify it, so you have to.

        Errors: E642 if no node has all of these blocks.
        """
        from outcry.client.transport.archives import complete_node

        def covers(found: Horizons) -> bool:
            return found.blocks.height <= first

        try:
            return await _export(self._nodes, first, last)
        except RefusedByNode as fault:
            if fault.code == _NO_BLOCKS:
                with suppress(HistoryIncomplete):
                    async with complete_node(self._nodes, self.network, covers) as nodes:
                        return await _export(nodes, first, last)
            raise

    async def get_file(
        self, cid: str, path: str | Path, *, key: bytes = b"", progress: Progress | None = None
    ) -> int:
        """Download a file and return its size. Pass `key` to decrypt a private room's file.

        Errors: `FileUnproven`, `Unreadable`, OSError.
        """
        import trio

        from outcry.client import files

        size = await files.get(self._nodes, cid, Path(path), progress or files.no_progress)
        return await trio.to_thread.run_sync(files.decrypt, Path(path), key) if key else size

    async def files_of(self, account: bytes) -> views.FilesView:
        """Return the files that a main account has stored on the connected node."""
        return await self._nodes.get("/v1/files", views.FilesView, account="0x" + account.hex())

    async def seal_group(self) -> Group:
        """Return the group of validators that currently decrypts sealed orders.

        Pass the result to `exchange.envelope.seal_envelope`.

        Errors: `KeysUnproven`.
        """
        if self._seals is None:
            raise NoStaking
        return await self._seals.group()

    async def validators_proven(self) -> ValidatorSet:
        """Return the current validator set, verified all the way back to genesis.

        Errors: `KeysUnproven`.
        """
        from outcry.client.envelopes.proofs import founders

        return founders(self.genesis) if self._seals is None else await self._seals.validators()

    async def proven_counter(self, tag: str) -> list[Any] | None:
        """Return the counter stored under `tag` in a recent state root that validators signed.

        Returns None if there is no such counter.

        Errors: ValueError if the node does not provide a valid proof.
        """
        return await self._proofs.counter(tag)

    async def proven_account(self, address: bytes) -> ProvenAccount | None:
        """Return an account's balances, keys and name from a state that validators signed.

        This waits for their next checkpoint. It returns None if the node knows no such account.

        Errors: `AccountUnproven`, also if the state is older than one that was proven before.
        """
        return await self._proofs.account(address)

    async def markets(self) -> list[views.MarketView]:
        """Return all open spot markets, and refresh the client's list of markets and tokens.

        Call this before using a market or token that was added after you connected.
        """
        listed = await self._nodes.get("/v1/markets", views.MarketList)
        found = [*listed.markets, *listed.later_markets]
        self._known.tokens.learn(listed.later_tokens)
        self._known.learn(found)
        if listed.perpetuals > len(self._known.perpetual_symbols()):
            await self.perpetuals()
        return [market for market in found if not market.closed]

    async def term_sheet(self, subject: str) -> TermSheet | None:
        """Return the terms that the node tells for a subject, or None if the genesis has them.

        A subject is the symbol of a market or token, or "outcome:7", "fund:192", "validator:NAME",
        "offer:ACCOUNT:5", "purchase:12" or "payout-fee:LINK". The sheet prints in plain figures,
        and has a `fingerprint` for `accept_terms`.
        """
        from outcry.client.queries.term_sheets import read_sheet

        return await read_sheet(self, subject)

    def symbols(self, *, closed: bool = True) -> list[str]:
        """Return the symbols of all known spot markets, by default including `closed` ones."""
        return [one for one in self._known.symbols() if closed or one not in self._known.closed]

    async def learn_markets(self, status: views.Status) -> None:
        """Load the markets that were opened after genesis. `connect` does this for you."""
        version = 1 if status.protocol is None else status.protocol.version
        if version > 1:
            await self.markets()
        if (
            version >= PERPETUALS_VERSION > self.genesis.version
            and not self._known.perpetual_symbols()
        ):
            await self.perpetuals()
        await self._follow_parameters(status)

    def rates(self, market: str) -> list[RateView]:
        """Return a market's fee rates in parts per million: the base rate, then each tier."""
        _, parameters = self._known.find(market)
        tiers = [] if parameters.is_perpetual else self.genesis.exchange.fees.tiers
        return market_rates(parameters, tiers)

    async def fees(self) -> views.FeesView:
        """Return the recipients of fees, and the total that each has received."""
        return await self._nodes.get("/v1/fees", views.FeesView)

    async def check_price(
        self, market: str, side: str, size: Amount, price: Amount | None = None
    ) -> PriceCheck | None:
        """Compare an order's limit, or a market order's mean price, with the reference price.

        The result has `is_bad` and the `loss` in quote tokens, and prints as a warning. It is None
        for a market order that meets no offer. The node learns neither the side nor the size.
        """
        from outcry.client.prices.benchmarks import check_order, signed_lots

        grid, book = self.grid(market), await self.book(market, 1 if price else CHECKED_DEPTH)
        lots, limit = signed_lots(side, grid.size(size)), 0 if price is None else grid.price(price)
        return await check_order(self, grid, (book.bids, book.asks), lots, limit)

    async def account(self, address: bytes) -> views.AccountView:
        """Return an account's balances, keys and nonces."""
        path = f"/v1/accounts/{checksum_address(address)}"
        found = await self._nodes.get(path, views.AccountView)
        await self._learn_tokens(item.token for item in found.later_balances)
        return found

    async def _learn_tokens(self, ids: Iterable[int]) -> None:
        """Read the later tokens again if one of these is not known yet."""
        if any(number not in self._known.tokens for number in ids):
            await self.markets()

    def _token_symbol(self, token: str | None) -> str | None:
        """Return a token's symbol as the network spells it."""
        return None if token is None else find_token(self.genesis, token)[1].symbol

    async def accounts_of(self, owner: bytes) -> list[views.AccountView]:
        """Return all of an owner's accounts, starting with the main account."""
        path = f"/v1/owners/{checksum_address(owner)}/accounts"
        return (await self._nodes.get(path, views.OwnAccounts)).accounts

    async def reference_prices(self, *, reference: str | None = None) -> ReferencePriceList:
        """Return the price of each token that has one, in the token `reference`."""
        symbol = self._token_symbol(reference)
        return await Namespace(self)._query(REFERENCE_PRICES, reference=symbol)

    async def holdings(
        self, address: bytes, *, reference: str | None = None, pnl_days: int = PNL_DAYS_MAX
    ) -> OwnerHoldings:
        """Return all public holdings of an account's owner, with their total and their PnL."""
        symbol = self._token_symbol(reference)
        found = await Namespace(self)._query(
            OWNER_HOLDINGS, address=checksum_address(address), reference=symbol, pnl_days=pnl_days
        )
        await self._learn_tokens(row.token for row in (*found.holdings, *found.expected))
        return found

    async def account_risk(self, address: bytes, *, reference: str | None = None) -> RiskView:
        """Return an account's value, value at risk, Sharpe ratio and maximum drawdown.

        Values are denominated in the token `reference`.
        """
        symbol = self._token_symbol(reference)
        path = f"/v1/accounts/{checksum_address(address)}/risk"
        return await self._nodes.get(path, RiskView, reference=symbol)

    async def allowance(self, address: bytes) -> AllowanceView:
        """Return the remaining work allowance of an account's owner, and its refill rate."""
        path = f"/v1/accounts/{checksum_address(address)}/allowance"
        return await self._nodes.get(path, AllowanceView)

    async def account_withdrawals(
        self, address: bytes, *, dust: bool = False, later: bool = False
    ) -> list[ClaimView]:
        """Return the withdrawals included in rollup blocks, with their proofs, newest first.

        Set `dust` to include withdrawals that someone else requested and that are not worth the gas
        to claim. Set `later` to include tokens that were added after genesis.
        """
        return (await all_claims(self._nodes, address, dust=dust, later=later)).withdrawals

    async def account_withdrawals_to_others(
        self, address: bytes, *, later: bool = False
    ) -> list[ClaimView]:
        """Return the owner's withdrawals to other addresses, newest first."""
        return (await all_claims(self._nodes, address, dust=False, later=later)).given

    async def envelope(self, identity: bytes | str) -> views.EnvelopeView:
        """Return the status of an envelope.

        Errors: E404 if the node does not know it.
        """
        path = f"/v1/envelopes/0x{envelope_id(identity).hex()}"
        return await self._nodes.get(path, views.EnvelopeView)

    @property
    def staking(self) -> StakingGenesis:
        """The network's staking parameters."""
        staking = self.genesis.exchange.staking
        if staking is None:
            raise NoStaking
        return staking

    @property
    def stake_token(self) -> Token:
        """The token that validators stake."""
        return self.genesis.exchange.tokens[self.staking.token]

    def stake_text(self, units: int) -> str:
        """Format an amount of the stake token as text, such as "1000 ETH"."""
        return f"{amounts.text(units, self.stake_token)} {self.stake_token.symbol}"

    def stream(self, channel: str, **key: str) -> AbstractAsyncContextManager[Stream]:
        """Subscribe to a WebSocket channel, passing its parameters as keyword arguments.

            async with viewer.stream("trades", market="BTC-USD") as updates: ...

        If the connection drops, the stream keeps trying until a node is back, and then starts with
        a new snapshot. Use `tape` if you must not miss any trades. With `interval="100ms"`, a book
        has at most ten updates a second.
        """
        from outcry.client.stream import open_stream

        return open_stream(self._nodes, channel, key)

    def on_outage(self, hear: Callable[[StreamBroken], None]) -> None:
        """Call `hear` instead of logging a warning if a stream has had no node for some seconds.

        It is called once for each stream and outage, and must not block. The stream goes on trying.
        """
        self._nodes.on_outage = hear


async def _export(nodes: Nodes, first: int, last: int) -> bytes:
    try:
        return (await nodes.ask("GET", "/v1/export", parameters={"from": first, "to": last})).body
    except Unanswered as fault:
        raise NodeUnreachable(", ".join(nodes.endpoints), fault.reason) from None


@asynccontextmanager
async def open_nodes(url: str | Sequence[str]) -> AsyncIterator[Nodes]:
    """HTTP to one or several endpoints, closed at the end."""
    import trio

    from outcry.client.transport.http import Nodes

    nodes = Nodes([url] if isinstance(url, str) else list(url))
    try:
        yield nodes
    finally:
        with trio.CancelScope(shield=True):
            await nodes.aclose()
