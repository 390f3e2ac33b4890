"""Finds a trading key for the steps of a swap, also in an account that a lock has just opened."""

from typing import TYPE_CHECKING, Final

from outcry.client.wallet import Wallet
from outcry.exchange.types.scopes import Scope
from outcry.primitives.hashing import digest

if TYPE_CHECKING:
    from outcry.answers.accounts import KeyView
    from outcry.client.trader import Trader

SPARE_KEY_S: Final = 86_400  # then it is renewed if a swap still needs it


async def authorized(trader: "Trader") -> "Trader":
    """A trader for the same account whose key can send steps and takes.

    A new account authorizes the wallet's trading key. In any other one, the owner may have revoked
    or limited that key on purpose, so a spare one acts, which follows from the EVM key.
    """
    wallet = trader.wallet
    account = await trader.account(wallet.account)
    if trader._is_insisting or _can_trade(account.key(wallet.trading.public)):
        return trader
    if not account.authorization_sequence:
        await trader.confirm(await trader.authorize())
        return trader
    seed = digest("outcry/crosschain/trading-key/1", trader.network, wallet.evm.secret)
    spare = type(trader)(trader._nodes, trader.genesis, Wallet(wallet.evm.secret, seed))
    if not _can_trade(account.key(spare.wallet.trading.public)):
        await spare.confirm(await spare.authorize(Scope.TRADE, SPARE_KEY_S))
    return spare


def _can_trade(key: "KeyView | None") -> bool:
    """Whether a key can act for the main account. If it has expired, the SDK renews it."""
    return key is not None and bool(key.scope & Scope.TRADE) and not key.subaccount
