"""A node's part in later tokens: it tries contracts, tells the vault, and lists proposals."""
