"""A proven market in a development network: its opening, and its bots."""
