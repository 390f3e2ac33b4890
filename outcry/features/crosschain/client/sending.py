"""Sends the steps of a swap, also past a node that withholds them, and without a usable key."""

from collections.abc import Callable
from copy import copy
from typing import TYPE_CHECKING, Final

from outcry.client.wallet import Wallet
from outcry.exchange.types.scopes import Scope
from outcry.features.crosschain.types.actions import StepLock, TakeLock
from outcry.primitives.hashing import digest

if TYPE_CHECKING:
    from outcry.answers.accounts import KeyView
    from outcry.client.trader import Trader

SPARE_KEY_S: Final = 86_400  # then it is renewed if a swap still needs it


class StepSender:
    """Sends the actions of one side of a lock."""

    def __init__(self, trader: "Trader") -> None:
        self._trader, self._repeats = trader, 0
        self._last: StepLock | TakeLock | None = None

    async def send(
        self, action: StepLock | TakeLock, before: Callable[[], None] = lambda: None
    ) -> None:
        """Send an action once it has a key and has called `before`, and wait for its execution.

        A take goes to all nodes. Each repetition asks only the next node, because a false nonce,
        height or refusal of any other one could stop it again.
        """
        trader = self._trader
        if action == self._last and len(trader.endpoints) > 1 and not trader._is_insisting:
            nodes = copy(trader._nodes)
            nodes.endpoints = [sorted(trader.endpoints)[self._repeats % len(trader.endpoints)]]
            trader = type(trader)(nodes, trader.genesis, trader.wallet, sealed=False)
            self._repeats += 1
        self._last = action
        signer = await authorized(trader)
        before()
        sent = await signer.batch([action])
        if isinstance(action, TakeLock):
            await signer._submitter.spread(sent.id)
        await signer.confirm(sent)


async def authorized(trader: "Trader") -> "Trader":
    """A trader for the same account whose key can send steps and takes.

    A new account authorizes the wallet's trading key. In any other one, the owner may have revoked
    or limited that key on purpose, so a spare one acts, which follows from the EVM key.
    """
    wallet = trader.wallet
    account = await trader.account(wallet.account)
    if trader._is_insisting or _can_trade(account.key(wallet.trading.public)):
        return trader
    if account.authorization_sequence < 0 and (sent := await trader.authorize_if_new()):
        await trader.confirm(sent)
        return trader
    seed = digest("outcry/crosschain/trading-key/1", trader.network, wallet.evm.secret)
    spare = type(trader)(trader._nodes, trader.genesis, Wallet(wallet.evm.secret, seed))
    if not _can_trade(account.key(spare.wallet.trading.public)):
        await spare.confirm(await spare.authorize(Scope.TRADE, SPARE_KEY_S))
    return spare


def _can_trade(key: "KeyView | None") -> bool:
    """Whether a key can act for the main account. If it has expired, the SDK renews it."""
    return key is not None and bool(key.scope & Scope.TRADE) and not key.subaccount
