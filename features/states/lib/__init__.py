"""The statements of proven states, their keys and their provers."""
