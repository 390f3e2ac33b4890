"""What a validator does at the end of a proven state.

divergence  notices that the chain can never follow the exchange again
closing     closes an abandoned state
payments    which exits are worth their gas, and whose turn each is; no I/O
exits       sends them, once the state has a successor
schedule    for which states, and for how long
"""
