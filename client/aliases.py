"""Names that earlier releases exported, and that programs may still use.

The SDK calls these itself, because a released subclass may override them, or have the name of a
namespace for something else.
"""

from __future__ import annotations

import warnings
from typing import TYPE_CHECKING, Final, cast

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from collections.abc import Awaitable

    from outcry.client.amounts import Amount
    from outcry.client.envelopes.submission import Submission
    from outcry.client.trader import Trader

NAMESPACES: Final = {"staking": "validators"}
"""The features whose name was taken: `viewer.staking` are the rules in the genesis."""

VIEWER_METHODS: Final = {
    "perpetual_symbols": "perpetuals.symbols",
    "terms": "perpetuals.terms",
    "perpetual": "perpetuals.market",
    "funding": "perpetuals.funding",
    "liquidations": "perpetuals.liquidations",
    "insurance": "perpetuals.insurance",
    "oracle": "perpetuals.oracle",
    "account_margins": "perpetuals.account_margins",
    "account_margin_history": "perpetuals.account_margin_history",
    "pool": "notes.pool",
    "pool_log": "notes.log",
    "purse": "notes.wallet",
    "check_payment": "notes.check_payment",
    "check_origin": "notes.check_origin",
    "loan_rounds": "loans.rounds",
    "loan_bids": "loans.bids",
    "validator": "validators.get",
    "score": "validators.score",
    "evidence": "validators.evidence",
    "resolutions": "validators.resolutions",
    "check_joining": "validators.check_joining",
    "leases_of": "leases.of",
    "account_of": "names.account_of",
}
"""The methods of a viewer that are in a namespace, and their paths there."""

TRADER_METHODS: Final = {
    "add_margin": "perpetuals.add_margin",
    "remove_margin": "perpetuals.remove_margin",
    "margin": "perpetuals.margin",
    "margin_history": "perpetuals.margin_history",
    "positions": "perpetuals.positions",
    "position": "perpetuals.position",
    "holder_of": "perpetuals.holder_of",
    "isolated": "perpetuals.isolated",
    "set_leverage": "perpetuals.set_leverage",
    "close_position": "perpetuals.close_position",
    "protect": "perpetuals.protect",
    "isolate": "perpetuals.isolate",
    "backstop": "perpetuals.backstop",
    "preview": "perpetuals.preview",
    "bid_for_pledges": "loans.bid",
    "end_bid": "loans.end_bid",
    "liquidate_exposed": "loans.liquidate_exposed",
    "open_market": "listings.open_market",
    "close_market": "listings.close_market",
    "join": "validators.join",
    "top_up": "validators.top_up",
    "check_stake": "validators.check_stake",
    "leave": "validators.leave",
    "unjail": "validators.unjail",
    "rotate_keys": "validators.rotate_keys",
    "authorize_staking": "validators.authorize_staking",
    "lease_file": "leases.lease_file",
    "end_lease": "leases.end_lease",
    "take_name": "names.take",
    "set_room": "rooms.set_room",
    "close_room": "rooms.close_room",
}
"""The same for a trader."""


class TraderAliases:
    """The released methods of a trader that are more than another name."""

    async def close(
        self, market: str = "account", size: Amount | None = None, price: Amount | None = None
    ) -> Submission:
        """With a market, `perpetuals.close_position`. Without arguments, `close_account`, with a
        warning: it does not close the connection, which ends with the `with` block.
        """
        return await self._close_position_or_account(market, size, price)

    def _close_position_or_account(
        self, market: str = "account", size: Amount | None = None, price: Amount | None = None
    ) -> Awaitable[Submission]:
        """`close` as a plain function, so that it warns in the caller's thread in all styles."""
        trader = cast("Trader", super())  # a subclass's own `close_position` may call `close`
        if (market, size, price) != ("account", None, None):
            return trader.close_position(market, size, price)
        warnings.warn(
            "trader.close() closes the account, not the connection; if you mean that, call "
            "trader.close_account()",
            stacklevel=3,
        )
        return trader.close_account()


def as_written(room: str) -> lazy_exports.ModuleHooks:
    """The former name of `lazy_exports.as_imported`, which 0.2.0 exported by accident."""
    return lazy_exports.as_imported(room)
