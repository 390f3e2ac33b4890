"""The commands for listings."""
