"""The base of the features that only networks with staking have."""

from outcry.exchange.feature import Feature
from outcry.exchange.types.faults import ActionFault, NoStaking
from outcry.exchange.types.genesis import ExchangeGenesis


class StakedFeature(Feature):
    """A feature that needs stakes, operators or the stake token.

    A genesis may do without staking. Then the set of validators never changes, and they have
    nothing to lose.
    """

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return genesis.staking is not None

    @classmethod
    def refusal(cls) -> ActionFault:
        return NoStaking()
