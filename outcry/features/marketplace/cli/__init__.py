"""The commands of the marketplace."""
