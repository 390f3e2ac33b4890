"""The protocol change that limits changes of the validator set by days instead of epochs."""

from outcry.exchange.staked_feature import StakedFeature


class SlowTakeovers(StakedFeature):
    """With it, nodes apply the limits of `consensus.participation.pace`."""
