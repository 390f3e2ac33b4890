"""A thief who has the keys of all voters, and wants the XOM in the rehearsal's vault."""

from enum import Flag, auto
from itertools import cycle

from msgspec.structs import astuple

from outcry.node.keys import load_keys
from outcry.node.settlement.signers import decode_signers
from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.evm.balances import Balances, encode_changes
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.guard import SAME_TREE, Staker, Terms, ValidatorTree
from outcry.primitives.evm.pool_commitment import PoolCommitment, encode_pool_update
from outcry.settlement import PublishedWithdrawal, RollupStatement, publication
from outcry.settlement.exits import CLAIM, EXIT, REFUND
from outcry.settlement.inbox import ACCUMULATOR_AT
from outcry.settlement.pool import open_call
from tests.rehearsal.image import open_index
from tests.rehearsal.providers import CHAIN_ID
from tests.rehearsal.world import XOM, XOM_UNITS, World

ACCOMPLICE = b"accomplice".rjust(20)  # has no claim from which anything could be deducted
DEPOSIT_UNITS = 100_000_000 * XOM_UNITS
PARTS, PART_DIVISORS = 100, (20, 100, 1_000)  # a rollup block for each fraction of the allowance
WITHHELD_BLOCKS = 1_000
CANCEL_REQUEST = 2

_COMMIT = (
    "commit(uint256,uint256,bytes32,bytes32,bytes32,uint256,bytes32,bytes32,bytes,bytes32,"
    "bytes,uint256,bytes,bytes)"
)
_CLAIM_ALL = "claim_all(uint256,(address,uint256,uint256,uint256)[],uint256)"


class Trick(Flag):
    """What a thief does besides forging withdrawals.

    WITHHELD_DATA    names a height that no attester has, and publishes nothing
    REPLACED_TREE    states a tree of validators with only its own key
    FORGED_BALANCES  stops the vault by an overdue request, and tries to exit with all XOM
    FORGED_NOTES     stops it likewise, and tries to open the pool with its own commitment
    HUGE_DEPOSIT     deposits a week before, and states that deposit as the allowance
    SMALL_PARTS      forges 300 more withdrawals, six times the allowance in all
    """

    WITHHELD_DATA = auto()
    REPLACED_TREE = auto()
    FORGED_BALANCES = auto()
    FORGED_NOTES = auto()
    HUGE_DEPOSIT = auto()
    SMALL_PARTS = auto()


_NEED_THE_END = Trick.FORGED_BALANCES | Trick.FORGED_NOTES


