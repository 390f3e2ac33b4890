"""The checks by which attesters show that they execute blocks, and the scores of all validators.

An epoch's random seed puts each attester into one of several rounds. A round takes one later block.
Every node computes the answers while it executes that block, but the state keeps only their hashes.
An answer depends on the operator, so it cannot be copied, and on the state both before and after
the block, so no later snapshot gives it away. See docs/internals/elections.md.
"""

from collections.abc import Iterable
from operator import attrgetter
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.checks import AnswerCheck, AnswerRefused, CheckPassed
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.election.scores import SCORE_ONE, SCORE_START, SHARE_FLOOR, risen
from outcry.primitives.hashing import digest, digest_each
from outcry.primitives.sections import Form

ROUNDS: Final = 16  # in an epoch; a block takes one at the most
ROUNDS_EPOCH_PARTS: Final = 8  # they are spread over this part of an epoch
ANSWER_EPOCH_PARTS: Final = 4  # after this part of an epoch, an answer is refused with E979
OPENINGS_MAX: Final = 3  # free accounts for one validator's nodes; then one per unbonding period

_ROUND: Final = "outcry/check-round/1"
_BLOCK: Final = "outcry/check-block/1"
_ANSWER: Final = "outcry/check-answer/1"
_COMMITMENT: Final = "outcry/check-commitment/1"


class Round(Record):
    """The attesters whose check is the first block from `time_ms` on."""

    time_ms: Unsigned
    operators: list[Bytes20]


class OpenCheck(Record):
    """The hash of an answer that is accepted up to block time `deadline_ms`."""

    commitment: Bytes32
    deadline_ms: Unsigned


class Merit(Record):
    """A validator's score, and its quality in the last epoch in which it had a duty or a check."""

    score: Unsigned = SCORE_START
    quality: Unsigned = 0


NEWCOMER: Final = Merit()


class ChecksRecord(Record):
    """The stored `Checks`. `results` has the passed and all closed checks of this epoch.

    `openings` has the block time at which an operator has all its free accounts again.
    """

    epoch_ms: Unsigned
    rounds: list[Round]
    open: list[tuple[Bytes20, OpenCheck]]
    results: list[tuple[Bytes20, tuple[Unsigned, Unsigned]]]
    merits: list[tuple[Bytes20, Merit]]
    openings: list[tuple[Bytes20, Unsigned]]


