"""The marketplace: listings of goods and services, purchases in escrow, disputes and reviews."""
