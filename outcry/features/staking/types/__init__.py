"""The actions, events, errors, queries and responses of staking."""
