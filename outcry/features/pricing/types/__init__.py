"""The actions, events, errors and queries of paid services."""
