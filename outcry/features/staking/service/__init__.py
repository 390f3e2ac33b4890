"""A node's part in staking: it answers queries about validators, scores and resolutions."""
