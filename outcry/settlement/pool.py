"""The vault's pool, which pays notes, positions and lenders after the end: its calls and views.

    pool = Pool(web3, vault)
    if not pool.is_open():
        await chain.send(open_call(balances.annex, balances.accounts_root), pool.address)
    await chain.send(notes_call(keys, claim, proof, recipient, fee, gaps), pool.address)

Anybody may send the calls. What the pool refuses is a `TransactionReverted` with one of the
reasons below. Views are synchronous: run them in a thread.

    open      once, after the last rollup block's window: the vault sets aside what is `hidden`
    take      pays two notes to the recipient that the proof names; new notes would be lost
    unlock    the sender pays a position's debt, and the recipient gets one token of its collateral
    settle    after `GRACE_S`: lenders get collateral worth the debt at the last prices
    present   counts an account's shares as its owner's; `take` does so for shares in notes
    collect   pays a lender's part of one token

A call moves one token, so a token or receiver that refuses holds back nothing else. Verifying keys
come with each call, so a network can hold its ceremony after its genesis. Shares in notes get all
that lenders own, the reserve too. Some figures have no view, and need `eth_getStorageAt`.

    not stopped, not final yet, not open, not due    too early
    wrong annex, wrong loans, wrong keys             not those of the last rollup block
    wrong proof, no scalar                           the proof fails, or an input is too large
    unsound key                                      gamma equals delta, so anybody could forge
    wrong gap, spent                                 the nullifier was used in the exchange, or here
    no debt, zero units                              it was paid already
    more than hidden                                 notes and positions no longer hold so much

Debts and seized collateral are rounded up, and a lender's part down, so less than a unit of each
token stays in the vault for each lender. The reserve stays there too if no note has a share.
"""

from collections.abc import Sequence
from typing import Any

from msgspec import structs
from web3 import Web3

from outcry.primitives import groth16
from outcry.primitives.bn254.field import from_word
from outcry.primitives.evm.anchors import WORD_BYTES, keccak, word
from outcry.primitives.evm.balances import Balances
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.pool_commitment import LaterToken, Loans, PoolCommitment
from outcry.primitives.notes.claims import OpeningClaim, TransactionClaim
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.notes.nullifiers import Gap
from outcry.primitives.notes.operations import NO_COLLATERAL
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.calls import address_created
from outcry.settlement.ending.finality import Finality
from outcry.settlement.reading import stored, view

SETTLING_CONTEXT = 0  # of an opening that is not the owner's: it pays nobody
GRACE_S = 180 * 86_400  # from the opening of the pool on; then debts can be settled

_COMMITMENT = "(bytes32,bytes32,bytes32,bytes32,bytes32,uint256[])"
_LOANS = "(uint256,uint256,uint256,uint256,uint256,uint256[4],uint256[4],uint256[4])"
_KEYS_AND_PROOF = "(bytes,bytes32),(uint256[2],uint256[4],uint256[2])"
_GAP = "(uint256,uint256,uint256,bytes32[])"
_NOTES = "(uint256,uint256,uint256[2],uint256[6])"
_POSITION = "(uint256,uint256[4],uint256)"

OPEN = f"open({_COMMITMENT},bytes32,{_LOANS})"
TAKE = f"take({_NOTES},address,uint256,{_KEYS_AND_PROOF},{_GAP}[2])"
UNLOCK = f"unlock({_POSITION},uint256,address,{_KEYS_AND_PROOF},{_GAP})"
SETTLE = f"settle({_POSITION},{_KEYS_AND_PROOF},{_GAP})"
PRESENT = "present(uint256,address,uint256[],bytes32[])"
COLLECT = "collect(address,uint256)"
REGISTER = f"register({_COMMITMENT},bytes32,(uint256,(address,uint256))[],uint256)"

_NO_LOANS = Loans(0, 0, 0, 0, 0, (0, 0, 0, 0), (0, 0, 0, 0), (0, 0, 0, 0))
_FIRST_NONCE = 1  # of a contract
_GONE_AT, _FUND_AT = 24, 27  # in its storage; it has no views of them, and old logs may be dropped


def pool_address(vault: bytes) -> bytes:
    """Where the pool of a second vault is: it is the one contract that the vault has made."""
    return bytes.fromhex(address_created(vault, _FIRST_NONCE)[2:])


