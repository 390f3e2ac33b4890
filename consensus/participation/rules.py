"""Punishments and limits of Proof of Participation. A network chooses only the minimum stake."""

from dataclasses import dataclass

PPM = 1_000_000


@dataclass(frozen=True, slots=True)
class Rules:
    """The parameters of slashing, jailing and eligibility.

    `stake_min` is in units of the stake, slashes in millionths of it, the rest counts epochs and
    closings. Errors: ValueError for what no network can mean.
    """

    stake_min: int
    slash_contradiction_ppm: int = 50_000
    slash_idle_ppm: int = 1_000
    jail_contradiction_epochs: int = 8
    jail_idle_epochs: int = 1
    idle_epochs_max: int = 3
    grace_closings: int = 1

    def __post_init__(self) -> None:
        if self.stake_min < 1:
            raise ValueError("stake_min must be at least one unit")
        if not 0 <= self.slash_idle_ppm <= self.slash_contradiction_ppm <= PPM:
            raise ValueError("slashes are 0 to 1,000,000 ppm, idleness costs the least")
        if min(self.jail_contradiction_epochs, self.jail_idle_epochs, self.idle_epochs_max) < 1:
            raise ValueError("jail and idleness last at least one epoch")
        if self.grace_closings < 0:
            raise ValueError("grace is zero closings or more")
