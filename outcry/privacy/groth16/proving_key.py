"""The Groth16 proving key of one statement."""

from typing import Final, NamedTuple

from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.codec import Record
from outcry.primitives.notes.keys import VerifyingKey
from outcry.privacy.circuit import Compiled

_BETA: Final = G1.point_bytes  # where it lies in a verifying key; gamma and delta follow
_DELTA: Final = _BETA + 2 * G2.point_bytes


class Anchors(NamedTuple):
    """The points of a verifying key that a prover needs, too."""

    alpha: bytes
    beta: bytes
    delta: bytes


class ProvingKey(Record):
    """A Groth16 proving key: a set-up's secrets tau, alpha, beta and delta, times the generators.

    A_i, B_i and C_i are the polynomials whose values are the factors of wire i in each row, and
    Z is the one that is 0 on all the domain. Points are as the EVM has them.

    rows       the circuit, as `Compiled.encode` gives it
    verifying  the key that checks the proofs
    a          in G1, for each wire: A_i(tau)
    b          in G2, for each wire: B_i(tau)
    private    in G1, for each wire behind the claim: (beta A_i + alpha B_i + C_i)(tau) / delta
    quotient   in G1, for each k below the domain's size less 1: tau^k Z(tau) / delta
    """

    rows: bytes
    verifying: VerifyingKey
    a: bytes
    b: bytes
    private: bytes
    quotient: bytes

    @property
    def anchors(self) -> Anchors:
        """Alpha in G1, beta and delta in G2."""
        key, length = self.verifying, G2.point_bytes
        return Anchors(key[:_BETA], key[_BETA : _BETA + length], key[_DELTA : _DELTA + length])

    def circuit(self) -> Compiled:
        """The rows, decoded. Errors: ValueError, also if they need other numbers of points."""
        compiled = Compiled.decode(self.rows, len(self.rows))  # the key's file has a limit
        private = compiled.wires - compiled.inputs - 1
        needed = compiled.wires, compiled.wires, private, Domain.covering(compiled.rows).size - 1
        held = G1.count(self.a), G2.count(self.b), G1.count(self.private), G1.count(self.quotient)
        if held != needed:
            raise ValueError(f"its rows need {needed} points, and it has {held}")
        return compiled
