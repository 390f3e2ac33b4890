"""The API's queries about solvers and locks, and the paths that take relayed messages."""

from typing import Annotated, Final

import msgspec

from outcry.answers.parameters import (
    AccountQuery,
    GivenHex,
    GivenHex20,
    GivenHex32,
    GivenNumber,
    WaitMs,
)
from outcry.answers.queries import Query
from outcry.features.crosschain.types import responses

PAGE_ITEMS_MAX: Final = 100  # more in one request: E401
SIGNED_EVERY_MS: Final = 1_000  # once there is a solver, the first root of each span is signed
REFUSED_REVISION: Final = 1  # that of a refusal: above no answer, and below any lock

PageLimit = Annotated[int, msgspec.Meta(ge=1, le=PAGE_ITEMS_MAX)]


def signed_since(time_ms: int) -> int:
    """The least time of the newest root that validators sign, once blocks have reached a time."""
    return time_ms - time_ms % SIGNED_EVERY_MS


class SolversQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """With an `address`, only that solver, also if it has retired."""

    address: GivenHex20 | None = None
    offset: GivenNumber = 0
    limit: PageLimit = PAGE_ITEMS_MAX


class LockQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The node waits up to `wait_ms` for a later `revision` than this. A refusal counts as 1."""

    lock: GivenHex32
    revision: GivenNumber = 0
    wait_ms: WaitMs = 0


class LockProofQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The state is of the second of block time `since_ms`, or later. The future counts as now."""

    lock: GivenHex32
    since_ms: GivenNumber = 0


class PendingLocksQuery(AccountQuery, frozen=True):
    after: GivenHex32 | None = None
    limit: PageLimit = PAGE_ITEMS_MAX


class LockHistoryQuery(AccountQuery, frozen=True):
    before: GivenNumber | None = None
    limit: PageLimit = PAGE_ITEMS_MAX


class SolverRequestsQuery(AccountQuery, frozen=True):
    """If there is no request, the node waits up to `wait_ms` for one."""

    after: GivenNumber = 0
    wait_ms: WaitMs = 0


class RelayBody(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The msgpack of a `RelayedRequest` or a `RelayedRefusal`."""

    message: GivenHex


RELAY_PATH: Final = "/v1/crosschain/relay"

SOLVERS = Query(
    "/v1/crosschain/solvers",
    "The solvers of cross-chain swaps, with their records and quotes",
    responses.SolverList,
    SolversQuery,
)
REQUESTS = Query(
    "/v1/crosschain/solvers/{address}/requests",
    "The requests that wait for a solver's answer",
    responses.SolverRequests,
    SolverRequestsQuery,
)
LOCK = Query(
    "/v1/crosschain/locks/{lock}",
    "A lock, or the solver's refusal to open it",
    responses.LockLookup,
    LockQuery,
)
LOCK_PROOF = Query(
    "/v1/crosschain/locks/{lock}/signed-proof",
    "A lock in a state that the validators have signed",
    responses.LockProofView,
    LockProofQuery,
)
ABSENCE_PROOF = Query(
    "/v1/crosschain/locks/{lock}/absence-proof",
    "The ids next to a lock's id in a state that the validators have signed",
    responses.LockProofView,
    LockProofQuery,
)
PENDING = Query(
    "/v1/accounts/{address}/locks",
    "The locks for which an account may still have to act",
    responses.PendingLocks,
    PendingLocksQuery,
)
HISTORY = Query(
    "/v1/accounts/{address}/lock-history",
    "All locks of an account, newest first",
    responses.LockHistory,
    LockHistoryQuery,
)
