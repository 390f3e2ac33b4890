"""The operator of a proven state: `outcry state run`. docs/operations/states.md is its manual.

terms      reads markets and fees from a file
store      orders and blocks on disk
desk       joins sequencer and store, and answers queries
drafts     builds blocks, and compares them with the chain
calls      the transactions and reads on the chain
operator   the steps: follow, build, commit, prove, claim
server     the HTTP API
"""
