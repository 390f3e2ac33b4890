"""The endpoints that need a bot's credentials: orders, balances, positions and user data."""
