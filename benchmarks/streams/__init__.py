"""Thousands of WebSocket subscribers of one book, with a stream worker and without."""
