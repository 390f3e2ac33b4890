"""Classifies the errors of EVM endpoints, which every client and provider words differently.

An error object is no last word. It may say that too much was asked for now (`is_busy`), or that the
endpoint has had this very transaction before (`is_known`).
"""

import re
from collections.abc import Mapping
from typing import Any

TOO_MANY_REQUESTS = 429  # as an HTTP status, and as the code of an error object
_REVERTED = 3
_BUSY_CODES = {
    TOO_MANY_REQUESTS,
    -32005,  # "limit exceeded", EIP-1474
    -32007,  # "request limit reached"
    -32016,
    -32029,
    -32097,
}
_BUSY = re.compile(
    r"rate.?limit|rate exceeded|too many requests|requests? limit|request count|quota|credits"
    r"|requests? per|compute units|throughput|throttl|capacity|(try|retry)(ing)? (again|later)"
    r"|overload|busy|unavailable|no (healthy )?backend|not (currently )?healthy|syncing"
    r"|internal (server )?error|pool is full"
)
# Somebody else has reported a newer block than this endpoint has.
_BEHIND = re.compile(
    r"header not found|unknown block|beyond (the )?(current )?head|blocks? .{0,80}(not|be) found"
)
# The endpoint does not keep this, so waiting does not help.
_NOT_KEPT = re.compile(r"finalized block not found|historical state|pruned history")
_TIMEOUT = re.compile(r"time.?out|timed out|deadline exceeded")
_SIZE = re.compile(r"range|results|response|\blogs\b|too (large|wide|big|many blocks)")
_KNOWN = re.compile(
    r"already.?(known|imported|exists|in)|\bknown transaction|same hash|existing tx with"
)
_NONCE = re.compile(
    r"nonce.{0,20}(too low|too high|gap|invalid|used)|(invalid|old).?nonce|noncegap"
    r"|replacement|replace existing|same nonce"
)


def is_busy(method: str, code: int, message: str) -> bool:
    """Whether the same question would be answered later, or by another endpoint.

    For `eth_getLogs` a limit or a time that ran out means that fewer blocks should be asked for,
    unless it is plainly one of the requests in a time.
    """
    if is_revert({"code": code, "message": message}):
        return False  # a contract chooses these words
    words = message.lower()
    if _NOT_KEPT.search(words):
        return False
    if _BEHIND.search(words):
        return True
    if method == "eth_getLogs":
        return _BUSY.search(words) is not None and _SIZE.search(words) is None
    return code in _BUSY_CODES or bool(_BUSY.search(words) or _TIMEOUT.search(words))


def is_known(message: str) -> bool:
    """Whether a transaction was refused because the endpoint has it already."""
    return _KNOWN.search(message.lower()) is not None


def is_nonce_taken(message: str) -> bool:
    """Whether a transaction was refused because its nonce is not the next free one."""
    return _NONCE.search(message.lower()) is not None


def is_revert(error: Mapping[str, Any]) -> bool:
    """Whether an error object says that a contract refused: the same everywhere, and for good."""
    return error["code"] == _REVERTED or "revert" in str(error["message"]).lower()
