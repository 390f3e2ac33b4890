"""The commands for proven markets, of traders and of operators."""
