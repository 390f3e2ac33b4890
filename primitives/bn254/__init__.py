"""The curve BN254 and the hash Poseidon over its scalars, computed by a kernel in C."""
