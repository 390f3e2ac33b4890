"""The terms, keys, actions, events, errors and queries of cross-chain swaps."""
