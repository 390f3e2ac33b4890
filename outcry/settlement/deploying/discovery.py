"""Reads an existing vault or token from the chain, given only its address.

deployment = discover(web3, "0x5FbDB2315678afecb367f032d93F642f64180aa3")
"""

from bisect import bisect_left

import msgspec
from web3 import Web3

from outcry.primitives.amounts import COIN_DECIMALS
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.deployment import Deployment, TokenDeployment
from outcry.settlement.faults import ChainContradiction, TokenUnfit
from outcry.settlement.reading import (
    RpcRefused,
    ask,
    decoded,
    integer,
    read_code,
    view,
    view_if_there,
)

THE_COIN = "0x" + 40 * "0"  # the chain's own, where a token's contract would be
PARTS = ("guard", "pool")  # of the third vault, in the order in which a deployment creates them
_SYMBOL_CHARS_MAX = 16
_ADD_KEYS = "0x" + 39 * "0" + "b"  # EIP-2537: the sum of two points of G1, 128 bytes each
_NO_POINTS = "0x" + 512 * "0"


class Header(msgspec.Struct):
    """A block, and that of the parent chain which contracts take for it, if there is one."""

    number: str
    timestamp: str
    parent: str | None = msgspec.field(name="l1BlockNumber", default=None)

    @property
    def contract_number(self) -> int:
        """The block number that contracts see in it."""
        return integer(self.parent or self.number)


def discover(web3: Web3, vault: str) -> Deployment:
    """The deployment whose vault has this address.

    Errors: `ChainContradiction` where it is no vault, `ChainUnreachable`.
    """
    tokens = view(web3, vault, "tokens()(address[])")
    scales = view(web3, vault, "scales()(uint256[])")
    return Deployment(
        chain_id=integer(ask(web3, "eth_chainId", [], str)),
        vault=vault,
        tokens=[
            _token(web3, number, checksum_address(bytes.fromhex(address[2:])), scale)
            for number, (address, scale) in enumerate(zip(tokens, scales, strict=True))
        ],
        block=own_block(web3, view(web3, vault, "created()(uint256)")),
    )


def missing_parts(web3: Web3, vault: str) -> list[str]:
    """Those `PARTS` of a third vault that do not exist yet. Errors: those of `discover`."""
    addresses = {part: view(web3, vault, f"{part}()(address)") for part in PARTS}
    return [part for part, at in addresses.items() if not read_code(web3, bytes.fromhex(at[2:]))]


def is_registered(web3: Web3, vault: str, number: int) -> bool:
    """Whether the vault was shown a later token, even if that does not count yet.

    Errors: `ChainContradiction`, `ChainUnreachable`.
    """
    found = _ask_token(web3, vault, number)
    return isinstance(found, str) or "not final yet" in str(found)


def later_token(web3: Web3, vault: str, number: int) -> TokenDeployment | None:
    """The later token with this id, if the vault takes it. Errors: those of `is_registered`."""
    found = _ask_token(web3, vault, number)
    if not isinstance(found, str):
        return None
    address, scale = decoded(["address", "uint256"], found)
    return described_token(web3, number, checksum_address(bytes.fromhex(address[2:])), scale)


def described_token(web3: Web3, number: int, contract: str, scale: int) -> TokenDeployment:
    """A token as its contract describes it, or else by its number. Errors: `ChainUnreachable`."""
    try:
        return _token(web3, number, contract, scale)
    except ChainContradiction:  # a broken contract must not keep other tokens in the vault
        return TokenDeployment(f"token{number}", contract, 0, scale)


def _ask_token(web3: Web3, vault: str, number: int) -> str | RpcRefused:
    """The vault's answer to `token`, or its refusal."""
    question = {"to": vault, "data": "0x" + calldata("token(uint256)", number).hex()}
    try:
        return str(ask(web3, "eth_call", [question, "latest"], str))
    except RpcRefused as fault:
        if fault.is_revert:
            return fault
        raise ChainContradiction(f"the endpoint does not show token {number}: {fault}") from None


def own_block(web3: Web3, reported_block: int) -> int:
    """The first block in which contracts see the number `reported_block`.

    It is that very block, but on Arbitrum: there contracts see the parent chain's number, and each
    block says which that is.
    """
    newest = read_header(web3, "latest")
    if newest.parent is None:
        return reported_block
    return bisect_left(
        range(integer(newest.number)),
        reported_block,
        key=lambda number: integer(read_header(web3, hex(number)).parent or "0x0"),
    )


def read_header(web3: Web3, name: str) -> Header:
    """A block by its name in JSON-RPC. Errors: `ChainContradiction`, `ChainUnreachable`."""
    try:
        found: Header = ask(web3, "eth_getBlockByNumber", [name, False], Header)
    except RpcRefused as fault:
        raise ChainContradiction(f"the endpoint does not show block {name}: {fault}") from None
    return found


def token_at(web3: Web3, symbol: str, address: bytes, decimals: int) -> TokenDeployment:
    """The token at `address`, the chain's own coin at zero, for an exchange that counts it with
    the given `decimals`.

    Errors: `TokenUnfit`, `ChainContradiction` where it is no token, `ChainUnreachable`.
    """
    contract, there = checksum_address(address), COIN_DECIMALS
    if contract != THE_COIN:
        there = view(web3, contract, "decimals()(uint8)")
    if there < decimals:
        raise TokenUnfit(symbol, there, decimals)
    return TokenDeployment(symbol, contract, decimals, 10 ** (there - decimals))


def has_bls(web3: Web3) -> bool:
    """Whether contracts on this chain can check BLS signatures (EIP-2537). Errors:
    `ChainContradiction`, `ChainUnreachable`."""
    try:
        answer = ask(web3, "eth_call", [{"to": _ADD_KEYS, "data": _NO_POINTS}, "latest"], str)
    except RpcRefused as fault:
        if fault.is_revert:
            return False
        raise ChainContradiction(f"the endpoint does not try a call: {fault}") from None
    return bool(answer == _NO_POINTS[: 2 + 256])


def _token(web3: Web3, number: int, address: str, scale: int) -> TokenDeployment:
    """A token by what its contract says; its decimals are those of an exchange unit."""
    symbol, decimals = "ETH", COIN_DECIMALS
    if address != THE_COIN:
        symbol, decimals = token_metadata(web3, address)
    digits = len(str(scale)) - 1
    return TokenDeployment(symbol or f"token{number}", address, max(0, decimals - digits), scale)


def token_metadata(web3: Web3, address: str) -> tuple[str, int]:
    """The symbol and the decimals of a token; ERC-20 asks for neither."""
    raw_symbol = view_if_there(web3, address, "symbol()(string)", "")
    symbol = "".join(filter(str.isprintable, raw_symbol))[:_SYMBOL_CHARS_MAX]
    return symbol, view_if_there(web3, address, "decimals()(uint8)", 0)
