"""The addresses of accounts without an owner: they are hashes, so nobody has their keys."""

from outcry.primitives.hashing import digest


def fee_collector_address(network: bytes) -> bytes:
    """The account that collects all fees of a block."""
    return digest("outcry/fees/1", network)[:20]


def pool_address(network: bytes) -> bytes:
    """The account that collects the validators' share of the fees."""
    return digest("outcry/rewards-pool/1", network)[:20]


def burn_address(network: bytes) -> bytes:
    """The account that gets what is burnt. Nobody can take it out, even after the vault stops."""
    return digest("outcry/burnt/1", network)[:20]


def reserve_address(network: bytes) -> bytes:
    """The account that rewards are emitted from; deposits to it fund them."""
    return digest("outcry/reserve/1", network)[:20]


def insurance_address(network: bytes) -> bytes:
    """The account that pays what a bankrupt cannot. Nobody has its key; anybody can pay into it."""
    return digest("outcry/insurance/1", network)[:20]
