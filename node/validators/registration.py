"""Builds the registration of a validator from its configuration and keys.

    proven = registration(config, genesis, keys, operator)
    await trader.validators.join(proven, stake)        # or rotate_keys(proven), with the next keys

A registration holds no secret, and is valid only for one operator on one network. So it can be
built on the node's machine, and submitted from the machine that has the operator's wallet.
"""

from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.registration import ValidatorKeys
from outcry.node.config import Config, P2pSection, split_listen
from outcry.node.keys import NodeKeys
from outcry.p2p.addresses import parse_address
from outcry.primitives.runtime.hosts import ip_of, is_public, transport_of

_ALL_INTERFACES = {"0.0.0.0", "::"}


def registration(
    config: Config, genesis: NetworkGenesis, keys: NodeKeys, operator: bytes, address: str = ""
) -> ValidatorKeys:
    """The public halves of `keys`, with proofs of possession for the account `operator`.

    Other nodes dial `address`, by default the one at which the node listens.
    Errors: `AddressMalformed`, `KeysMismatch`, `SignerAway`.
    """
    where = dialled(config.p2p, keys.peer_id(), address)
    return keys.prove(genesis.network_id(), operator, config.node.name, where)


def dialled(p2p: P2pSection, peer_id: str, given: str) -> str:
    """The multiaddr at which others dial the node: the `given` one, or where it listens.

    Empty if it listens on all addresses, or keeps that one to itself. Errors: `AddressMalformed`.
    """
    if not given:
        host, port = split_listen(p2p.listen)
        is_hidden = not p2p.strangers or p2p.sentries or p2p.announce != "auto"
        if host in _ALL_INTERFACES or port == 0 or is_hidden:
            return ""
        given = transport_of(host, port)
    return str(parse_address(f"{given.partition('/p2p/')[0]}/p2p/{peer_id}"))


def open_address(p2p: P2pSection, announced: list[str]) -> str:
    """The best of the addresses that a node has `announced`, without its peer id; or else empty.

    A node behind sentries, or one that takes no strangers, has none.
    """
    if p2p.sentries or not p2p.strangers:
        return ""
    if p2p.announce != "auto":
        return next(iter(p2p.announce), "")
    found = [address.partition("/p2p/")[0] for address in announced]
    public = [one for one in found if (host := ip_of(one)) is not None and is_public(host)]
    return next(iter(public or found), "")
