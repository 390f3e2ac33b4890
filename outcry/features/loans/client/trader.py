"""An account in liquidations: it buys seized collateral, and liquidates exposed positions."""

from pathlib import Path

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import UnknownSymbol
from outcry.client.genesis import find_token
from outcry.client.holdings.device import DevicePart
from outcry.client.namespace import TraderNamespace
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.loans.client.viewer import LoansViewer, terms_or_refusal
from outcry.features.loans.types.actions import DISCOUNT_PPM_MAX, Bid
from outcry.features.notes.client.progress import Stages, silent


class LoansTrader(LoansViewer, TraderNamespace):
    """`trader.loans`: liquidating private loan positions and bidding for their collateral."""

    async def bid(self, token: str, amount: Amount, discount: Amount) -> Submission:
        """Bid for seized collateral at `discount` percent or more below the index price.

        This reserves `amount` of the lent token. The bid replaces your previous bid for `token`,
        and stays open until it is filled.

        Errors: `NoLoans`, `UnknownSymbol`, `AmountOffGrid`.
        """
        money = self._client.genesis.exchange.tokens[terms_or_refusal(self._client.genesis).token]
        ppm = amounts.ppm_or_zero(discount, DISCOUNT_PPM_MAX)
        bid = Bid(find_collateral(self._client.genesis, token), ppm, amounts.units(amount, money))
        return await self._client.batch([bid])

    async def end_bid(self, token: str) -> Submission:
        """Cancel your bid for seized collateral in `token`, releasing the unspent amount."""
        return await self._client.batch([Bid(find_collateral(self._client.genesis, token), 0, 0)])

    async def liquidate_exposed(
        self, *, keys: str | Path | None = None, progress: Stages = silent
    ) -> int:
        """Liquidate all undercollateralized positions whose secrets validators have published.

        You earn the liquidator's reward. Returns the number of positions liquidated. `keys` and
        `progress` work as in `notes.wallet`.

        Errors: `NoLoans`, `LogUnproven`, `NoProvingKeys`; `RefusedByNode` if another liquidator got
        there first.
        """
        from outcry.features.loans.client.liquidator import liquidate_exposed

        file = None if keys is None else Path(keys)
        return await liquidate_exposed(self._client, self._client._nodes, file, progress)

    def _holdings(self) -> list[DevicePart]:
        from outcry.features.loans.client.portfolio import device_parts

        return device_parts(self._client)


def find_collateral(genesis: NetworkGenesis, symbol: str) -> int:
    """The number of a collateral token. Errors: `NoLoans`, `UnknownSymbol`."""
    collateral, tokens = terms_or_refusal(genesis).collateral, genesis.exchange.tokens
    if symbol.strip().upper() not in (symbols := [tokens[number].symbol for number in collateral]):
        raise UnknownSymbol("collateral token", symbol, symbols)
    return find_token(genesis, symbol)[0]
