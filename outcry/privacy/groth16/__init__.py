"""Making proofs by Groth (2016) on BN254; `primitives.groth16` checks them.

proving_key  what a set-up leaves for provers
setup        a set-up whose secrets are known: for development and tests
prover       from a witness to 128 bytes
faults       what can be wrong with proving keys
"""
