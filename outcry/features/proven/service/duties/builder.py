"""Builds the exchange's cut blocks on top of its final ones, whose words the chain has."""

from collections.abc import Mapping

from outcry.features.proven.service.duties.views import BuiltHeader
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.settlement.history import LoggedBlock, StateHistory, replay
from outcry.features.states.types.blocks import BuiltBlock, build_block
from outcry.features.states.types.keys import StateKeys
from outcry.features.states.types.ledger import StateLedger


class ProvenBuilder:
    """The trees after the last cut block, and the `built` blocks that are not final."""

    def __init__(self, domain: int, keys: StateKeys) -> None:
        self._domain, self._keys = domain, keys
        self._ledger, self._number = StateLedger(), 0
        self.built: dict[BuiltHeader, BuiltBlock] = {}

    def follow(
        self, base: StateHistory, final: list[LoggedBlock], drafts: Mapping[int, BlockDraft]
    ) -> None:
        """Build the drafts, by serial, that are new. If a built block is void, begin again.

        The exchange's final blocks are those of `base`, and then `final`.
        """
        self.built = {header: one for header, one in self.built.items() if header.serial in drafts}
        if not self._stands(base, final):
            self._ledger, self._number, self.built = base.ledger.copy(), base.final, {}
        replay(self._ledger, final[self._number - base.final :])
        self._number = max(self._number, base.final + len(final))
        for serial, draft in drafts.items():
            if draft.number > self._number:
                size = self._keys.piece_size(len(draft.slots))
                built = build_block(self._ledger, self._domain, draft.time_s, draft.slots, size)
                self.built[BuiltHeader.of(serial, draft.number, built.block)] = built
                self._number = draft.number

    def _stands(self, base: StateHistory, final: list[LoggedBlock]) -> bool:
        """Whether the last block in the trees is final and not before `base`, or still cut."""
        roots = [base.ledger.root, *(one.block.root for one in final)]
        if (at := self._number - base.final) < len(roots):
            return at >= 0 and roots[at] == self._ledger.root
        return any(header.number == self._number for header in self.built)
