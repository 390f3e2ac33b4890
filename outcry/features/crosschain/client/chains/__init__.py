"""The other chains of cross-chain swaps: one interface, its two kinds, and their settings."""
