"""The unpaid debts of a stopped exchange, for `outcry exit-settle`."""

from functools import partial
from pathlib import Path
from typing import Any

from outcry.cli.exits.holdings import Send
from outcry.cli.exits.vault import KEYS_FILE, UNSENT, amount_text, open_pool, pay
from outcry.cli.output import counted, progress
from outcry.client import Wallet
from outcry.features.loans.lib.keeper import Keeper
from outcry.features.loans.lib.watcher import Watcher, known_secrets
from outcry.features.notes.cli.exits import PAGE_ENTRIES, PROOFS_MAX, NoteExit, find_keys
from outcry.privacy.keys import ProvingKeys
from outcry.privacy.statements import OPENING, OpeningSecrets, Position, opening_claim
from outcry.settlement import Exits, Payment
from outcry.settlement.loan_exit import LoanExit, Proved
from outcry.settlement.pool import SETTLING_CONTEXT


class DebtSettlement:
    """The unpaid debts, largest first, of all positions that are exposed, that a `keeper` reads, or
    that are the `owner`'s. `unread` counts the others."""

    def __init__(
        self, exits: Exits, loans: LoanExit, keeper: Keeper | None, owner: Wallet | None
    ) -> None:
        """Scan the pool's log for the positions whose debts can be settled.

        Errors: `PoolLogDiffers`, `KernelMissing`, and those of the chain.
        """
        self._exits, self._loans, self._way = exits, loans, loans.way
        wires = self._way.last.entries
        own = [] if owner is None else NoteExit(self._way, owner).positions
        secret_of = known_secrets(wires, (one.now.secret for one in own))
        watcher = Watcher(lambda new: secret_of(new) or (keeper.secret_of(new) if keeper else None))
        with counted("looking for positions", len(wires)) as advance:
            for first in range(0, len(wires), PAGE_ENTRIES):
                watcher.read(wires[first : first + PAGE_ENTRIES])
                advance(watcher.entries)
        known = watcher.positions.by_nullifier
        self.unread = watcher.unread
        owing = watcher.with_paths(name for name, one in known.items() if one.debt)
        for position in owing[:1]:
            self._way.check_tree(position.root)
        self._debts: list[tuple[Position, int]] = []
        for position in sorted(owing, key=lambda one: -one.debt):
            locked = loans.locked(position.nullifier, position.pledges, position.debt)
            if locked.due and any(locked.left):
                self._debts.append((position, locked.due))
        self._outcomes = [UNSENT] * len(self._debts)

    def settle(self, send: Send, file: Path | None, kit: Path) -> None:
        """Open the pool, which starts the time for paying; or settle, if that is over.

        Errors: `PoolKeysMissing`, `KeysUnusable`, `PoolLogDiffers`, and those of the chain.
        """
        if not self._debts:
            return
        if refusal := open_pool(self._way, send):
            self._outcomes = [refusal] * len(self._debts)
            return
        due_s = self._way.pool.settling_s()
        if due_s is None or self._exits.standing().now_s < due_s:
            return
        with progress("loading the proving keys"):
            keys = find_keys(self._way, file, kit / KEYS_FILE)
        first, payments = self._debts[:PROOFS_MAX], []
        with counted("proving", len(first)) as advance:
            for position, _ in first:
                payments.append(self._proven(position, keys))
                advance(len(payments))
        self._outcomes[: len(first)] = send(partial(pay, payments=payments)).values()

    def rows(self) -> list[dict[str, Any]]:
        """Each debt, what lenders get for it, and what was done."""
        terms, tokens, rows = self._loans.terms, self._exits.deployment.tokens, []
        for (position, due), outcome in zip(self._debts, self._outcomes, strict=True):
            taken = self._loans.seizure(position.pledges, position.debt)
            seized = {
                tokens[token].symbol: amount_text(units, tokens[token])
                for token, units in zip(terms.pledged, taken, strict=True)
                if units
            }
            lent = tokens[terms.token]
            fields = {"debt": amount_text(due, lent), "token": lent.symbol, "seized": seized}
            rows.append(fields | outcome)
        return rows

    def _proven(self, position: Position, keys: ProvingKeys) -> Payment:
        secrets = OpeningSecrets(position, None)
        claim = opening_claim(secrets, context=SETTLING_CONTEXT)
        proof = keys.prove(OPENING, claim, secrets)
        return self._loans.settlement(Proved(keys.verifying, claim, proof))
