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

A token's fee is what orders sold, less what they got. The burner gets the share of the token's
tier, credits take from the rest, and the fee account gets what is left. An operator can avoid the
burning by trading against the order itself.

Some things are left out on purpose. A proof of the matching would cost constraints for every
cancellation. Inbox fees in dollars would let a false price block exits. A fee in a third token
would need a third path in each slot. ECDSA takes too many constraints, so owners register such
orders. Funds are pulled before matching, so no ring can fail, and the coin cannot be pulled. Tokens
that a contract may not hold could fail after the proof.
"""
