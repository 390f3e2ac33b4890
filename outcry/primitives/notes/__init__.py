"""The formulas for private notes that exchange, wallets and vault must compute alike.

formulas     how keys, notes, positions and nullifiers follow from their secrets
claims       the public inputs of the statements, and what a proof is bound to
keys         the verifying keys of all statements
development  those of development networks
soundness    whether a network may rest on such keys
cover        what a debt is worth, and how far collateral must cover it
operations   the loan operations: what a proof can do beside paying
entries      the pool's log: all that is public of it, and all that a wallet needs
tree         the tree of all notes and positions
nullifiers   the tree that shows the vault which nullifiers were not used
"""
