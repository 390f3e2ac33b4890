"""The issuer of a dollar token that can freeze and seize."""

from pathlib import Path

from outcry.features.states.settlement.connection import EvmConnection, StateCall
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import dev_key
from outcry.settlement.compile import compile_contract

SOURCE = Path(__file__).parents[2] / "settlement/contracts/FreezableToken.vy"


class Issuer:
    def __init__(self, evm):
        self._evm = evm
        self._token = self._send(
            None, bytes.fromhex(compile_contract(SOURCE).bytecode[2:])
        ).contract
        self.address = checksum_address(self._token)

    def freeze(self, owner):
        """Freeze this address instead of the last one."""
        self._send(self._token, calldata("freeze(address)", owner))

    def seize_half(self, owner):
        self._send(self._token, calldata("seize(address)", owner))

    def _send(self, to, data):
        with EvmConnection([self._evm], dev_key(2)) as chain:
            return chain.send(StateCall(to, data))
