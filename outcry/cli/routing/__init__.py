"""The commands for swaps over Outcry and outside exchanges."""
