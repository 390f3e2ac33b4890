"""The commands for the emergency exit, which need the vault and no node."""
