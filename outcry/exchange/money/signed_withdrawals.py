"""Withdrawals that the owner's EVM key signs itself, without a trading key.

    signed.check(account, request)
    admitted = signed.accept(admitted)          # with one `Withdraw`, to be executed like any other

The exchange keeps an owner's highest nonces, and refuses those and all below them. They outlive the
withdrawals' expiry: a client that does not know the outcome signs again with the same nonce, and at
most one of the two is executed. Clients use the time in nanoseconds, so no node tells them a nonce.
"""

from bisect import insort

from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Admitted, SignedWithdrawal
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.sequences import counter_max
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.faults import (
    CounterTooHigh,
    InvalidWithdrawal,
    UnknownAccount,
    WithdrawalExpired,
    WithdrawalRepeated,
)
from outcry.exchange.types.genesis import Token
from outcry.primitives.codec import AMOUNT_MAX, Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

NONCES_PER_OWNER_ITEMS_MAX = 64  # the highest are kept; a nonce below all of them: E114


class SignedWithdrawalsRecord(Record):
    """The stored nonces of signed withdrawals: each owner's address and highest ones, ascending."""

    nonces: list[tuple[Bytes20, list[Unsigned]]]


class SignedWithdrawals(Feature):
    """The feature that turns a `SignedWithdrawal` into a `Withdraw` of its account, once."""

    form = Form("signed_withdrawals", 1, SignedWithdrawalsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._nonces: dict[bytes, list[int]] = {}

    def check(self, account: Account, request: SignedWithdrawal) -> None:
        """Whether a withdrawal with a valid signature can be accepted now; changes nothing.

        Errors: `UnknownAccount`, `WithdrawalRepeated`, `CounterTooHigh`, `WithdrawalExpired`,
            `InvalidWithdrawal`.
        """
        if account.owner.address != request.owner:  # it has a deposit, and no owner yet
            raise UnknownAccount(
                f"subaccount {request.subaccount} is not open; transfer something to it first"
            )
        nonce, time_ms = request.nonce, self.context.time_ms
        used = self._nonces.get(request.owner, [])
        if nonce in used or (len(used) == NONCES_PER_OWNER_ITEMS_MAX and nonce < used[0]):
            raise WithdrawalRepeated(
                f"a withdrawal with nonce {nonce} was executed before, or "
                f"{NONCES_PER_OWNER_ITEMS_MAX} with higher ones; {WithdrawalRepeated.advice}"
            )
        if nonce > counter_max(time_ms):
            raise CounterTooHigh(
                f"the withdrawal has nonce {nonce}, and at most {counter_max(time_ms)} is accepted "
                "now; sign it again with the block time in nanoseconds"
            )
        if time_ms > request.expires_ms:
            raise WithdrawalExpired(
                f"the withdrawal expired {(time_ms - request.expires_ms) // 1_000} s ago by block "
                f"time; {WithdrawalExpired.advice}"
            )
        self._action(request)

    def accept(self, admitted: Admitted) -> Admitted:
        """Use the nonce of a withdrawal that `check` let pass, and return it with its action."""
        request = admitted.transaction
        assert isinstance(request, SignedWithdrawal)
        used = self._nonces.setdefault(request.owner, [])
        insort(used, request.nonce)
        del used[:-NONCES_PER_OWNER_ITEMS_MAX]
        return Admitted(admitted.id, request, (self._action(request),))

    def _action(self, request: SignedWithdrawal) -> Withdraw:
        """The withdrawal in the exchange's units. Errors: `InvalidWithdrawal`."""
        ids = {token.symbol: number for number, token in self.context.tokens.items()}
        number = ids.get(request.token)
        if number is None:
            raise InvalidWithdrawal(
                f"there is no token {request.token!r}; name one of {', '.join(ids)}"
            )
        token = self.context.tokens[number]
        units, fee = _units(request.amount, token), _units(request.fee, token)
        if not units:
            raise InvalidWithdrawal("the amount is zero; sign a withdrawal of more")
        return Withdraw(number, units, request.receiver, fee)

    def record(self) -> SignedWithdrawalsRecord:
        return SignedWithdrawalsRecord([(owner, [*used]) for owner, used in self._nonces.items()])

    def restore(self, record: SignedWithdrawalsRecord) -> None:
        self._nonces = {owner: [*used] for owner, used in record.nonces}


def _units(text: str, token: Token) -> int:
    """The units for a decimal number of whole tokens, never rounded.

    Errors: `InvalidWithdrawal`.
    """
    whole, _, fraction = text.partition(".")
    units = int(whole + fraction.ljust(token.decimals, "0"))
    if len(fraction) > token.decimals or units > AMOUNT_MAX:
        raise InvalidWithdrawal(
            f"{text} is too large or too precise for {token.symbol}; sign an amount with at most "
            f"{token.decimals} decimals"
        )
    return units
