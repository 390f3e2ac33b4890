"""Concentrated liquidity in plain integers, for validators and for clients that quote.

arithmetic  prices and amounts on one stretch of constant liquidity
curve       a pool's bounds, its swaps, and the fees that they earn
lots        a curve as a maker of whole lots at whole ticks
"""