class Pool:
    """The views of `vault`'s shielded pool. Errors: `ChainContradiction`, `ChainUnreachable`."""

    def __init__(self, web3: Web3, vault: bytes) -> None:
        self.address, contract = pool_address(vault), checksum_address(vault)
        if Finality(web3, contract).guard:
            self.address = bytes.fromhex(view(web3, contract, "pool()(address)")[2:])
        self._web3 = web3

    def is_open(self) -> bool:
        """Whether somebody has sent `open_call`."""
        return bool(self._view("opened()(uint256)"))

    def is_spent(self, nullifier: bytes) -> bool:
        """Whether the note with this nullifier was paid here."""
        return bool(self._view("is_spent(uint256)(bool)", from_word(nullifier)))

    def left(self, token: int) -> int:
        """The units that notes and positions still hold together, once it is open."""
        return int(self._view("left(uint256)(uint256)", token))

    def owed(self, lender: bytes, token: int) -> int:
        """The units that `collect_call` would pay now."""
        return int(self._view("owed(address,uint256)(uint256)", lender, token))

    def shares(self, lender: bytes) -> int:
        """The lenders' shares that count for this address."""
        return int(self._view("shares(address)(uint256)", lender))

    def fund(self, token: int) -> int:
        """The units that all lenders have got together so far, collected or not."""
        return self._stored(_FUND_AT, token)

    def is_cleared(self, nullifier: int) -> bool:
        """Whether the debt of the position with this nullifier was paid or settled here."""
        return bool(self._view("is_cleared(uint256)(bool)", nullifier))

    def gone(self, nullifier: int) -> list[int]:
        """What lenders and its owner have got of that position, by slot."""
        return [self._stored(_GONE_AT, nullifier, slot) for slot in range(len(NO_COLLATERAL))]

    def settling_s(self) -> int | None:
        """From when on debts can be settled, in seconds since 1970; None until it is open."""
        opened_s = int(self._view("opened()(uint256)"))
        return opened_s + GRACE_S if opened_s else None

    def _stored(self, table: int, key: int, offset: int = 0) -> int:
        place = from_word(keccak(word(table) + word(key))) + offset
        return stored(self._web3, checksum_address(self.address), place)

    def _view(self, function: str, *arguments: Any) -> Any:
        return view(self._web3, checksum_address(self.address), function, *arguments)


def open_call(commitment: PoolCommitment, accounts_root: bytes) -> bytes:
    """The call that opens the pool, from the last rollup block's `commitment` and accounts root."""
    return calldata(
        OPEN,
        _commitment_tuple(commitment),
        accounts_root,
        structs.astuple(commitment.loans or _NO_LOANS),
    )


def notes_call(
    keys: VerifyingKeys,
    claim: TransactionClaim,
    proof: bytes,
    recipient: bytes,
    fee: int,
    gaps: Sequence[Gap],
) -> bytes:
    """What pays `claim.out` to `recipient`, but for the `fee`, which its sender gets.

    The claim has the pool commitment's root and the `exit_context`; what it leaves in new notes is
    lost. `gaps` are those of its two notes' nullifiers. Errors: ValueError for what is no proof.
    """
    made = claim.note_0, claim.note_1, claim.position, claim.blank, claim.told
    nullifiers = claim.nullifier_0, claim.nullifier_1
    notes = claim.token, claim.out, nullifiers, (claim.position_nullifier, *made)
    key = keys.transaction, keccak(keys.opening)
    return calldata(TAKE, notes, recipient, fee, key, _points(proof), [*map(_gap, gaps)])


def unlock_call(
    keys: VerifyingKeys, claim: OpeningClaim, proof: bytes, recipient: bytes, slot: int, gap: Gap
) -> bytes:
    """The call that pays the collateral in `slot` to `recipient`; its sender pays any debt.

    The claim is the owner's, with the `exit_context` of no fee. Errors: as `notes_call`.
    """
    return calldata(UNLOCK, _position(claim), slot, recipient, *_opening(keys, proof, gap))


def settle_call(keys: VerifyingKeys, claim: OpeningClaim, proof: bytes, gap: Gap) -> bytes:
    """The call that gives the lenders collateral for a debt that was not paid in time.

    The claim is not the owner's, and has the `SETTLING_CONTEXT`. Errors: as `notes_call`.
    """
    return calldata(SETTLE, _position(claim), *_opening(keys, proof, gap))


def present_call(balances: Balances, index: int) -> bytes:
    """What counts the lenders' shares in the account with this index as its owner's."""
    *among_accounts, _pool_leaf = balances.proof(index)
    return calldata(PRESENT, index, *balances.leaf(index), among_accounts)


def collect_call(lender: bytes, token: int) -> bytes:
    """What pays a lender's part of all that lenders have got of `token` so far."""
    return calldata(COLLECT, lender, token)


def register_call(
    commitment: PoolCommitment, accounts_root: bytes, tokens: Sequence[LaterToken], place: int
) -> bytes:
    """What has the vault take the token at `place`, of all that the last rollup block names.

    This one call is for the vault itself, and for a network that runs.
    """
    rows = [(one.id, (one.contract, one.scale)) for one in tokens]
    return calldata(REGISTER, _commitment_tuple(commitment), accounts_root, rows, place)


def _commitment_tuple(commitment: PoolCommitment) -> tuple[Any, ...]:
    return *commitment.hashes(), commitment.hidden


def _position(claim: OpeningClaim) -> tuple[Any, ...]:
    collateral = claim.pledge_0, claim.pledge_1, claim.pledge_2, claim.pledge_3
    return claim.nullifier, collateral, claim.debt


def _opening(keys: VerifyingKeys, proof: bytes, gap: Gap) -> tuple[Any, ...]:
    return (keys.opening, keccak(keys.transaction)), _points(proof), _gap(gap)


def _points(proof: bytes) -> tuple[list[int], ...]:
    points = groth16.expand(proof)
    words = [from_word(points[at : at + WORD_BYTES]) for at in range(0, len(points), WORD_BYTES)]
    return words[:2], words[2:6], words[6:]


def _gap(gap: Gap) -> tuple[Any, ...]:
    return from_word(gap.low), from_word(gap.high), gap.place, gap.siblings
