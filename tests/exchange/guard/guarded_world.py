"""An exchange on the third vault, and the terms that its rollup blocks have stated."""

from msgspec.structs import replace

from outcry.exchange.types.genesis import Token
from outcry.exchange.types.vault_terms import first_allowances
from outcry.primitives.evm.guard import SAME_TREE, decode_terms
from tests.exchange.guard.stakers import stakers_of
from tests.exchange.staking.elected_world import DAY_MS, ElectedWorld

FLOOR = 10**6


class GuardedWorld(ElectedWorld):
    """`allowances` and `roots` are what the vault has been told."""

    def __init__(self, **staking):
        self.allowances, self.roots = first_allowances(self.genesis()), []
        super().__init__(**staking)

    def genesis(self, **staking):
        tokens = [Token("BASE", 6, 1), Token("QUOTE", 6, 1)]
        return replace(super().genesis(**staking), tokens=tokens)

    def apply(self, block):
        result = super().apply(block)
        if result.rollup is not None:
            root, changes, *_ = decode_terms(result.rollup.terms)
            self.allowances |= changes
            self.roots += [root] * (root != SAME_TREE)
        return result

    def wait(self, days, **fields):
        """Let days pass, with the blocks that an idle network makes at least."""
        for _ in range(4 * days):
            self.run(ms=DAY_MS // 4, **fields)

    def stakes(self):
        """The stake of each operator in the newest tree."""
        return {one.operator: one.stake for one in stakers_of(self.exchange, self.roots[-1])}
