"""What a node does for the pool of private notes, beside executing its rules.

service   all of it, put together for one node
proofs    verdicts on proofs, reached away from the event loop
carrier   the spends of others, checked and gathered
account   the node's own account, which sends them
key_file  the proving keys that wallets download
settings  `[pool]` in node.toml
"""
