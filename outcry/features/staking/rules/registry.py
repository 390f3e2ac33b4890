"""The registry of validators, with their names and keys.

    registry = Registry()
    registry.check_unused(operator, keys.consensus, keys.node_record())
    registry.add(Registrant(account, keys.consensus, keys.node_record()))

Room. Up to the registry's `capacity`, validators may register. Beyond it, one more takes the
place of the registration with the smallest stake, the youngest of several, if it brings more: so
no number of small stakes keeps a large one out. Those of the genesis and those in the set are
never displaced: nobody is voted out by the account with the most money for a moment.
The winners of an election are spared as well.

A validator that is about to leave counts no more, once an election has seen it. Before that its
place is taken until the next epoch begins, so one stake cannot displace one registration after the
other.

Names, peer ids and consensus keys are unique. Those that were replaced stay reserved for many
epochs: a set that is not replaced, for want of a certificate, still holds them.
"""

from collections.abc import Collection
from typing import TYPE_CHECKING, Any

from outcry.exchange.money.accounts import Account
from outcry.exchange.types.network import NodeRecord
from outcry.exchange.types.registration import Registration, RegistrationView
from outcry.features.staking.types.ballots import UnknownCandidate
from outcry.features.staking.types.errors import KeyTaken, NotRegistered, RegistryFull
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Record, Unsigned

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Accounts

VALIDATORS_REGISTERED_MAX = 4_096  # one more displaces the smallest, or is refused with E225
KEYS_RESERVED_EPOCHS = 32  # how long nobody else may have a key that was replaced

_ANCHOR = "anchor"  # one that was replaced, and its holder, who answers for what it signed
_UNIQUE = ("name", "peer_id")  # others' keys are of no use to anybody, and must not block them

KeyUse = tuple[str, str | bytes]  # the field, and what it holds


class RegistrantRecord(Record):
    """The stored form of a `Registrant`, with the `account` as its index."""

    account: Unsigned
    consensus: bytes
    node: NodeRecord
    number: Unsigned
    is_genesis: bool
    unbacked: Unsigned
    is_listed: bool
    leaving: str
    release_epoch: Unsigned | None
    successors: Unsigned
    last_epoch: Unsigned | None
    rotated_epoch: Unsigned | None
    jailed: bool
    unjail: bool


class ReservedKey(Record):
    """A key, or a name in UTF-8, that nobody but `operator` may use before `epoch`."""

    field: str
    value: bytes
    operator: Bytes20
    epoch: Unsigned


class RegistryRecord(Record):
    """The stored state of the `Registry`: all registrations, oldest first, of which there were
    `count` so far, and the replaced keys, in ascending order of their bytes."""

    count: Unsigned
    registrants: list[RegistrantRecord]
    reserved: list[ReservedKey]


class Registrant:
    """A validator's registration. Its stake is in its account: `bonded`, then `unbonding`.

    operator       the address of that account
    unbacked       units of a genesis stake that no deposit has brought yet
    leaving        why it ends ("leave", "displaced", "convicted"), empty while it does not
    release_epoch  when its unbonding units become free
    successors     the rollup block that the vault must have before that
    last_epoch     the last epoch in whose set it was
    is_listed      whether an election may have seen it
    rotated_epoch  in which its keys were replaced last
    delegated      the units that others have staked with it
    release_ms     the block time before which its unbonding units are not free
    """

    __slots__ = (
        "account",
        "consensus",
        "delegated",
        "is_genesis",
        "is_listed",
        "jailed",
        "last_epoch",
        "leaving",
        "node",
        "number",
        "operator",
        "release_epoch",
        "release_ms",
        "rotated_epoch",
        "successors",
        "unbacked",
        "unjail",
    )

    def __init__(self, account: Account, consensus: bytes, node: NodeRecord) -> None:
        self.account = account
        self.operator = account.address
        self.consensus = consensus
        self.node = node
        self.number = 0
        self.is_genesis = False
        self.unbacked = 0
        self.is_listed = False
        self.leaving = ""
        self.release_epoch: int | None = None
        self.successors = 0
        self.last_epoch: int | None = None
        self.rotated_epoch: int | None = None
        self.jailed = False
        self.unjail = False
        self.delegated = 0
        self.release_ms = 0

    def registration(self, stake: int) -> Registration:
        """The registration as an election looks at it."""
        details = bool(self.leaving), self.unjail, codec.encode(self.node)
        return Registration(self.operator, self.consensus, stake, *details)


