"""A node's routes for aggregators and charts, and its record of each day's fees."""
