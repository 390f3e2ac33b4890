"""Voice and video calls in private rooms. A node only names the servers that connect browsers."""
