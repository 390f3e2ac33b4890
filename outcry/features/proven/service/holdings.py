"""An owner's money in the proven ledger among its holdings."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.features.proven.service.views import ledger_of
from outcry.features.proven.service.worth import proven_holdings
from outcry.node.risk.holdings import Holding, HoldingSource
from outcry.node.risk.past import PastReader


class ProvenHoldings(HoldingSource):
    """The balances of an owner's accounts there, unless the state is closed."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        ledger = ledger_of(exchange)
        if ledger is None or ledger.condition == "closed":
            return
        for account in ledger.accounts.get(address, ()):
            for number, wallet in ledger.sequencer.account(account).funds.wallets.used():
                if (token := ledger.terms.token_id(number)) is not None:
                    yield Holding("proven", "balance", token, wallet.free)
                    yield Holding("proven", "orders", token, wallet.reserved)

    def unread(self, exchange: Exchange, owner: bytes) -> Iterator[str]:
        if (ledger := ledger_of(exchange)) is None:
            return
        held = {
            one for account in ledger.accounts.get(owner, ()) for one in ledger.balances(account)
        }
        if held and ledger.condition == "closed":
            yield "the proven ledger is closed, and nodes do not see who has left it: outcry exit"
        elif None in map(ledger.terms.token_id, held):
            yield "the proven ledger holds a token that its markets do not list"

    def past(self, exchange: Exchange, address: bytes) -> PastReader | None:
        return proven_holdings(exchange, address)
