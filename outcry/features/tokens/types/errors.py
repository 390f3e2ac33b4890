"""The errors of later tokens and perpetual markets."""

from typing import Self

from outcry.exchange.types.faults.orders import ActionFault


class TokenRefused(ActionFault, code="E690"):
    """The token's contract is already listed, the token limit is reached, or the vault is too
    old.
    """

    advice = "check the existing tokens with outcry token list and outcry token proposals"


class SymbolTaken(ActionFault, code="E691"):
    """The symbol is in use, or could be mistaken for one that is."""

    advice = "choose a symbol that differs clearly from those of outcry token list"


class UnknownProposal(ActionFault, code="E692"):
    """No open proposal has this number, symbol and contract."""

    advice = "compare them with outcry token proposals"


class TrialNotPassed(ActionFault, code="E693"):
    """Validators have found the token's contract unsound, or too few have tried it yet."""

    advice = "read their reports with outcry token proposals"

    @classmethod
    def because(cls, symbol: str, reason: str) -> Self:
        """The error with the validators' reason, but without their advice."""
        return cls(f"{symbol} has not passed its trial: {reason.partition(';')[0]}; {cls.advice}")
