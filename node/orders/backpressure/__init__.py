"""How many envelopes a node takes: only as many as the network executes soon."""
