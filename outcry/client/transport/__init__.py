"""HTTP and WebSocket connections to nodes."""
