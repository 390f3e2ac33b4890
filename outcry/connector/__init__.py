"""Binance's spot and USD-M futures APIs on the trader's machine, for bots that already exist.

    async with open_connector(trader, profile, print, port=9100) as connector:
        print(connector.url)

A bot knows only the address and a local secret. The connector signs and seals its orders with a key
that cannot withdraw. `service` starts it, `server` speaks HTTP and WebSocket, and `market_data` and
`trading` declare their endpoints and streams through `api`. `account` makes each order and each
fill count once.
"""
