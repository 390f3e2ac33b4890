"""The commands of proven states."""