class Checks(StakedFeature):
    """The `open` checks of this epoch, and the `merits` of all validators, by operator.

    `answers` are those that this node has computed. They are no part of the state or of a snapshot.
    """

    actions = (AnswerCheck,)
    coupled = (AnswerCheck,)
    needs = ("stakes", "epochs")
    form = Form("checks", 1, ChecksRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._staking = context.the(Staking)
        self._rounds: list[Round] = []
        self._results: dict[bytes, tuple[int, int]] = {}
        self._openings: dict[bytes, int] = {}
        self.epoch_ms = 0
        self.open: dict[bytes, OpenCheck] = {}
        self.merits: dict[bytes, Merit] = {}
        self.answers: dict[bytes, bytes] = {}

    def merit(self, operator: bytes) -> Merit:
        """The merit of an operator's validator."""
        return self.merits.get(operator, NEWCOMER)

    def count(self, operator: bytes, *, is_passed: bool) -> None:
        """Add a check to an attester's results in this epoch."""
        passed, closed = self._results.get(operator, (0, 0))
        self._results[operator] = passed + is_passed, closed + 1

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Score the last epoch. A check counts as missed only if its time was over in it."""
        for operator, check in self.open.items():
            if check.deadline_ms < self.context.before_ms:
                self.count(operator, is_passed=False)
        for operator, (passed, closed) in self._results.items():
            quality = SCORE_ONE * passed // closed
            score = risen(self.merit(operator).score, max(quality, SHARE_FLOOR))
            self.merits[operator] = Merit(score, quality)
        self.epoch_ms = epoch.length_ms
        self.merits |= {one.operator: Merit(one.score, one.quality) for one in epoch.voters}
        self._staking.registry.forget_others(self.merits)
        self._staking.registry.forget_others(self._openings)
        self._rounds, self._results, self.open, self.answers = [], {}, {}, {}

    def on_pauses_changed(self) -> None:
        """Drop the checks that a pause keeps attesters from answering."""
        if self in self.context.the(Pauses).features:
            self._rounds, self.open, self.answers = [], {}, {}

    def on_beacon(self, beacon: bytes) -> None:
        """Draw the rounds. An attester has no check in the epoch in which it registers."""
        context, staking = self.context, self._staking
        if not self.epoch_ms:
            return
        attesters = [
            item.operator
            for item in staking.registry.all()
            if item.is_listed and item.last_epoch != staking.epoch and item.release_epoch is None
        ]
        draws = digest_each(_ROUND, context.network, [beacon + one for one in attesters])
        step_ms = self.epoch_ms // (ROUNDS_EPOCH_PARTS * ROUNDS)
        rounds = [Round(context.time_ms + number * step_ms, []) for number in range(ROUNDS)]
        for operator, draw in zip(attesters, draws, strict=True):
            rounds[draw[0] % ROUNDS].operators.append(operator)
        self._rounds = [one for one in rounds if one.operators]

    def due_ms(self) -> int:
        if self._rounds:
            return self._rounds[0].time_ms
        last = next(reversed(self.open.values()), None)
        if last is None or last.deadline_ms < self.context.time_ms:
            return NEVER
        return last.deadline_ms + 1

    def end_block(self) -> None:
        """Open the checks of a round that is due, and the accounts that their nodes answer from."""
        context = self.context
        if not self._rounds or context.time_ms < self._rounds[0].time_ms:
            return
        block = self.block_digest(context.history, context.touched)
        deadline_ms = context.time_ms + self.epoch_ms // ANSWER_EPOCH_PARTS
        for operator in self._rounds.pop(0).operators:
            if (registrant := self._staking.registry.get(operator)) is not None:
                self.answers[operator] = answer = self.answer(block, operator)
                self.open[operator] = OpenCheck(self._commitment(answer), deadline_ms)
                self._open_account(operator, registrant.node.evm)

    def _open_account(self, operator: bytes, sender: bytes) -> None:
        """Open a node's account without a deposit, unless its operator has had too many lately."""
        context, period_ms = self.context, self._staking.unbonding_ms
        if context.accounts.get(sender) is not None or not context.accounts.can_open(sender):
            return
        refilled_ms = max(self._openings.get(operator, 0), context.time_ms) + period_ms
        if refilled_ms <= context.time_ms + OPENINGS_MAX * period_ms:
            self._openings[operator] = refilled_ms
            context.touched.add(context.accounts.open(sender))

    def block_digest(self, history: bytes, changed: Iterable[Account]) -> bytes:
        """The hash of the `history` before a block, and of the accounts that it has `changed`."""
        records = map(self.context.accounts.content, sorted(changed, key=attrgetter("index")))
        return digest(_BLOCK, self.context.network, history, codec.encode(list(records)))

    def answer(self, block: bytes, operator: bytes) -> bytes:
        """The hash of an operator, a block's changes, and an account drawn from the whole state."""
        network, accounts = self.context.network, self.context.accounts
        draw = digest(_ANSWER, network, block, operator)
        drawn = accounts.by_index[int.from_bytes(draw, "big") % len(accounts)]
        return digest(_ANSWER, network, draw, accounts.content(drawn))

    def _commitment(self, answer: bytes) -> bytes:
        return digest(_COMMITMENT, self.context.network, answer)

    def check_sender(self, request: ActionContext, operator: bytes) -> None:
        """Check that a request comes from an operator or its node. Errors: `AnswerRefused`."""
        registrant = self._staking.registry.get(operator)
        if registrant is None or request.account.address not in (operator, registrant.node.evm):
            raise AnswerRefused(
                f"the account cannot answer for 0x{operator.hex()}; send the answer from that "
                "validator's node"
            )

    def act(self, request: ActionContext) -> None:
        """Take an attester's answer.

        From: the account of the validator's node, or its operator.
        Checks: a check is open, its deadline, the answer's hash.
        Effects: `CheckPassed`.
        Errors: `AnswerRefused`.
        """
        action = request.action
        assert isinstance(action, AnswerCheck)
        self.check_sender(request, action.operator)
        check = self.open.get(action.operator)
        if check is None or self.context.time_ms > check.deadline_ms:
            raise AnswerRefused(f"the validator has no open check; {AnswerRefused.advice}")
        if self._commitment(action.answer) != check.commitment:
            raise AnswerRefused(f"the answer is wrong; {AnswerRefused.advice}")
        del self.open[action.operator]
        self.count(action.operator, is_passed=True)
        self.context.engine.emit(CheckPassed(request.source, action.operator))

    def record(self) -> ChecksRecord:
        return ChecksRecord(
            self.epoch_ms,
            list(self._rounds),
            list(self.open.items()),
            list(self._results.items()),
            list(self.merits.items()),
            list(self._openings.items()),
        )

    def restore(self, record: ChecksRecord) -> None:
        self.epoch_ms, self._rounds = record.epoch_ms, list(record.rounds)
        self.open, self._results = dict(record.open), dict(record.results)
        self.merits, self._openings = dict(record.merits), dict(record.openings)
