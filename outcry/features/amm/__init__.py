"""Liquidity pools inside the order books, conversions, and flash loans."""
