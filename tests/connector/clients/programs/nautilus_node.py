"""A node of NautilusTrader without a database, which keeps what it knows in state.json.

With the argument "trade" it places four orders. Otherwise it only reconciles.
"""

import json
import sys
from datetime import timedelta
from pathlib import Path

from nautilus_trader.adapters import binance
from nautilus_trader.config import LoggingConfig, StrategyConfig, TradingNodeConfig
from nautilus_trader.live.node import TradingNode
from nautilus_trader.model import InstrumentId
from nautilus_trader.model.enums import OrderSide, TriggerType
from nautilus_trader.trading import Strategy
from outcry_settings import DATA_CLIENTS, EXEC_CLIENTS

MARKET = InstrumentId.from_str(sys.argv[1])
START_S_MAX = 300


class Reporter(Strategy):
    should_trade = "trade" in sys.argv

    def on_start(self):
        self.subscribe_quote_ticks(MARKET)
        self.subscribe_order_book_deltas(MARKET)
        self.clock.set_timer("report", timedelta(seconds=0.5), callback=self.report)

    def on_quote_tick(self, _tick):
        if not self.should_trade:
            return
        self.should_trade = False
        instrument, orders = self.cache.instrument(MARKET), self.order_factory
        size, price = instrument.make_qty, instrument.make_price
        trigger = TriggerType.MARK_PRICE
        for order in (
            orders.market(MARKET, OrderSide.BUY, size(20)),
            orders.limit(MARKET, OrderSide.BUY, size(30), price(0.999)),
            orders.limit(MARKET, OrderSide.BUY, size(40), price(0.98)),
            orders.stop_limit(MARKET, OrderSide.SELL, size(10), price(0.96), price(0.97), trigger),
        ):
            self.submit_order(order)

    def report(self, _event):
        book = self.cache.order_book(MARKET)
        own = [order for order in self.cache.orders() if order.client_order_id.value[:2] == "O-"]
        state = {
            "orders": {
                int(order.quantity): [order.status_string(), int(order.filled_qty)] for order in own
            },
            "ids": sorted(order.client_order_id.value for order in own),
            "corrections": len(self.cache.orders()) - len(own),
            "position": float(self.portfolio.net_position(MARKET)),
            "best_bid": book and float(book.best_bid_price() or 0),
            "taker_fee": float(self.cache.instrument(MARKET).taker_fee),
        }
        Path("state.new").write_text(json.dumps(state))
        Path("state.new").replace("state.json")


node = TradingNode(
    TradingNodeConfig(
        data_clients=DATA_CLIENTS,
        exec_clients=EXEC_CLIENTS,
        logging=LoggingConfig(log_colors=False),
        timeout_connection=START_S_MAX,
        timeout_reconciliation=START_S_MAX,
        timeout_portfolio=START_S_MAX,
    )
)
node.add_data_client_factory("BINANCE", binance.BinanceLiveDataClientFactory)
node.add_exec_client_factory("BINANCE", binance.BinanceLiveExecClientFactory)
node.trader.add_strategy(Reporter(StrategyConfig(external_order_claims=[MARKET])))
node.build()
node.run()
