"""A Safe, and the proposals that its owners sign.

A proposal is one transaction of the Safe: calls through MultiSendCallOnly, without a refund of gas.
If one call fails, all revert, and the proposal can be executed later.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Any, Self

import msgspec
from msgspec import Meta

from outcry.client.faults import ChainRefused, ClientFault, NodeMisbehaved, Reverted
from outcry.client.wallet import parse_address
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.calldata import SELECTOR_BYTES, calldata
from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address, recover
from outcry.routing.chain import (
    ChainReader,
    ContractCall,
    EvmBlock,
    EvmLog,
    decoded,
    field,
    from_hex,
    items,
    to_hex,
)
from outcry.routing.wallets.signers import typed_digest

FORMAT = "outcry/safe-proposal/1"
PROPOSAL_BYTES_MAX = 1 << 17  # a larger file is no proposal
MULTI_SEND = "0x9641d764fc13c8B624c04430C7356C1C7C8102e2"  # MultiSendCallOnly 1.4.1
MULTI_SEND_HASH = "ecd5bd14a08c5d2122379900b2f272bdf107a7e92423c10dd5fe3254386c9939"

_CALL, _DELEGATE_CALL = 0, 1
_NOBODY = to_hex(bytes(20))
_SUCCESS, _FAILURE = (keccak(b"Execution%s(bytes32,uint256)" % n) for n in (b"Success", b"Failure"))
_Address = Annotated[str, Meta(pattern=r"^0x[0-9a-f]{40}\Z")]
_Hex = Annotated[str, Meta(pattern=r"^0x([0-9a-f]{2})*\Z")]
_Number = Annotated[int, Meta(ge=0, lt=2**53)]


class SafeUnusable(ClientFault, code="E950"):
    """The chain has no Safe at that address, or not Safe's own MultiSendCallOnly."""

    advice = "check the section [safe] of the proposer's routing.toml"


class InvalidProposal(ClientFault, code="E951"):
    """A file is not the proposal of a swap that the Safe can still execute."""

    advice = "do not sign it, and ask the proposer for a new one"


class NotSafeOwner(ClientFault, code="E952"):
    """This wallet is not an owner of the Safe."""

    advice = "name an owner's wallet in --wallet"


class SafeProposal(msgspec.Struct, frozen=True):
    """The content of a proposal's file. It has no description that could differ from `data`."""

    format: str
    chain_id: _Number
    safe: _Address
    nonce: _Number
    multi_send: _Address
    data: _Hex
    signatures: tuple[_Hex, ...] = ()

    @classmethod
    def read(cls, path: Path) -> Self:
        """Read a proposal's file. Errors: `InvalidProposal`."""
        try:
            with path.open("rb") as file:
                data = file.read(PROPOSAL_BYTES_MAX)
            if is_later(format_of(data), FORMAT):
                raise InvalidProposal(f"{path} {WRITTEN_LATER}")
            return msgspec.json.decode(data, type=cls)
        except OSError as error:
            raise InvalidProposal(f"{path}: {error.strerror}; name the proposal's file") from None
        except UNDECODABLE:
            raise InvalidProposal(f"{path} is not a proposal for a Safe") from None

    def write(self, path: Path) -> None:
        """Write the proposal's file atomically. Errors: OSError."""
        replace_file(path.absolute(), msgspec.json.format(msgspec.json.encode(self)) + b"\n")

    def calls(self) -> list[ContractCall]:
        """What the Safe would call. Errors: `InvalidProposal`."""
        data, calls = from_hex(self.data), []
        try:
            [rest] = decoded("bytes", data[SELECTOR_BYTES:])
        except NodeMisbehaved:
            rest = b""
        while rest:
            end = 85 + int.from_bytes(rest[53:85])
            calls.append(ContractCall(rest[1:21], rest[85:end], int.from_bytes(rest[21:53])))
            rest = rest[end:]
        if not calls or not data.startswith(batched(calls)):
            raise InvalidProposal("the proposal is not a list of plain calls")
        return calls

    def typed_data(self) -> dict[str, Any]:
        """What owners sign (EIP-712)."""
        domain = [
            ("uint256", "chainId", self.chain_id),
            ("address", "verifyingContract", self.safe),
        ]
        message = [*self._fields(self.data), ("uint256", "nonce", self.nonce)]
        return {
            "types": {
                struct: [{"name": name, "type": kind} for kind, name, _ in fields]
                for struct, fields in (("EIP712Domain", domain), ("SafeTx", message))
            },
            "primaryType": "SafeTx",
            "domain": {name: value for _, name, value in domain},
            "message": {name: value for _, name, value in message},
        }

    def digest(self) -> bytes:
        """The hash by which the Safe and hardware wallets name it."""
        return typed_digest(self.typed_data())

    def with_signatures(self, *more: str) -> Self:
        """The proposal with further signatures."""
        return msgspec.structs.replace(self, signatures=tuple(sorted({*self.signatures, *more})))

    def signed_by(self, owners: Sequence[bytes]) -> dict[bytes, bytes]:
        """The valid signatures of these owners."""
        digest = self.digest()
        found = {recover(digest, one): one for one in map(from_hex, self.signatures)}
        return {owner: found[owner] for owner in owners if owner in found}

    def execution(self, signatures: Mapping[bytes, bytes]) -> ContractCall:
        """The call that executes it, with signatures by their owners."""
        types, _, values = zip(*self._fields(from_hex(self.data)), strict=True)
        joined = b"".join(signatures[owner] for owner in sorted(signatures))
        data = calldata(f"execTransaction({','.join(types)},bytes)", *values, joined)
        return ContractCall(from_hex(self.safe), data)

    def _fields(self, data: str | bytes) -> list[tuple[str, str, Any]]:
        return [
            ("address", "to", self.multi_send),
            ("uint256", "value", 0),
            ("bytes", "data", data),
            ("uint8", "operation", _DELEGATE_CALL),
            *(("uint256", name, 0) for name in ("safeTxGas", "baseGas", "gasPrice")),
            *(("address", name, _NOBODY) for name in ("gasToken", "refundReceiver")),
        ]


