"""An owner's calls of the contracts of the validators' state. They block: use a thread."""

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.exits import StateExit
from outcry.features.states.holder.faults import ExitKeyMissing
from outcry.features.states.holder.link import OperatorLink
from outcry.features.states.types.slots import Slot, Target, account_key


class ProvenOwner(StateOwner):
    """A `StateOwner` whose caller keeps the record of what is under way."""

    def prepare_exit(self, nodes: Sequence[str]) -> None:
        """Keep what an exit needs, with the key of any node.

        Errors: `CeremonyUnverified`, and those of `StateFolder`.
        """
        self._check_ceremony()
        *links, last = (OperatorLink(self.state, url, "/v1/proven") for url in nodes)
        for link in links:
            with suppress(ExitKeyMissing):
                self.folder.prepare_exit(self.state, link, None)
                return
        try:
            self.folder.prepare_exit(self.state, last, None)
        except ExitKeyMissing as fault:
            fault.advice = "use a node that has the key, or: outcry state deposit --exit-key FILE"
            raise

    def deposit_once(self, token: int, units: int, records: Path) -> int:
        """Deposit, unless the folder `records` has that transaction, and open the account if there
        is none. Return the index of the deposit's inbox entry."""
        self._read_accounts()
        record, amount = records / "open.json", self.tokens.amount(token, units)
        if record.exists() or not self.has_account:
            call = self.state.open(account_key(self._own_key(0, 0).public), token, units)
        else:
            record = records / "deposit.json"
            call = self.state.deposit(self.account, self.wallet.address, token, units)
        self._prepare_deposit(str(token), amount, None, record)
        return self._send_entry(call, record)[0]

    def is_withdrawn(self, account: int, rank: int, token: int, units: int) -> bool:
        """Whether a final block has this withdrawal."""
        final = self.sync().final_slots({account})
        slots = [slot for slot in final if slot.is_order and slot.rank == rank]
        if not slots:
            return (self.sold_unseen(account, rank, 0) or 0) >= units
        wanted = Target.WALLET, token
        return any((slot.target, slot.buys) == wanted and slot.got >= units for slot in slots)

    def count_claims(self) -> int:
        """Count the wallet's final payouts that are not paid yet."""
        return StateExit(self, self.wallet.address).count_claims()

    def in_transit(self, first: int) -> tuple[list[Slot], list[Slot]]:
        """The wallet's deposits from the inbox entry `first` on, and its unclaimed payouts."""
        own = set(self.sync().accounts_of(self.wallet.address))
        waiting = (slot for at, slot in self.waiting_entries().items() if at >= first)
        deposits = [slot for slot in waiting if slot.account in own and slot.target == Target.OWN]
        return deposits, [slot for slot, _ in self.unclaimed(lambda slot: slot.account in own)]

    def claim(self) -> list[str]:
        """Claim the wallet's final payouts, and say what has become of each."""
        return [step.text for step in StateExit(self, self.wallet.address).claims()]
