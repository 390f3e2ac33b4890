"""The signer of an address: a key in this process, or a program such as Clef."""

import json
from typing import Any, Protocol

import httpx
import msgspec
import trio

from outcry.client.transport.trust import authorities
from outcry.evm.sending import sign_fields
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.secp256k1 import SIGNATURE_BYTES, EvmKey, checksum_address, recover
from outcry.routing.wallets.faults import NotSignedOutside, SignedOtherwise

CONFIRMATION_S_MAX = 120.0  # for a person to confirm on a device; then E780

_NO_SUCH_METHOD = -32601
_CLEF_WARNING = "validation failed"  # without --advanced, Clef rejects whatever it would warn of
_V_BASE = 27


class TransactionSigner(Protocol):
    """Signs for one address."""

    address: bytes

    async def sign_transaction(self, fields: dict[str, Any]) -> bytes:
        """The raw bytes of an EIP-1559 transaction; `fields` as eth-account takes them."""

    async def sign_typed(self, typed: dict[str, Any]) -> bytes:
        """The signature r, s, v of EIP-712 data, given as for `eth_signTypedData_v4`."""


class LocalSigner:
    """A key in this process."""

    def __init__(self, secret: bytes) -> None:
        self.key = EvmKey(secret)
        self.address = self.key.address

    async def sign_transaction(self, fields: dict[str, Any]) -> bytes:
        """See `TransactionSigner`."""
        return await sign_fields(self.key.secret, fields)

    async def sign_typed(self, typed: dict[str, Any]) -> bytes:
        """See `TransactionSigner`."""
        return self.key.sign(typed_digest(typed))


class _SignerError(msgspec.Struct):
    code: int = 0
    message: str = ""


class _RawTransaction(msgspec.Struct):
    raw: str


class _SignerAnswer(msgspec.Struct):
    result: str | _RawTransaction | None = None
    error: _SignerError | None = None


class OutsideSigner:
    """A program that signs over JSON-RPC. Errors: `NotSignedOutside`, `SignedOtherwise`."""

    def __init__(self, url: str, address: bytes) -> None:
        self._url, self.address = url, address

    async def sign_transaction(self, fields: dict[str, Any]) -> bytes:
        """See `TransactionSigner`."""
        request = {name: hex(one) if isinstance(one, int) else one for name, one in fields.items()}
        request["from"] = checksum_address(self.address)
        raw = await self._ask(
            ("eth_signTransaction", request), ("account_signTransaction", request)
        )
        if _sender(raw, fields) != self.address:
            raise SignedOtherwise("the signer's answer is not the requested transaction")
        return raw

    async def sign_typed(self, typed: dict[str, Any]) -> bytes:
        """See `TransactionSigner`."""
        owner = checksum_address(self.address)
        # As text, because JavaScript rounds large numbers.
        data = json.loads(json.dumps(typed, default=lambda one: "0x" + one.hex()), parse_int=str)
        signature = await self._ask(
            ("eth_signTypedData_v4", owner, data), ("account_signTypedData", owner, data)
        )
        if len(signature) == SIGNATURE_BYTES and signature[-1] < _V_BASE:  # as Ledger writes it
            signature = signature[:-1] + bytes([signature[-1] + _V_BASE])
        if recover(typed_digest(typed), signature) != self.address:
            raise SignedOtherwise("the signer's answer is not a signature of the requested message")
        return signature

    async def _ask(self, usual: tuple[Any, ...], of_clef: tuple[Any, ...]) -> bytes:
        answer = await self._post(*usual)
        if answer.error and answer.error.code == _NO_SUCH_METHOD:
            answer = await self._post(*of_clef)
        if answer.error:
            raise _refusal(usual[0], answer.error)
        text = answer.result.raw if isinstance(answer.result, _RawTransaction) else answer.result
        try:
            return bytes.fromhex((text or "").removeprefix("0x"))
        except ValueError:
            return b""

    async def _post(self, method: str, *params: Any) -> _SignerAnswer:
        """One attempt: `Rpc` would repeat it while its owner still reads the device."""
        body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        trusted = authorities([self._url])
        try:
            async with httpx.AsyncClient(timeout=None, verify=trusted, trust_env=False) as http:
                with trio.fail_after(CONFIRMATION_S_MAX):
                    response = await http.post(self._url, json=body)
            return msgspec.json.decode(response.content, type=_SignerAnswer)
        except (httpx.HTTPError, httpx.InvalidURL, trio.TooSlowError, *UNDECODABLE):
            raise NotSignedOutside(f"no signer has answered at {shown(self._url)}") from None


def _refusal(method: str, error: _SignerError) -> NotSignedOutside:
    """Turn a signer's error into a fault whose next step fits the cause."""
    if error.code == _NO_SUCH_METHOD:
        return NotSignedOutside(
            f"the signer does not support {method}; set wallets.signer to a program that signs "
            "without sending, such as Clef"
        )
    reason = error.message[:100].replace(";", ",")
    if reason.startswith(_CLEF_WARNING):
        return NotSignedOutside(
            f"the signer has refused: {reason!r}; start Clef with --advanced, so that it shows "
            "this warning and lets you decide"
        )
    return NotSignedOutside(f"the signer has refused: {reason!r}")


def typed_digest(typed: dict[str, Any]) -> bytes:
    """The hash that is signed for EIP-712 data."""
    from eth_account.messages import encode_typed_data

    return keccak(b"\x19" + b"".join(encode_typed_data(full_message=typed)))


def _sender(raw: bytes, fields: dict[str, Any]) -> bytes | None:
    """Who has signed `raw`, if it is a transaction with exactly these fields."""
    import rlp  # type: ignore[import-untyped]
    from eth_account.typed_transactions.typed_transaction import TypedTransaction

    try:
        *unsigned, parity, r, s = rlp.decode(raw[1:])
        signature = r.rjust(32, b"\0") + s.rjust(32, b"\0")
        signature += bytes([_V_BASE + int.from_bytes(parity)])
    except (rlp.RLPException, AttributeError, TypeError, ValueError):
        return None
    digest = keccak(raw[:1] + rlp.encode(unsigned))
    is_requested = digest == TypedTransaction.from_dict(fields).hash()
    return recover(digest, signature) if is_requested else None
