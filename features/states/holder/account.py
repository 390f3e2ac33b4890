"""What an account's owner does on the chain: deposits, keys and forced withdrawals."""

from bisect import bisect_right
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple, Self

from outcry.client.amounts import Amount
from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.features.states.holder.faults import (
    StateAccountMissing,
    StateKeyForeign,
    StateRequestInvalid,
)
from outcry.features.states.holder.folder import StateFolder, kept_states
from outcry.features.states.holder.link import OperatorLink
from outcry.features.states.holder.signing import derived_key, own_key
from outcry.features.states.holder.tokens import StateTokens
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.deployment import Progress
from outcry.features.states.settlement.faults import StateCallUnfunded, StateLogsIncomplete
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.slots import Slot, Target, account_key
from outcry.primitives.bn254.babyjubjub import JubjubKey, Point, is_key
from outcry.primitives.secp256k1 import EvmKey, checksum_address


class ChainBalance(NamedTuple):
    """Units in the last `final` block, `deposited` after it, and in `unclaimed` final payouts."""

    final: int
    deposited: int
    unclaimed: int


class StateOwner:
    """A wallet in a state, with its newest account unless another is given.

    A method that writes to the inbox returns the entry's deadline in seconds. Any method can
    raise a `ChainFault` or `StateAccountMissing`.
    """

    def __init__(
        self,
        state: StateContract,
        wallet: EvmKey,
        folder: StateFolder,
        operator: str = "",
        account: int | None = None,
    ) -> None:
        self.state, self.wallet, self.folder, self._account = state, wallet, folder, account
        self.operator, self.tokens = OperatorLink(state, operator), StateTokens([])
        self._follower = StateFollower(state, folder.logs)
        self.history = self._follower.history

    @classmethod
    def connect(
        cls,
        endpoints: Sequence[str],
        place: tuple[int, bytes, int],
        wallet: EvmKey,
        file: RecordStore | Path,
    ) -> Self:
        """The wallet of this `file` or store in the state with this chain id, contract and number.
        The contracts are verified unless it has kept them. Close `state.chain` afterwards."""
        for kept in kept_states(file):
            if (kept.deployment.chain_id, kept.deployment.address(), kept.number) == place:
                chain = StatesChain(endpoints, kept.deployment, wallet.secret)
                break
        else:
            chain = StatesChain.connect(endpoints, place[1], wallet.secret)
        state = StateContract(chain, place[2])
        return cls(state, wallet, StateFolder.beside(file, state))

    def sync(self, on_progress: Progress | None = None) -> StateHistory:
        """Bring `history` and `tokens` up to the chain's newest block."""
        self.history = self._follower.sync(on_progress)
        if len(self.tokens.listed) != len(ids := self.history.token_ids):
            self.tokens.listed = [*map(self.state.chain.token, ids)]
        return self.history

    @property
    def has_account(self) -> bool:
        """Whether an account was given, or the wallet had one at the last `sync`."""
        return self._account is not None or bool(self._own_accounts())

    @property
    def account(self) -> int:
        """The account's number at the last `sync`."""
        if self._account is not None:
            return self.find_account(str(self._account))
        if not self.has_account:
            raise StateAccountMissing("you have no account here; begin with outcry state deposit")
        return self._own_accounts()[-1]

    def find_account(self, name: str) -> int:
        """The account with this number, or the only one of this address. Errors: `InvalidKey`."""
        if name.isdecimal():
            if int(name) >= len(self.history.owners):
                raise StateAccountMissing(f"the state has no account {name}")
            return int(name)
        found = self.history.accounts_of(owner := parse_address(name))
        if len(found) > 1:
            raise StateAccountMissing("that address has several accounts; give the number of one")
        if not found:
            raise StateAccountMissing(f"{checksum_address(owner)} has no account in this state")
        self._follower.check_owner(found[0])
        return found[0]

    def balances(self) -> list[ChainBalance]:
        """What the contract owes the account's owner, by token."""
        history, state, account = self.sync(), self.state, self.account
        final, deposited, unclaimed = ([0] * len(history.token_ids) for _ in range(3))
        for token, units in history.ledger.account(account).balances.leaves.items():
            if units and not state.has_exited(account, token):
                final[token] = units
        for index, slot in self.waiting_entries().items():
            if slot.account == account and slot.got and state.entry(index):
                deposited[slot.buys] += slot.got
        for slot, _ in self.unclaimed(
            lambda one: (one.account, one.target) == (account, Target.OWN)
        ):
            unclaimed[slot.buys] += slot.got
        return [*map(ChainBalance, final, deposited, unclaimed)]

    def waiting_entries(self) -> dict[int, Slot]:
        """All inbox entries that are in no final block, by index."""
        first = self.history.finally_consumed
        return {at: entry.slot for at, entry in enumerate(self.history.inbox[first:], first)}

    def unclaimed(self, is_wanted: Callable[[Slot], bool]) -> Iterator[tuple[Slot, StateCall]]:
        """Final payouts that are not paid. Each has its own call, because another may fail."""
        for logged in self.history.blocks[: self.history.final]:
            slots = enumerate(map(Slot.of, logged.payouts))
            wanted = {at: slot for at, slot in slots if slot.got and is_wanted(slot)}
            for at in self.state.unpaid(logged.number, logged.payouts) if wanted else ():
                if at in wanted:
                    yield wanted[at], self.state.claim(logged.number, logged.payouts, [at])

    def deposit(self, token: str, amount: Amount, exit_key: Path | None = None) -> int:
        """Deposit, and open the account if there is none. After a kill, a repetition pays once.

        Errors: `StateCallUnfunded`, and those of `StateFolder.prepare_exit`; nothing is sent then.
        """
        self.sync()
        if not self.has_account or self.folder.opening(len(self._own_accounts()) - 1).exists():
            return self.open_account(token, amount, exit_key)
        record = self.folder.path / "deposit.json"
        funds = self._prepare_deposit(token, amount, exit_key, record)
        return self._enter(self.state.deposit(self.account, self.wallet.address, *funds), record)

    def open_account(self, token: str, amount: Amount, exit_key: Path | None = None) -> int:
        """Deposit to a new account with keys of its own, and use that. Errors: as `deposit`."""
        self.sync()
        earlier = len(self._own_accounts())
        if self.folder.opening(earlier - 1).exists():  # interrupted, but mined
            earlier -= 1
        record, key = self.folder.opening(earlier), account_key(self._own_key(0, earlier).public)
        funds = self._prepare_deposit(token, amount, exit_key, record)
        self._account = None
        return self._enter(self.state.open(key, *funds), record)

    def force_withdrawal(self, token: str) -> int:
        """Demand the whole balance of a token, unless such a demand waits."""
        self.sync()
        place = self.account, self.tokens.find(token)
        return self.forced_until(*place) or self._enter(self.state.force_withdrawal(*place))

    def forced_until(self, account: int, token: int) -> int:
        """The deadline of a forced withdrawal that waits behind all deposits of a token, or 0."""
        for slot in reversed(self.waiting_entries().values()):
            if (slot.account, slot.buys) == (account, token) and slot.target != Target.REKEY:
                return slot.number if slot.target == Target.WALLET else 0
        return 0

    @property
    def broker_key(self) -> JubjubKey:
        """The key with which this wallet trades for owners that have appointed it."""
        return derived_key(self.wallet, self.state.domain, "broker")

    def account_keys(self) -> list[int]:
        """All keys that the account was given, the newest last."""
        wanted = self.account, Target.REKEY
        return [key for slot, key in self.history.inbox if (slot.account, slot.target) == wanted]

    def signing_key(self, target: int = Target.OWN) -> JubjubKey:
        """The account's newest key, if it may sign for this target. Errors: `StateKeyForeign`."""
        keys = self.account_keys()
        if keys[-1:] == [account_key(self.broker_key.public, may_move=False)]:
            if target != Target.OWN:
                raise StateKeyForeign("a broker's key moves no money; have the owner do it")
            return self.broker_key
        for generation in reversed(range(len(keys))):
            if account_key((key := self._own_key(generation)).public) == keys[-1]:
                return key
        raise StateKeyForeign(f"account {self.account} has no key of this wallet")

    def new_key(self) -> int:
        """Give the account the wallet's next key, which ends all signed orders."""
        self.sync()
        return self._rekey(account_key(self._own_key(len(self.account_keys())).public))

    def appoint(self, broker: Point) -> int:
        """Replace the key by a broker's, which only trades. Errors: `StateRequestInvalid`."""
        if not is_key(broker):
            raise StateRequestInvalid(
                "that is not a valid key; ask the broker to run outcry state key"
            )
        return self._rekey(account_key(broker, may_move=False))

    def remove_key(self) -> int:
        """Let no key sign for the account."""
        return self._rekey(0)

    def _rekey(self, key: int) -> int:
        self.sync()
        return self._enter(self.state.rekey(self.account, key))

    def _prepare_deposit(
        self, token: str, amount: Amount, exit_key: Path | None, record: Path
    ) -> tuple[int, int]:
        """Check the wallet's balance, keep what an exit needs, and return token and units."""
        units, text = self.tokens.units(number := self.tokens.find(token), amount), self.tokens.text
        contract, scale = self.state.amount(number, 1)
        held = self.state.chain.balance(contract, self.wallet.address) // scale
        if held < units and not record.exists():
            raise StateCallUnfunded(
                f"this takes {text(number, units)}, and "
                f"{checksum_address(self.wallet.address)} has {text(number, held)}"
            )
        self.folder.prepare_exit(self.state, self.operator, exit_key)
        self.folder.note_deposit(number)
        return number, units

    def _own_accounts(self) -> list[int]:
        """The accounts that the wallet has opened, which the fee account is not."""
        return [number for number in self.history.accounts_of(self.wallet.address) if number]

    def _own_key(self, generation: int, earlier: int | None = None) -> JubjubKey:
        """A key of the account in use, or of the one that follows so many `earlier` ones."""
        if earlier is None:
            earlier = bisect_right(self._own_accounts(), self.account) - 1
        return own_key(self.wallet, self.state.domain, earlier, generation)

    def _enter(self, call: StateCall, once: Path | None = None) -> int:
        index = self._send_entry(call, once)
        if once:
            self.folder.store.remove(once.name)
        return self.history.inbox[index].slot.number

    def _send_entry(self, call: StateCall, once: Path | None) -> int:
        """The index of the account's last entry after the call."""
        if self.state.chain.send(call, once).block > self.sync().head.number:
            raise StateLogsIncomplete("the endpoint does not show your transaction's block yet")
        account, inbox = self.account, self.history.inbox
        return next(at for at in reversed(range(len(inbox))) if inbox[at].slot.account == account)
