"""The files that carry a request to an operator's wallet, and the signed vote back."""

from collections.abc import Iterable
from pathlib import Path
from typing import Final, TypeVar

import msgspec

from outcry.answers.node import GuardTransaction
from outcry.cli.faults import NodeExists
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Malformed, Record, Unsigned
from outcry.primitives.evm.guard import Staker, ValidatorTree, VoteKind
from outcry.primitives.hashing import digest
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text import document
from outcry.primitives.text.mismatch import complaint
from outcry.primitives.text.text_files import TextUnreadable, parse_json, read_text
from outcry.settlement.access.votes import Motion, places_of, votes_of
from outcry.settlement.faults import NotInTree, VoteDataMissing, VoteFileInvalid
from outcry.settlement.signing import TransactionKey

FILE_BYTES_MAX: Final = 4_194_304  # larger: refused with E756
_FINGERPRINT_BYTES: Final = 16

R = TypeVar("R", bound=Record)


class SignedVote(Record):
    """A `GuardTransaction` with its bytes decoded; both have the same JSON."""

    chain_id: Unsigned
    to: Bytes20
    data: bytes

    def shown(self) -> GuardTransaction:
        """The transaction as commands and nodes print it."""
        return GuardTransaction.of(self.chain_id, self.to, self.data)


class VoteRequest(Record):
    """All that any operator needs to vote against a rollup block, without a network.

    `before` is the statement of the block before it, and empty if the node cannot vouch for it.
    """

    chain_id: Unsigned
    vault: Bytes20
    guard: Bytes20
    number: Unsigned
    content: Bytes32
    verdict: str
    before: bytes
    stakers: list[Staker]

    def fingerprint(self) -> str:
        """What the operator compares between the two machines."""
        hashed = digest("outcry/vote-request/1", self.content, codec.encode(self))
        return hashed[:_FINGERPRINT_BYTES].hex("-", 2)

    def vote(self, kind: VoteKind, signer: bytes, key: TransactionKey | None) -> SignedVote:
        """The vote of an address. Without its `key`, that address has to send it.

        Errors: `NotInTree`, `VoteDataMissing`.
        """
        if kind is VoteKind.CONFIRMATION and not self.before:
            raise VoteDataMissing(f"the node has not computed rollup block {self.number - 1}")
        tree, motion = ValidatorTree(self.stakers), Motion(kind, self.number, self.before)
        if not (places := places_of(tree, kind, [signer])):
            raise NotInTree(checksum_address(signer))
        message = motion.message(self.chain_id, self.vault, self.content)
        votes = votes_of(tree, places, b"" if key is None else key.sign_data(message))
        return SignedVote(self.chain_id, self.guard, motion.calldata(votes))


def load(shape: type[R], path: Path) -> R:
    """Read a request or a vote. Errors: `VoteFileInvalid`, OSError."""
    try:
        return document.parse(shape, parse_json(read_text(path, bytes_max=FILE_BYTES_MAX)))
    except (TextUnreadable, Malformed) as error:
        reason = complaint(error).partition(";")[0]
        raise VoteFileInvalid(f"{path} is damaged, or another kind of file: {reason}") from None


def load_votes(paths: Iterable[Path]) -> tuple[dict[str, SignedVote], dict[str, str]]:
    """The votes by their files' names, and the reason for each file that has none."""
    votes, unreadable = {}, {}
    for path in paths:
        try:
            votes[str(path)] = load(SignedVote, path)
        except VoteFileInvalid:
            unreadable[str(path)] = "it is damaged, or is not a signed vote"
        except OSError as error:
            unreadable[str(path)] = f"it cannot be read: {error.strerror}"
    return votes, unreadable


def save(value: Record, path: Path) -> None:
    """Write a request or a vote, over no other kind of file. Errors: `NodeExists`, OSError."""
    if path.exists():
        try:
            load(type(value), path)
        except VoteFileInvalid:
            raise NodeExists(path, "--output") from None
    replace_file(path, msgspec.json.format(msgspec.json.encode(document.render(value))) + b"\n")
