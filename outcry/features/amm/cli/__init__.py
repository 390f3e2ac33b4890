"""The commands for liquidity pools and conversions."""
