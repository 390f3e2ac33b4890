"""The commands for staking."""
