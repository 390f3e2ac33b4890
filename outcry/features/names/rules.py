"""The registry of owners' names, which are the same everywhere and for everybody.

    names.act(ActionContext(account, TakeName("alice"), source, position))
    names.owner("alice")                    # whose it is now
    names.resting(account)                  # what else is kept for them, and until when

A name belongs to one owner at a time, and is that of all its accounts. The first to ask gets it.

A name that its owner gives up or replaces *rests*: for a while nobody else can take it, which
prevents impersonation. An owner has at most two names, including resting ones, or it could keep
any number from others. So it can always go back to the previous name, or have none; for a
third one it waits.
"""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.names.types import Named, NamesResting, NameTaken, NotMainAccount, TakeName
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

REST_MS: Final = 30 * 24 * 3_600_000  # block time for which a name is kept for who has left it
NAMES_PER_OWNER_ITEMS_MAX: Final = 2  # one more, while former names rest: NamesResting


class LeftRecord(Record):
    """A stored former name of the owner at an index, and until when it rests."""

    owner: Unsigned
    name: str
    until_ms: Unsigned


class NamesRecord(Record):
    """The stored state of `Names`: the names that were left, by owner, in the order in which each
    left them; what owners are called stands in their accounts."""

    left: list[LeftRecord]


class Names(Feature):
    """The registry of current and former names; an account's own name is stored in the account."""

    actions = (TakeName,)
    form = Form("names", 1, NamesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._owners: dict[str, Account] = {}  # who has a name, or had it last
        self._left: dict[Account, dict[str, int]] = {}  # former names, and until when they rest

    def owner(self, name: str) -> Account | None:
        """The main account of the owner with this name."""
        found = self._owners.get(name)
        return found if found is not None and found.name == name else None

    def resting(self, owner: Account) -> dict[str, int]:
        """An owner's former names that nobody else can take yet, and until when."""
        left, time_ms = self._left.get(owner, {}), self.context.time_ms
        return {name: until_ms for name, until_ms in left.items() if until_ms > time_ms}

    def act(self, request: ActionContext) -> None:
        """Call an owner by another name, or by none.

        From: an envelope of the owner's main account with the scopes TRANSFER and CHAT.
        Checks: nobody else has the name, or had it lately; the owner does not keep two others.
        Effects: `Named`, unless the owner has that name already.
        Errors: `NotMainAccount`, `NameTaken`, `NamesResting`; then nothing changed.
        """
        owner, action = request.account, request.action
        assert isinstance(action, TakeName)
        if owner.number:
            raise NotMainAccount(
                "a subaccount has the name of its owner; send this from the main account"
            )
        if action.name != owner.name:
            self._check(owner, action.name)
            self._call(owner, action.name, request.source)

    def _check(self, owner: Account, name: str) -> None:
        """Check that the owner may take this name.

        Errors: `NameTaken`, `NamesResting`.
        """
        other = self._owners.get(name, owner)
        if other is not owner and (other.name == name or name in self.resting(other)):
            raise NameTaken(
                f"{name} belongs to another owner, or did recently; choose another name"
            )
        resting = self.resting(owner)
        if len({name, owner.name, *resting} - {""}) > NAMES_PER_OWNER_ITEMS_MAX:
            raise NamesResting(
                f"{' and '.join(resting)} can still be yours again, so a third name has to wait "
                f"for {min(resting.values()) - self.context.time_ms} ms of block time; "
                "wait, or take that one"
            )

    def _call(self, owner: Account, name: str, source: bytes) -> None:
        """Effects: `Named`. What had rested long enough is forgotten."""
        left, before, until_ms = self._left.setdefault(owner, {}), owner.name, 0
        for old in left.keys() - self.resting(owner).keys():
            del left[old], self._owners[old]
        if name in self._owners:
            del self._left[self._owners[name]][name]
        if before:
            left[before] = until_ms = self.context.time_ms + REST_MS
        if name:
            self._owners[name] = owner
        owner.name = name
        self.context.engine.emit(Named(source, owner.address, name, before, until_ms))

    def leave(self, account: Account, source: bytes) -> None:
        """Let nobody be called so whose main account is closed. Effects: `Named`."""
        if not account.number:
            self.act(ActionContext(account, TakeName(""), source, 0))

    def record(self) -> NamesRecord:
        owners = sorted(self._left.items(), key=lambda item: item[0].index)
        return NamesRecord(
            [LeftRecord(owner.index, *item) for owner, left in owners for item in left.items()]
        )

    def restore(self, record: NamesRecord) -> None:
        accounts = self.context.accounts.by_index
        self._owners = {account.name: account for account in accounts if account.name}
        for item in record.left:
            owner = self._owners[item.name] = accounts[item.owner]
            self._left.setdefault(owner, {})[item.name] = item.until_ms

    def audit(self) -> None:
        """Raise `StateCorrupt` unless every name belongs to exactly one owner."""
        accounts = self.context.accounts.by_index
        known = [(account.name, account) for account in accounts if account.name]
        known += [(name, owner) for owner, left in self._left.items() for name in left]
        if len(known) > len(self._owners) or dict(known) != self._owners:
            raise StateCorrupt("a name does not belong to exactly one owner")
