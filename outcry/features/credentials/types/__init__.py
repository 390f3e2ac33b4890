"""The actions, events, errors and queries of credentials."""
