"""The admission of candidates for the validator set by more than two thirds of the power.

An admission lasts as long as its registration. A validator that has been in a set needs none, or a
third of the power could keep out a member that it has had jailed by censorship.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.registration import RegistrationView
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.staking.types.admission import AdmitValidator, SetAdmission
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.sections import Form


class ValidatorAdmissionRecord(Record):
    """The stored `ValidatorAdmission`: the admitted operators, ascending, and the open votes."""

    is_required: bool
    admitted: list[Bytes20]
    votes: list[tuple[Bytes20, AdmitValidator | SetAdmission]]


class ValidatorAdmission(StakedFeature):
    """Whether admission `is_required`, and which candidates have it.

    It `is_forced` while too much stake backs no voter; `Elections` sets and stores that.
    """

    actions = (AdmitValidator, SetAdmission)
    needs = ("resolutions", "epochs")
    form = Form("validator_admission", 1, ValidatorAdmissionRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        assert context.genesis.staking is not None
        self.is_required = context.genesis.staking.admission
        self.is_forced = False
        self._admitted: set[bytes] = set()
        self._resolutions = context.the(Resolutions)

    def is_awaited_by(self, operator: bytes) -> bool:
        """Whether an operator has a validator that cannot be elected until it is admitted."""
        if not (self.is_required or self.is_forced) or self.has_admitted(operator):
            return False
        registration = self._staying(operator)
        return registration is not None and registration.last_epoch is None

    def has_admitted(self, operator: bytes) -> bool:
        """Whether the operators have voted to admit this one's validator."""
        return operator in self._admitted

    def _staying(self, operator: bytes) -> RegistrationView | None:
        """An operator's registration, unless it is ending."""
        assert self.context.registry is not None
        found = self.context.registry.registration(operator)
        return None if found is None or found.leaving else found

    def begin_epoch(self, _epoch: EpochInput) -> None:
        self._admitted = {operator for operator in self._admitted if self._staying(operator)}
        self._drop_needless_votes()

    def act(self, request: ActionContext) -> None:
        """Count a vote.

        From: the operator of a validator in the set, with scope STAKE.
        Checks: the motion would change something.
        Effects: `Voted`; if the motion is resolved, the next election follows it.
        Errors: `NoVote`, `MotionRefused`; then nothing changed.
        """
        motion = request.action
        if isinstance(motion, AdmitValidator):
            self._resolutions.vote(request, motion, self._check_candidate, self._admit)
        elif isinstance(motion, SetAdmission):
            self._resolutions.vote(request, motion, self._check_change, self._change)

    def _check_candidate(self, motion: AdmitValidator) -> None:
        address = f"0x{motion.operator.hex()}"
        if self._staying(motion.operator) is None:
            raise MotionRefused(
                f"{address} has no validator, or one that is leaving; vote after it has registered"
            )
        if not self.is_awaited_by(motion.operator):
            raise MotionRefused(
                f"the validator of {address} does not wait for admission; no vote is needed"
            )

    def _admit(self, motion: AdmitValidator) -> None:
        self._admitted.add(motion.operator)

    def _check_change(self, motion: SetAdmission) -> None:
        if motion.is_required == self.is_required:
            raise MotionRefused(f"{motion.text()} as it is; no vote is needed")

    def _change(self, motion: SetAdmission) -> None:
        self.is_required = motion.is_required
        self._drop_needless_votes()

    def _drop_needless_votes(self) -> None:
        """Forget the votes for candidates that no longer wait."""
        self._resolutions.keep_votes(AdmitValidator, lambda vote: self.is_awaited_by(vote.operator))

    def record(self) -> ValidatorAdmissionRecord:
        votes_for = self._resolutions.votes_for
        return ValidatorAdmissionRecord(
            self.is_required,
            sorted(self._admitted),
            [*votes_for(AdmitValidator), *votes_for(SetAdmission)],
        )

    def restore(self, record: ValidatorAdmissionRecord) -> None:
        self.is_required, self._admitted = record.is_required, set(record.admitted)
        self._resolutions.restore_votes(record.votes)
