"""An account's margin among its holdings, and the oracle's indexes as reference prices."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.features.perpetuals.service.index_prices import index_prices
from outcry.node.risk.holdings import Holding, HoldingSource, IndexPrice


class MarginHoldings(HoldingSource):
    """Cash after funding, the unrealised PnL of each position at its mark, and collateral."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        perpetuals, account = exchange.perpetuals, exchange.accounts.get(address)
        if perpetuals is None or account is None or account not in perpetuals.clearing.margins:
            return
        margin, token = perpetuals.clearing.margins[account], perpetuals.clearing.token
        profits = {
            contract.book.symbol: position.size * contract.lot_worth - position.cost
            for contract, position in margin.positions.items()
        }
        yield Holding("margin", "cash", token, margin.value() - sum(profits.values()))
        for symbol, profit in profits.items():
            yield Holding("margin", f"unrealised PnL in {symbol}", token, profit)
        for contract, lots in margin.posted.items():
            if (collateral := contract.terms.collateral) is not None:
                yield Holding("margin", "collateral", collateral.token, lots * collateral.lot_units)

    def index_prices(self, exchange: Exchange) -> Iterator[IndexPrice]:
        return index_prices(exchange)
