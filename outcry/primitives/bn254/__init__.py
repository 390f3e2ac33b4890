"""The curve BN254 and the hash Poseidon over its scalars, computed by a kernel in C.

field       the two primes, and how numbers are written
curve       sums and multiples of points in G1 and G2
pairing     whether a product of pairings is one
domain      polynomials by their values
poseidon    the hash; `grain` derives its constants
babyjubjub  a curve over the scalars, and signatures that a circuit can check
kernel      loads the C in `c/`, which `building` compiles; read `c/kernel.h` first
"""
