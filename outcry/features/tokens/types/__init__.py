"""The actions, events, errors and queries of later tokens and perpetual markets."""
