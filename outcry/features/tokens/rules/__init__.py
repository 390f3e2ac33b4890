"""The rules by which operators admit tokens and list perpetual markets."""