class Registry:
    """All registrations, by operator and in the order in which they were made.

    The `elected` are the only operators that can enter the next set.
    """

    def __init__(self) -> None:
        self._by_operator: dict[bytes, Registrant] = {}
        self._taken: dict[KeyUse, bytes] = {}
        self._reserved: dict[KeyUse, tuple[bytes, int]] = {}  # operator, first epoch without
        self._reserving: set[bytes] = set()  # the operators that may have such keys
        self._count = 0
        self.capacity = VALIDATORS_REGISTERED_MAX
        self.elected: Collection[bytes] = ()

    def __len__(self) -> int:
        return len(self._by_operator)

    def all(self) -> list[Registrant]:
        """In the order in which they were made."""
        return list(self._by_operator.values())

    def operators(self) -> set[bytes]:
        """The addresses of all operators."""
        return set(self._by_operator)

    def get(self, operator: bytes) -> Registrant | None:
        """The registration of `operator`, if there is one."""
        return self._by_operator.get(operator)

    def named(self, name: str) -> Registrant | None:
        """The registration with this name, if there is one."""
        return self._by_operator.get(self._taken.get(("name", name), b""))

    def holder_of(self, consensus: bytes) -> bytes:
        """The operator that has registered a consensus key; empty if none has."""
        return self._taken.get(("consensus", consensus), b"")

    def known(self, operator: bytes) -> Registrant:
        """Return an operator's registration, or raise `NotRegistered`."""
        found = self._by_operator.get(operator)
        if found is None:
            raise NotRegistered(
                f"account 0x{operator.hex()} has no validator; {NotRegistered.advice}"
            )
        return found

    def candidate(self, operator: bytes) -> Registrant:
        """Return an operator's registration if it stays, or raise `UnknownCandidate`."""
        found = self._by_operator.get(operator)
        if found is None or found.leaving:
            raise UnknownCandidate(
                f"account 0x{operator.hex()} has no validator, or one that is leaving; "
                f"{UnknownCandidate.advice}"
            )
        return found

    def forget_others(self, by_operator: dict[bytes, Any]) -> None:
        """Delete the entries of operators that are not registered."""
        for operator in by_operator.keys() - self._by_operator.keys():
            del by_operator[operator]

    def check_unused(self, operator: bytes, consensus: bytes, node: NodeRecord) -> None:
        """Raise `KeyTaken` if another operator has, or lately had, this name or one such key."""
        for field, value in _uses(consensus, node):
            reserved = self._reserved.get((field, value))
            owners = {self._taken.get((field, value)), reserved[0] if reserved else None}
            if owners - {None, operator}:
                shown = value.hex()[:16] if isinstance(value, bytes) else value
                raise KeyTaken(
                    f"the {field} {shown} belongs to another validator; {KeyTaken.advice}"
                )

    def accountable(self, anchor: bytes) -> list[Registrant]:
        """Who has this anchor key, and who had it until lately; only its owner can sign with it."""
        return [
            item
            for item in self.all()
            if item.node.anchor == anchor or (_ANCHOR, anchor + item.operator) in self._reserved
        ]

    def displaced_by(self, stake: int, token: int, epoch: int) -> Registrant | None:
        """Whose place a registration with `stake` units of `token` would take in `epoch`; None
        while there is room.

        Errors: `RegistryFull`.
        """
        smallest = self.next_displaced(epoch)
        if smallest and (least := smallest.account.bonded + smallest.delegated) >= stake:
            raise RegistryFull(
                f"{len(self._counted())} validators are registered, and those outside the set "
                f"have at least {least} units of token {token}; stake more"
            )
        return smallest

    def next_displaced(self, epoch: int) -> Registrant | None:
        """The registration that a newcomer has to outbid in `epoch`; None while there is room."""
        if len(self) < self.capacity or len(counted := self._counted()) < self.capacity:
            return None
        # Never empty: genesis and set together have far fewer places.
        outside = [i for i in counted if not i.is_genesis and i.last_epoch != epoch]
        losers = [i for i in outside if i.operator not in self.elected] or outside
        return min(losers, key=lambda item: (item.account.bonded + item.delegated, -item.number))

    def _counted(self) -> list[Registrant]:
        return [i for i in self._by_operator.values() if not (i.leaving and i.is_listed)]

    def add(self, registrant: Registrant) -> None:
        """Enter a registration whose keys and place were checked."""
        registrant.number = self._count
        self._count += 1
        self._by_operator[registrant.operator] = registrant
        for use in _uses(registrant.consensus, registrant.node):
            self._taken[use] = registrant.operator

    def rotate(
        self, registrant: Registrant, consensus: bytes, node: NodeRecord, epoch: int
    ) -> None:
        """Replace checked keys; old ones that a set may hold stay reserved for a while."""
        new = _uses(consensus, node)
        reserves = registrant.operator in self.elected or registrant.last_epoch
        for use in _uses(registrant.consensus, registrant.node):
            if use not in new:
                del self._taken[use]
                if reserves:
                    self._reserved[use] = (registrant.operator, epoch + KEYS_RESERVED_EPOCHS)
        if reserves:
            self._reserving.add(registrant.operator)
        if reserves and registrant.node.anchor != node.anchor:
            had = _ANCHOR, registrant.node.anchor + registrant.operator
            self._reserved[had] = (registrant.operator, epoch + KEYS_RESERVED_EPOCHS)
        for use in new:
            self._taken[use] = registrant.operator
        registrant.consensus, registrant.node = consensus, node
        registrant.rotated_epoch = epoch

    def remove(self, registrant: Registrant) -> None:
        """End a registration; its name and keys are free again."""
        operator = registrant.operator
        del self._by_operator[operator]
        for use in _uses(registrant.consensus, registrant.node):
            del self._taken[use]
        if operator in self._reserving:
            self._reserving.remove(operator)
            self._reserved = {u: held for u, held in self._reserved.items() if held[0] != operator}

    def forget_keys(self, epoch: int) -> None:
        """Free the replaced keys that nobody needs from `epoch` on."""
        self._reserved = {u: held for u, held in self._reserved.items() if held[1] > epoch}

    def record(self) -> RegistryRecord:
        """The whole registry; what is staked is in the accounts."""
        names = RegistrantRecord.__struct_fields__[1:]
        return RegistryRecord(
            self._count,
            [
                RegistrantRecord(item.account.index, *(getattr(item, name) for name in names))
                for item in self._by_operator.values()
            ],
            sorted(
                (
                    ReservedKey(name, value.encode() if isinstance(value, str) else value, *held)
                    for (name, value), held in self._reserved.items()
                ),
                key=codec.encode,
            ),
        )

    def restore(self, record: RegistryRecord, accounts: "Accounts") -> None:
        """Register those that a record names, and nobody else."""
        self._by_operator, self._taken, self._count = {}, {}, record.count
        for kept in record.registrants:
            item = Registrant(accounts.by_index[kept.account], kept.consensus, kept.node)
            for name in RegistrantRecord.__struct_fields__[3:]:
                setattr(item, name, getattr(kept, name))
            self._by_operator[item.operator] = item
            for use in _uses(item.consensus, item.node):
                self._taken[use] = item.operator
        self._reserved = {
            (kept.field, kept.value.decode() if kept.field in _UNIQUE else kept.value): (
                kept.operator,
                kept.epoch,
            )
            for kept in record.reserved
        }
        self._reserving = {kept.operator for kept in record.reserved}


def view(item: Registrant) -> RegistrationView:
    """One registration as people see it."""
    account = item.account
    unbonding = () if item.release_epoch is None else ((account.unbonding, item.release_epoch),)
    return RegistrationView(
        item.operator,
        item.node.name,
        account.bonded,
        unbonding,
        item.unbacked,
        bool(item.leaving),
        item.jailed,
        item.jailed and item.unjail,
        item.last_epoch,
        item.consensus,
        item.node,
        item.delegated,
        item.release_ms,
    )


def _uses(consensus: bytes, node: NodeRecord) -> list[KeyUse]:
    return [("consensus", consensus), *((field, getattr(node, field)) for field in _UNIQUE)]
