"""A node's services for the shielded pool, apart from executing its rules.

service         all of it, put together for one node
proofs          verdicts on proofs, reached away from the event loop
relayer         the spends of others, checked and gathered
account         the node's own account, which sends them
key_file        the proving keys that wallets download
key_sharing     how that file gets from one validator to all nodes
settings        `[pool]` in node.toml
routes          the API's routes about the pool
account_events  what an account's stream says of private payments
faults          why a node does not relay a spend
"""
