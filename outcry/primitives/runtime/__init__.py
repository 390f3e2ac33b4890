"""Files, locks, worker processes and memory of the running program."""
