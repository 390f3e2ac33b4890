"""The commands for funds and their treasury."""
