"""The zero-knowledge proofs of private payments and loans: statements, prover and keys.

    proof = ProvingKeys.load(path).prove(TRANSACTION, claim, secrets)

Each part has its own public API; import it by name. `primitives.notes` has the formulas that the
exchange and the vault need, too.

circuit     rows and witness from one description
statements  the four things that can be proved
groth16     the prover, and keys from known secrets
keys        the proving keys of a network, and their file
cache       where a user's programs keep them
ceremony    keys whose secrets nobody knows
states      the statements, keys and provers of proven states
checks      the worker that checks proofs for a node
"""
