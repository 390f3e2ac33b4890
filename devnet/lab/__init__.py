"""Simulations and scenarios of whole networks, such as attacks, chaos and market crashes.

Only the commands of `outcry devnet` may import this package.
"""
