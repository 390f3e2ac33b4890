"""Names that earlier releases exported, and that programs may still use."""

import warnings

from outcry.client._owner import Owner
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.features.perpetuals.client.trader import Positions
from outcry.primitives import lazy_exports


class TraderAliases(Positions, Owner):
    """The former names of a trader's methods."""

    async def close(
        self, market: str = "account", size: Amount | None = None, price: Amount | None = None
    ) -> Submission:
        """With a market, `close_position`. Without arguments, `close_account`, with a warning: it
        does not close the connection, which ends with the `with` block.
        """
        if (market, size, price) != ("account", None, None):
            return await self.close_position(market, size, price)
        warnings.warn(
            "trader.close() closes the account, not the connection; if you mean that, call "
            "trader.close_account()",
            stacklevel=2,
        )
        return await self.close_account()


def as_written(room: str) -> lazy_exports.ModuleHooks:
    """The former name of `lazy_exports.as_imported`, which 0.2.0 exported by accident."""
    return lazy_exports.as_imported(room)
