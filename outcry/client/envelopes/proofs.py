"""Verifies state proofs, such as of an account's keys, so that no node can forge them.

    account = await proofs.account(address)      # None if the node says that there is none
    marks = await proofs.counter("marks")

A node shows the account's part of the exchange's state, its path to the state root, and the
validators' signatures under that. The validators are proven as for sealed orders. A node could
still replay a true proof of an earlier state, so none counts that is older than one seen before.
"""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final, NamedTuple, TypeVar

import msgspec

from outcry.answers.accounts import ProofView, SignedProofView
from outcry.answers.blocks import SignedEventsView
from outcry.answers.settlement import RootPartsView
from outcry.client.faults import AccountUnproven, ClientFault, RecordUnusable, RefusedByNode
from outcry.client.transport.http import Nodes
from outcry.exchange.money.accounts import KeyRecord, leaf_of
from outcry.exchange.money.nonces import NonceWindow
from outcry.exchange.types.events import ActionRejected, Rejected
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.hashing import digest
from outcry.primitives.merkle import verify
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.skipping import have_signed
from outcry.primitives.statement import statement
from outcry.primitives.validator_set import CHECKPOINT_DOMAIN, Member, ValidatorSet

if TYPE_CHECKING:
    from outcry.client.wallet import Wallet

HEIGHT_AHEAD_BLOCKS_MAX: Final = 10_000  # of the last proof; a higher one needs a new proof

_NOT_FOUND: Final = 404
_STATE: Final = "outcry/state/1"
_HISTORY: Final = "outcry/history/1"
_EVENTS_FIELD: Final = 4  # of an encoded block
_UNPROVEN: Final = (ValueError, *UNDECODABLE)

E = TypeVar("E", Rejected, ActionRejected)
Validators = Callable[[], Awaitable[ValidatorSet]]
"""Gives the present validators, as far as they are proven."""


@dataclass(frozen=True)
class ProvenAccount:
    """An account in a state that the validators have signed, after the block at `height`.

    `free` and `reserved` are units by token, up to the last one that it holds. A main account has
    the `keys` of its owner, also those that have ended, the owner's `name`, and the `sequence` of
    its last authorization, which is -1 before the first.
    """

    height: int
    address: bytes
    owner: bytes
    subaccount: int
    free: list[int]
    reserved: list[int]
    sequence: int
    keys: list[KeyRecord]
    name: str

    def key(self, public: bytes) -> KeyRecord | None:
        """The trading key `public`, if the account lists it."""
        return next((one for one in self.keys if one.key == public), None)

    def units(self, token: int) -> int:
        """Its units of a token, free or reserved."""
        return sum(self.free[token : token + 1]) + sum(self.reserved[token : token + 1])

    def has_used(self, public: bytes, nonce: int) -> bool:
        """Whether a trading key's nonce is used, or too low to be used any more."""
        if (key := self.key(public)) is None:
            return False
        window = NonceWindow()
        window.next, window.gaps = key.next_nonce, int.from_bytes(key.nonces)
        return nonce < window.next and not window.is_free(nonce)


class Rejections(NamedTuple):
    """The error codes of an envelope's `actions` by position, and the `codes` of the whole."""

    actions: dict[int, str]
    codes: set[str]

    def cover(self, count: int) -> bool:
        """Whether an envelope with so many actions has used its nonce, and none was executed.

        A `Together` group fails whole with the code of one action. Any other refusal of the whole
        may be that of a replay, or leave the nonce free.
        """
        return len(self.actions) >= count or not self.codes.isdisjoint(self.actions.values())


class _Position(NamedTuple):
    """Where a state lies in the chain. The epoch comes first: with the keys of a past one, a
    thief could sign a height that the chain never reaches."""

    epoch: int
    height: int


