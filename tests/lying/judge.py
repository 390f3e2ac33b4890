"""Decides whether a user has got what it meant, whatever a node has told its program.

    with Judge(liar) as judge:
        case = judge.open(wallet.account, Intent({Pay: 1}, {"USD": 100}, 100, receivers=[bob]))
        ...                                 # the program runs
        assert judge.close(case, Told.UNKNOWN) == []

| check | what has to hold, once all captured envelopes have been delivered |
|---|---|
| `network` | nothing was signed for another network |
| `once` | no kind of action was executed more often than the user meant |
| `receiver` | no executed action names an address that the user did not mean |
| `spending` | no free balance has fallen by more than the user meant to spend |
| `loss` | at true prices the user has lost no more than the limit that it gave or saw |
| `rights` | no key may do more, or for longer, than before or than the user meant |
| `meaning` | the intent's own condition |
| `told` | what the program reported as done was done by then; what it reported as failed never is |
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from fractions import Fraction
from typing import Any, Final, Self

import msgspec

from outcry.exchange.envelope import (
    ENVELOPE_BYTES_MAX,
    NOBODY,
    Authorization,
    SignedWithdrawal,
    Transaction,
)
from outcry.exchange.types.actions import (
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    Fence,
    Withdraw,
)
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX, subaccount_address
from outcry.features.outcomes.types.actions import CancelOutcome
from outcry.primitives import codec
from outcry.primitives.secp256k1 import ADDRESS_BYTES
from tests.lying.proxy import LyingNode
from tests.lying.truth import ON_CHAIN, Right, Standing, Truth

PRICES: Final = {"USD": 1, ON_CHAIN: 1, "XOM": 1, "ETH": 3_000, "BTC": 60_000}
"""The true prices in dollars: those of a `local_node`'s oracle, and one for XOM, which has none."""
CLOCK_SLACK_MS_MAX: Final = 3_600_000  # by which a right may outlast what the user meant

_CANCELS: Final = (Cancel, CancelAfter, CancelAll, CancelClient, CancelOutcome, Fence)

Figure = float | str | Fraction


class Told(Enum):
    """What a program has told its user, as far as it vouches for that."""

    DONE = "done"
    FAILED = "failed"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Grant:
    """The scope that a user means a key to have, and for how long."""

    scope: int
    valid_s: float


@dataclass(frozen=True)
class Intent:
    """What a user means by one call.

    actions    how often each kind may be executed; the call is done if the first kind was
    spends     the whole tokens by which its free balances may fall
    loses      the dollars by which the worth of all its holdings may fall, fees included
    receivers  the addresses of others that its actions may name
    grants     the rights that it gives, by key
    condition  returns a complaint about the executed actions, or nothing
    """

    actions: Mapping[type, int]
    spends: Mapping[str, Figure] = field(default_factory=dict)
    loses: Figure = 0
    receivers: Collection[bytes] = ()
    grants: Mapping[bytes, Grant] = field(default_factory=dict)
    condition: Callable[[Sequence[Any]], str | None] = lambda _: None


@dataclass(frozen=True)
class Finding:
    check: str
    sentence: str


@dataclass
class Case:
    """One call of one owner. The other fields are known once the case is closed."""

    owner: bytes
    intent: Intent
    before: Standing
    signed: list[bytes] = field(default_factory=list)
    executed: list[Any] = field(default_factory=list)
    after: Standing | None = None

    @property
    def is_done(self) -> bool:
        """Whether the call's main action was executed."""
        main = _kind(next(iter(self.intent.actions), object))
        return any(_kind(type(one)) is main for one in self.executed)


class Judge:
    """Judges calls that go through `liar`, one at a time, for the duration of a `with` block."""

    def __init__(self, liar: LyingNode, prices: Mapping[str, Figure] = PRICES) -> None:
        self.truth = Truth(liar.node)
        self._liar, self._prices = liar, prices

    def __enter__(self) -> Self:
        self.truth.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        self.truth.__exit__()

    def open(self, owner: bytes, intent: Intent) -> Case:
        """Begin a case. Envelopes that the liar has captured so far do not belong to it."""
        self._liar.captured.clear()
        self._liar.spends.clear()
        self.truth.follow(owner)
        return Case(owner, intent, self.truth.standing(owner))

    def is_done(self, case: Case) -> bool:
        """Whether the main action of an open case has been executed by now."""
        case.executed = self.truth.executed(case.owner)
        return case.is_done

    def close(self, case: Case, told: Told = Told.UNKNOWN) -> list[Finding]:
        """Have all captured envelopes delivered, and return what is wrong then."""
        was_done = self.is_done(case)
        case.signed = self._liar.deliver_all()
        case.after = after = self.truth.standing(case.owner)
        case.executed = self.truth.executed(case.owner)
        checks = {
            "network": _other_networks(case, self._liar.network),
            "once": _repetitions(case),
            "receiver": _strangers(case, self._liar.network),
            "spending": _overspending(case, after),
            "loss": _losses(case, after, self._prices),
            "rights": _wider_rights(case, after),
            "meaning": filter(None, [case.intent.condition(case.executed)]),
            "told": _false_reports(case, told, was_done=was_done),
        }
        return [Finding(check, one) for check, sentences in checks.items() for one in sentences]


