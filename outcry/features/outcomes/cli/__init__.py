"""The commands of outcome markets."""
