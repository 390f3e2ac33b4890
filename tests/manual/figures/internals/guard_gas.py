"""Limits in docs/internals/guard-gas.md; `tests/settlement/guard/gas.py` computes its gas."""

from outcry.settlement.compile import ROOM

assert "NUMBER_BITS: constant(uint256) = 32" in (ROOM / "contracts/v3/disputes.vy").read_text()

FIGURES = ["in up to 32 words of storage"]
