"""A development network that begins with many accounts, orders and positions, and old history."""
