# pragma version 0.4.3
# pragma evm-version prague
"""
@title The guard of the third vault
@license Apache-2.0
@notice Checks the signatures for and against rollup blocks. Alarms of a tenth of all stake extend a
    window. Confirmations of more than a third, or a second rollup block under the same number, end
    the exchange at the rollup block before. Anyone may send any of these calls, also in parts.
@dev The vault creates it; the two would not fit into one contract. It holds no money, and has no
    owner. `primitives/evm/guard.py` holds the other half of every formula.
"""

import bls
import formats
import guarded
import losses
import quorum
import stakes

initializes: guarded
initializes: losses[guarded := guarded]
initializes: stakes[guarded := guarded]
exports: (guarded.vault, losses.__interface__, stakes.__interface__)

event Extended:
    number: indexed(uint256)
    until: uint256

extension_s: public(immutable(uint256))
is_extended: public(HashMap[uint256, bool])


@deploy
def __init__(validators: bytes32, extension: uint256, tree_age: uint256):
    """
    @param validators The root of the tree of the founders.
    @param extension Seconds that a window lasts in all if there is an alarm.
    @param tree_age Seconds after which a tree of validators counts.
    """
    assert tree_age > extension, "trees too young"
    guarded.__init__()
    stakes.__init__(validators, tree_age)
    extension_s = extension


@external
def alarm(number: uint256, votes: DynArray[stakes.Vote, stakes.VOTES_MAX]):
    """
    @notice Count validators that have computed another rollup block, or could not check this one.
    """
    self._check_open(number)
    root: bytes32 = empty(bytes32)
    digest: bytes32 = empty(bytes32)
    root, digest = stakes.subject(stakes.ALARM, number)
    for vote: stakes.Vote in votes:
        stakes.count(stakes.ALARM, number, root, digest, vote)
    is_enough: bool = 10 * stakes.stake[stakes.ALARM][number] >= votes[0].validator.total
    if is_enough and not self.is_extended[number]:
        self.is_extended[number] = True
        until: uint256 = extcall guarded.vault.extend(number, extension_s)
        log Extended(number=number, until=until)


@external
def confirm(
    number: uint256,
    before: Bytes[formats.STATEMENT_BYTES_MAX],
    votes: DynArray[stakes.Vote, stakes.VOTES_MAX],
):
    """
    @notice Count operators who want the exchange to end before rollup block `number`.
    @param before The statement of the rollup block before it.
    """
    head: formats.Head = self._head_before(number, before)
    root: bytes32 = empty(bytes32)
    digest: bytes32 = empty(bytes32)
    root, digest = stakes.subject(stakes.CONFIRMATION, number)
    for vote: stakes.Vote in votes:
        stakes.count(stakes.CONFIRMATION, number, root, digest, vote)
    if 3 * stakes.stake[stakes.CONFIRMATION][number] > votes[0].validator.total:
        self._drop(number, head)


@external
def dispute(
    number: uint256,
    before: Bytes[formats.STATEMENT_BYTES_MAX],
    content: bytes32,
    signers: Bytes[formats.SIGNERS_BYTES_MAX],
    absent: uint256,
    signature: Bytes[256],
):
    """
    @notice End the exchange because its signers have also signed another `content` under this
        number: somebody else has their keys.
    @param before The statement of the rollup block before it.
    """
    head: formats.Head = self._head_before(number, before)
    assert content != staticcall guarded.vault.contents(number), "the same"
    assert keccak256(signers) == head.signers_hash, "wrong signers"
    assert staticcall formats.Guard(self).check_quorum(number, content, signers, absent, signature)
    self._drop(number, head)


@external
@view
def check_quorum(
    number: uint256,
    content: bytes32,
    signers: Bytes[formats.SIGNERS_BYTES_MAX],
    absent: uint256,
    signature: Bytes[256],
) -> bool:
    """
    @notice Fail unless more than two thirds of the signers' power have signed this rollup block.
    @dev As `quorum.check`, which takes only 32 signers.
    """
    key: Bytes[128] = b""
    signed: uint256 = 0
    total: uint256 = 0
    for i: uint256 in range(len(signers) // formats.SIGNER_BYTES, bound=formats.SIGNERS_MAX):
        power: uint256 = extract32(signers, i * formats.SIGNER_BYTES + 128, output_type=uint256)
        total += power
        if (absent >> i) & 1 == 0:
            signed += power
            one: Bytes[128] = slice(signers, i * formats.SIGNER_BYTES, 128)
            key = one if len(key) == 0 else bls.sum_of_keys(key, one)
    assert 3 * signed > 2 * total, "too little power"
    digest: bytes32 = keccak256(
        abi_encode(quorum.ROLLUP_DOMAIN, chain.id, guarded.vault.address, number, content)
    )
    assert bls.is_signed(digest, key, signature), "bad signature"
    return True


@internal
@view
def _check_open(number: uint256):
    """
    @dev Neither a stop nor the drop of a later rollup block protects a forged one.
    """
    until: uint256 = staticcall guarded.vault.payable_from(number)
    assert until != 0, "not committed"
    assert block.timestamp < until, "final"
    disputed: uint256 = staticcall guarded.vault.disputed()
    assert disputed == 0 or number < disputed, "disputed"


@internal
@view
def _head_before(number: uint256, before: Bytes[formats.STATEMENT_BYTES_MAX]) -> formats.Head:
    self._check_open(number)
    assert keccak256(before) == staticcall guarded.vault.contents(number - 1), "wrong statement"
    return abi_decode(slice(before, 0, formats.HEAD_BYTES), formats.Head)


@internal
def _drop(number: uint256, before: formats.Head):
    losses.begin()
    extcall guarded.vault.drop(number, before)
