"""The service that tells a node what stakes, convictions and resolutions mean for itself."""

from collections.abc import Iterator

from msgspec.structs import replace

from outcry.answers.node import OwnView, Status
from outcry.consensus.participation import SCORE_ONE
from outcry.exchange.governance.resolutions import Resolutions
from outcry.features.staking.rules.convictions import Convictions
from outcry.features.staking.service.directory import Validators
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric


class StakingService(Service):
    """The service that reports the standing of this validator, and its network's announced end."""

    async def prepare(self) -> None:
        self._node.rollups.recalled.is_reused = self._is_reused

    def extend_status(self, status: Status) -> Status:
        resolutions = self._node.exchange.context.get(Resolutions)
        ends_ms = 0 if resolutions is None else resolutions.ends_ms
        has_stakes = self._node.participation is not None
        idle_ppm = self._node.service(Validators).electorate().idle_ppm if has_stakes else None
        return replace(status, own=self._own(), ends_ms=ends_ms, idle_stake_ppm=idle_ppm)

    def metrics(self) -> Iterator[Metric]:
        if self._node.closed() is None:  # in old blocks it may have been jailed
            yield from _own_metrics(self._own())

    def _own(self) -> OwnView | None:
        """How this node's validator stands; None for a gateway, and where nobody stakes."""
        if self._node.role == "gateway":
            return None
        return self._node.service(Validators).own(self._node.keys.evm_address())

    def _is_reused(self, number: int) -> bool:
        """Whether a rollup block with this number may have been signed before a joint restart."""
        convictions = self._node.exchange.context.get(Convictions)
        return convictions is not None and convictions.is_reused(number)


def _own_metrics(own: OwnView | None) -> Iterator[Metric]:
    """How this node's validator stands, once it is registered; nothing where nobody stakes."""
    if own is None or own.status == "unregistered":
        return
    is_jailed = own.status == "jailed" or own.jailed_until > 0
    yield Metric("outcry_own_jailed", "1 while this validator is jailed.", is_jailed)
    yield Metric("outcry_own_stake_units", "The stake of this validator, in units.", own.stake)
    yield Metric(
        "outcry_own_stake_short",
        "Elections in a row with too small a stake: after two this validator leaves the set.",
        own.short,
    )
    yield Metric(
        "outcry_own_score", "The score of this validator, from 0 to 1.", own.score / SCORE_ONE
    )
