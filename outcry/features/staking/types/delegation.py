"""The actions, events and error of delegation, commissions and partial unbonding."""

from typing import Final

from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.events.base import Event, Posting, PostingContext
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.genesis import SharePpm, Units
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20, Unsigned

DELEGATIONS_PER_STAKE: Final = 10  # less than this part of the minimum stake is refused with E223
DELEGATIONS_ITEMS_MAX: Final = 16  # of one account; one more is refused with E980
UNBONDINGS_ITEMS_MAX: Final = 8  # in one delegation; then only all the rest can unbond (E980)
COMMISSION_DEFAULT_PPM: Final = 100_000
COMMISSION_NOTICE_DAYS: Final = 7  # before a higher commission applies


def delegation_min(stake_min: int) -> int:
    """The units of the smallest delegation, rounded up."""
    return -(-stake_min // DELEGATIONS_PER_STAKE)


class Delegate(Action, tag=202):
    """Delegate free `units` of the stake token to the validator of another `operator`."""

    scope = Scope.STAKE
    weight = 7

    operator: Bytes20
    units: Units


class Unbond(Action, tag=203):
    """Begin to unbond `units` of a delegation to `operator`, or all of it if `units` is 0.

    An operator that names itself unbonds a part of its own stake, or all above the minimum.
    """

    scope = Scope.STAKE
    weight = 7

    operator: Bytes20
    units: Unsigned


class SetCommission(Action, tag=204):
    """Set the part of its delegators' pay that a validator keeps. A rise applies after a notice."""

    scope = Scope.STAKE
    weight = 2

    commission_ppm: SharePpm


class DelegationChanged(AccountEvent, tag=302, gc=False):
    """`units` that `account` has with the validator of `operator` moved.

    change  delegated  from the free balance into the reserved one
            unbonding  they stay reserved, earn nothing, and can still be slashed; an operator's
                       own units come from its stake
            released   into the free balance
            slashed    into the reserve
    """

    operator: Bytes20
    units: Unsigned
    change: str

    def postings(self, context: PostingContext, /) -> list[Posting]:
        is_own_stake = self.change == "unbonding" and self.account == self.operator
        return [(self.account, context.stake_token, self.units)] if is_own_stake else []


class CommissionSet(AccountEvent, tag=303, gc=False):
    """The validator of `account` has this commission in epochs that begin from `from_ms` on."""

    commission_ppm: Unsigned
    from_ms: Unsigned


class RewardsAccrued(Event, tag=304, gc=False):
    """Pay for the delegators of `operator` was set aside in the validators' pool of fees.

    Each of them gets its part later, with a `Rewarded`. `source`: emission, fees.
    """

    operator: Bytes20
    token: Unsigned
    units: Unsigned
    source: str


class FeesForfeited(Event, tag=305, gc=False):
    """Fees that validators have not earned in the last epoch went to the reserve."""

    token: Unsigned
    units: Unsigned


class DelegationRefused(ActionFault, code="E980"):
    """The account cannot delegate to this validator, or cannot unbond this amount."""

    advice = "look at your delegations with outcry stake list"