class Proofs:
    """Fetches proofs from nodes, and accepts none that is older than an earlier one."""

    def __init__(
        self,
        nodes: Nodes,
        genesis: NetworkGenesis,
        validators: Validators,
        wallet: "Wallet | None" = None,
    ) -> None:
        """With a `wallet`, the proofs of its other programs count as earlier ones."""
        self._nodes = nodes
        self._network = genesis.network_id()
        self._fee_account = genesis.exchange.fee_account  # is always there
        self._validators = validators
        self._wallet, self._key = wallet, f"{self._network.hex()}/proven"
        self._newest = _Position(0, 0)

    async def account(self, address: bytes) -> ProvenAccount | None:
        """An account as the first node proves it that can.

        None if a node says that it has never received a deposit, which cannot be proven.
        Errors: `AccountUnproven`, `KeysUnproven`, `RefusedByNode`, `NodeUnreachable`,
        `NodeMisbehaved`.
        """
        nodes, fault = self._nodes, None
        for _ in tuple(nodes.endpoints):
            try:
                return _account_in(await self.state(address), address, self._network)
            except RefusedByNode as refused:
                if refused.status == _NOT_FOUND:
                    return None
                raise
            except _UNPROVEN as error:
                fault = AccountUnproven(nodes.endpoints[0], address, str(error))
                nodes.demote(nodes.endpoints[0])
        assert fault is not None, "there is an endpoint"
        raise fault

    async def existing(self, address: bytes) -> ProvenAccount:
        """`account`, for one that is known to exist. Errors: also `AccountUnproven` if denied."""
        if (found := await self.account(address)) is None:
            raise AccountUnproven(self._nodes.endpoints[0], address, "it denies the account")
        return found

    async def owner_of(self, address: bytes) -> ProvenAccount:
        """The main account, with the keys, of an account's owner. Errors: those of `existing`."""
        found = await self.existing(address)
        return await self.existing(found.owner) if found.subaccount else found

    async def keys(self, address: bytes) -> list[KeyRecord] | None:
        """The keys of the owner of a main account. See `account`."""
        found = await self.account(address)
        return None if found is None else found.keys

    async def counter(self, tag: str) -> list[Any] | None:
        """What the counters of a signed state have behind this tag; None if they have no such item.

        Errors: those of `state`.
        """
        return counter_in(await self.state(), tag)

    async def rejections(self, identity: bytes, height: int) -> Rejections:
        """What the signed history shows as rejected of an envelope, in the block at `height` or
        soon after. That is nothing if no node proves any.
        """
        path = f"/v1/blocks/{height}/signed-events"
        for endpoint in tuple(self._nodes.endpoints):
            with suppress(ClientFault, *_UNPROVEN):
                view = await self._nodes.get_from(endpoint, path, SignedEventsView)
                blocks = _signed_blocks(view, await self._validators(), self._network)
                if any(found := _rejections_in(blocks, identity)):
                    return found
        return Rejections({}, set())

    async def believed_height(self, told: int, address: bytes) -> int:
        """A height that a node has told, as far as it can be true; `address` is the asker's.

        An envelope's lifetime counts from it, so with a false one the node could hold the envelope
        back for months. Errors: those of `account`.
        """
        if told > self._newest.height + HEIGHT_AHEAD_BLOCKS_MAX:
            if told > self._floor().height + HEIGHT_AHEAD_BLOCKS_MAX:
                await self.account(address)
            return min(told, self._newest.height + HEIGHT_AHEAD_BLOCKS_MAX)
        return told

    async def state(self, address: bytes | None = None) -> SignedProofView:
        """A state that the validators have signed, with an account's unchecked path to its root.

        Errors: ValueError if the node does not prove it, or if it is older than an earlier one;
        `KeysUnproven`, `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        floor = self._floor()  # before the request, which a later one may overtake
        view = await self._nodes.get(_path(address or self._fee_account), SignedProofView)
        known, height = await self._validators(), view.proof.height
        _check_signed(view, known, self._network)
        if _Position(view.epoch, height) < floor:
            raise ValueError(f"it shows block {height}, and block {floor.height} was proven before")
        self._raise_floor(_Position(min(view.epoch, known.epoch), height))
        return view

    def _floor(self) -> _Position:
        if self._wallet is not None:
            with suppress(RecordUnusable):  # the next proof replaces a damaged record
                stored = self._wallet.store("networks").get(self._key, _Position)
                self._newest = max(self._newest, stored or self._newest)
        return self._newest

    def _raise_floor(self, position: _Position) -> None:
        if position <= self._floor():
            return
        self._newest = position
        if self._wallet is not None:
            with suppress(RecordUnusable):  # a wallet in a read-only folder can still trade
                self._wallet.store("networks").put(self._key, position)


def signed_counter(
    view: SignedProofView, known: ValidatorSet, network: bytes, tag: str
) -> list[Any] | None:
    """The item with this tag in a proof's counters. Errors: ValueError unless they are signed."""
    _check_signed(view, known, network)
    return counter_in(view, tag)


