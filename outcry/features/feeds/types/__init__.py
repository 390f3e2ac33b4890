"""The records, motions, events, errors and queries of feeds."""
