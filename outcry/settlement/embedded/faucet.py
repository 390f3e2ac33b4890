"""Gas and test tokens of the embedded chain, for anybody who asks.

    Faucet(chain).serve(account)

Its tokens are the test tokens that the first funded account has created. It pays from an account
of its own: programs that mint keep count of the minter's nonces, and would collide with it. Only
to fill its stock does it act as the minter, once for thousands of traders.
"""

import threading
import time
from collections import deque
from functools import cached_property

from eth_account import Account

from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.calls import address_created
from outcry.settlement.dev_accounts import ACCOUNTS_FUNDED, dev_key
from outcry.settlement.embedded.chain import TIP_WEI, CallRequest, EmbeddedChain, Reverted

GAS_WEI = 10**17  # an account is filled up to so much of the coin
TOKENS_GIVEN = 10_000  # and to so many of each token
STOCK_SERVINGS = 10_000  # the faucet mints so many gifts at once
SERVINGS_PER_MINUTE_MAX = 60  # more are refused
TURN_WAIT_S = 30.0  # a request that waits longer for those before it is refused
CREATIONS_MAX = 16  # tokens are looked for in so many first transactions of the minter
TRANSACTION_GAS = 200_000

_MINTER, _PAYER = 0, ACCOUNTS_FUNDED - 1


class FaucetBusy(Exception):
    """Too many have asked; the text says when to ask again."""


class Faucet:
    """The faucet of one chain. `serve` may be called from any thread."""

    def __init__(self, chain: EmbeddedChain) -> None:
        self._chain = chain
        self._turn = threading.Lock()
        self._served_s: deque[float] = deque(maxlen=SERVINGS_PER_MINUTE_MAX)

    def serve(self, account: bytes) -> list[bytes]:
        """Fill an account up; returns the transactions, none if it lacks nothing.

        Errors: `FaucetBusy`; `Refused` if the chain does not take a transaction.
        """
        if not self._turn.acquire(timeout=TURN_WAIT_S):
            raise FaucetBusy("the faucet is serving others; ask again in a minute")
        try:
            self._count(time.monotonic())
            gifts = [self._give(token, account) for token in self._tokens()]
            return [sent for sent in (self._give_gas(account), *gifts) if sent]
        finally:
            self._turn.release()

    def _count(self, now_s: float) -> None:
        served = self._served_s
        if len(served) == SERVINGS_PER_MINUTE_MAX and now_s - served[0] < 60:
            raise FaucetBusy(f"the faucet serves {len(served)} requests a minute; ask again later")
        served.append(now_s)

    def _tokens(self) -> list[bytes]:
        minter = self._chain.accounts[_MINTER]
        created = (bytes.fromhex(address_created(minter, n)[2:]) for n in range(CREATIONS_MAX))
        return [one for one in created if self._view(one, "minter()") == int.from_bytes(minter)]

    def _give_gas(self, account: bytes) -> bytes | None:
        missing = GAS_WEI - self._chain.balance(account, self._chain.head_number)
        return self._send(_PAYER, account, b"", missing) if missing > 0 else None

    def _give(self, token: bytes, account: bytes) -> bytes | None:
        receiver, payer = checksum_address(account), checksum_address(self._chain.accounts[_PAYER])
        whole = TOKENS_GIVEN * 10 ** self._view(token, "decimals()")
        missing = whole - self._view(token, "balanceOf(address)", receiver)
        if missing <= 0:
            return None
        if self._view(token, "balanceOf(address)", payer) < missing:
            self._send(
                _MINTER, token, calldata("mint(address,uint256)", payer, STOCK_SERVINGS * whole)
            )
        return self._send(_PAYER, token, calldata("transfer(address,uint256)", receiver, missing))

    def _view(self, contract: bytes, signature: str, *arguments: str) -> int:
        """The number that a contract answers; 0 if it has no such function."""
        call = CallRequest(bytes(20), contract, calldata(signature, *arguments), 0, TRANSACTION_GAS)
        try:
            return int.from_bytes(self._chain.call(call, self._chain.head_number))
        except Reverted:
            return 0

    def _send(self, sender: int, to: bytes, data: bytes, wei: int = 0) -> bytes:
        chain = self._chain
        fields = {
            "chainId": chain.chain_id,
            "nonce": chain.nonce(chain.accounts[sender], chain.head_number),
            "to": checksum_address(to),
            "data": data,
            "value": wei,
            "gas": TRANSACTION_GAS,
            "maxFeePerGas": 2 * chain.next_base_fee + TIP_WEI,
            "maxPriorityFeePerGas": TIP_WEI,
        }
        return chain.send(
            bytes(Account.sign_transaction(fields, self._keys[sender]).raw_transaction)
        )

    @cached_property
    def _keys(self) -> dict[int, bytes]:
        return {index: dev_key(index) for index in (_MINTER, _PAYER)}
