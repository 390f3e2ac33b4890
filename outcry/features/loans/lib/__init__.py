"""What validators and liquidators do about private positions, without I/O.

    actions = keeper.duties(loans.watch)               # after each block
    watcher.read(next_entries)
    made = propose(watcher.with_paths(weak), quote, network, liquidator)
    action = made.liquidate([keys.prove(LIQUIDATION, *task) for task in made.tasks])

positions   follows positions through the pool's log, by their secrets
sealing     the boxes in which watch keys and the secrets of positions travel
keeper      one validator's watch keys, and what it owes the others
watcher     all positions whose secrets somebody knows, and the tree that they are in
discovery   which are weak, since when, and whose turn it is
proposals   a round, but for its proofs
proving     those proofs, in any process
"""
