"""The core's interface to the feature that registers validators and holds their stakes."""

from __future__ import annotations

from abc import ABC, abstractmethod
from typing import TYPE_CHECKING

from outcry.exchange.feature import Feature

if TYPE_CHECKING:
    from outcry.exchange.context import ExchangeContext
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.action_context import ActionContext
    from outcry.exchange.types.block import EpochInput
    from outcry.exchange.types.registration import RegistrationView


class ValidatorRegistry(Feature, ABC):
    """The registered validators. Without this feature, a network's set never changes."""

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        context.registry = self

    @abstractmethod
    def registration(self, operator: bytes) -> RegistrationView | None:
        """The registration of `operator`, if there is one."""

    @abstractmethod
    def check(self, given: EpochInput) -> None:
        """Check that `given` can begin the next epoch. Errors: `EpochInvalid`."""

    @abstractmethod
    def check_means(self, account: Account) -> None:
        """Check that an account has a validator or can afford one. Errors: `InsufficientFunds`."""

    @abstractmethod
    def credited(self, account: Account, token: int, units: int) -> None:
        """Bond the part of a deposit that an operator owes to its genesis stake."""

    @abstractmethod
    def retire(self, request: ActionContext) -> None:
        """Let the validator of the requesting account leave, if it has one that stays."""
