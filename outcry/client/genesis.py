"""The genesis as a trader sees it: which network this is, its tokens and its markets.

    genesis = parse_genesis(document, endpoint)
    genesis.network_id()     # recomputed here; a node cannot name another

The network id is a hash over the genesis' canonical bytes, so a node that changes anything in
what it shows shows another network.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from outcry.client.faults import NetworkMismatch, NodeMisbehaved, PaidToNobody
from outcry.client.markets.known_tokens import KnownTokens
from outcry.client.views import Status
from outcry.exchange.types.actions import Action, Pay, Withdraw
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.codec import Malformed
from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address
from outcry.primitives.text import document

if TYPE_CHECKING:  # it may be another that asks: see `client.glance`
    from outcry.client.transport.http import Nodes

_NOBODY = bytes(ADDRESS_BYTES)


def parse_genesis(value: Any, endpoint: str) -> NetworkGenesis:
    """The genesis in a JSON document that `endpoint` served.

    Errors: `NodeMisbehaved` when it is none, or does not hold together.
    """
    try:
        genesis = document.parse(NetworkGenesis, value)
    except Malformed as fault:
        raise NodeMisbehaved(endpoint, f"a genesis that cannot be used ({fault})") from None
    tokens = len(genesis.exchange.tokens)
    if len(genesis.contracts) != tokens:
        raise NodeMisbehaved(endpoint, "a genesis whose tokens have no contracts")
    staking = genesis.exchange.staking
    if staking is not None and len(staking.operators) != len(genesis.validators):
        raise NodeMisbehaved(endpoint, "a genesis whose validators and stakes do not match")
    if any(max(market.base, market.quote) >= tokens for market in genesis.exchange.markets):
        raise NodeMisbehaved(endpoint, "a genesis whose markets name unknown tokens")
    return genesis


async def verified_genesis(nodes: "Nodes", expected: bytes | None) -> tuple[NetworkGenesis, Status]:
    """The network's genesis, and how the node is: the network's id is recomputed, and compared with
    what the node claims.

    Errors: `NodeMisbehaved`, `NetworkMismatch`, `NodeUnreachable`.
    """
    answer = await nodes.ask("GET", "/v1/genesis")
    genesis = parse_genesis(answer.read(dict[str, Any]), answer.endpoint)
    found = genesis.network_id()
    claimed = await nodes.get("/v1/status", Status)
    if claimed.network.removeprefix("0x") != found.hex():
        claim = bytes.fromhex(claimed.network.removeprefix("0x"))
        raise NetworkMismatch(answer.endpoint, claim, found)
    if expected is not None and expected != found:
        raise NetworkMismatch(answer.endpoint, found, expected)
    nodes.protocol_version = claimed.protocol_version
    return genesis, claimed


def find_token(genesis: NetworkGenesis, symbol: str) -> tuple[int, Token]:
    """Id and parameters of a token of the genesis, in any case. Errors: `UnknownSymbol`."""
    return KnownTokens(genesis).find(symbol)


def check_receivers(genesis: NetworkGenesis, actions: Iterable[Action]) -> None:
    """Raise `PaidToNobody` if an action sends money where nobody can use it."""
    for action in actions:
        if isinstance(action, Withdraw):
            check_receiver(genesis, action.recipient)
        elif isinstance(action, Pay):
            check_receiver(genesis, action.to)


def check_receiver(
    genesis: NetworkGenesis, address: bytes, tokens: KnownTokens | None = None
) -> None:
    """Raise `PaidToNobody` for the zero address, the vault or a token contract."""
    whose = "the zero address" if address == _NOBODY else ""
    if address == genesis.vault:
        whose = "the exchange's own vault"
    tokens = tokens or KnownTokens(genesis)
    for number, contract in tokens.contracts.items():
        if address == contract.address != _NOBODY:
            whose = f"the contract of {tokens[number].symbol}"
    if whose:
        raise PaidToNobody(checksum_address(address), whose)
