"""Exchanges beside Outcry on a development chain, so that swaps have somewhere to go."""
