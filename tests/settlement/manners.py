"""What endpoints of other chains, and of ordinary full nodes, do; see `tests.providers`."""

from contextlib import suppress
from typing import Any

from eth_account.typed_transactions import TypedTransaction
from hexbytes import HexBytes

from tests.endpoint_limits import ORDINARY
from tests.providers import SEND, Chain, FewLogs, Manners, Silence, Told

# The methods that read state, and which of their parameters names the block.
BLOCK_PLACES = {
    "eth_call": 1,
    "eth_getBalance": 1,
    "eth_getCode": 1,
    "eth_getTransactionCount": 1,
    "eth_getStorageAt": 2,
}


class Forgetful(Manners):
    """Knows the state of the newest blocks only, as full nodes do."""

    def __init__(self, blocks: int = 128) -> None:
        super().__init__()
        self._blocks = blocks

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        place = BLOCK_PLACES.get(method, len(params))
        if place < len(params) and (at := params[place]) not in ("latest", "pending"):
            if isinstance(at, dict):
                block = chain("eth_getBlockByHash", at["blockHash"], False)
            elif at.startswith("0x"):
                block = {"number": at}
            else:
                block = chain("eth_getBlockByNumber", at, False)
            head = int(chain("eth_blockNumber"), 16)
            if block and head - int(block["number"], 16) > self._blocks:
                raise Told(-32000, "missing trie node 5c1e (path ) state 0x5c1e is not available")
        return chain(method, *params)


class Pruned(Manners):
    """Has dropped the logs of blocks before `oldest`, as geth does when history expires."""

    def __init__(self, oldest: int = 0) -> None:
        super().__init__()
        self._oldest = oldest

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method == "eth_getLogs" and int(params[0]["fromBlock"], 16) < self._oldest:
            raise Told(4444, "pruned history unavailable")
        return chain(method, *params)


class HidesReverts(Manners):
    """Answers a call that a contract refuses with an error of the server."""

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        try:
            return chain(method, *params)
        except Told:
            if method == "eth_call":
                raise Told(-32603, "the call failed", status=500) from None
            raise


class Ordinary(Manners):
    """Limits the states and logs of any chain as the embedded chain does in tests."""

    def __init__(self) -> None:
        super().__init__()
        self._states = Forgetful(ORDINARY.states)
        self._logs = FewLogs(blocks=ORDINARY.log_blocks, status=400, code=-32600)

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        limit = self._logs if method == "eth_getLogs" else self._states
        return limit.answer(chain, method, params)


class HidesLogs(Manners):
    """Finds nothing the first `times` that it is asked for logs: its index is behind."""

    def __init__(self, times: int = 1) -> None:
        super().__init__()
        self.times = times

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method == "eth_getLogs" and self.times:
            self.times -= 1
            return []
        return chain(method, *params)


class Overloaded(Manners):
    """Every other call of a method finds no backend."""

    def __init__(self, method: str, status: int = 503) -> None:
        super().__init__()
        self._method, self._status = method, status

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method == self._method and self.asked[method] % 2:
            raise Told(-32000, "upstream connect error", self._status)
        return chain(method, *params)


class Elsewhere(Manners):
    """Follows another chain, on which nobody has made a vault."""

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        nothing = {"eth_chainId": "0x1", "eth_call": "0x", "eth_getCode": "0x", "eth_getLogs": []}
        return nothing[method] if method in nothing else chain(method, *params)


class Swallows(Manners):
    """Takes transactions and never says a word about it, whatever the chain makes of them."""

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method != SEND:
            return chain(method, *params)
        with suppress(Told):
            chain(method, *params)
        raise Silence


class Indexing(Manners):
    """Is still making its index of transactions, as geth does after a while without it."""

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method in ("eth_getTransactionReceipt", "eth_getTransactionByHash"):
            raise Told(-32000, "transaction indexing is in progress")
        return chain(method, *params)


class Bnb(Manners):
    """Blocks carry the votes of validators in their `extraData`."""

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        found = chain(method, *params)
        if method.startswith("eth_getBlockBy") and found:
            return {**found, "extraData": "0x" + 517 * "ab"}
        return found


class Arbitrum(Manners):
    """Contracts see the number of the parent chain's block, which is `PER_PARENT` blocks here.

    The embedded chain gives them its own, so what the vault says of its creation is rewritten.
    """

    PER_PARENT = 5
    PARENT_FIRST = 20_000_000
    CREATED = "0x325a19f1"  # created()

    def _parent(self, number: str) -> int:
        return self.PARENT_FIRST + int(number, 16) // self.PER_PARENT

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        found = chain(method, *params)
        if method.startswith("eth_getBlockBy") and found:
            return {**found, "l1BlockNumber": hex(self._parent(found["number"]))}
        if method == "eth_call" and params[0]["data"] == self.CREATED:
            return f"0x{self._parent(found):064x}"
        return found


class Stretched(Manners):
    """Has `times` as many blocks as the chain, of which all but every so many are empty."""

    CREATED = "0x325a19f1"  # created()

    def __init__(self, times: int) -> None:
        super().__init__()
        self._times = times

    def _there(self, number: str) -> str:
        return hex(int(number, 16) // self._times) if number.startswith("0x") else number

    def _here(self, number: str) -> str:
        return hex(int(number, 16) * self._times)

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method == "eth_getLogs":
            where = params[0]
            first, last = (int(where[edge], 16) for edge in ("fromBlock", "toBlock"))
            first, last = -(-first // self._times), last // self._times
            if first > last:
                return []
            found = chain(method, {**where, "fromBlock": hex(first), "toBlock": hex(last)})
            return [{**log, "blockNumber": self._here(log["blockNumber"])} for log in found]
        if method == "eth_blockNumber":
            return self._here(chain(method))
        if method == "eth_getBlockByNumber":
            found = chain(method, self._there(params[0]), *params[1:])
            number = params[0] if params[0].startswith("0x") else self._here(found["number"])
            return {**found, "number": number}
        if method == "eth_call" and params[0]["data"] == self.CREATED:
            return f"0x{int(chain(method, *params), 16) * self._times:064x}"
        if method == "eth_call" and isinstance(params[1], str):
            return chain(method, params[0], self._there(params[1]))
        return chain(method, *params)


class Congested(Manners):
    """Mines nothing. Like geth, it replaces a waiting transaction only for 10% more in fees."""

    def __init__(self):
        super().__init__()
        self.waiting = {}

    def answer(self, chain, method, params):
        if method == "eth_getTransactionCount" and params[1] == "pending" and self.waiting:
            return hex(max(self.waiting) + 1)
        if method != "eth_sendRawTransaction":
            return chain(method, *params)
        new = TypedTransaction.from_bytes(HexBytes(params[0])).as_dict()
        old = self.waiting.get(new["nonce"])
        for fee in ("maxFeePerGas", "maxPriorityFeePerGas"):
            if old and (new[fee] <= old[fee] or new[fee] < old[fee] * 110 // 100):
                raise Told(-32000, "replacement transaction underpriced")
        self.waiting[new["nonce"]] = new
        return "0x" + 64 * "0"


class StaleCount(Manners):
    """Has steady fees. If it `is_stale`, its next count of transactions lacks the newest one."""

    is_stale = False

    def answer(self, chain, method, params):
        result = chain(method, *params)
        if method == "eth_getBlockByNumber":
            return result | {"baseFeePerGas": hex(10**10)}
        if method == "eth_getTransactionCount" and self.is_stale:
            self.is_stale = False
            return hex(int(result, 16) - 1)
        return result
