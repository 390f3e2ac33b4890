"""Sends transactions to a development chain, without estimates: those triple py-evm's work."""

import time
from typing import Any

import httpx
from eth_account import Account

from outcry.devnet.faults import OutsidePoolsFailed
from outcry.primitives.runtime.closing import Closing
from outcry.primitives.secp256k1 import EvmKey
from outcry.routing.chain import ContractCall, to_hex
from outcry.routing.contracts.deployment import DEPLOYER, create2_address, create2_call
from outcry.settlement import dev_key

WAIT_S_MAX = 60  # for an answer, and for a block
POLL_S = 0.002
GAS = 16_000_000
TIP_WEI, FEE_WEI = 10**9, 50 * 10**9

# The public transaction that creates `DEPLOYER` on any chain. Its signature is made up, so nobody
# has its sender's key.
_KEYLESS_SENDER = bytes.fromhex("3fab184622dc19b6109349b94811493bf2a45362")
_KEYLESS_WEI = 10**16
_KEYLESS = bytes.fromhex(
    f"f8a58085174876e800830186a08080b853604580600e600039806000f350fe7f{'ff' * 31}e03601600081602082"
    f"378035828234f58015156039578182fd5b8082525050506014600cf31ba0{'22' * 32}a0{'22' * 32}"
)


class DevChain(Closing):
    """A chain that mines at once. Errors of all methods: `OutsidePoolsFailed`."""

    def __init__(self, url: str) -> None:
        self.url, self.minter = url, EvmKey(dev_key(0))
        self._http = httpx.Client(timeout=WAIT_S_MAX, trust_env=False)
        self.chain_id = int(self.rpc("eth_chainId"), 16)

    def close(self) -> None:
        """Close the connection."""
        self._http.close()

    def rpc(self, method: str, *params: Any) -> Any:
        """The result of a request."""
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        try:
            answer = self._http.post(self.url, json=request).json()
        except (httpx.HTTPError, ValueError) as error:
            raise OutsidePoolsFailed(f"the chain does not answer {method}: {error}") from None
        if "error" in answer:
            raise OutsidePoolsFailed(f"the chain refuses {method}: {answer['error']['message']}")
        return answer["result"]

    def keep_ahead(self, seconds: int) -> int:
        """Have the embedded chain's clock at least so far ahead of the machine's; by how much."""
        ahead_s = int(self.rpc("evm_increaseTime", 0))
        if ahead_s < seconds:
            self.rpc("evm_increaseTime", seconds - ahead_s)
            self.rpc("evm_mine")
        return max(ahead_s, seconds)

    def has_code(self, address: bytes) -> bool:
        """Whether there is a contract."""
        return bool(self.rpc("eth_getCode", to_hex(address), "latest") != "0x")

    def transact(self, call: ContractCall, key: EvmKey | None = None) -> dict[str, Any]:
        """Send a call, by default as the minter of the test tokens; its receipt."""
        key = key or self.minter
        fields: dict[str, Any] = call._asdict() | {
            "chainId": self.chain_id,
            "nonce": self.rpc("eth_getTransactionCount", to_hex(key.address), "pending"),
            "gas": GAS,
            "maxFeePerGas": FEE_WEI,
            "maxPriorityFeePerGas": TIP_WEI,
        }
        return self._mined(bytes(Account.sign_transaction(fields, key.secret).raw_transaction))

    def create(self, creation: bytes, value: int = 0) -> bytes:
        """Put a contract at the address that follows from its code, unless it is there."""
        if not self.has_code(address := create2_address(creation)):
            if not self.has_code(DEPLOYER):
                self.transact(ContractCall(_KEYLESS_SENDER, value=_KEYLESS_WEI))
                self._mined(_KEYLESS)
            self.transact(create2_call(creation, value))
        return address

    def _mined(self, raw: bytes) -> dict[str, Any]:
        tx = self.rpc("eth_sendRawTransaction", to_hex(raw))
        deadline = time.monotonic() + WAIT_S_MAX
        while not (receipt := self.rpc("eth_getTransactionReceipt", tx)):
            if time.monotonic() > deadline:
                raise OutsidePoolsFailed(f"no block has transaction {tx}")
            time.sleep(POLL_S)
        if not int(receipt["status"], 16):
            raise OutsidePoolsFailed(f"transaction {tx} has reverted")
        return dict(receipt)
