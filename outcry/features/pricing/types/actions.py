"""The actions that buy services. Each pays at most `fee_max` units of the stake token."""

from typing import Annotated, Final

from msgspec import Meta

from outcry.exchange.types.actions import Action
from outcry.exchange.types.scopes import Scope
from outcry.features.leases.types import FileToLease
from outcry.features.pricing.types.terms import Plan
from outcry.primitives.codec import Bytes20, Unsigned

MONTHS_MAX: Final = 24  # more in one action: E101; further ahead in all: E342
LEASE_DAYS_MAX: Final = 720  # likewise
GIGABYTES_MAX: Final = 100_000  # more in one action: E101


class BuySubscription(Action, tag=125):
    """Add months of 30 days to a plan of the account's owner. It never renews by itself."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 4

    plan: Plan
    months: Annotated[int, Meta(ge=1, le=MONTHS_MAX)]
    fee_max: Unsigned


class BuyLease(Action, tag=128):
    """Have validators store a file for `days`, or that much longer, beside the free leases."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 15

    file: FileToLease
    days: Annotated[int, Meta(ge=1, le=LEASE_DAYS_MAX)]
    fee_max: Unsigned


class BuyDownloads(Action, tag=129):
    """Pay `recipient` for downloads from the node that names this account."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 3

    recipient: Bytes20
    gigabytes: Annotated[int, Meta(ge=1, le=GIGABYTES_MAX)]
    fee_max: Unsigned
