"""Reads the guard's trees of validators from an exchange."""

from outcry.exchange.types.vault_terms import first_stakers
from outcry.primitives.evm.guard import ValidatorTree, unpack_stakers


def stakers_of(exchange, root):
    """The validators in the tree with this root; None if it is unknown or forgotten."""
    if packed := exchange.validator_trees.get(root):
        return unpack_stakers(packed)
    founders = first_stakers(exchange.genesis, exchange.context.validators)
    return founders if ValidatorTree(founders).root == root else None
