"""The actions of a validator's operator."""

from outcry.exchange.types.actions import Action
from outcry.exchange.types.genesis import Units
from outcry.exchange.types.registration import ValidatorKeys, check_keys
from outcry.exchange.types.scopes import Scope


class Join(Action, tag=6):
    """Register a validator with these keys, and bond `stake` free units of the stake token."""

    scope = Scope.STAKE
    weight = 5
    is_slow = True

    keys: ValidatorKeys
    stake: Units

    def prove(self, account: bytes, network: bytes) -> None:
        """Check the proofs of possession of the validator's keys.

        Errors: `BadKeys`.
        """
        check_keys(self.keys, account, network)


class TopUp(Action, tag=7):
    """Bond `units` more."""

    scope = Scope.STAKE
    weight = 3

    units: Units


class Leave(Action, tag=8):
    """End the registration: the stake is free some epochs after the validator is in no set."""

    scope = Scope.STAKE
    weight = 2


class Unjail(Action, tag=9):
    """Ask to be released from jail; granted at the end of an epoch, once the time is served."""

    scope = Scope.STAKE
    weight = 2


class RotateKeys(Action, tag=10):
    """Replace the validator's keys, name and address; in force with the next set."""

    scope = Scope.STAKE
    weight = 5
    is_slow = True

    keys: ValidatorKeys

    def prove(self, account: bytes, network: bytes) -> None:
        """Check the proofs of possession of the validator's keys.

        Errors: `BadKeys`.
        """
        check_keys(self.keys, account, network)
