"""What a validator does as one of the operators of a proven state.

Each step compares the exchange with the chain, and only a cache of logs is stored. So a restart, a
snapshot, a revert and a reorganisation take the same path.

service     waits for a resolution; status and metrics
routes      the exit's proving key
operation   the steps for one state
views       what a step knows of exchange and chain
reports     which facts to report; no I/O
jobs        which block to sign, what to send, and whose turn it is; no I/O
sending     carries out those jobs
calls       their reads and transactions
signatures  of the next commit
files       where the caches of each state are
health      what goes wrong
proving     keys and provers
worker      the process that follows the logs and hashes the trees
builder     builds the cut blocks there
"""
