"""Routes by which a client finds its way: other nodes, the EVM chain, the vault, and refusals."""

from outcry.answers.directory import ChainView, CurrencyView, DirectoryView, Errors, VaultView
from outcry.answers.history import Horizons
from outcry.answers.queries import Nothing
from outcry.node.api.meanings import meanings
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed
from outcry.node.history.horizons import horizon_of, reading_history
from outcry.settlement import artifacts


async def read_directory(call: Call[Nothing, Nothing]) -> DirectoryView:
    """Public addresses of other nodes and of the EVM chain.

    Lists can be empty. Before you use a listed node, check that it has the same network id in `GET
    /v1/status`.
    """
    listed, chain_id = call.services.directory, call.node.genesis.exchange.chain_id
    chain, currency = listed.chain, listed.chain.currency
    return DirectoryView(
        nodes=[url.rstrip("/") for url in listed.nodes],
        chain=ChainView(
            id=chain_id,
            name=chain.name or f"Chain {chain_id}",
            currency=CurrencyView(currency.name, currency.symbol, currency.decimals),
            endpoints=chain.endpoints,
            explorer=chain.explorer.rstrip("/") or None,
        ),
        faucet=listed.faucet or None,
    )


async def read_horizons(call: Call[Nothing, Nothing]) -> Horizons:
    """Tell how far back each kind of history goes. Errors: `HistoryBehind`.

    `blocks` covers blocks and batches, and `orders` closed orders and the outcomes of envelopes.
    `fills` covers trades, funding, liquidations, service payments, ended feeds, paid outcome
    markets, and margin, liquidity, outcome and proven entries. `candles` covers candles, hourly
    funding and cross-chain locks.
    """
    read, index = call.services.read, call.node.index
    with reading_history():
        return Horizons(
            height=await call.services.wait_recorded(call.node.exchange.height),
            blocks=await read(horizon_of, index, "blocks"),
            orders=await read(horizon_of, index, "orders"),
            fills=await read(horizon_of, index, "fills"),
            candles=await read(horizon_of, index, "candles"),
            archives=[url.rstrip("/") for url in call.services.directory.archives],
        )


async def read_vault(call: Call[Nothing, Nothing]) -> VaultView:
    genesis = call.node.genesis
    version = genesis.exchange.vault_version
    vault = artifacts.load(artifacts.VAULTS.get(version, artifacts.FIRST_VAULT))
    guard_abi = artifacts.load("Guard").abi if genesis.exchange.has_guard else None
    return VaultView(hexed(genesis.vault), genesis.exchange.chain_id, vault.abi, guard_abi)


async def list_errors(_call: Call[Nothing, Nothing]) -> Errors:
    return meanings()


DIRECTORY_ROUTES = [
    Route(
        "GET",
        "/v1/directory",
        "Public addresses of other nodes and of the EVM chain",
        read_directory,
        DirectoryView,
    ),
    Route(
        "GET",
        "/v1/history",
        "How far back this node's history goes, and archives that have the rest",
        read_horizons,
        Horizons,
    ),
    Route("GET", "/v1/vault", "The vault's address and ABI", read_vault, VaultView),
    Route("GET", "/v1/errors", "The meaning and the next step of each code", list_errors, Errors),
]
