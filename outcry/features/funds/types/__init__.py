"""The actions, events, errors and queries of funds, and the arithmetic of their shares."""
