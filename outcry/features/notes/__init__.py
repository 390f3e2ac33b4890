"""Private payments with the notes of a shielded pool (docs/trading/private-payments.md).

The payer's program finds its notes in the pool's log (`client`, `lib`), and proves that it may turn
two of them into two others. A node sends the proof in an envelope of its own account
(`service.relayer`). Workers check it before its block is executed (`service.proofs`), and `rules`
spend the nullifiers and add the new notes. The next rollup block publishes the entry, and from then
on the vault could pay these notes.
"""
