"""What an account's owner does on the chain: deposits, keys and forced withdrawals."""

from bisect import bisect_right
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Final, NamedTuple, Self

from outcry.client.amounts import Amount
from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.features.states.holder.faults import (
    CeremonyUnverified,
    StateAccountMissing,
    StateKeyForeign,
    StateRequestInvalid,
)
from outcry.features.states.holder.folder import StateFolder, kept_states
from outcry.features.states.holder.follower import WalletFollower
from outcry.features.states.holder.link import OperatorLink
from outcry.features.states.holder.signing import derived_key, own_key
from outcry.features.states.holder.tokens import StateTokens
from outcry.features.states.lib.verified_keys import is_verified
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import COIN, StateCall
from outcry.features.states.settlement.deployment import Progress
from outcry.features.states.settlement.faults import StateCallUnfunded, StateLogsIncomplete
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.slots import Slot, Target, account_key
from outcry.primitives.bn254.babyjubjub import JubjubKey, Point, is_key
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.primitives.text.numerals import is_all

GUESSED_KEYS: Final = 8  # generations that are tried before the whole inbox is read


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
        self.follower = WalletFollower(state, folder)
        self.follower.add_servers([operator])
        self.history, self._owners = self.follower.history, list[bytes]()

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
            if kept.place == place:
                chain = StatesChain(endpoints, kept.deployment, wallet.secret)
                break
        else:
            chain = StatesChain.connect(endpoints, place[1], wallet.secret)
        state = StateContract(chain, place[2])
        return cls(state, wallet, StateFolder.beside(file, state))

    def sync(self, on_progress: Progress | None = None) -> StateHistory:
        """Bring `history` and `tokens` up to the chain's newest block."""
        self.history = self.follower.sync(on_progress)
        self._owners = self.history.owners
        self._list_tokens(self.history.token_ids)
        given = [] if self._account is None else [self._account]
        accounts = {*self.history.accounts_of(self.wallet.address), *given}
        self.follower.prune(self.history.final, accounts)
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
            if int(name) >= len(self._owners):
                raise StateAccountMissing(f"the state has no account {name}")
            return int(name)
        found = self.history.accounts_of(owner := parse_address(name))
        if len(found) > 1:
            raise StateAccountMissing("that address has several accounts; give the number of one")
        if not found:
            raise StateAccountMissing(f"{checksum_address(owner)} has no account in this state")
        self.follower.check_owner(found[0])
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
        wanted = {
            number: words
            for number, words in self.history.final_payouts().items()
            if any(map(is_wanted, map(Slot.of, words)))
        }
        for number, indexes in self.state.all_unpaid(wanted).items():
            for at in indexes:
                if (slot := Slot.of(wanted[number][at])).got and is_wanted(slot):
                    yield slot, self.state.claim(number, wanted[number], [at])

    def sold_unseen(self, account: int, rank: int, seen: int) -> int | None:
        """The units that an order has finally sold beyond those `seen` in `history.final_slots`.

        None if that is unknown, because a later order has taken its place in the ledger.
        """
        if self.follower.base.ledger.account(account).order_at(rank)[0] < rank:
            return 0
        newest, sold = self.history.ledger.account(account).order_at(rank)
        return sold - seen if newest == rank else None

    def deposit(self, token: str, amount: Amount, exit_key: Path | None = None) -> int:
        """Deposit, and open the account if there is none. After a kill, a repetition pays once.

        Errors: `StateCallUnfunded`, `CeremonyUnverified`, and those of `StateFolder.prepare_exit`;
            nothing is sent then.
        """
        self._read_accounts()
        if not self.has_account or self.folder.opening(len(self._own_accounts()) - 1).exists():
            return self._open_account(token, amount, exit_key)
        record = self.folder.path / "deposit.json"
        funds = self._prepare_deposit(token, amount, exit_key, record)
        return self._enter(self.state.deposit(self.account, self.wallet.address, *funds), record)

    def depositable(self, token: int) -> int:
        """The wallet's units of a token. Errors: `StateRequestInvalid`, `StateCallUnfunded`."""
        name = self.tokens.name(token)
        if self.state.amount(token, 1)[0] == COIN:
            raise StateRequestInvalid(f"{name} also pays for the gas; give an amount, not all")
        if not (units := self._held(token)):
            raise StateCallUnfunded(f"{checksum_address(self.wallet.address)} has no {name}")
        return units

    def open_account(self, token: str, amount: Amount, exit_key: Path | None = None) -> int:
        """Deposit to a new account with keys of its own, and use that. Errors: as `deposit`."""
        self._read_accounts()
        return self._open_account(token, amount, exit_key)

    def _open_account(self, token: str, amount: Amount, exit_key: Path | None) -> int:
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
        """All keys that the account was given, the newest last.

        A snapshot could omit one, so the entries before it are read from the contract.
        """
        wanted, (first, entries) = (self.account, Target.REKEY), self.history.inbox.kept
        old = enumerate(map(Slot.of, self.state.read_all("entries", range(first))))
        indexes = [at for at, slot in old if (slot.account, slot.target) == wanted]
        newer = [key for slot, key in entries if (slot.account, slot.target) == wanted]
        return self.state.read_all("entry_keys", indexes) + newer

    def signing_key(self, target: int = Target.OWN) -> JubjubKey:
        """The account's newest key, if it may sign for this target. Errors: `StateKeyForeign`."""
        newest = self._newest_key()
        if newest == account_key(self.broker_key.public, may_move=False):
            if target != Target.OWN:
                raise StateKeyForeign("a broker's key moves no money; have the owner do it")
            return self.broker_key
        for generation in self._generations():
            if account_key((key := self._own_key(generation)).public) == newest:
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

    def _newest_key(self) -> int:
        history, account = self.history, self.account
        for slot, key in reversed(history.inbox[history.finally_consumed :]):
            if (slot.account, slot.target) == (account, Target.REKEY):
                return key
        return history.ledger.account(account).key

    def _generations(self) -> Iterator[int]:
        yield from range(GUESSED_KEYS)
        yield from reversed(range(GUESSED_KEYS, len(self.account_keys())))

    def _read_accounts(self) -> None:
        """Read the owners and the tokens from the contract, which is all that a deposit needs."""
        self._owners = self.state.owners()
        self._list_tokens(self.state.token_ids())

    def _list_tokens(self, ids: list[int]) -> None:
        if len(self.tokens.listed) != len(ids):
            self.tokens.listed = [*map(self.state.chain.token, ids)]

    def _rekey(self, key: int) -> int:
        self.sync()
        return self._enter(self.state.rekey(self.account, key))

    def _prepare_deposit(
        self, token: str, amount: Amount, exit_key: Path | None, record: Path
    ) -> tuple[int, int]:
        """Check the wallet's balance, keep what an exit needs, and return token and units."""
        number, text = self.tokens.find(token), self.tokens.text
        units = (
            self._all_units(number, record) if is_all(amount) else self.tokens.units(number, amount)
        )
        held = self._held(number)
        if held < units and not record.exists():
            raise StateCallUnfunded(
                f"this takes {text(number, units)}, and "
                f"{checksum_address(self.wallet.address)} has {text(number, held)}"
            )
        self._check_ceremony()
        self.folder.prepare_exit(self.state, self.operator, exit_key)
        self.folder.note_deposit(number)
        return number, units

    def _all_units(self, token: int, record: Path) -> int:
        """What "all" stands for, or stood for when the deposit in `record` was interrupted."""
        store, key = self.folder.store, "whole-deposit.json"
        if record.exists() and (earlier := store.get(key, dict[str, int])):
            return earlier["units"]
        store.put(key, {"units": (units := self.depositable(token))})
        return units

    def _held(self, token: int) -> int:
        contract, scale = self.state.amount(token, 1)
        return self.state.chain.balance(contract, self.wallet.address) // scale

    def _check_ceremony(self) -> None:
        """Refuse a first deposit under keys that only claim a ceremony.

        `StatesChain` decides about development keys. Errors: `CeremonyUnverified`.
        """
        plan, contract = self.state.chain.plan, checksum_address(self.state.chain.states.address)
        if plan.has_development_keys or is_verified(plan.keys):
            return
        self._read_accounts()
        if not self._own_accounts():
            raise CeremonyUnverified(
                f"the state's keys name the ceremony 0x{plan.keys.ceremony.hex()}, which you have "
                "not verified; get its file, and run: outcry ceremony verify FILE "
                f"--contract {contract} --contributor ADDRESS"
            )

    def _own_accounts(self) -> list[int]:
        """The accounts that the wallet has opened, which the fee account is not."""
        address = self.wallet.address
        return [at for at, owner in enumerate(self._owners) if at and owner == address]

    def _own_key(self, generation: int, earlier: int | None = None) -> JubjubKey:
        """A key of the account in use, or of the one that follows so many `earlier` ones."""
        if earlier is None:
            earlier = bisect_right(self._own_accounts(), self.account) - 1
        return own_key(self.wallet, self.state.domain, earlier, generation)

    def _enter(self, call: StateCall, once: Path | None = None) -> int:
        _, slot = self._send_entry(call, once)
        if once:
            self.folder.store.remove(once.name)
        return slot.number

    def _send_entry(self, call: StateCall, once: Path | None) -> tuple[int, Slot]:
        """Return the index and slot of the call's last entry. A history in use is synced."""
        receipt = self.state.chain.send(call, once)
        if self.history.head.hash:
            head = self.sync().head
        else:
            head = self.state.chain.head()
            self._owners = self._owners + self.state.owners(len(self._owners))
        if receipt.block > head.number:
            raise StateLogsIncomplete("the endpoint does not show your transaction's block yet")
        return self.state.chain.entered_by(receipt)
