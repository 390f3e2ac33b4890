"""HTTP and WebSocket on loopback, with Binance's rules for keys, signatures and sessions.

It uses h11 and wsproto directly, because a general ASGI server would take most of an order's time.
"""
