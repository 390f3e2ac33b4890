"""Checks a balance table against the vault's present state and one log. Synchronous.

The vault binds the accounts, the pool commitment, the later tokens, the waiting entries and each
list of withdrawals. It cannot show that no such list is missing, nor that the encrypted notes in
the pool's log are the published ones: see `BalanceTable.unchecked`.
"""

from collections.abc import Sequence

from web3 import Web3

from outcry.primitives import codec
from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import entry_accumulator, withdrawal_leaf, word
from outcry.primitives.evm.balance_table import BalanceTable
from outcry.primitives.evm.balances import Balances, ChangesInvalid
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.pool_commitment import WITHOUT_NOTES, tokens_hash
from outcry.primitives.notes.entries import FundOpening, decode_entry
from outcry.settlement import publication
from outcry.settlement._claimed import read_claimed
from outcry.settlement._posted import COMMITTED, PostedRollup, read_posted
from outcry.settlement.deployment import Deployment
from outcry.settlement.ending.finality import Finality
from outcry.settlement.faults import PublicationInvalid, TableUnusable
from outcry.settlement.inbox import ACCUMULATOR_AT, ENTRY, VAULT_HEAD, ChainEntry
from outcry.settlement.publication import Payout
from outcry.settlement.reading import LogReader, RpcRefused, ask, read_block, view
from outcry.settlement.rollups import LAST_ROLLUP, VaultRollup

_CLAIM = "claim(uint256,uint256,address,uint256,uint256,uint256,bytes32[])"


