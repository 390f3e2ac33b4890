"""The history of orders, trades and accounts: a database that an indexer fills from the segments.

Executing a block never waits for it. A query waits until it has every recorded block, so a client
that was told of a fill finds it.
"""
