"""The checks that an envelope passes to enter a node, and the workers that run them."""
