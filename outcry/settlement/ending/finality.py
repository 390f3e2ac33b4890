"""Which rollup blocks a vault's guard can still drop. Synchronous."""

from bisect import bisect_left
from functools import cached_property

from web3 import Web3

from outcry.primitives.evm.calldata import selector
from outcry.settlement.inbox import VAULT_HEAD
from outcry.settlement.reading import read_block, read_code, view


class Finality:
    """The windows of a vault's rollup blocks. Errors of all methods: `ChainFault`."""

    def __init__(self, web3: Web3, vault: str) -> None:
        self._web3, self._vault = web3, vault

    @cached_property
    def guard(self) -> str | None:
        """The guard's address. The first two vaults have none.

        They are not asked for it, because some endpoints report a refusal as their own failure.
        """
        if selector("guard()") not in read_code(self._web3, bytes.fromhex(self._vault[2:])):
            return None
        return Web3.to_checksum_address(view(self._web3, self._vault, "guard()(address)"))

    def final_s(self, number: int) -> int:
        """Return when a rollup block's window ends, in Unix seconds; 0 without a guard."""
        question = "payable_from(uint256)(uint256)", number
        return int(view(self._web3, self._vault, *question)) if self.guard else 0

    def is_final(self, number: int) -> bool:
        """Whether no guard has dropped a rollup block, or can do so."""
        if not self.guard:
            return True
        return read_block(self._web3).time_s >= self.final_s(number) and number <= self._last()

    def first_open(self) -> int | None:
        """Return the oldest rollup block that can still be dropped, if there is one."""
        if self.is_final(last := self._last()):
            return None
        now_s = read_block(self._web3).time_s
        return bisect_left(range(last), True, key=lambda number: self.final_s(number) > now_s)

    def _last(self) -> int:
        return int(view(self._web3, self._vault, VAULT_HEAD)[2])
