"""Contracts whose functions are methods, on an EVM in memory or behind an endpoint."""

from contextlib import ExitStack
from copy import copy
from functools import cache, partial

import eth_abi
from eth.constants import BLANK_ROOT_HASH
from eth.db.atomic import AtomicDB
from eth.vm.execution_context import ExecutionContext
from eth.vm.spoof import SpoofTransaction
from eth_utils.abi import get_abi_input_types, get_abi_output_types

from outcry.features.states.settlement.connection import EvmConnection, StateCall
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.gas import EXECUTION_GAS_MAX
from outcry.primitives.secp256k1 import EvmKey
from outcry.settlement import dev_key
from outcry.settlement.embedded.chain import _fast_prague
from outcry.settlement.embedded.native_paths import NativePathsComputation

CHAIN_ID = 31_337
SWITCHES_FROM = 10**9  # a block's gas limit, less this, is the number of the guard that is off


@cache
def wallets():
    """Four funded keys, by address."""
    return {key.address: key for key in map(EvmKey, map(dev_key, range(4)))}


OPERATOR, ALICE, BOB, CAROL = wallets()


class Refused(Exception):
    """A call has failed, with this reason or an empty one."""


class MemoryEvm:
    """The embedded chain's EVM without blocks, signatures and gas prices. A deep copy is cheap.

    `gas` and `logs` are those of the last transaction.
    """

    def __init__(self):
        self.now, self.height, self.switch = 1_800_000_000, 1_000, 0
        self._vm, self._db = _fast_prague(NativePathsComputation), AtomicDB()
        self._open(BLANK_ROOT_HASH)
        for address in wallets():
            self.state.set_balance(address, 10**24)

    def __deepcopy__(self, _memo):
        self.state.persist()
        twin = copy(self)
        twin._open(self.state.state_root)
        return twin

    def _open(self, root):
        self.state = self._vm.get_state_class()(self._db, self._context(), root)

    def _context(self):
        hashes = (keccak(word(number)) for number in reversed(range(self.height)))
        block = bytes(20), self.now, self.height, 0, bytes(32), SWITCHES_FROM + self.switch
        return ExecutionContext(*block, hashes, CHAIN_ID, base_fee_per_gas=0, excess_blob_gas=0)

    def _run(self, sender, to, data, value=0):
        self.state.lock_changes()
        self.state.execution_context = self._context()
        fields = {"gas": EXECUTION_GAS_MAX, "gas_price": 0, "to": to, "value": value, "data": data}
        unsigned = self._vm.create_unsigned_transaction(
            nonce=self.state.get_nonce(sender), **fields
        )
        transaction = SpoofTransaction(unsigned, from_=sender)
        done = self.state.apply_transaction(transaction)
        if done.is_error:
            raise Refused(done.output[68:].rstrip(b"\0").decode())
        return transaction, done

    def read(self, to, data):
        return self._run(OPERATOR, to, data)[1].output

    def send(self, sender, to, data, value=0):
        transaction, done = self._run(sender, to, data, value)
        self.gas = self._vm.finalize_gas_used(transaction, done)
        self.logs = [(word(topics[0]), data) for _, topics, data in done.get_log_entries()]
        return done.msg.storage_address


class RemoteEvm(ExitStack):
    """The chain at an endpoint, where each transaction gets the same limit of gas."""

    def __init__(self, url, gas_max):
        super().__init__()
        self._chains = {
            address: self.enter_context(EvmConnection([url], key.secret))
            for address, key in wallets().items()
        }
        self._ask, self.gas_max = self._chains[OPERATOR].web3.provider.make_request, gas_max

    @property
    def now(self):
        return self._chains[OPERATOR].head().time_s

    def read(self, to, data):
        call = {"to": "0x" + to.hex(), "data": "0x" + data.hex()}
        return bytes.fromhex(self._ask("eth_call", [call, "latest"])["result"][2:])

    def send(self, sender, to, data, value=0):
        receipt = self._chains[sender].send(StateCall(to or None, data, value, gas=self.gas_max))
        logs = self._ask("eth_getTransactionReceipt", ["0x" + receipt.tx.hex()])["result"]["logs"]
        self.gas = receipt.gas
        self.logs = [
            [bytes.fromhex(x[2:]) for x in (log["topics"][0], log["data"])] for log in logs
        ]
        return receipt.contract


class Contract:
    """A view returns its result. Any other function is sent `by` an address, with a `value`."""

    def __init__(self, evm, artifact, address):
        self.evm, self.address = evm, address
        self._artifact = lambda: artifact  # a deep copy shares functions

    @classmethod
    def deployed(cls, evm, artifact, *arguments):
        found = [item for item in artifact.abi if item["type"] == "constructor"]
        encoded = eth_abi.encode(get_abi_input_types(*found), arguments) if found else b""
        creation = bytes.fromhex(artifact.bytecode[2:]) + encoded
        return cls(evm, artifact, evm.send(OPERATOR, b"", creation))

    def encoded(self, function, *arguments):
        """The address and the data of a call."""
        return self.address, self._artifact().calldata(function, *arguments)

    def __getattr__(self, function):
        if function.startswith("_"):
            raise AttributeError(function)
        return partial(self._call, function)

    def _call(self, function, *arguments, by=OPERATOR, value=0):
        declared = next(item for item in self._artifact().abi if item.get("name") == function)
        call = self.encoded(function, *arguments)
        if declared["stateMutability"] != "view":
            self.evm.send(by, *call, value)
            return self.evm.gas
        found = eth_abi.decode(get_abi_output_types(declared), self.evm.read(*call))
        return found if len(found) > 1 else found[0]
