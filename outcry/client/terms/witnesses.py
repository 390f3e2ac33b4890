"""Second sources for a term sheet: the trader's other nodes, and the EVM chain."""

from collections.abc import Sequence
from contextlib import aclosing, suppress
from ipaddress import ip_address
from typing import Any, Final
from urllib.parse import urlsplit

import trio

from outcry.client.evm.chain import BROKEN_TOKEN_FAULTS
from outcry.client.evm.rpc import Rpc
from outcry.client.faults import NodeMisbehaved
from outcry.client.queries.term_sheets import TermSheet
from outcry.client.terms.faults import TermsContradicted
from outcry.client.viewer import Viewer
from outcry.exchange.types.network import TokenContract
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.faults import Fault
from outcry.primitives.secp256k1 import checksum_address

WITNESS_S_MAX: Final = 10.0  # a node that answers later is not counted


async def two_nodes_agree(viewer: Viewer, sheet: TermSheet) -> bool:
    """Whether two of the nodes that the viewer was given tell this sheet.

    URLs count as one node if they lead to one machine, whatever the node says about itself.
    Errors: `TermsContradicted` if no two do, and one tells another sheet.
    """
    agreeing: list[set[str]] = []
    dissent: list[tuple[str, TermSheet]] = []

    async def hear(endpoint: str) -> None:
        with suppress(Fault, OSError, ValueError):
            async with Viewer.connect(endpoint, network=viewer.network) as witness:
                told = await witness.term_sheet(sheet.subject)
            if told == sheet:
                machine = await _addresses(endpoint)
                if any(map(machine.isdisjoint, agreeing)):
                    enough.cancel()
                agreeing.append(machine)
            elif told is not None:
                dissent.append((endpoint, told))

    if len(endpoints := set(viewer.endpoints)) < 2:
        return False
    with trio.move_on_after(WITNESS_S_MAX), trio.CancelScope() as enough:
        async with trio.open_nursery() as nursery:
            for endpoint in sorted(endpoints):
                nursery.start_soon(hear, endpoint)
    if dissent and not enough.cancel_called:
        endpoint, told = dissent[0]
        raise contradiction(sheet, told, shown(endpoint))
    return enough.cancel_called


async def _addresses(endpoint: str) -> set[str]:
    """The IP addresses of a node. On the trader's own machine, each port is a node."""
    url = urlsplit(endpoint)
    found = set()
    for *_, place in await trio.socket.getaddrinfo(url.hostname, None):
        address = ip_address(place[0])
        address = getattr(address, "ipv4_mapped", None) or address
        is_own = address.is_loopback or address.is_unspecified
        port = url.port or (443 if url.scheme == "https" else 80)
        found.add(f"port {port}" if is_own else str(address))
    return found


def contradiction(told: TermSheet, other: TermSheet, source: str) -> TermsContradicted:
    """The error for a sheet that differs from that of another source, with both as its notes."""
    fault = TermsContradicted(f"the node and {source} disagree about {told.subject}")
    for whose, sheet, against in (("the node", told, other), (source, other, told)):
        for one in sheet.flattened():
            if one not in against.flattened():
                fault.add_note(f"{whose}: {one.line}")
    return fault


async def chain_proves(viewer: Viewer, endpoints: Sequence[str], number: int) -> bool:
    """Whether the chain shows all terms of a later token. Its contract need not tell its symbol.

    Errors: `TermsContradicted`; `Reverted` if the vault does not have the token yet; those of
    `Rpc.call`.
    """
    token, told = viewer.known_tokens[number], viewer.known_tokens.contracts[number]
    async with aclosing(Rpc(endpoints, viewer.genesis.exchange.chain_id)) as rpc:
        vault = viewer.genesis.vault
        address, scale = await _view(rpc, vault, "(address,uint256)", "token(uint256)", number)
        if TokenContract(bytes.fromhex(address[2:]), scale) != told:
            raise TermsContradicted(
                f"the node tells another contract or scale of {token.symbol} than the vault, whose "
                f"token {number} is {address} with the scale {scale}"
            )
        try:
            decimals = await _view(rpc, told.address, "uint8", "decimals()")
            if 10**decimals != scale * 10**token.decimals:
                raise TermsContradicted(
                    f"the node tells decimals of {token.symbol} that do not fit its contract"
                )
            symbol = await _view(rpc, told.address, "string", "symbol()")
        except BROKEN_TOKEN_FAULTS:
            return False
    return "".join(filter(str.isalnum, symbol)).upper() == token.symbol


async def _view(rpc: Rpc, contract: bytes, result: str, signature: str, *arguments: int) -> Any:
    from eth_abi.abi import decode
    from eth_abi.exceptions import DecodingError

    call = {"to": checksum_address(contract), "data": "0x" + calldata(signature, *arguments).hex()}
    answer = await rpc.call("eth_call", call, "latest")
    try:
        return decode([result], bytes.fromhex(str(answer).removeprefix("0x")))[0]
    except (DecodingError, ValueError, OverflowError):
        raise NodeMisbehaved("the EVM endpoint", f"no result of {signature}") from None
