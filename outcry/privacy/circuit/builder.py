"""Describes a statement once, without numbers: its rows, and how each wire follows from the inputs.

    circuit = Circuit(inputs=1)
    (cube,) = circuit.inputs
    x = circuit.secret("x")
    circuit.equal("the cube is that of x", x * x * x, cube)
    compiled = circuit.compile()

Sums and multiples cost nothing; a product of two values costs a wire and a row. A wire is an input,
a secret, or comes with the row that leaves it one value: nothing here can assign without
constraining. Every other row belongs to a guard, whose name says what is true if its rows hold.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from itertools import accumulate, chain
from typing import Final, NamedTuple, TypeAlias

from outcry.primitives.bn254.field import ORDER, pack_scalars
from outcry.privacy.circuit import compiled

Terms: TypeAlias = dict[int, int]
"""By wire its factor, which is a scalar other than 0."""

_ONE: Final = 0  # the wire


class Value:
    """A linear combination of wires. Arithmetic with values and integers is modulo the order."""

    __slots__ = ("circuit", "terms")

    def __init__(self, circuit: Circuit, terms: Terms) -> None:
        self.circuit, self.terms = circuit, terms

    def __add__(self, other: Value | int) -> Value:
        return self.circuit.weighted((1, 1), (self, other))

    def __sub__(self, other: Value | int) -> Value:
        return self.circuit.weighted((1, -1), (self, other))

    def __rsub__(self, other: int) -> Value:
        return self.circuit.weighted((-1, 1), (self, other))

    def __mul__(self, other: Value | int) -> Value:
        return self.circuit.product(self, other)

    __radd__ = __add__
    __rmul__ = __mul__

    def __bool__(self) -> bool:
        raise TypeError("a value has no number while its circuit is described: use a guard")


class _Row(NamedTuple):
    a: Terms
    b: Terms
    c: Terms
    step: compiled.Step = compiled.Step.CHECK
    target: int = 0


class _Run(NamedTuple):
    """Consecutive rows, and for each wire that they name its number in the whole circuit."""

    rows: list[_Row]
    wires: Sequence[int] | None = None


class Circuit:
    """A circuit under construction. Errors: ValueError for a name that is used twice."""

    def __init__(self, inputs: int) -> None:
        self._wires, self._prefix = 1, ""
        self._runs: list[_Run] = []
        self._rows: list[_Row] = []  # those after the runs
        self._secrets: dict[str, int] = {}
        self._guards: dict[str, compiled.Guard] = {}
        self.inputs: Final = [self._value(self._new_wire()) for _ in range(inputs)]

    @contextmanager
    def named(self, prefix: str) -> Iterator[None]:
        """Begin the names of secrets and guards with a prefix, so that a part can be repeated."""
        outer, self._prefix = self._prefix, self._prefix + prefix
        yield
        self._prefix = outer

    def secret(self, name: str) -> Value:
        """A scalar that the prover chooses freely."""
        self._name_secret(name, wire := self._new_wire())
        return self._value(wire)

    def secrets(self, name: str, count: int) -> list[Value]:
        """The secrets `name 0`, `name 1`, ...; see `numbered`."""
        return [self.secret(each) for each in numbered(name, range(count))]

    # ---- arithmetic ---------------------------------------------------------------------------

    def weighted(self, factors: Sequence[int], values: Sequence[Value | int]) -> Value:
        """The sum of each value times its factor."""
        total: Terms = {}
        for factor, value in zip(factors, values, strict=True):
            for wire, own in self._terms(value).items():
                total[wire] = total.get(wire, 0) + factor * own
        return Value(self, {wire: rest for wire, sum_ in total.items() if (rest := sum_ % ORDER)})

    def product(self, left: Value | int, right: Value | int, plus: Value | int = 0) -> Value:
        """`left * right + plus`: one wire, unless a factor is a constant."""
        a, b = self._terms(left), self._terms(right)
        for constant, other in ((a, right), (b, left)):
            if constant.keys() <= {_ONE}:
                return self.weighted((constant.get(_ONE, 0), 1), (other, plus))
        wire = self._new_wire()
        result = self._value(wire)
        self._rows.append(_Row(a, b, (result - plus).terms, compiled.Step.PRODUCT, wire))
        return result

    def quotient(self, above: Value, below: Value) -> Value:
        """`above / below`: one wire. Guards must rule out a `below` of 0, which frees it."""
        wire = self._new_wire()
        row = _Row(self._terms(below), {wire: 1}, self._terms(above), compiled.Step.INVERSE, wire)
        self._rows.append(row)
        return self._value(wire)

    def apply(self, formula: Value, arguments: Sequence[Value | int]) -> Value:
        """What a value of another circuit is for these inputs. Its rows are copied, which is far
        quicker than describing them again. That circuit may have nothing but products."""
        source = formula.circuit
        if (
            source._secrets
            or source._guards
            or source._runs
            or len(arguments) != len(source.inputs)
        ):
            raise ValueError("a formula takes one argument for each input, and only computes")
        given = [1, *arguments]
        shift = self._wires - len(given)

        def moved(terms: Terms) -> Terms:
            own = {wire + shift: factor for wire, factor in terms.items() if wire >= len(given)}
            if outer := [wire for wire in terms if wire < len(given)]:
                factors, values = [terms[wire] for wire in outer], [given[wire] for wire in outer]
                own |= self.weighted(factors, values).terms
            return own

        for a, b, c, step, target in source._rows:
            self._rows.append(_Row(moved(a), moved(b), moved(c), step, target + shift))
        self._wires = source._wires + shift
        return Value(self, moved(formula.terms))

    def include(self, results: Sequence[Value], arguments: Sequence[Value]) -> list[Value]:
        """What values of another circuit are for these inputs, with its secrets and guards.

        It equals describing that part again, but stores and compiles its rows only once.
        """
        part = results[0].circuit
        wires = [*dict.fromkeys(chain([_ONE], *map(self._terms, arguments)))]
        is_plain = [one.terms for one in arguments] == [{wire: 1} for wire in wires[1:]]
        if part._runs or not is_plain or len(arguments) != len(part.inputs):
            raise ValueError("a part takes a different wire for each input, and has no parts")
        wires += [self._new_wire() for _ in range(len(wires), part._wires)]
        for name, wire in part._secrets.items():
            self._name_secret(name, wires[wire])
        for guard in part._guards.values():
            self._name_guard(guard.name, guard.start, guard.stop)
        self._runs += _Run(self._rows), _Run(part._rows, wires)
        self._rows = []
        return [
            Value(self, {wires[wire]: factor for wire, factor in part._terms(one).items()})
            for one in results
        ]

    # ---- guards -------------------------------------------------------------------------------

    def equal(self, name: str, left: Value, right: Value | int) -> None:
        """Holds if both are the same scalar."""
        self._guard(name, _Row(self._terms(left), self._terms(1), self._terms(right)))

    def either_zero(self, name: str, left: Value, right: Value) -> None:
        """Holds if one of the two is 0, or both."""
        self._guard(name, _Row(self._terms(left), self._terms(right), {}))

    def nonzero(self, name: str, value: Value) -> None:
        """Holds unless the value is 0."""
        inverse = self._new_wire()
        row = _Row(self._terms(value), {inverse: 1}, self._terms(1), compiled.Step.INVERSE, inverse)
        self._guard(name, row)

    def fits(self, name: str, value: Value, bits: int) -> list[Value]:
        """Holds if 0 <= value < 2^bits. Gives the bits, the lowest first.

        As a comparison, `fits(larger - smaller)` is sound only if both sides are known to be far
        below the order. Errors: ValueError beyond `RANGE_BITS_MAX`.
        """
        if not 0 < bits <= compiled.RANGE_BITS_MAX:
            raise ValueError(f"a range has 1 to {compiled.RANGE_BITS_MAX} bits, not {bits}")
        wires = [self._new_wire() for _ in range(bits)]
        powers = {wire: 1 << place for place, wire in enumerate(wires)}
        self._guard(
            name,
            _Row(powers, self._terms(1), self._terms(value), compiled.Step.BITS, wires[0]),
            *(_Row({wire: 1}, {wire: 1}, {wire: 1}) for wire in wires),
        )
        return [self._value(wire) for wire in wires]

    # ---- the result ---------------------------------------------------------------------------

    def compile(self) -> compiled.Compiled:
        """The rows so far, and one more for wire 0 and each input.

        These say nothing, but give each input a part of the verifying key that no other wire can
        make up for: so a proof is bound also to an input that no guard looks at.
        """
        rows = self._rows + [_Row({wire: 1}, {}, {}) for wire in range(1 + len(self.inputs))]
        runs, places = [*self._runs, _Run(rows)], {1: 0, ORDER - 1: 1}
        targets = (_renumbered([row.target for row in run.rows], run) for run in runs)
        return compiled.Compiled(
            inputs=len(self.inputs),
            wires=self._wires,
            a=_matrix(runs, "a", places),
            b=_matrix(runs, "b", places),
            c=_matrix(runs, "c", places),
            coefficients=pack_scalars(places),
            steps=bytes(row.step for run in runs for row in run.rows),
            targets=b"".join(targets),
            secrets=dict(self._secrets),
            guards=list(self._guards.values()),
        )

    def _guard(self, name: str, *rows: _Row) -> None:
        self._name_guard(name, 0, len(rows))
        self._rows += rows

    def _name_guard(self, name: str, start: int, stop: int) -> None:
        """Name some of the rows that are added next."""
        if (name := self._prefix + name) in self._guards:
            raise ValueError(f"two guards are called {name!r}")
        before = len(self._rows) + sum(len(run.rows) for run in self._runs)
        self._guards[name] = compiled.Guard(name, before + start, before + stop)

    def _name_secret(self, name: str, wire: int) -> None:
        if (name := self._prefix + name) in self._secrets:
            raise ValueError(f"two secrets are called {name!r}")
        self._secrets[name] = wire

    def _new_wire(self) -> int:
        self._wires += 1
        return self._wires - 1

    def _value(self, wire: int) -> Value:
        return Value(self, {wire: 1})

    def _terms(self, value: Value | int) -> Terms:
        if isinstance(value, int):
            return {_ONE: value % ORDER} if value % ORDER else {}
        if value.circuit is not self:
            raise ValueError("the value is one of another circuit")
        return value.terms


def numbered(name: str, scalars: Sequence[int]) -> dict[str, int]:
    """The values of what `Circuit.secrets` has asked for."""
    return {f"{name} {number}": scalar for number, scalar in enumerate(scalars)}


def _matrix(runs: list[_Run], side: str, places: dict[int, int]) -> compiled.Matrix:
    """One side of all rows. Factors that are not in `places` yet are added to it."""
    distinct = {id(run.rows): run.rows for run in runs}
    flat = {
        key: _flattened([getattr(row, side) for row in rows], places)
        for key, rows in distinct.items()
    }
    lengths, wires, factors = zip(*(flat[id(run.rows)] for run in runs), strict=True)
    return compiled.Matrix(
        starts=compiled.pack_indices([0, *accumulate(chain(*lengths))]),
        wires=b"".join(map(_renumbered, wires, runs)),
        coefficients=b"".join(factors),
    )


def _flattened(rows: list[Terms], places: dict[int, int]) -> tuple[list[int], list[int], bytes]:
    """The length of each row, the wire of each entry, and the packed places of their factors."""
    factors = [places.setdefault(factor, len(places)) for row in rows for factor in row.values()]
    return [*map(len, rows)], [*chain(*rows)], compiled.pack_indices(factors)


def _renumbered(wires: list[int], run: _Run) -> bytes:
    numbers = run.wires
    return compiled.pack_indices([numbers[wire] for wire in wires] if numbers else wires)
