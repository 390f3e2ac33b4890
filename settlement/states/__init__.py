"""The contracts of proven states, their calls and their logs."""
