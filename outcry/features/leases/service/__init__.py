"""A node's part in leases: it stores the leased files, and answers queries about them."""
