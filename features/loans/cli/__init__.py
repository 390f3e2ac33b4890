"""The commands for loans."""
