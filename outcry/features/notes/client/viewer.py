"""The pool of private notes, as a part of `Viewer`. `features.notes.client` is loaded when it is
used."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

from outcry.client.namespace import Namespace
from outcry.features.notes.client.progress import Stages, silent
from outcry.features.notes.types.responses import PoolView

if TYPE_CHECKING:
    from outcry.answers.ledger import LedgerEntry
    from outcry.client.ledger.parts import LedgerOwner, LedgerPart
    from outcry.client.wallet import Wallet
    from outcry.features.notes.client.checks import ShownOrigin, ShownPayment
    from outcry.features.notes.client.log import ProvenLog
    from outcry.features.notes.client.shielded_wallet import ShieldedWallet
    from outcry.features.notes.lib.association import AssociationSet


class NotesViewer(Namespace):
    """The SDK's queries about private payments. docs/trading/private-payments.md has the rules."""

    async def pool(self) -> PoolView:
        """Return the shielded pool's totals and fees, and the node's offer to relay proofs.

        Errors: `NoPool` if the network's vault does not support notes.
        """
        if not self._client.genesis.exchange.pays_notes:  # its nodes may not know the question
            from outcry.features.notes.client.faults import NoPool

            raise NoPool
        from outcry.features.notes.client.unproven import pool_of

        return await pool_of(self._client._nodes, len(self._client.genesis.exchange.tokens))

    async def log(self, *, progress: Stages = silent) -> list[bytes]:
        """Return the shielded pool's public log, verified against the validators' signatures.

        Entries are listed oldest first. Decode them with `primitives.notes.entries.decode_entry`.

        Errors: `NoPool`, `LogUnproven`.
        """
        log = self._log(progress)
        await log.catch_up()
        return await log.read(lambda: log.entries[:])

    def wallet(
        self, key: Wallet | str, *, keys: str | Path | None = None, progress: Stages = silent
    ) -> ShieldedWallet:
        """Open a shielded wallet. No exchange account is required.

        `key` is a wallet, or a viewing key string for read-only access. `keys` is the path of a
        file with the proving keys, in case no node serves them.

        `progress` is called with a description of the current task, the amount of work done, and
        the total, which is 0 if unknown.

        Errors: `Mistyped`, `KernelMissing`.
        """
        from outcry.features.notes.client.shielded_wallet import ShieldedWallet

        file = None if keys is None else Path(keys)
        return ShieldedWallet(self._client, self._client._nodes, key, file, progress)

    async def check_payment(self, proof: str, *, progress: Stages = silent) -> ShownPayment:
        """Verify a proof from `ShieldedWallet.show`, and return the payment that it discloses.

        Errors: `Mistyped`, `NoSuchEntry`, `FalseDisclosure`, `NoPool`, `LogUnproven`.
        """
        from outcry.features.notes.client.checks import check_payment

        return await check_payment(self._log(progress), proof)

    async def check_origin(
        self, proof: str, accounts: AssociationSet, *, progress: Stages = silent
    ) -> ShownOrigin:
        """Verify a proof from `ShieldedWallet.show_origin`, and return its withdrawal.

        The proof shows that the money came from one of `accounts`.

        Errors: any error from `check_payment`.
        """
        from outcry.features.notes.client.checks import check_origin

        return await check_origin(self._log(progress), self._client.network, proof, accounts)

    async def _earlier_entries(self, owner: LedgerOwner) -> list[LedgerEntry]:
        genesis = self._client.genesis.exchange
        if not genesis.pays_notes or not (pool := await self.pool()).entries:
            return []
        from outcry.features.notes.client.public_ledger import log_entries

        fees = [one.fee for one in pool.tokens]
        return list(log_entries(await self.log(), owner, genesis.tokens, fees))

    async def _ledger_part(self, owner: LedgerOwner) -> LedgerPart | None:
        from outcry.client.ledger.parts import LedgerPart
        from outcry.primitives.bn254.kernel import KernelMissing

        genesis = self._client.genesis.exchange
        if owner.wallet is None or not genesis.pays_notes or not (await self.pool()).entries:
            return None
        try:
            from outcry.features.notes.client.ledger import private_history
            from outcry.features.notes.client.spender import viewing_key_of

            history = await self.wallet(viewing_key_of(owner.wallet).text()).history()
        except KernelMissing as fault:
            return LedgerPart(warnings=[f"the private history is missing: {fault.sentence}"])
        return private_history(history, genesis, owner.accounts)

    def _log(self, progress: Stages) -> ProvenLog:
        from outcry.features.notes.client.log import ProvenLog

        return ProvenLog(self._client, self._client._nodes, progress)
