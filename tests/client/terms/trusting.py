"""For traders in tests whose node is honest, and which are not about term sheets."""


def accept_any(_sheet):
    """An `approve_terms` that takes the node's word."""
    return True