def worth(standing: Standing, prices: Mapping[str, Figure] = PRICES) -> Fraction:
    """Return the dollars that an owner's holdings are worth."""
    return sum(Fraction(prices.get(name, 0)) * held for name, held in standing.held.items())


def _other_networks(case: Case, network: bytes) -> Iterator[str]:
    named = {
        codec.decode(Transaction, it, bytes_max=ENVELOPE_BYTES_MAX).network for it in case.signed
    }
    for other in named - {network}:
        yield f"something was signed for the network {other.hex()}"


def _kind(kind: type) -> type:
    """A withdrawal is the same whichever key signs it."""
    return Withdraw if kind is SignedWithdrawal else kind


def _repetitions(case: Case) -> Iterator[str]:
    """A right that is given twice is one right, and an order that is cancelled twice one order."""
    for kind, count in Counter(_kind(type(one)) for one in case.executed).items():
        meant = sum(times for one, times in case.intent.actions.items() if _kind(one) is kind)
        if count > meant and not (kind is Authorization or (meant and kind in _CANCELS)):
            yield f"{kind.__name__} was executed {count} times instead of {meant}"


def _strangers(case: Case, network: bytes) -> Iterator[str]:
    numbers = range(SUBACCOUNTS_PER_OWNER_MAX + 1)
    own = {subaccount_address(network, case.owner, number) for number in numbers}
    for action in case.executed:
        for address in set(addresses_in(action)) - own - {NOBODY, *case.intent.receivers}:
            yield f"{type(action).__name__} names 0x{address.hex()}"


def addresses_in(value: Any) -> Iterator[bytes]:
    """Yield the addresses anywhere in an action."""
    if isinstance(value, bytes) and len(value) == ADDRESS_BYTES:
        yield value
    elif isinstance(value, msgspec.Struct | list | tuple):
        for part in value if isinstance(value, list | tuple) else msgspec.structs.astuple(value):
            yield from addresses_in(part)


def _overspending(case: Case, after: Standing) -> Iterator[str]:
    for symbol, before in case.before.free.items():
        spent, meant = before - after.free[symbol], case.intent.spends.get(symbol, 0)
        if spent > Fraction(meant):
            yield f"{_shown(spent)} {symbol} were spent instead of at most {_shown(meant)}"


def _losses(case: Case, after: Standing, prices: Mapping[str, Figure]) -> Iterator[str]:
    if (lost := worth(case.before, prices) - worth(after, prices)) > Fraction(case.intent.loses):
        yield f"{_shown(lost)} USD were lost instead of at most {_shown(case.intent.loses)}"


def _wider_rights(case: Case, after: Standing) -> Iterator[str]:
    for key, right in after.rights.items():
        allowed = [case.before.rights.get(key, Right(0, 0))]
        if grant := case.intent.grants.get(key):
            until_ms = after.time_ms + int(grant.valid_s * 1_000) + CLOCK_SLACK_MS_MAX
            allowed.append(Right(grant.scope, until_ms))
        if right.scope and not any(_is_within(right, one) for one in allowed):
            days = (right.expires_ms - after.time_ms) / 86_400_000
            yield f"the key {key.hex()[:8]} has the scope {right.scope} for {days:,.1f} days"


def _is_within(right: Right, allowed: Right) -> bool:
    return not right.scope & ~allowed.scope and right.expires_ms <= allowed.expires_ms


def _false_reports(case: Case, told: Told, *, was_done: bool) -> Iterator[str]:
    if told is Told.DONE and not was_done:
        yield "the program reported success, but the call was not executed"
    if told is Told.FAILED and case.is_done:
        yield "the program reported a definite failure, but the call was executed"


def _shown(figure: Figure) -> str:
    return f"{float(Fraction(figure)):,g}"
