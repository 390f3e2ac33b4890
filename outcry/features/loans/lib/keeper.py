"""One validator's watch keys, and its duties under `features.loans.rules.watch`.

    keeper = Keeper(account, mailbox_secret)
    actions = keeper.duties(watch)           # what to send now; the same until the watch shows it
    keeper.secret_of(opening)

It keeps nothing on disk: after a restart it opens its box in the state again, and through the
present key all older ones.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import islice

from nacl.public import PrivateKey

from outcry.exchange.types.actions import Action
from outcry.features.loans.lib.sealing import NOTHING_SEALED, open_key, open_position, seal
from outcry.features.loans.rules.watch import Watch, WatchKey
from outcry.features.loans.types.actions import NAMES_ITEMS_MAX, Enlist, HandKey, Vouch
from outcry.primitives.notes.operations import Opening


class Keeper:
    """The watch keys and duties of the node with this `account`.

    `unreadable` counts the new positions that it could not vouch for.
    """

    def __init__(self, account: bytes, mailbox_secret: bytes) -> None:
        self.account = account
        self.unreadable = 0
        self._mailbox = PrivateKey(mailbox_secret)
        self._keys: dict[bytes, PrivateKey] = {}  # by their public halves
        self._verdicts: dict[bytes, bool] = {}  # on the applicants, by name

    def holds_key(self, watch: Watch) -> bool:
        """Whether it has the present key, and so all before it. It opens its boxes if need be."""
        return watch.key is not None and self.opens(watch.key, watch.former)

    def opens(self, key: WatchKey, former: list[tuple[bytes, bytes]]) -> bool:
        """The same for a key that was the present one, after the `former` ones."""
        if key.public not in self._keys and (secret := self._receive(key)):
            self._learn(secret, key.older, former)
        return key.public in self._keys

    def secret_of(self, opening: Opening) -> int | None:
        """The z of a new position; None if it cannot read it, or the position is not empty."""
        key = self._keys.get(opening.key)
        return None if key is None else open_position(opening, key)

    def duties(self, watch: Watch) -> list[Action]:
        """What the watch lacks of this node."""
        members = watch.members()
        actions: list[Action] = [*self._passing(watch, members)]
        if self.account not in members:
            return actions
        if self.account not in watch.mailboxes:
            actions.append(Enlist(bytes(self._mailbox.public_key)))
        actions += self._proposing(watch, members)
        names = [*self._readable_keys(watch), *self._readable_positions(watch)]
        return [*actions, Vouch(names[:NAMES_ITEMS_MAX])] if names else actions

    # ---- keys ---------------------------------------------------------------------------------

    def _receive(self, key: WatchKey) -> PrivateKey | None:
        boxes = (box.sealed for box in key.boxes if box.reader == self.account)
        return next(filter(None, (open_key(box, self._mailbox, key.public) for box in boxes)), None)

    def _learn(self, secret: PrivateKey, older: bytes, former: list[tuple[bytes, bytes]]) -> None:
        self._keys[bytes(secret.public_key)] = secret
        for public, next_older in reversed(former):
            if public in self._keys or (found := open_key(older, secret, public)) is None:
                return
            self._keys[public] = secret = found
            older = next_older

    def _is_sound(self, proposed: WatchKey, watch: Watch) -> bool:
        """Whether it can read a proposed key, and through it the present one."""
        secret = self._receive(proposed)
        if secret is None or watch.key is None:
            return secret is not None
        return open_key(proposed.older, secret, watch.key.public) is not None

    def _readable_keys(self, watch: Watch) -> Iterator[bytes]:
        if watch.key and self.holds_key(watch) and self.account not in watch.key.holders:
            yield watch.key.name
        for proposed in watch.proposed.values():
            if self.account not in proposed.holders and self._is_sound(proposed, watch):
                yield proposed.name

    def _passing(self, watch: Watch, members: Counter[bytes]) -> Iterator[HandKey]:
        """The present key for each member that lacks it, and has no box from this node."""
        key = watch.key
        if key is None or self.account not in key.holders or not self.holds_key(watch):
            return
        if missing := [who for who in key.lacking(members, self.account) if who in watch.mailboxes]:
            yield HandKey(key.public, key.older, _boxes(self._keys[key.public], missing, watch))

    def _proposing(self, watch: Watch, members: Counter[bytes]) -> Iterator[HandKey]:
        """A new key if one is needed, and again if more members have enlisted since."""
        enlisted = [who for who in members if who in watch.mailboxes]
        may = self.account in enlisted and (watch.key is None or self.holds_key(watch))
        if watch.public is not None or not may or not watch.is_quorum(enlisted, members):
            return
        own = watch.proposed.get(self.account)
        if own and {box.reader for box in own.boxes} == {*enlisted} and self._is_sound(own, watch):
            return
        secret = PrivateKey.generate()
        public, present = bytes(secret.public_key), watch.key and self._keys[watch.key.public]
        older = seal(bytes(present), public) if present else NOTHING_SEALED
        yield HandKey(public, older, _boxes(secret, enlisted, watch))

    # ---- positions ----------------------------------------------------------------------------

    def _readable_positions(self, watch: Watch) -> list[bytes]:
        """It opens each box once, and no more in one call than it can vouch for."""
        if not self.holds_key(watch):
            return []
        waiting = {n: one for n, one in watch.applicants.items() if self.account not in one.holders}
        self._verdicts = {
            name: verdict for name, verdict in self._verdicts.items() if name in waiting
        }
        unseen = [name for name in waiting if name not in self._verdicts]
        for name in islice(unseen, NAMES_ITEMS_MAX):
            self._verdicts[name] = self.secret_of(waiting[name].opening) is not None
            self.unreadable += not self._verdicts[name]
        return [name for name, is_readable in self._verdicts.items() if is_readable]


def _boxes(secret: PrivateKey, readers: Iterable[bytes], watch: Watch) -> list[tuple[bytes, bytes]]:
    return [(reader, seal(bytes(secret), watch.mailboxes[reader])) for reader in readers]
