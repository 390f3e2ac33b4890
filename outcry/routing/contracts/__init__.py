"""The contracts of swaps in Vyper, and the calls of them."""
