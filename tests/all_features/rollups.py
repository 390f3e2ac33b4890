"""What everybody would get if the network ended, by the rollup blocks alone.

The vault pays by its last rollup block, so checking each of them covers an end at any height.
"""

from collections import Counter
from collections.abc import Sequence

from outcry.exchange import BlockResult, Entry, EntryKind
from outcry.exchange.types.block import Rollup
from outcry.exchange.types.events import Deposited, Withdrawn
from outcry.features.crosschain.types.events import LockChanged
from outcry.primitives.evm.balances import Balances
from outcry.primitives.evm.pool_commitment import tokens_hash
from tests.all_features.findings import require
from tests.all_features.ledger import Ledger
from tests.all_features.ledgers.vault_terms import TermsReader
from tests.all_features.values import PROVERS


class RollupReader:
    """Knows balances from rollup blocks alone, and compares them with those of the ledger."""

    def __init__(self, ledger: Ledger, inbox: Sequence[Entry], seen: Counter[str]) -> None:
        self._ledger, self._inbox, self._seen = ledger, inbox, seen
        self._genesis_tokens = len(ledger.supply)
        self._balances = Balances(self._genesis_tokens)
        self._waiting: Counter[tuple[bytes, bytes, int, int]] = Counter()
        self._credited: set[int] = set()
        self._vault: Counter[int] = Counter()  # less what it would refund, and what can be claimed
        self._consumed = self._valued_entries = 0
        self._is_valued = False
        self._terms = TermsReader(ledger, seen)
        self._shares: dict[int, int] = {}
        self._due: Counter[tuple[bytes, int]] = Counter()  # by account and token
        self._swapped: Counter[tuple[bytes, int]] = Counter()  # by how much swaps may change that

    def check(self, result: BlockResult) -> None:
        """Raise `Violation` if a rollup block disagrees with the ledger or with the vault."""
        mandates = self._ledger.mandates
        for event in result.events:
            if type(event) is Withdrawn:
                owner = mandates.owner_of(event.account)
                self._waiting[owner, event.recipient, event.token, event.units] += 1
            elif type(event) is Deposited:
                self._credited.add(event.index)
            elif type(event) is LockChanged and event.change in (
                "confirmed",
                "taken",
                "taken_back",
            ):
                terms = mandates.locks[event.lock]
                self._swapped[mandates.owner_of(event.account), terms.token] += terms.units
        is_valued_now = self._ledger.exchange.rollups.valued_height == result.height
        if is_valued_now:
            self._value()
        if (rollup := result.rollup) is not None:
            require(
                self._balances.apply(rollup.changes) == rollup.balance_root, "its root is wrong"
            )
            self._consume(rollup)
            self._pay(rollup, result.askers)
            self._compare_with_ledger()
            self._compare_with_vault()
            self._seen["light withdrawal"] += not self._is_valued and len(rollup.withdrawals)
            self._seen["spread rollup"] += self._is_valued and not is_valued_now
            self._is_valued = False
        self._terms.check(result, self._vault)

    def _value(self) -> None:
        """Each owner is due what the ledger says, and the withdrawals that still wait."""
        ledger = self._ledger
        self._due = ledger.liquidity.claims() + ledger.shop.claims() + ledger.outcomes.claims()
        self._due.update(ledger.locks.claims())
        for (owner, _, token, units), count in self._waiting.items():
            self._due[owner, token] += units * count
        for account in ledger.exchange.accounts.by_index:
            for token in range(len(ledger.supply)):
                self._due[account.address, token] += ledger.owned(account.address, token)
        self._swapped.clear()
        self._shares = dict(ledger.funds.shares)
        self._is_valued, self._valued_entries = True, ledger.exchange.inbox.next_index

    def _consume(self, rollup: Rollup) -> None:
        require(rollup.entries >= max(self._consumed, self._valued_entries), "it omits entries")
        for entry in self._inbox[self._consumed : rollup.entries]:
            units = entry.units if entry.index in self._credited else 0
            self._vault[entry.token] += units
            if entry.index >= self._valued_entries:
                require(entry.kind is EntryKind.DEPOSIT, "it omits the effect of a request")
                self._due[entry.account, entry.token] += units
        if rollup.entries:
            last = self._inbox[rollup.entries - 1]
            require(rollup.accumulator == last.accumulator, "the vault would refuse it")
        self._consumed = rollup.entries

    def _pay(self, rollup: Rollup, askers: Sequence[bytes]) -> None:
        for owner, one in zip(askers, rollup.withdrawals, strict=True):
            self._waiting[owner, one.account, one.token, one.units] -= 1
            self._due[owner, one.token] -= one.units
            self._vault[one.token] -= one.units
        require(min(self._waiting.values(), default=0) >= 0, "it pays what nobody withdrew")
        self._waiting = +self._waiting

    def _compare_with_ledger(self) -> None:
        ledger, balances, missing = self._ledger, self._balances, Counter[tuple[bytes, int]]()
        for fund, shares in self._shares.items():
            require(balances.annex.hidden[fund] == shares, f"it miscounts fund {fund}")
            named = tokens_hash(balances.named)
            require(named == balances.annex.tokens, "no holder could register the shares")
        nobodys = ledger.fee_collector, ledger.pool, ledger.reserve, ledger.insurance, PROVERS
        nobodys += ledger.liquidity.address, ledger.shop.address
        for (address, token), units in self._due.items():
            if address not in nobodys:
                missing[ledger.mandates.owner_of(address), token] += units
        for account in ledger.exchange.accounts.by_index[: len(balances)]:
            address, (payee, units) = account.address, balances.leaf(account.index)
            owner = ledger.mandates.owner_of(address)
            if address not in nobodys:
                require(payee in (address, owner), f"another one can take {address.hex()}")
                missing.subtract({(owner, token): held for token, held in enumerate(units)})
        for (owner, token), units in missing.items():
            is_right = abs(units) <= (0 if self._is_valued else self._swapped[owner, token])
            require(is_right, f"it gives {owner.hex()} {-units:+} units of token {token}")

    def _compare_with_vault(self) -> None:
        balances = self._balances
        hidden = balances.annex.hidden[: self._genesis_tokens] if balances.annex else []
        published = Counter(dict(enumerate(hidden)))
        for index in range(len(balances)):
            published.update(dict(enumerate(balances.leaf(index)[1])))
        require(published == self._vault, f"it publishes {published}, the vault has {self._vault}")
