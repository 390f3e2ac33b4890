"""The plan for withdrawing everything, and its outcome. Amounts are decimal strings by symbol.

ClientFault
  WithdrawalIncomplete  E091  a step has failed
  KeyStillNeeded        E092  closing the account would revoke a key that some money needs
  StepBlocked           E093  a step depends on one that has not succeeded
  NotOwnAccounts        E094  the client does not act for its wallet's main account
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from outcry.client.faults import ClientFault

TRANSIT: Final = "transit"
VAULT_STOPPED: Final = "E420"
BELOW_FEE: Final = "worth less than the fee for moving it"


class WithdrawalIncomplete(ClientFault, code="E091"):
    """Some steps of withdrawing everything have failed, and the others were carried out."""

    advice = "follow the advice for each failed step, then repeat the command"


class KeyStillNeeded(ClientFault, code="E092"):
    """The account was not closed, because some of its money still needs the trading key."""

    advice = "see what has to happen first with: outcry withdraw all --dry-run"


class StepBlocked(ClientFault, code="E093"):
    """A step of withdrawing everything could not be completed safely."""

    advice = "repeat the command for a new plan"


class NotOwnAccounts(ClientFault, code="E094"):
    """Only the owner's main account can withdraw everything, and only through a node."""

    advice = "leave out --account and --through-vault, or name an amount and a token"


@dataclass(frozen=True)
class PlannedStep:
    """A step that moves about these `amounts` out of a `place` of the holdings.

    costs    estimated fees, and the loss against the mark price if it closes a position
    gas      what the wallet needs on the chain
    privacy  what it makes public
    warning  what else cannot be undone
    """

    place: str
    subaccount: int
    what: str
    amounts: dict[str, str]
    costs: dict[str, str]
    gas: int
    privacy: str
    warning: str


@dataclass(frozen=True)
class WaitingMoney:
    """Money that cannot leave yet, with the `reason`, and the block time if that is known.

    If it `needs_key`, closing the account would revoke the key that frees it.
    """

    place: str
    subaccount: int
    what: str
    amounts: dict[str, str]
    reason: str
    until_ms: int | None
    needs_key: bool


def title_of(one: PlannedStep | WaitingMoney) -> str:
    """The words for a step or for waiting money, with its subaccount."""
    return f"{one.what} (subaccount {one.subaccount})" if one.subaccount else one.what


class Task(NamedTuple):
    """A step with its work. If one that `needs` a token fails, those that `pay` it out wait."""

    step: PlannedStep
    run: Callable[[], Awaitable[object]]
    needs: int | None
    pays: int | None


@dataclass(frozen=True)
class WithdrawalPlan:
    """The `steps` that withdraw everything, and the money that is `waiting` after them.

    The wallet `receives` about so much, after all `costs`. `gas_wei` is the most that the steps'
    gas costs at present, or None without an endpoint of the chain.
    """

    steps: list[PlannedStep]
    waiting: list[WaitingMoney]
    receives: dict[str, str]
    costs: dict[str, str]
    gas_wei: int | None
    warnings: list[str]
    _tasks: list[Task] = field(repr=False, compare=False)


@dataclass(frozen=True)
class FailedStep:
    """A `step` with its error."""

    step: PlannedStep
    code: str
    message: str
    advice: str


@dataclass(frozen=True)
class WithdrawalReport:
    """The steps that are `done` or have `failed`, and a new plan for what is `left`."""

    done: list[PlannedStep]
    failed: list[FailedStep]
    left: WithdrawalPlan

    @property
    def has_ended(self) -> bool:
        """Whether the vault has stopped meanwhile, and may not pay withdrawals that are `done`."""
        return any(one.code == VAULT_STOPPED for one in self.failed)

    @property
    def is_complete(self) -> bool:
        """Whether all money is in the wallet, or on its way there, apart from dust."""
        places = {one.place for one in self.left.steps}
        places |= {one.place for one in self.left.waiting if one.reason != BELOW_FEE}
        return not self.failed and places <= {TRANSIT}
