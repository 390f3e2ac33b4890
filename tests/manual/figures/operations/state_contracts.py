"""Limits and defaults in docs/operations/state-contracts.md."""

import re
from ast import literal_eval

from outcry.settlement.compile import source_of


def _constant(contract, name):
    return literal_eval(re.search(rf"{name}: .* = (.*)", source_of(contract).read_text())[1])


FIGURES = [
    f"Every {_constant('StakeOperators', 'TURN_BLOCKS')} blocks",
    f"for {_constant('StakeOperators', 'ABSENCE_S') // 60} minutes",
    *(f"{ppm / 10_000:g}%" for ppm in _constant("TokenRegistry", "BURN_PPM")),
]