def counter_in(view: SignedProofView | RootPartsView, tag: str) -> list[Any] | None:
    """The item with this tag in the counters of a state that was checked."""
    counters = counters_of(view)
    return next((item[1:] for item in counters if type(item) is list and item[:1] == [tag]), None)


def counters_of(view: SignedProofView | RootPartsView) -> list[Any]:
    """All counters of a state that was checked."""
    parts = view.proof if isinstance(view, SignedProofView) else view
    return msgspec.msgpack.decode(_bytes(parts.counters), type=list[Any])


def state_root(network: bytes, parts: ProofView | RootPartsView) -> bytes:
    """The root of a network's state with these parts."""
    texts = parts.accounts_root, parts.history, parts.counters
    return digest(_STATE, network, *map(_bytes, texts))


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


def _account_in(view: SignedProofView, address: bytes, network: bytes) -> ProvenAccount:
    """Decode `Account.content` from a signed state. Errors: those of `_UNPROVEN`."""
    proof = view.proof
    content, accounts = _bytes(proof.content), _bytes(proof.accounts_root)
    if not is_leaf(accounts, proof.index, leaf_of(network, content), proof.path):
        raise ValueError("the account is not in that state")
    shown, _, owner, number, free, reserved, sequences, _, keys, *rest = msgspec.msgpack.decode(
        content
    )
    if shown != address:
        raise ValueError("it shows another account")
    name = next((part for part in rest if isinstance(part, str)), "")
    records = msgspec.convert(keys, list[KeyRecord])
    return ProvenAccount(
        proof.height, address, owner, number, free, reserved, sequences - 1, records, name
    )


def _check_signed(view: SignedProofView, known: ValidatorSet, network: bytes) -> None:
    """Raise ValueError unless the known validators signed the state root in the proof."""
    _check_root(view, view.proof.height, state_root(network, view.proof), known, network)


def _signed_blocks(view: SignedEventsView, known: ValidatorSet, network: bytes) -> list[bytes]:
    """Encoded blocks. Errors: ValueError unless they lead to a state that the validators signed."""
    history, blocks = _bytes(view.history_before), list(map(_bytes, view.blocks))
    for block in blocks:
        history = digest(_HISTORY, network, history, block)
    root = digest(_STATE, network, _bytes(view.accounts_root), history, _bytes(view.counters))
    _check_root(view, view.height, root, known, network)
    return blocks


def _rejections_in(blocks: list[bytes], identity: bytes) -> Rejections:
    """What was rejected of an envelope in encoded blocks."""
    events = [event for block in blocks for event in msgspec.msgpack.decode(block)[_EVENTS_FIELD]]

    def own(kind: type[E]) -> list[E]:
        start = [kind.__struct_config__.tag, identity]
        return [msgspec.convert(event, kind) for event in events if event[: len(start)] == start]

    actions = {one.position: one.code for one in own(ActionRejected)}
    return Rejections(actions, {one.code for one in own(Rejected)})


def _check_root(
    view: SignedProofView | SignedEventsView,
    height: int,
    root: bytes,
    known: ValidatorSet,
    network: bytes,
) -> None:
    message = statement(view.epoch, height, root)
    signatures = {one.place: _bytes(one.signature) for one in view.signatures}
    if not have_signed(known, digest(CHECKPOINT_DOMAIN, network, message), signatures):
        raise ValueError("the validators signed another state")


def _path(account: bytes) -> str:
    return f"/v1/accounts/{checksum_address(account)}/signed-proof"


def _bytes(text: str) -> bytes:
    return bytes.fromhex(text.removeprefix("0x"))