@dataclass(frozen=True)
class SafeState:
    """A Safe at one block."""

    owners: list[bytes]
    threshold: int
    nonce: int


@dataclass(frozen=True)
class SafeContract:
    """Reads a Safe."""

    chain: ChainReader
    address: bytes

    async def state(self, block: EvmBlock) -> SafeState:
        """Read the Safe's owners, threshold and nonce. Errors: `SafeUnusable`."""
        try:
            [owners] = await self.chain.read(block, self.address, "getOwners()", "address[]")
        except (NodeMisbehaved, Reverted):
            raise SafeUnusable(f"{checksum_address(self.address)} is not a Safe") from None
        [threshold] = await self.chain.read(block, self.address, "getThreshold()", "uint256")
        [nonce] = await self.chain.read(block, self.address, "nonce()", "uint256")
        return SafeState(list(map(from_hex, owners)), threshold, nonce)

    async def check_multi_send(self, block: EvmBlock, address: str) -> None:
        """Its code runs as the Safe's own. Errors: `SafeUnusable`."""
        if keccak(await self.chain.code(block, parse_address(address))).hex() != MULTI_SEND_HASH:
            raise SafeUnusable(f"{address} is not MultiSendCallOnly 1.4.1")

    async def events_of(self, digest: bytes, first: int, last: int, count: int) -> list[EvmLog]:
        """The events of a proposal, if it is one of the `count` executions in these blocks.

        Errors: `ChainRefused` if the endpoints do not show all of them yet.
        """
        where = {"address": to_hex(self.address), "topics": [[to_hex(_SUCCESS), to_hex(_FAILURE)]]}
        ends = await self.chain.logs(where, first, last)
        own = next((log for log in ends if digest in (*log.topics, log.data[:32])), None)
        if own is None and len(ends) >= count:
            return []
        receipt = own and await self.chain.rpc.call("eth_getTransactionReceipt", to_hex(own.tx))
        events: list[EvmLog] = []
        for log in map(EvmLog.parse, items(field(receipt, "logs")) if receipt else ()):
            if log == own:
                return [*events, log]
            events = [] if log in ends else [*events, log]  # one transaction may execute several
        raise ChainRefused("no endpoint shows the Safe's newest transactions yet")


def batched(calls: Sequence[ContractCall]) -> bytes:
    """The data with which MultiSendCallOnly makes these calls."""
    each = (bytes([_CALL]) + to + word(value) + word(len(data)) + data for to, data, value in calls)
    return calldata("multiSend(bytes)", b"".join(each))


def sender_signature(owner: bytes) -> bytes:
    """What counts as an owner's signature only in a transaction that this owner sends."""
    return owner.rjust(32, b"\0") + bytes(32) + b"\x01"
