"""Private payments: the statements, their prover, and what a wallet does with notes.

    wallet = Wallet(key.viewing)
    wallet.read(entries)                                       # the pool's log
    step = plan(wallet.notes(), Payment(token, units, payee), fee).step
    made = draft(wallet, key, step, Carriage(network, relayer, last_valid))
    spend = made.spend(ProvingKeys.load(path).prove(TRANSACTION, made.claim, made.secrets))

Each part has its own public API; import it by name. `primitives.notes` has the formulas that the
exchange and the vault need, too.

circuit     rows and witness from one description
statements  the four things that can be proved
groth16     the prover, and keys from known secrets
keys        the proving keys of a network, and their file
cache       where a user's programs keep them
ceremony    keys whose secrets nobody knows
checks      the worker that checks proofs for a node
wallet      keys, boxes, notes, and the actions that spend them
loans       what validators and liquidators do about private positions
habits      among how many owners a withdrawal hides, by the `clues` of an observer
"""
