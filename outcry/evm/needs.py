"""Capabilities that not every endpoint has, each with one request that tests it.

check = endpoints.check([FINALIZED_BLOCK, logs_of(vault)])
for fault in check.require_one():       # raises if every endpoint lacks something
    warn(fault)
"""

from collections.abc import Callable
from typing import Any, NamedTuple

from outcry.evm.faults import EndpointUnfit
from outcry.evm.heads import Head
from outcry.evm.responses import LOGS

_EMPTY_ACCOUNT = "0x" + 20 * "e7"
_CALL = {"to": _EMPTY_ACCOUNT, "data": "0x"}
_RETURN_ONE_BYTE = "0x60016000f3"  # PUSH1 1, PUSH1 0, RETURN


class Need(NamedTuple):
    """A capability, whose `description` completes the sentence "the endpoint cannot ...".

    An endpoint has it if `accepts` is true of its result for `method`, with `params` for its head.
    """

    description: str
    method: str
    params: Callable[[Head], list[Any]]
    accepts: Callable[[Any], bool] = lambda result: result is not None


class EndpointCheck(NamedTuple):
    """One fault for each unfit endpoint. An endpoint that does not answer is not called unfit."""

    faults: list[EndpointUnfit]
    endpoints: int

    def require_one(self) -> list[EndpointUnfit]:
        """Return the faults if some endpoint has none. Errors: `EndpointUnfit` otherwise."""
        if len(self.faults) == self.endpoints:
            raise self.faults[0]
        return self.faults


FINALIZED_BLOCK = Need(
    "name the finalized block", "eth_getBlockByNumber", lambda _: ["finalized", False]
)
CALLS_BY_HASH = Need(
    "run eth_call at a block hash", "eth_call", lambda head: [_CALL, {"blockHash": head.hash}]
)
STATE_OVERRIDES = Need(
    "run eth_call with state overrides",
    "eth_call",
    lambda _: [_CALL, "latest", {_EMPTY_ACCOUNT: {"code": _RETURN_ONE_BYTE}}],
    lambda result: result == "0x00",
)


def to_follow(contract: str, confirmations: int | str) -> list[Need]:
    """Return the needs of a program that compares a contract's logs with its state."""
    finality = [FINALIZED_BLOCK] if confirmations == "finalized" else []
    return [logs_of(contract), CALLS_BY_HASH, *finality]


def logs_of(contract: str) -> Need:
    """Return the need to read the logs of a contract."""

    def params(head: Head) -> list[Any]:
        return [{"address": contract, "fromBlock": hex(head.number), "toBlock": hex(head.number)}]

    return Need(f"read logs with {LOGS}", LOGS, params, lambda result: isinstance(result, list))
