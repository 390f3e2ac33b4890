"""The events of transactions, and of the keys that sign them."""

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Rejected(Event, tag=1, gc=False):
    """A transaction was refused whole."""

    source: Bytes32
    code: str


class ActionRejected(Event, tag=2, gc=False):
    """Action number `position` of a transaction was refused; `client_id` is its order's."""

    source: Bytes32
    position: Unsigned
    account: Bytes20
    code: str
    client_id: str


class Authorized(Event, tag=3, gc=False):
    """A key of an owner got, changed or (scope 0) lost its powers.

    `account` is the owner's main account. The key is for that and all others, or for `subaccount`
    alone; and it is the owner's own, or that of `broker`.
    """

    source: Bytes32
    account: Bytes20
    key: Bytes32
    scope: Unsigned
    expires_ms: Unsigned
    subaccount: Unsigned
    broker: Bytes20


class Fenced(Event, tag=29, gc=False):
    """Nothing else that `key` signed with a nonce below `nonce` is executed any more."""

    source: Bytes32
    account: Bytes20
    key: Bytes32
    nonce: Unsigned
