"""The errors with which the exchange refuses the actions of solvers and locks.

ActionFault
  UnknownLock       E031
  LockTermsRefused  E032
  LockAboveCap      E033
  ShareNotProven    E034
  OutOfTurn         E035
  LockStepRefused   E036
  SolverBondShort   E037
  QuotesRefused     E038
  LockAboveLimit    E255
  LocksSuspended    E333
"""

from outcry.exchange.types.faults import ActionFault


class UnknownLock(ActionFault, code="E031"):
    """The lock does not exist, or has been pruned."""

    advice = "look at outcry crosschain list"


class LockTermsRefused(ActionFault, code="E032"):
    """The terms of the swap have expired, were used before, or do not name this solver."""

    advice = "ask for a new swap"


class LockAboveCap(ActionFault, code="E033"):
    """The lock is worth too much, or the trader has too many open locks."""

    advice = "swap a smaller amount, or finish other swaps with outcry crosschain resume"


class ShareNotProven(ActionFault, code="E034"):
    """A key share, its signature or the trader's consent is wrong, here or in the same envelope."""

    advice = "use the wallet that began the swap"


class OutOfTurn(ActionFault, code="E035"):
    """It is the other side's turn to take the lock."""

    advice = "send the take again in your next turn, which outcry crosschain list shows"


class LockStepRefused(ActionFault, code="E036"):
    """The lock's state or turn does not allow this step, or it is the other side's step."""

    advice = "continue the swap with outcry crosschain resume"


class SolverBondShort(ActionFault, code="E037"):
    """The account is not a solver, or its bond does not cover its locks."""

    advice = "set a larger bond with outcry solver bond"


class QuotesRefused(ActionFault, code="E038"):
    """The quotes are another solver's, or expire too late."""

    advice = "check the machine's clock, and publish them with outcry solver run"


class LockAboveLimit(ActionFault, code="E255"):
    """The solver's withdrawals to other chains would exceed the token's daily limit on outflow."""

    advice = "swap less, try again after midnight UTC, or withdraw to the vault's chain"


class LocksSuspended(ActionFault, code="E333"):
    """A rollup block is overdue or refused, so the vault might never honour a new lock."""

    advice = "swap again when outcry status shows no problem with settlement"
