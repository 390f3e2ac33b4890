"""The errors with which a validator's registration, or a change to it, is refused.

ActionFault
  AlreadyRegistered        E222
  StakeTooSmall            E223
  KeyTaken                 E224
  RegistryFull             E225
  NotRegistered            E226
  RegistrationLeaving      E227
  NotJailed                E228
  RotatedAlready           E230
  NoDelegation             E992
  BallotSize               E995
"""

from outcry.exchange.types.faults import NoStaking as NoStaking
from outcry.exchange.types.faults.orders import ActionFault


class AlreadyRegistered(ActionFault, code="E222"):
    """The account already has a validator."""

    advice = (
        "add stake with outcry validator top-up, or replace keys with outcry validator rotate-keys"
    )


class StakeTooSmall(ActionFault, code="E223"):
    """The stake is below the network's minimum."""

    advice = "stake more: outcry validator status names the minimum"


class KeyTaken(ActionFault, code="E224"):
    """Another validator has this name or one of these keys, or had it recently."""

    advice = "choose another name, or make new keys: outcry validator init"


class RegistryFull(ActionFault, code="E225"):
    """The network has 4,096 registered validators, and none can make way.

    One that is neither of the genesis nor in the present set makes way for a larger stake.
    """

    advice = "stake more than the smallest: outcry validator status lists the stakes"


class NotRegistered(ActionFault, code="E226"):
    """The account has no validator."""

    advice = "use the wallet that registered it, or register one: outcry validator join"


class RegistrationLeaving(ActionFault, code="E227"):
    """The validator is leaving, so its registration cannot change."""

    advice = "join again once its stake is free: outcry validator status says when"


class NotJailed(ActionFault, code="E228"):
    """The validator is not in jail, or has already asked for its release."""

    advice = "no action is needed"


class RotatedAlready(ActionFault, code="E230"):
    """A validator's keys can change only once an epoch."""

    advice = "repeat this in the next epoch, unless you sent one change twice"


class NoDelegation(ActionFault, code="E992"):
    """The network has no ballots, commissions or delegations: they need staking."""

    advice = "use another network"

    def __init__(self) -> None:
        super().__init__(
            "ballots, commissions, delegations and partial unbonding need a network with staking; "
            f"{self.advice}"
        )


class BallotSize(ActionFault, code="E995"):
    """A ballot is empty, or names too many validators."""

    advice = "change the ballot, and cast it again"
