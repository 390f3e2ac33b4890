"""Slashing for double signing: two rollup blocks under one number cost the whole stake.

    convictions.observe(validator, observation)      # what a validator reports

One of the two can only be meant for the vault, to pay out other people's money: so there is no
milder punishment. Any validator that sees both signatures reports them.

If a validator reports a wrong accusation, the exchange ignores its accusations for the rest of the
epoch: to check one takes as long as forty signatures of envelopes.

A joint restart skips epochs, and gives up blocks in which validators may have signed rollup blocks.
The vault needs these numbers again, so two signatures under them prove nothing.
"""

from msgspec import field

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.epoch_length import EPOCH_FACTOR, EpochLength
from outcry.exchange.money.rollups import UNSETTLED_ITEMS_MAX, Rollups
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput, Observation
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.evm.anchors import OBJECTION
from outcry.primitives.sections import Form


class ConvictionsRecord(Record):
    """The stored state of `Convictions`.

    `wrong` has by place the last epoch in which a validator accused somebody wrongly. `reused` has
    for each joint restart the first and last rollup number that may have been signed before. While
    stakes are paused, `behind` counts the epochs by which they lag; negative if this feature has
    missed epochs itself.
    """

    wrong: list[tuple[Unsigned, Unsigned]]
    reused: list[tuple[Unsigned, Unsigned]] = field(default_factory=list)
    behind: int = 0


class Convictions(StakedFeature):
    """The feature that judges validators' accusations that another signed two rollup blocks."""

    needs = ("epochs",)
    sees_every_epoch = True  # a gap would look like a joint restart
    form = Form("convictions", 1, ConvictionsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._wrong: dict[int, int] = {}
        self._reused: list[tuple[int, int]] = []
        self._epoch = context.the(Staking).epoch

    def begin_epoch(self, epoch: EpochInput) -> None:
        """If epochs were skipped, note which rollup numbers the lost blocks may have used.

        The vault has none of them. So those blocks cut at most one for each skipped epoch, and
        others only up to the limit of those that the vault may lack. Where a proposal has changed
        the length of epochs, these and the interrupted one may each have had several.
        """
        skipped, self._epoch = epoch.epoch - self._epoch - 1, epoch.epoch
        if skipped > 0:
            rollups = self.context.the(Rollups)
            first = rollups.number + 1
            last = first + UNSETTLED_ITEMS_MAX + skipped
            if self.context.the(EpochLength).changed_ms:
                last += (EPOCH_FACTOR - 1) * (skipped + 1)
            self._reused.append((first, last))

    def is_reused(self, number: int) -> bool:
        """Whether an honest validator may sign two rollup blocks under this number."""
        return any(first <= number <= last for first, last in self._reused)

    def observe(self, validator: int, observation: Observation) -> None:
        """Convict whom a validator accuses, if it is true.

        From: a committed report link of validator number `validator`.
        Checks: somebody is registered who has, or had, this key and something to lose; the number
            is not reused; neither content is an objection, by which the vault pays nothing;
            the proof.
        Effects: `Slashed` and `LeaveAnnounced`; or the validator is not heard until the next epoch.
        """
        accusation, staking = observation.accusation, self.context.the(Staking)
        if accusation is None or self._wrong.get(validator) == staking.epoch:
            return
        accused = staking.accountable(accusation.anchor)
        if not accused or self.is_reused(accusation.number):
            return
        if OBJECTION in (accusation.first.content, accusation.second.content):
            return
        if accusation.is_true(self.context.genesis.chain_id, self.context.vault):
            for operator in accused:
                staking.convict(operator)
        else:
            self._wrong[validator] = staking.epoch

    def record(self) -> ConvictionsRecord:
        behind = self._epoch - self.context.the(Staking).epoch
        return ConvictionsRecord(sorted(self._wrong.items()), list(self._reused), behind)

    def restore(self, record: ConvictionsRecord) -> None:
        self._wrong, self._reused = dict(record.wrong), list(record.reused)
        self._epoch = self.context.the(Staking).epoch + record.behind
