"""A node's part in calls: its operator's STUN and TURN servers."""
