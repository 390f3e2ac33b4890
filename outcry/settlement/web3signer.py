"""An EVM key that a Web3Signer keeps: https://docs.web3signer.consensys.io

    key = Web3Signer("http://127.0.0.1:9000", address)
    chain = Chain(endpoints, deployment, key=key)

Of its execution-layer API (`web3signer eth1`) this uses `GET /api/v1/eth1/publicKeys` and `POST
/api/v1/eth1/sign/{public key}`, which signs the Keccak hash of the bytes that it is sent. The other
way, `eth_signTransaction`, needs a chain behind the signer, and hands back bytes that somebody else
has encoded. Here the node encodes the transaction, and checks by whom it is signed.
"""

import re
import threading

import httpx
import msgspec

from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address, recover
from outcry.settlement.faults import TransactionRefused

ANSWER_TIMEOUT_S = 10.0  # keys in a vault or a hardware module are slow
ANSWER_BYTES_MAX = 4_194_304  # longer: refused; 30,000 public keys fit
_PUBLIC_KEY = re.compile(r"(?:0x)?(?:04)?([0-9a-fA-F]{128})")
_SIGNATURE = re.compile(r"(?:0x)?([0-9a-fA-F]{130})")
_V_BASE = 27


class Web3Signer:
    """Signs with the key of one address; for any number of threads."""

    def __init__(self, url: str, address: bytes) -> None:
        """Nothing is asked before the first signature."""
        self.address = address
        self._url = url.rstrip("/")
        self._http = httpx.Client(timeout=ANSWER_TIMEOUT_S, trust_env=False)
        self._lock = threading.Lock()
        self._identifier = ""

    def sign_data(self, data: bytes) -> bytes:
        """The 65-byte signature of the Keccak hash of `data`.

        Errors: `TransactionRefused` if the signer is away, does not have the key, or signs with
        another one.
        """
        path = f"/api/v1/eth1/sign/{self._key_name()}"
        found = _SIGNATURE.fullmatch(self._ask("POST", path, {"data": "0x" + data.hex()}).strip())
        if found is None:
            raise self._refused("its answer is not a signature")
        signature = bytes.fromhex(found[1])
        if signature[-1] < _V_BASE:
            signature = signature[:-1] + bytes([signature[-1] + _V_BASE])
        if recover(keccak(data), signature) != self.address:
            raise self._refused(f"it did not sign with the key of {checksum_address(self.address)}")
        return signature

    def check(self) -> None:
        """Whether the signer answers, and has the key. Errors: `TransactionRefused`."""
        self._key_name()

    def _key_name(self) -> str:
        """What the signer calls the key of this address. Errors: `TransactionRefused`."""
        with self._lock:
            if not self._identifier:
                try:
                    listed = msgspec.json.decode(
                        self._ask("GET", "/api/v1/eth1/publicKeys"), type=list[str]
                    )
                except UNDECODABLE:
                    raise self._refused("it lists no public keys") from None
                self._identifier = next(filter(self._is_own, listed), "")
            if not self._identifier:
                raise self._refused(f"it has no key of {checksum_address(self.address)}")
            return self._identifier

    def _is_own(self, public: str) -> bool:
        found = _PUBLIC_KEY.fullmatch(public)
        return found is not None and (
            keccak(bytes.fromhex(found[1]))[-ADDRESS_BYTES:] == self.address
        )

    def _ask(self, method: str, path: str, body: dict[str, str] | None = None) -> str:
        """Send an HTTP request to Web3Signer and return the response body.

        Errors: `TransactionRefused`.
        """
        read = bytearray()
        try:
            with self._http.stream(method, self._url + path, json=body) as answer:
                for part in answer.iter_bytes():
                    read += part
                    if len(read) > ANSWER_BYTES_MAX:
                        raise self._refused("its answer is too long")
        except (httpx.HTTPError, httpx.InvalidURL) as error:
            raise self._refused(f"{type(error).__name__}: {error}") from None
        if answer.status_code != httpx.codes.OK:
            raise self._refused(f"it answers {answer.status_code}")
        return read.decode(errors="replace")

    def _refused(self, why: str) -> TransactionRefused:
        return TransactionRefused(f"the signer at {self._url} did not sign it ({why})")
