"""Moving an account's money into the shielded pool."""

from pathlib import Path

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.genesis import find_token
from outcry.client.holdings.device import DevicePart
from outcry.client.logs import get_logger
from outcry.client.namespace import TraderNamespace
from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.notes.client.faults import (
    KeysNotSaved,
    NoPool,
    NoProvingKeys,
    ShieldedForOther,
)
from outcry.features.notes.client.progress import Stages, silent
from outcry.features.notes.client.viewer import NotesViewer
from outcry.features.notes.types.actions import Shield

log = get_logger("outcry.client.notes")


class NotesTrader(NotesViewer, TraderNamespace):
    """The SDK's methods with which an account pays into the shielded pool."""

    _has_sought_keys = False

    async def keep_keys(self, keys: str | Path | None = None, *, progress: Stages = silent) -> None:
        """Save the proving keys on this machine, from a node or from the file `keys`.

        Notes cannot be spent without these keys, so `shield` calls this first and logs a warning if
        it fails.

        Errors: `NoPool`, `NoProvingKeys`, `KeysNotSaved`, `KeysUnusable`.
        """
        from outcry.features.notes.client.keys import Prover

        if not (await self.pool()).is_open:
            raise NoPool
        self._has_sought_keys = True
        file = None if keys is None else Path(keys)
        await Prover(self._client._nodes, self._log(progress), file, progress).require()

    async def shield(
        self, token: str, amount: Amount, *, memo: str = "", another: bool = False
    ) -> Submission:
        """Shield part of the free balance as a private note, to be spent with `notes.wallet`.

        The network fee is charged in addition to the amount. The account and the amount are public.
        Like `Trader.pay`, this call is safe to retry, and `another=True` shields anew in any case.

        Errors: `NoPool`, `MemoTooLong`, `KernelMissing`; `ShieldedForOther` if the account is
        another owner's.
        """
        from outcry.features.notes.client.spender import viewing_key_of
        from outcry.features.notes.lib.drafts import shield

        number, parameters = find_token(self._client.genesis, token)
        units = amounts.units(amount, parameters)
        if self._client.acts_for_others:
            raise ShieldedForOther
        if not (await self.pool()).is_open:
            raise NoPool
        try:
            if not self._has_sought_keys:
                await self.keep_keys()
        except (NoProvingKeys, KeysNotSaved) as fault:
            log.warning("shielding_without_proving_keys", reason=str(fault))
        client = self._client
        action = shield(viewing_key_of(client.wallet), number, units, memo)
        purpose = client._command[0] if client._command else f"shield {units} {number}"
        return await client._send_noted([action], purpose, another=another)

    async def _explain(self, action: Action, code: str) -> tuple[str, str] | None:
        pool = self._client.genesis.exchange.pool
        if code == InsufficientFunds.code and isinstance(action, Shield) and pool is not None:
            units = action.units + pool.fee_units[action.token]
            return await self._client._shortfall(action.token, units)
        return None

    def _holdings(self) -> list[DevicePart]:
        from outcry.features.notes.client.portfolio import device_parts

        return device_parts(self._client)
