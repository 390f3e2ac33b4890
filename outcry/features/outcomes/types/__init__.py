"""The actions, events, errors and queries of outcome markets."""
