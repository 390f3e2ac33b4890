"""Hashing, keys, signatures, Merkle trees, and the canonical codec: layer 0.

Each module has a small, complete public API of its own; import it by name:

    from outcry.primitives import codec, hashing
    from outcry.primitives.ed25519 import SigningKey

    digest = hashing.digest("outcry/vote/1", network, codec.encode(vote))
"""
