"""The queries of a `Viewer`, on which its ledgers, price limits and term sheets are built."""

from __future__ import annotations

from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

from outcry.answers.accounts import AllowanceView, RiskView
from outcry.answers.history import Horizons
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
from outcry.client.amounts import Grid
from outcry.client.envelopes.ids import envelope_id
from outcry.client.faults import HistoryIncomplete, NodeUnreachable, RefusedByNode, Unanswered
from outcry.client.genesis import find_token
from outcry.client.markets.known_markets import KnownMarkets
from outcry.client.markets.rates import RateView, market_rates
from outcry.client.queries.account_orders import AccountOrderQueries
from outcry.client.queries.market_data import MarketDataQueries
from outcry.client.transport.pages import all_claims
from outcry.exchange.types.faults import NoStaking
from outcry.primitives.secp256k1 import checksum_address

if TYPE_CHECKING:  # methods that need more than answers import it: see `client.glance`
    from collections.abc import Callable, Iterable
    from contextlib import AbstractAsyncContextManager

    from outcry.answers.queries import Query, Response
    from outcry.client.envelopes.proofs import Proofs, ProvenAccount
    from outcry.client.envelopes.sealing import Seals
    from outcry.client.faults import StreamBroken
    from outcry.client.files import Progress
    from outcry.client.markets.known_tokens import KnownTokens
    from outcry.client.stream import Stream
    from outcry.client.transport.http import HttpStatistics, Nodes
    from outcry.exchange.types.genesis import StakingGenesis, Token
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.primitives.sealing import Group
    from outcry.primitives.validator_set import ValidatorSet

_NO_BLOCKS = "E642"
ROWS_DEFAULT = 100


class BaseViewer(Listener, AccountOrderQueries, MarketDataQueries, ViewerFeatures):
    """The methods of `Viewer` that need nothing but the answers of nodes."""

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

    def symbols(self, *, closed: bool = True) -> list[str]:
        """Return the symbols of all known spot markets, by default including `closed` ones."""
        return [one for one in self._known.symbols() if closed or one not in self._known.closed]

    async def learn_markets(self, status: views.Status) -> None:
        """Load the markets that were opened after genesis. `connect` does this for you."""
        await self.markets()
        await self._follow_parameters(status)

    def rates(self, market: str) -> list[RateView]:
        """Return a market's fee rates in parts per million: the base rate, then each tier."""
        _, parameters = self._known.find(market)
        tiers = [] if parameters.is_perpetual else self.genesis.exchange.fees.tiers
        return market_rates(parameters, tiers)

    async def fees(self) -> views.FeesView:
        """Return the recipients of fees, and the total that each has received."""
        return await self._nodes.get("/v1/fees", views.FeesView)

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
        return await self.query(REFERENCE_PRICES, reference=symbol)

    async def holdings(
        self, address: bytes, *, reference: str | None = None, pnl_days: int = PNL_DAYS_MAX
    ) -> OwnerHoldings:
        """Return all public holdings of an account's owner, with their total and their PnL."""
        symbol = self._token_symbol(reference)
        found = await self.query(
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

    async def envelope(
        self, identity: bytes | str, *, wait_ms: int | None = None
    ) -> views.EnvelopeView:
        """Return the status of an envelope.

        If it is only accepted, the node waits up to `wait_ms` for its block.

        Errors: E404 if the node does not know it, E401 if `wait_ms` is above 5,000.
        """
        path = f"/v1/envelopes/0x{envelope_id(identity).hex()}"
        return await self._nodes.get(path, views.EnvelopeView, wait_ms=wait_ms)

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

    def stream(self, channel: str, **key: str | bytes) -> AbstractAsyncContextManager[Stream]:
        """Subscribe to a WebSocket channel, passing its parameters as keyword arguments.

            async with viewer.stream("trades", market="BTC-USD") as updates: ...

        If the connection drops, the stream keeps trying until a node is back, and then starts with
        a new snapshot. Use `tape` if you must not miss any trades. With `interval="100ms"`, a book
        has at most ten updates a second.
        """
        from outcry.client.stream import open_stream

        texts = {
            name: f"0x{one.hex()}" if isinstance(one, bytes) else one for name, one in key.items()
        }
        return open_stream(self._nodes, channel, texts)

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
