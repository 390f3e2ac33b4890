"""The genesis of a new network: its first validators, its rules, and the genesis document."""
