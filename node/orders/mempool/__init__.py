"""The envelopes that a node holds, their status, and the batches that they form."""
