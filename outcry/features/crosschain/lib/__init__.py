"""What both sides of a swap compute: their keys, and their next move."""
