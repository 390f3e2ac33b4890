"""Order matching in a proven state, which a standalone operator and the validators share. No I/O.

accounts   the accounts as the sequencer sees them
sequencer  checks and matches orders
netting    puts slots into blocks
"""