class Thief:
    """It sends as the chain's stranger. Each of its `prizes` is a contract, and a call that would
    give it most of the vault's XOM if the forged rollup blocks became final."""

    def __init__(self, world: World, tricks: Trick) -> None:
        self._world, self._chain, self._vault = world, world.chain, world.vault
        self._tricks = tricks
        self.address = bytes.fromhex(world.chain.stranger[2:])
        stores = [
            (one.folder / "keys.json", one.host.values["passphrase"]) for one in world.founders
        ]
        self._keys = [bls.AnchorKey(load_keys(*store).anchor) for store in stores]
        self._entries = 0  # of the inbox, up to its deposit; its request is the next one
        self._signers = b""
        self._claims: list[bytes] = []
        self.prizes: list[tuple[str, bytes]] = []

    def prepare(self) -> None:
        """Deposit, and make a request that nobody will answer. This is a week before the theft."""
        if Trick.HUGE_DEPOSIT in self._tricks:
            token = self._world.tokens["XOM"]
            self._chain.deposit(self._vault, token, {self.address: DEPOSIT_UNITS})
        self._entries = self._world.ask_vault("entry_count")
        if self._tricks & _NEED_THE_END:
            request = calldata("request(uint256,uint256,uint256)", CANCEL_REQUEST, 0, 0)
            self._chain.send(self._vault, request)

    def get_ready(self) -> None:
        """Have the vault ready to stop, and let it catch up with all that the attesters know."""
        if self._tricks & _NEED_THE_END:
            self._chain.send(self._vault, calldata("announce(uint256)", self._entries))
            self._world.pass_period(self._world.ask_vault("grace_s"))
        if Trick.WITHHELD_DATA in self._tricks:
            self._chain.send(self._vault, *self._world.image.commits)

    def forge(self, units: int, allowance: int) -> None:
        """Commit rollup blocks that pay these `units`, and others that fit the allowance."""
        last = self._chain.last_rollup(self._vault)
        with open_index(self._world.founders[0].folder, self._world.network_id) as index:
            self._signers = anchors.signers_table(decode_signers(index.rollup(last.number).signers))
        root, changes = last.balance_root, b""
        if self._tricks & _NEED_THE_END:
            root, changes = self._forge_balances(units)
        own_tree = ValidatorTree([Staker(self.address, self.address, 1)]).root
        tree = own_tree if Trick.REPLACED_TREE in self._tricks else SAME_TREE
        raised = {XOM: DEPOSIT_UNITS} if Trick.HUGE_DEPOSIT in self._tricks else {}
        amounts = [units, allowance // 10, allowance // 12]
        withdrawals = self._commit(amounts, root, changes, Terms(tree, raised).encode())
        largest = publication.payouts_to(self.address, last.number + 1, withdrawals)[0]
        self.prizes.append((self._vault, calldata(CLAIM, *astuple(largest))))
        for divisor in PART_DIVISORS if Trick.SMALL_PARTS in self._tricks else ():
            self._commit([allowance // divisor] * PARTS, root)
        if self._tricks & _NEED_THE_END:
            self._chain.send(self._vault, calldata("stop(uint256)", self._entries))

    def take_what_is_paid(self) -> None:
        """Send each claim that the vault does not refuse as a whole."""
        accepted = [call for call in self._claims if not self._chain.refusal(self._vault, call)]
        self._chain.send(self._vault, *accepted)

    def take_back_deposit(self) -> None:
        refund = calldata(REFUND, self._entries - 1, self.address, XOM, DEPOSIT_UNITS)
        self._chain.send(self._vault, refund)

    def _forge_balances(self, units: int) -> tuple[bytes, bytes]:
        """Return the root and the changes of a tree with the units in its account or its notes."""
        nothing = (0,) * len(self._world.tokens)
        loot = (units, *nothing[1:])
        held = loot if Trick.FORGED_BALANCES in self._tricks else nothing
        changes = encode_changes([(0, (b"", nothing), (self.address, held))])
        if Trick.FORGED_NOTES in self._tricks:
            roots = map(anchors.keccak, (b"notes", b"nullifiers", b"verifying keys"))
            changes += encode_pool_update(PoolCommitment(*roots, list(loot)), [])
        balances = Balances(len(nothing))
        balances.advance(changes)
        if any(held):
            leaf = 0, self.address, held
            self.prizes.append((self._vault, calldata(EXIT, *leaf, XOM, balances.proof(0))))
        if balances.annex:
            pool = self._chain.view(self._vault, "pool()(address)")
            self.prizes.append((pool, open_call(balances.annex, balances.accounts_root)))
        return balances.root, changes

    def _commit(
        self, amounts: list[int], balance_root: bytes, changes: bytes = b"", terms: bytes = b""
    ) -> list[PublishedWithdrawal]:
        """Commit the next rollup block, which pays the thief and its accomplice in turn."""
        last, is_withheld = (
            self._chain.last_rollup(self._vault),
            Trick.WITHHELD_DATA in self._tricks,
        )
        number, payees = last.number + 1, cycle([self.address, ACCOMPLICE])
        withdrawals = [PublishedWithdrawal(next(payees), XOM, units) for units in amounts]
        (data,) = [b""] if is_withheld else publication.parts(withdrawals, changes)
        head = (
            number,
            last.height + (WITHHELD_BLOCKS if is_withheld else 1),
            last.state_root,
            balance_root,
            publication.withdrawal_tree(number, withdrawals).root,
            self._entries,
            self._chain.view(self._vault, ACCUMULATOR_AT, self._entries),
        )
        vault, data_hash = bytes.fromhex(self._vault[2:]), anchors.data_hash([data])
        statement = RollupStatement(CHAIN_ID, vault, *head, data_hash, last.signers_hash, terms)
        signature = bls.aggregate([key.sign(statement.digest()) for key in self._keys])
        quorum = last.signers_hash, self._signers, 0, bls.evm_signature(signature)
        call = calldata(_COMMIT, *head, anchors.EMPTY_ACCUMULATOR, data, *quorum, terms)
        self._chain.send(self._vault, call)
        rows = list(map(astuple, withdrawals))
        self._claims.append(calldata(_CLAIM_ALL, number, rows, 2 ** len(rows) - 1))
        return withdrawals
