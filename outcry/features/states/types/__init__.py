"""The data of proven states, which circuit, contracts, operator and wallets share. No I/O.

slots   the word that a slot publishes, and the order that allows it
tree    a sparse Merkle tree
ledger  all accounts of a state, as the words change them
blocks  blocks, their pieces, and what each piece's proof claims
commits what validators sign to commit a block
keys    the verifying keys, and the hashes of the proving keys
markets how signed amounts become a price and a size
errors  the reasons for which an order is refused

docs/internals/states.md has the rules.
"""
