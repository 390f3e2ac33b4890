"""Stakes of validators, their registrations, rewards and convictions."""
