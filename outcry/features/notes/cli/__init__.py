"""The commands for private payments."""
