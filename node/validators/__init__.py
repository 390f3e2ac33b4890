"""The validator set from epoch to epoch: participation, elections, the beacon, key rotation."""
