"""The logic of a shielded wallet, without I/O: the caller supplies the log, and sends actions.

    key = SpendingKey.of(evm_secret)
    wallet = Wallet(key.viewing)
    wallet.read(entries)
    step = plan(wallet.notes(), Payment(token, units, payee), fee).step
    made = draft(wallet, key, step, RelayBinding(network, relayer, last_valid))
    action = made.spend(proving_keys.prove(TRANSACTION, made.claim, made.secrets))

keys         what spends, what reads, and the address that is paid
boxes        what an entry of the log tells its payee and its payer, and nobody else
records      notes and movements
wallet       finds them in the log
positions    and its positions
planning     which notes a transfer spends, and in how many steps
changes      what it asks of a position, and can ask
drafts       the actions for a step, but for their proofs
disclosure   one payment, shown to somebody
association  the proof that a withdrawal comes from one of the accounts on a list
habits       among how many owners a withdrawal hides, by the `clues` of an observer
texts        how all that people pass on is written
faults       what can be wrong
"""
