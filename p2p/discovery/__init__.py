"""Peer discovery: signed address records, their gossip, and the addresses that a node dials."""
