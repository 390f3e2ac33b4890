"""The SDK for plain Python, where every call returns when it is done.

    from outcry import Wallet
    from outcry.client.synchronous import Trader

    with Trader.connect("http://127.0.0.1:8001", wallet) as trader:
        order = trader.buy("BTC-USD", "0.25", "30000")
        with trader.stream("book", market="BTC-USD") as updates:
            for update in updates: ...

All that `outcry` shows has the same names and arguments here; only these classes come from this
module. Several threads may use one of them. Functions that you pass, such as `progress`, are called
in the SDK's own thread. The types are in `synchronous.pyi`, which `make setup` writes.
"""

from outcry.client import trader, viewer
from outcry.client.evm import chain
from outcry.client.styles.wrappers import Blocking, wrapper_of

Chain = wrapper_of(chain.Chain, Blocking)
Viewer = wrapper_of(viewer.Viewer, Blocking)
Trader = wrapper_of(trader.Trader, Blocking)
