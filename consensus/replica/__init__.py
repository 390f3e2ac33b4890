"""One validator's state machine in the agreement, and its parts."""
