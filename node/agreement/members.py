"""The validators of the present epoch as a node reaches them: by place, name and peer id.

    members = Members(genesis, own_key)
    members.install(validator_set)               # whenever an epoch begins
    members.peer_id(place), members.name(place)

Where the set never changes it is that of the genesis.
"""

from collections.abc import Iterable

from outcry.consensus import ValidatorSet
from outcry.consensus.turns import in_turn
from outcry.exchange.types.network import NetworkGenesis, NodeRecord, decode_node_record


class Members:
    """The validators' names and peer ids by place; a place that nobody holds has empty ones."""

    def __init__(self, genesis: NetworkGenesis, own: bytes) -> None:
        """`own` is this node's consensus key, whether it is in the set or not."""
        self._own = own
        self.set: ValidatorSet | None = None
        self._nodes: dict[int, NodeRecord] = {}
        self._place: int | None = None
        found = genesis.first_set()
        if found is not None:
            self.install(found)
            return
        for place, item in enumerate(genesis.validators):
            self._nodes[place] = item.node_record()
            if item.consensus == own:
                self._place = place

    def install(self, found: ValidatorSet) -> None:
        """The set that is in force from now on."""
        self.set = found
        self._nodes = {item.place: decode_node_record(item.node) for item in found.members}
        own = (item.place for item in found.members if item.consensus == self._own)
        self._place = next(own, None)

    def __len__(self) -> int:
        """How many validators there are."""
        return len(self._nodes)

    @property
    def place(self) -> int | None:
        """This node's own place; None while it is not in the set."""
        return self._place

    @property
    def is_member(self) -> bool:
        """Whether this node is in the set."""
        return self._place is not None

    @property
    def names(self) -> list[str]:
        """By place."""
        last = max(self._nodes)
        return [self.name(place) for place in range(last + 1)]

    def name(self, place: int) -> str:
        """The name of a validator; empty where the place is vacant."""
        found = self._nodes.get(place)
        return "" if found is None else found.name

    def peer_id(self, place: int) -> str:
        """The libp2p id of a validator; empty where the place is vacant."""
        found = self._nodes.get(place)
        return "" if found is None else found.peer_id

    def peers(self) -> dict[str, int]:
        """Places by libp2p id."""
        return {item.peer_id: place for place, item in self._nodes.items()}

    def turns(self, number: int) -> list[int]:
        """The places in the order of their turns at the rollup block with this number."""
        if self.set is not None and self.set.is_by_ballots:
            return in_turn({item.place: item.power for item in self.set.members}, number)
        return in_turn(dict.fromkeys(self._nodes, 1), number)

    def addresses(self) -> Iterable[str]:
        """Where validators said that they can be dialled."""
        return [item.address for item in self._nodes.values() if item.address]
