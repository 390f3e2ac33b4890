"""Verifies state proofs, such as of an account's keys, so that no node can forge them.

A node shows the account's part of the exchange's state, its path to the state root, and the
validators' signatures under that. The validators are proven as for sealed orders.
"""

from collections.abc import Awaitable, Callable
from typing import Any, Final

import msgspec

from outcry.answers.accounts import SignedProofView
from outcry.client.faults import AccountUnproven, RefusedByNode
from outcry.client.transport.http import Nodes
from outcry.exchange.money.accounts import KeyRecord, keys_in, leaf_of
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.hashing import digest
from outcry.primitives.merkle import verify
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.skipping import have_signed
from outcry.primitives.statement import statement
from outcry.primitives.validator_set import CHECKPOINT_DOMAIN, Member, ValidatorSet

_NOT_FOUND: Final = 404
_STATE: Final = "outcry/state/1"

Validators = Callable[[], Awaitable[ValidatorSet]]
"""Gives the present validators, as far as they are proven."""


async def proven_keys(
    nodes: Nodes, network: bytes, validators: Validators, account: bytes
) -> list[KeyRecord] | None:
    """The keys of the owner of a main account, also those that ended; None before a first deposit.

    Errors: `AccountUnproven`, `KeysUnproven`, `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
    """
    fault = None
    for _ in tuple(nodes.endpoints):
        try:
            view = await nodes.get(_path(account), SignedProofView)
        except RefusedByNode as refused:
            if refused.status == _NOT_FOUND:
                return None
            raise
        try:
            owner, keys = _checked(view, await validators(), network)
            if owner == account:
                return keys
            reason = "it shows another account"
        except (ValueError, *UNDECODABLE) as error:
            reason = str(error)
        fault = AccountUnproven(nodes.endpoints[0], account, reason)
        nodes.demote(nodes.endpoints[0])
    assert fault is not None, "there is an endpoint"
    raise fault


async def proven_counter(
    nodes: Nodes, genesis: NetworkGenesis, validators: Validators, tag: str
) -> list[Any] | None:
    """What the counters of a signed state have behind this tag; None if they have no such item.

    Errors: ValueError if the node does not prove them; `KeysUnproven`, `RefusedByNode`,
    `NodeUnreachable`, `NodeMisbehaved`.
    """
    view = await nodes.get(_path(genesis.exchange.fee_account), SignedProofView)  # is always there
    return signed_counter(view, await validators(), genesis.network_id(), tag)


def signed_counter(
    view: SignedProofView, known: ValidatorSet, network: bytes, tag: str
) -> list[Any] | None:
    """The item with this tag in a proof's counters. Errors: ValueError unless they are signed."""
    _check_signed(view, known, network)
    counters = msgspec.msgpack.decode(_bytes(view.proof.counters))
    return next((item[1:] for item in counters if type(item) is list and item[:1] == [tag]), None)


def is_leaf(root: bytes, index: int, leaf: bytes, path: list[list[str]]) -> bool:
    """Whether a Merkle path in hex leads from the leaf to the root. Errors: ValueError."""
    return verify(root, index, leaf, [[_bytes(sibling) for sibling in level] for level in path])


def founders(genesis: NetworkGenesis) -> ValidatorSet:
    """The validators of a network where they never change."""
    members = [
        Member(item.evm, place, item.consensus, item.power, 0, b"")
        for place, item in enumerate(genesis.validators)
    ]
    return ValidatorSet(0, members)


def _checked(
    view: SignedProofView, known: ValidatorSet, network: bytes
) -> tuple[bytes, list[KeyRecord]]:
    """The owner and the keys that a node shows. Errors: ValueError, and those of `UNDECODABLE`."""
    proof = view.proof
    content, accounts = _bytes(proof.content), _bytes(proof.accounts_root)
    if not is_leaf(accounts, proof.index, leaf_of(network, content), proof.path):
        raise ValueError("the account is not in that state")
    _check_signed(view, known, network)
    return keys_in(content)


def _check_signed(view: SignedProofView, known: ValidatorSet, network: bytes) -> None:
    """Raise ValueError unless the known validators signed the state root in the proof."""
    proof = view.proof
    parts = map(_bytes, (proof.accounts_root, proof.history, proof.counters))
    message = statement(view.epoch, proof.height, digest(_STATE, network, *parts))
    signatures = {one.place: _bytes(one.signature) for one in view.signatures}
    if not have_signed(known, digest(CHECKPOINT_DOMAIN, network, message), signatures):
        raise ValueError("the validators signed another state")


def _path(account: bytes) -> str:
    return f"/v1/accounts/{checksum_address(account)}/signed-proof"


def _bytes(text: str) -> bytes:
    return bytes.fromhex(text.removeprefix("0x"))
