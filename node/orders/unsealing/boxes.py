"""A node's own boxes in sealed envelopes: each is opened once, on arrival."""

from collections import OrderedDict
from threading import Lock

from outcry.node.orders.unsealing.groups import Groups, Locked
from outcry.primitives.sealing import Group, SecretCache, open_box, open_box_by

OWN_SHARES_ITEMS_MAX = 50_000  # kept for envelopes that wait; of older ones the box is opened again


class Boxes:
    """Opens a node's boxes, and keeps the shares by envelope id until they are released.

    `consensus` is its public key, `private` its X25519 sealing key. Threads may share it.
    """

    def __init__(self, consensus: bytes, private: bytes) -> None:
        self.secrets = SecretCache(private)
        self._private = private
        self._keys = {consensus: private}
        self._shares: OrderedDict[bytes, bytes] = OrderedDict()
        self._lock = Lock()

    def __contains__(self, envelope_id: bytes) -> bool:
        return envelope_id in self._shares

    def recall(self, consensus: bytes, private: bytes) -> None:
        """Open what was sealed to this node while it had these keys, too."""
        self._keys = {**self._keys, consensus: private}  # threads read it

    def part(self, epoch: int, groups: Groups) -> tuple[int, bytes] | None:
        """This node's place in an epoch, and the sealing key that it had then."""
        for consensus, private in self._keys.items():
            place = groups.place(consensus, epoch)
            if place is not None:
                return place, private
        return None

    def open(self, locked: Locked, group: Group, groups: Groups, secret: bytes = b"") -> bytes:
        """This node's shares, if it has any. Errors: `BadBox`.

        `secret` is that of the box by the present sealing key, if a worker has computed it.
        """
        part = self.part(group.epoch, groups)
        if part is None:
            return b""
        place, private = part
        if private != self._private:
            return open_box(locked.sealed, locked.context, group, place, private)
        secret = secret or self.secrets.secret(locked.sealed.ephemeral)
        return open_box_by(locked.sealed, locked.context, group, place, secret)

    def keep(self, envelope_id: bytes, shares: bytes) -> None:
        """Keep the shares in the envelope with this id, if there are any."""
        if shares:
            with self._lock:
                self._shares[envelope_id] = shares
                if len(self._shares) > OWN_SHARES_ITEMS_MAX:
                    self._shares.popitem(last=False)

    def pop(self, envelope_id: bytes) -> bytes:
        """Remove the shares in the envelope with this id; `b""` if none are kept."""
        with self._lock:
            return self._shares.pop(envelope_id, b"")
