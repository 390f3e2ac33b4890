"""Connections between peers: TCP, handshakes, streams and their limits."""
