"""The watch key, with which validators read positions, and its handover when their set changes.

    Enlist     a validator names its mailbox, once
    HandKey    one that holds the present key seals it to newcomers; or, if somebody has left,
               seals a new one to all, and the present one to the new one
    Vouch      it can read a key, or a new position

The exchange reads none of the boxes. A key is adopted, and a position becomes a leaf, once more
than two thirds of the power have vouched for it: so honest validators can read every position, and
have seen that it began empty. A validator speaks through the account of its node's EVM key.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Final

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.money.inbox import Inbox
from outcry.features.loans.types.actions import Enlist, Expose, HandKey, Vouch
from outcry.features.loans.types.errors import NotWatched, NoWatcher
from outcry.features.notes.rules import Notes
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.bn254.field import from_word, is_scalar, to_word
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.notes.entries import Exposed, Opened
from outcry.primitives.notes.formulas import position_of
from outcry.primitives.notes.operations import NO_COLLATERAL, Opening, Sealed

SECRET_WORK: Final = 20  # for hashing one exposed secret
VOUCHING_MS_MAX: Final = 30_000  # of block time; a position that lacks vouchers then is forgotten


class Box(Record):
    """The secret of a watch key, which one account has `sealed` to the mailbox of another."""

    giver: Bytes20
    reader: Bytes20
    sealed: Sealed


class WatchKey(msgspec.Struct, array_like=True, forbid_unknown_fields=True):
    """A watch key, under the `name` of the action that brought it; `holders` vouched for it."""

    name: Bytes32
    public: Bytes32
    older: Sealed
    boxes: list[Box]
    holders: list[Bytes20]

    def knowers(self) -> set[bytes]:
        """All who have sealed it, or to whom it was sealed."""
        return {account for box in self.boxes for account in (box.giver, box.reader)}

    def lacking(self, members: Iterable[bytes], giver: bytes) -> list[bytes]:
        """The members who have not vouched for it, and have no box from this giver."""
        served = {*self.holders, *(box.reader for box in self.boxes if box.giver == giver)}
        return [account for account in members if account not in served]


class Applicant(msgspec.Struct, array_like=True, forbid_unknown_fields=True):
    """A new position, for which the `holders` have vouched, and others may until `until_ms`."""

    opening: Opening
    until_ms: Unsigned
    holders: list[Bytes20]


class WatchRecord(Record):
    """The stored state of the `Watch`.

    `unexposed` are the first leaves of positions whose secrets are not public.
    """

    accounts: list[bytes]
    mailboxes: list[tuple[Bytes20, Bytes32]]
    former: list[tuple[Bytes32, Sealed]]
    key: WatchKey | None
    proposed: list[tuple[Bytes20, WatchKey]]
    applicants: list[Applicant]
    unexposed: list[Bytes32]


class Watch:
    """The validators' watch keys, and the new positions that wait until they can read them.

    `key` is the present one, and `former` are (public, older) of all before it, oldest first.
    `proposed` are those that may be next, by who has made them; `applicants` are by name.
    """

    def __init__(self, context: ExchangeContext) -> None:
        self._context = context
        self._accounts = [
            validator.evm for validator in context.validators
        ]  # by place; b"": nobody
        self.mailboxes: dict[bytes, bytes] = {}
        self.former: list[tuple[bytes, bytes]] = []
        self.key: WatchKey | None = None
        self.proposed: dict[bytes, WatchKey] = {}
        self.applicants: dict[bytes, Applicant] = {}
        self._unexposed: dict[bytes, None] = {}  # a set that keeps their order

    def members(self) -> Counter[bytes]:
        """The power of the validators' nodes, by their accounts, in the order of their places."""
        powers = Counter[bytes]()
        for account, power in zip(self._accounts, self._context.the(Inbox).powers, strict=False):
            if account and power:
                powers[account] += power
        return powers

    def is_quorum(self, accounts: Iterable[bytes], members: Counter[bytes]) -> bool:
        """Whether these different accounts have more than two thirds of all power."""
        power = sum(members[account] for account in accounts)
        return is_quorum(power, sum(self._context.the(Inbox).powers))

    @property
    def public(self) -> bytes | None:
        """What new positions are sealed to; None without a key, or if one who knows it has left."""
        key = self.key
        return key.public if key and key.knowers() <= self.members().keys() else None

    # ---- blocks -------------------------------------------------------------------------------

    def begin_epoch(self) -> None:
        """Take the accounts of the new set; forget mailboxes and proposals of those who left."""
        if (staking := self._context.get(Staking)) is not None:
            found = map(staking.registration, self._context.the(Inbox).holders)
            self._accounts = [b"" if one is None else one.node.evm for one in found]
        members = self.members()
        self.mailboxes = {who: box for who, box in self.mailboxes.items() if who in members}
        self.proposed = {who: key for who, key in self.proposed.items() if who in members}

    def begin_block(self) -> None:
        """Forget the new positions whose time is over."""
        while self.applicants:
            name, oldest = next(iter(self.applicants.items()))
            if oldest.until_ms >= self._context.time_ms:
                return
            del self.applicants[name]

    # ---- positions ----------------------------------------------------------------------------

    def check_key(self, public: bytes) -> None:
        """Raise `NotWatched` unless a new position may be sealed to this key."""
        if public != self.public:
            raise NotWatched(f"this is not the validators' watch key; {NotWatched.advice}")

    def await_vouchers(self, opening: Opening) -> None:
        """Let validators look at a new position."""
        applicant = Applicant(opening, self._context.time_ms + VOUCHING_MS_MAX, [])
        self.applicants.setdefault(opening.name(), applicant)

    # ---- actions ------------------------------------------------------------------------------

    def act(self, sender: bytes, action: Enlist | HandKey | Vouch | Expose) -> None:
        """Take over what a validator's node says. What has become pointless meanwhile is ignored.

        From: the account of a node in the set, with scope TRANSFER. One that has left may still
            hand on the present key, so that it is not lost if all leave at once.
        Effects: an entry for each position that is opened or exposed.
        Errors: `NoWatcher`; then nothing changed.
        """
        members, key = self.members(), self.key
        self._context.engine.meter.look(len(members))
        if isinstance(action, HandKey) and key is not None and action.public == key.public:
            self._pass_on(sender, key, action, members)
        elif sender not in members:
            raise NoWatcher(f"0x{sender.hex()} is not a validator's account; {NoWatcher.advice}")
        elif isinstance(action, Enlist):
            self.mailboxes.setdefault(sender, action.mailbox)
        elif isinstance(action, HandKey):
            self._propose(sender, action, members)
        elif isinstance(action, Vouch):
            self._context.engine.meter.add(len(action.names) * (1 + len(self.proposed)))
            for name in action.names:
                self._vouch(sender, name, members)
        else:
            self._context.engine.meter.add(SECRET_WORK * len(action.secrets))
            for secret in action.secrets:
                self._expose(secret)

    def _pass_on(self, giver: bytes, key: WatchKey, hand: HandKey, members: Counter[bytes]) -> None:
        """A box is never replaced: a node opens it again whenever it starts."""
        if giver not in key.holders:
            raise NoWatcher(f"0x{giver.hex()} does not hold this key; {NoWatcher.advice}")
        key.boxes += _boxes(giver, hand, key.lacking(members, giver))

    def _propose(self, giver: bytes, hand: HandKey, members: Counter[bytes]) -> None:
        is_former = any(public == hand.public for public, _ in self.former)
        if self.public is None and not is_former:
            name = hand.name(bytes(32) if self.key is None else self.key.public)
            boxes = _boxes(giver, hand, members.keys())
            self.proposed[giver] = WatchKey(name, hand.public, hand.older, boxes, [])

    def _vouch(self, sender: bytes, name: bytes, members: Counter[bytes]) -> None:
        keys = (key for key in (self.key, *self.proposed.values()) if key and key.name == name)
        found = self.applicants.get(name) or next(keys, None)
        if found is None or sender in found.holders:
            return
        found.holders.append(sender)
        if found is self.key or not self.is_quorum(found.holders, members):
            return
        if isinstance(found, WatchKey):
            self._adopt(found)
        else:
            del self.applicants[name]
            self._unexposed[found.opening.leaf] = None
            self._context.the(Notes).log.append(Opened(self._context.time_ms, found.opening))

    def _adopt(self, key: WatchKey) -> None:
        if self.key is not None:
            self.former.append((self.key.public, self.key.older))
        self.key, self.proposed = key, {}

    def _expose(self, secret: bytes) -> None:
        if not is_scalar(secret):
            return
        leaf = to_word(position_of(NO_COLLATERAL, 0, from_word(secret), 0))
        if leaf in self._unexposed:
            del self._unexposed[leaf]
            self._context.the(Notes).log.append(Exposed(self._context.time_ms, secret))

    # ---- what is kept -------------------------------------------------------------------------

    def record(self) -> WatchRecord:
        keys = self.former, self.key, list(self.proposed.items())
        positions = list(self.applicants.values()), list(self._unexposed)
        return WatchRecord(self._accounts, list(self.mailboxes.items()), *keys, *positions)

    def restore(self, record: WatchRecord) -> None:
        self._accounts = list(record.accounts)
        self.mailboxes, self.former = dict(record.mailboxes), list(record.former)
        self.key, self.proposed = record.key, dict(record.proposed)
        self.applicants = {one.opening.name(): one for one in record.applicants}
        self._unexposed = dict.fromkeys(record.unexposed)


def _boxes(giver: bytes, hand: HandKey, readers: Iterable[bytes]) -> list[Box]:
    """One for each of these accounts that the action has one for."""
    wanted = set(readers)
    return [Box(giver, who, sealed) for who, sealed in dict(hand.boxes).items() if who in wanted]
