"""Other chains beside a development network, and a solver that swaps with them."""

ENDPOINTS = 4  # two for each chain
FINALITY_S = 2
