"""Rollup blocks that this validator signed before it was started, as others remember them.

    recalled.record(peer, signatures)
    recalled.of(number, signer)                  # to be compared with what is to be signed now

Their numbers do not begin anew with an epoch: what a lost journal knew of them only others know.
"""

from collections.abc import Callable, Iterable, Iterator

from outcry.node.sync.wire import RollupSignature


class Recalled:
    """This validator's earlier rollup signatures, as each peer last reported them, unverified."""

    def __init__(self) -> None:
        self._responses: dict[str, list[RollupSignature]] = {}
        self.is_reused: Callable[[int], bool] = lambda _number: False
        """Whether a joint restart has given up what was signed under a number."""

    def record(self, peer: str, signed: Iterable[RollupSignature]) -> None:
        """The answer of a validator, in place of its last one."""
        self._responses[peer] = list(signed)

    def of(self, number: int, signer: int) -> Iterator[RollupSignature]:
        """All that is said to be signed from this place under this number, and counts."""
        for signed in () if self.is_reused(number) else self._responses.values():
            yield from (item for item in signed if (item.number, item.signer) == (number, signer))
