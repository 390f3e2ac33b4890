"""A node's part in cross-chain swaps: routes, proofs of locks, their history, and the relay."""
