"""The actions, events, errors, documents and queries of the marketplace."""
