"""Other chains beside a development network, and a solver that swaps with them."""
