"""What a feature's client returns from its hook `_holdings`."""

from collections.abc import Awaitable, Callable
from typing import NamedTuple

from outcry.answers.holdings import OwnerHoldings


class DeviceHolding(NamedTuple):
    """Units of a token in one place, as in a `HoldingRow`."""

    place: str
    item: str
    token: int
    units: int
    locked: str = ""
    subaccount: int = 0


class DevicePart(NamedTuple):
    """A part of an owner's holdings, with the `name` under which it is reported if `read` fails.

    `read` gets the holdings that the node has listed.
    """

    name: str
    read: Callable[[OwnerHoldings], Awaitable[list[DeviceHolding]]]
