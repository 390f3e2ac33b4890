"""The operator of a proven state: `outcry state run`. docs/operations/states.md is its manual.

netting    puts slots into blocks, without I/O
sequencer  checks and matches orders, without I/O
store      orders and blocks on disk
desk       joins sequencer and store, and answers queries
operator   follows the chain, commits, proves and claims
server     the HTTP API
"""
