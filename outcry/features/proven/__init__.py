"""Proven markets: the validators operate a proven state; see docs/internals/proven.md.

An order gets a second signature that a circuit can check (`client`), and travels in a sealed
envelope like any other. The usual engine matches it, and its fills become a slot of the open block
(`rules`). Validators build and sign that block (`service`). One of them sends it under its bond and
proves it, and the trade is final once they report that the chain has accepted the proof.
"""
