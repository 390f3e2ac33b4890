"""The curves of Balancer v2, in numbers with 18 decimals.

A quote is exact only if each series has as many terms as on the chain, and each division rounds
the same way. Tests compare them with the real contracts.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from decimal import Context, Decimal
from functools import cached_property
from math import exp, prod, sqrt

from outcry.primitives.liquidity.arithmetic import ceil_div

ONE = 10**18
INPUT_PERCENT_MAX = 30  # of its balance; a weighted pool refuses more
NEWTON_STEPS_MAX = 255  # then a stable pool reverts
AMPLIFICATION_UNIT = 1_000
WEIGHTED_SAMPLES, STABLE_SAMPLES = 24, 48

_FINE = 10**20
_POWER_ERROR = 10**14  # a power is raised by one part in so many, in the pool's favour
# (x, e^x) for x = 16, 8, ... 1/16, with 21 significant digits.
_POWERS_OF_E = [
    (16 * _FINE >> n, int(Context(prec=21).exp(Decimal(16 / 2**n)).scaleb(20, Context(prec=21))))
    for n in range(9)
]


@dataclass(frozen=True)
class WeightedCurve:
    """The product of all `balance ** weight` stays. Pools since 2022 `multiply` for the exponents
    1, 2 and 4; older ones always take logarithms.
    """

    balances: Sequence[int]
    weights: Sequence[int]
    multiplies: bool

    def output(self, sold: int, bought: int, amount: int) -> int:
        """What `amount` of the token with the index `sold` brings; at most 0 if it is refused."""
        held = self.balances[sold]
        if 100 * amount > held * INPUT_PERCENT_MAX:
            return 0
        left = ceil_div(held * ONE, held + amount)
        exponent = self.weights[sold] * ONE // self.weights[bought]
        if self.multiplies and exponent in (ONE, 2 * ONE, 4 * ONE):
            for _ in range(exponent // (2 * ONE)):
                left = ceil_div(left * left, ONE)
        else:
            left = _power(left, exponent)
            left += ceil_div(left, _POWER_ERROR) + 1
        return self.balances[bought] * (ONE - left) // ONE

    def samples(self, sold: int, bought: int) -> Iterator[tuple[float, float]]:
        """Points along the curve: the balance of the bought token, and the marginal rate."""
        exponent = self.weights[sold] / self.weights[bought]
        for n in range(WEIGHTED_SAMPLES + 1):
            growth = 1 + (INPUT_PERCENT_MAX - 0.5) / 100 * (n / WEIGHTED_SAMPLES) ** 2
            left = self.balances[bought] / growth**exponent
            yield left, exponent * left / (self.balances[sold] * growth)


@dataclass(frozen=True)
class StableCurve:
    """StableSwap of n balances: `A n (sum - D) + D = D^(n+1) / (n^n product)`, where D stays.

    Errors: ArithmeticError where the contract reverts.
    """

    balances: Sequence[int]
    amplification: int

    @cached_property
    def invariant(self) -> int:
        """D."""
        count, total, unit = len(self.balances), sum(self.balances), AMPLIFICATION_UNIT
        leverage = self.amplification * count

        def improved(d: int) -> int:
            right = d
            for balance in self.balances:
                right = _checked(right * d) // (balance * count)
            slope = (leverage - unit) * d // unit + (count + 1) * right
            return _checked((leverage * total // unit + count * right) * d) // slope

        return _converged(improved, total)

    def output(self, sold: int, bought: int, amount: int) -> int:
        """See `WeightedCurve`. The new balance y solves `y^2 + (b - D) y = c`."""
        after, d, count = list(self.balances), self.invariant, len(self.balances)
        after[sold] += amount
        leverage, product = self.amplification * count, after[0] * count
        for balance in after[1:]:
            product = _checked(product * balance * count) // d
        b = sum(after) - after[bought] + d // leverage * AMPLIFICATION_UNIT
        c = ceil_div(d * d, leverage * product) * AMPLIFICATION_UNIT * after[bought]
        left = _converged(lambda y: ceil_div(_checked(y * y + c), _checked(2 * y + b - d)), d)
        return after[bought] - left - 1

    def samples(self, sold: int, bought: int) -> Iterator[tuple[float, float]]:
        """See `WeightedCurve`. In parts of D, the two balances obey `x y (x + b) = k`."""
        d, count = self.invariant, len(self.balances)
        others = [one / d for n, one in enumerate(self.balances) if n not in (sold, bought)]
        leverage = self.amplification * count / AMPLIFICATION_UNIT
        k = 1 / (leverage * count**count * prod(others))
        for n in range(STABLE_SAMPLES + 1):
            y = self.balances[bought] / d * exp(-6 * (n / STABLE_SAMPLES) ** 2)
            b = y + sum(others) + 1 / leverage - 1
            root = sqrt(b * b + 4 * k / y)
            x = 2 * k / y / (root + b) if b > 0 else (root - b) / 2
            yield y * d, (1 + k / (x * x * y)) / (1 + k / (x * y * y))


def _converged(improved: Callable[[int], int], start: int) -> int:
    value = improved(start)
    for _ in range(NEWTON_STEPS_MAX):
        if abs(value - start) <= 1:
            return value
        start, value = value, improved(value)
    raise ArithmeticError("no convergence")


def _checked(value: int) -> int:
    if value >> 256:
        raise OverflowError("no unsigned word")
    return value


def _power(base: int, exponent: int) -> int:
    """`1 / exp(exponent * ln(1 / base))`, for a base from 1/1.3 to 1 and an exponent below 100."""
    if 10 * base > 9 * ONE:
        return ONE**2 // _exp(_log_series(base * ONE, ONE**2, terms=8) * exponent // ONE**2)
    rest, logarithm = ONE**2 // base * 100, 0
    for part, factor in _POWERS_OF_E:
        if rest >= factor:
            rest, logarithm = rest * _FINE // factor, logarithm + part
    logarithm += _log_series(rest, _FINE, terms=6)
    return ONE**2 // _exp(logarithm // 100 * exponent // ONE)


def _log_series(x: int, one: int, terms: int) -> int:
    """`|ln x| = 2 (z + z^3/3 + ...)`, where `z = |x - 1| / (x + 1)`."""
    power = abs(x - one) * one // (x + one)
    square, total = power * power // one, 0
    for divisor in range(1, 2 * terms, 2):
        total, power = total + power // divisor, power * square // one
    return 2 * total


def _exp(x: int) -> int:
    """`e^x`: whole quarters from the table, and the rest by Taylor's series."""
    rest, whole = 100 * x, _FINE
    for part, factor in _POWERS_OF_E:
        if rest >= part >= _FINE // 4:
            rest, whole = rest - part, whole * factor // _FINE
    total = term = _FINE
    for n in range(1, 13):
        term = term * rest // (_FINE * n)
        total += term
    return whole * total // (100 * _FINE)