class TableCheck:
    """The checks of one table. Errors of all methods: `TableUnusable`, `ChainFault`."""

    def __init__(self, web3: Web3, deployment: Deployment, table: BalanceTable) -> None:
        self._web3, self._deployment, self._table = web3, deployment, table
        self._vault = deployment.vault
        self._logs = LogReader(web3, deployment.vault)

    def rollup(self) -> VaultRollup | PostedRollup:
        """Return the table's rollup block. If that is the vault's last one, no log is needed."""
        last = VaultRollup(*view(self._web3, self._vault, LAST_ROLLUP))
        number = self._table.number
        found: VaultRollup | PostedRollup | None = last
        if number != last.number:
            found = self._logged() if number < last.number else None
        if found is None or found.state_root != self._table.state_root:
            raise TableUnusable(f"this vault does not have its rollup block {number}")
        return found

    def fits_logs(self) -> bool:
        """Whether the logs from the table's block on have its rollup block, and all later entries.

        Otherwise a reader would miss an entry, and have to begin again at the vault's first log.
        """
        if (rollup := self._logged()) is None:
            return False
        lacking = rollup.entries + len(self._table.waiting)
        if lacking >= view(self._web3, self._vault, VAULT_HEAD)[0]:
            return True
        topics, head = [ENTRY.topic, "0x" + word(lacking).hex()], read_block(self._web3).number
        return any(logs for _, logs in self._logs.spans(topics, self._table.block, head))

    def _logged(self) -> PostedRollup | None:
        """Return the table's rollup block if its log is in the block that the table names."""
        block = self._table.block
        if not self._deployment.block <= block <= read_block(self._web3).number:
            return None
        _, logs = next(self._logs.spans(_topics(self._table.number), block, block))
        return read_posted(logs[0]) if logs else None

    def balances(self, root: bytes) -> Balances:
        """Return the table's balances, which must have this root."""
        balances = Balances(len(self._deployment.tokens))
        try:
            if balances.apply(self._table.changes) != root:
                raise TableUnusable("its balances are not those that validators signed")
            if self._table.unchecked:
                _check_later_tokens(balances)
        except (ChangesInvalid, codec.Malformed, codec.Oversized):
            raise TableUnusable("its balances or its log of the pool cannot be read") from None
        return balances

    def waiting(self, consumed: int) -> tuple[list[ChainEntry], bytes]:
        """Return the entries after the `consumed` ones, and the inbox's running hash after them."""
        running = view(self._web3, self._vault, ACCUMULATOR_AT, consumed)
        entries = []
        for index, (kind, account, token, units, actions) in enumerate(
            self._table.waiting, consumed
        ):
            running = entry_accumulator(running, index, kind, account, token, units, actions)
            entries.append(ChainEntry(index, kind, account, token, units, running, actions))
        if running != view(self._web3, self._vault, ACCUMULATOR_AT, consumed + len(entries)):
            raise TableUnusable("its waiting deposits and requests are not those of the vault")
        return entries, running

    def payouts(self, payee: bytes | None) -> list[Payout]:
        """Return the table's withdrawals to `payee`. The vault checks those that are unpaid."""
        found: list[Payout] = []
        for number, data in self._table.withdrawals.items():
            if number > self._table.number:
                raise TableUnusable(f"it has withdrawals of the later rollup block {number}")
            try:
                withdrawals = publication.read([data]).withdrawals
            except PublicationInvalid:
                raise TableUnusable("its withdrawals cannot be read") from None
            found += publication.payouts_to(payee, number, withdrawals)
        self._check_unpaid([one for one in found if one.number <= self._table.unchecked])
        return found

    def _check_unpaid(self, payouts: Sequence[Payout]) -> None:
        """Check one proof for each rollup block, which binds all its withdrawals."""
        claimed = read_claimed(self._web3, self._vault, {one.number for one in payouts})
        unpaid = {one.number: one for one in payouts if not claimed[one.number] >> one.index & 1}
        for number, payout in unpaid.items():
            if not self._is_proved(payout):
                raise TableUnusable(f"its withdrawals of rollup block {number} are not the vault's")

    def _is_proved(self, payout: Payout) -> bool:
        """Older vaults have no view of their withdrawal roots, so this simulates a claim."""
        leaf = payout.number, payout.index, payout.account, payout.token, payout.units, payout.fee
        claim = {"to": self._vault, "data": "0x" + calldata(_CLAIM, *leaf, payout.proof).hex()}
        try:
            ask(self._web3, "eth_call", [claim, "latest"], str)
        except RpcRefused as refusal:
            if "not final yet" not in str(refusal):
                return "wrong proof" not in str(refusal)  # a token may refuse a valid claim
            root = self._withdrawal_root(payout.number)
            return keccak_tree.verify(root, withdrawal_leaf(*leaf), payout.index, payout.proof)
        return True

    def _withdrawal_root(self, number: int) -> bytes:
        if Finality(self._web3, self._vault).guard:  # after a loss, the oldest claims wait too
            question = "withdrawal_roots(uint256)(bytes32)", number
            return bytes(view(self._web3, self._vault, *question))

        def was_committed(block: str) -> bool:
            return bool(view(self._web3, self._vault, VAULT_HEAD, at=block)[2] >= number)

        blocks = self._deployment.block, read_block(self._web3).number
        log = self._logs.newest(_topics(number), *blocks, was_committed)
        return read_posted(log).withdrawal_root


def _topics(number: int) -> list[str]:
    return [COMMITTED.topic, "0x" + word(number).hex()]


def _check_later_tokens(balances: Balances) -> None:
    """Check that the later tokens are the signed ones, and include each fund of the pool's log."""
    named = balances.named
    if named and tokens_hash(named) != (balances.annex or WITHOUT_NOTES).tokens:
        raise TableUnusable("its later tokens are not those that validators signed")
    contracts = {one.id: one.contract for one in named}
    for entry in map(decode_entry, balances.entries):
        if isinstance(entry, FundOpening):
            found = balances.of_owner(contracts.pop(entry.fund)) if entry.fund in contracts else []
            if len(found) != 1 or max(entry.base, entry.quote) >= len(balances.leaf(found[0])[1]):
                raise TableUnusable("its log of the pool has a fund that its rollup block lacks")
