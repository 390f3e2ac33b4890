"""The commands for perpetual futures."""
