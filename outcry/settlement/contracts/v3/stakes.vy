# pragma version 0.4.3
# pragma evm-version prague
"""
@title The trees of all validators, and the stake that has signed against a rollup block
@license Apache-2.0
@dev A rollup block is judged by the newest tree that was `tree_age_s` old at its commit, or else by
    that of the founding. So its tree never changes, and its signers have not chosen it.
"""

import guarded
import proofs

uses: guarded

struct Validator:
    index: uint256
    alarm_key: address
    operator: address
    stake: uint256
    total: uint256  # the stake of the whole tree

struct Vote:
    validator: Validator
    proof: DynArray[bytes32, DEPTH_MAX]
    signature: Bytes[65]  # empty if the caller is the signer, as a contract has to be

struct Tree:
    root: bytes32
    time: uint256

event Voted:
    kind: indexed(uint256)
    number: indexed(uint256)
    index: uint256

ALARM: constant(uint256) = 0
CONFIRMATION: constant(uint256) = 1
TYPES: constant(bytes32[2]) = [
    keccak256("Alarm(uint256 number,bytes32 content)"),
    keccak256("EndExchange(uint256 number,bytes32 content)"),
]
DEPTH_MAX: constant(uint256) = 16
VOTES_MAX: constant(uint256) = 64  # in one call

tree_age_s: public(immutable(uint256))
stake: public(HashMap[uint256, HashMap[uint256, uint256]])  # by kind and number
voted: public(HashMap[uint256, HashMap[uint256, HashMap[uint256, uint256]]])  # and index // 256
_trees: HashMap[uint256, Tree]
_newest: uint256


@deploy
def __init__(root: bytes32, age: uint256):
    tree_age_s = age
    self._trees[0].root = root


@external
def add_tree(root: bytes32):
    guarded.check_caller()
    self._newest += 1
    self._trees[self._newest] = Tree(root=root, time=block.timestamp)


@external
@view
def tree_at(time: uint256) -> bytes32:
    """
    @return The root of the tree that judges a rollup block which is committed at this time.
    """
    return self._tree_at(time)


@internal
@view
def _tree_at(time: uint256) -> bytes32:
    low: uint256 = 0
    high: uint256 = self._newest
    for _: uint256 in range(32):  # a rollup block adds one tree at most
        if low == high:
            break
        middle: uint256 = (low + high + 1) // 2
        if self._trees[middle].time + tree_age_s <= time:
            low = middle
        else:
            high = middle - 1
    return self._trees[low].root


@internal
@view
def subject(kind: uint256, number: uint256) -> (bytes32, bytes32):
    """
    @return The root of the tree that judges a rollup block, and the digest to sign (EIP-712).
    """
    vault: guarded.Vault = guarded.vault
    domain: bytes32 = keccak256(
        abi_encode(proofs.DOMAIN_TYPE, keccak256("Outcry vault"), chain.id, vault.address)
    )
    message: bytes32 = keccak256(abi_encode(TYPES[kind], number, staticcall vault.contents(number)))
    root: bytes32 = self._tree_at(staticcall vault.committed_at(number))
    return root, keccak256(concat(x"1901", domain, message))


@internal
def count(kind: uint256, number: uint256, root: bytes32, digest: bytes32, vote: Vote):
    """
    @dev A repeated vote is skipped, so nobody can spoil a call by sending one of its votes first.
    """
    one: Validator = vote.validator
    leaf: bytes32 = keccak256(concat(x"04", abi_encode(one)))
    assert proofs.root(leaf, one.index, vote.proof) == root, "wrong proof"
    signer: address = self._signer(digest, vote.signature)
    assert signer == one.operator or (kind == ALARM and signer == one.alarm_key), "wrong signer"
    bit: uint256 = 1 << (one.index % 256)
    if self.voted[kind][number][one.index // 256] & bit == 0:
        self.voted[kind][number][one.index // 256] |= bit
        self.stake[kind][number] += one.stake
        log Voted(kind=kind, number=number, index=one.index)


@internal
@view
def _signer(digest: bytes32, signature: Bytes[65]) -> address:
    if len(signature) == 0:
        return msg.sender
    signer: address = ecrecover(
        digest,
        convert(slice(signature, 64, 1), uint256),
        extract32(signature, 0, output_type=uint256),
        extract32(signature, 32, output_type=uint256),
    )
    assert signer != empty(address), "bad signature"
    return signer
