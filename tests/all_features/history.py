"""One history: the blocks of a seed, executed and checked one by one.

outcome = run_history(seed)
assert outcome.finding is None, outcome.finding.line
"""

import traceback
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from random import Random

from outcry.exchange import Admitted, BlockInput, BlockResult, EntryKind, Exchange
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.snapshots import take
from outcry.exchange.types.events import ActionRejected, Deposited, Rejected
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.atomicity import check_atomicity
from tests.all_features.blocks import Blocks
from tests.all_features.conservation import check_conservation, check_reservations
from tests.all_features.findings import Finding, Outcome, Violation, require
from tests.all_features.holdings import check_holdings
from tests.all_features.ledger import Ledger
from tests.all_features.ledgers import margin_ledger, stake_rules  # noqa: F401  # they enter rules
from tests.all_features.ledgers.owner_ledgers import check_owner_ledgers
from tests.all_features.ledgers.proven_ledger import ProvenAccounting
from tests.all_features.proven_blocks import RestatedBlocks
from tests.all_features.readers import Recorder, Streams, recording
from tests.all_features.rest import check_rest
from tests.all_features.rollups import RollupReader
from tests.all_features.scenario import HISTORY_BLOCKS, Scenario, scenario_of
from tests.all_features.values import Draw
from tests.all_features.work import Endless, Proportion, counting_steps, measured
from tests.exchange.world import NETWORK, restored

SNAPSHOT_BLOCKS = 60  # on average between two snapshots, from each of which a twin is restored
TWIN_BLOCKS = 8  # that a twin executes, too, before the snapshots of both are compared
OWNER_LEDGER_BLOCKS = HISTORY_BLOCKS // 2  # between two readings of all owners' ledgers
HOLDINGS_BLOCKS = 10  # between two checks of all holdings
BEACON_BLOCKS = 7
PAUSED_BLOCKS = 15  # then a pause ends with the next epoch
SENTENCE_CHARS_MAX = 300

Plant = Callable[[], AbstractContextManager[object]]


def execute(exchange: Exchange, block: BlockInput) -> tuple[BlockResult, int]:
    """The result of a block and its steps."""
    return measured(exchange.apply, block)


def run_history(
    seed: int, plant: Plant = nullcontext, proven: type[RestatedBlocks] = RestatedBlocks
) -> Outcome:
    """Run the history of a seed up to its first finding; `plant` may put a mistake in the code."""
    with started(History, scenario_of(seed), plant, proven) as history:
        return history.run()


@contextmanager
def started(
    kind: "type[History]",
    scenario: Scenario,
    plant: Plant = nullcontext,
    proven: type[RestatedBlocks] = RestatedBlocks,
) -> "Iterator[History]":
    """A history before its first block, with the changes to the exchange's code that it needs."""
    with counting_steps(), scenario.limits(), plant(), recording(NETWORK) as recorder:
        yield kind(scenario, recorder, proven)


class History:
    """An exchange, the source of its blocks, and all that checks them."""

    def __init__(
        self, scenario: Scenario, recorder: Recorder, proven: type[RestatedBlocks]
    ) -> None:
        self.outcome = Outcome(scenario.seed)
        self.block = BlockInput(0, 0, ())
        self._exchange = exchange = scenario.first_state()
        self._blocks = self._make_blocks(scenario, exchange)
        self._ledger = Ledger(exchange, self.outcome.seen)
        chain = self._blocks.state_chain
        self._proven = ProvenAccounting(exchange, chain, proven, self.outcome.seen)
        self._proportion = Proportion(exchange) if scenario.has_small_limits else None
        self._recorder, self._streams = recorder, Streams(exchange)
        self._rollups = RollupReader(
            self._ledger, self._blocks.traffic.inbox.entries, self.outcome.seen
        )
        self._rng = Random(f"snapshots {scenario.seed}")
        self._twin: Exchange | None = None
        self._twin_until = 0
        self._check = ""
        self._held_withdrawals = 0

    def _make_blocks(self, scenario: Scenario, exchange: Exchange) -> Blocks:
        return Blocks(Draw(scenario, exchange))

    def run(self, blocks: int = HISTORY_BLOCKS) -> Outcome:
        """Go on until so many blocks are executed, or until a finding."""
        outcome = self.outcome
        while outcome.blocks < blocks and not outcome.finding:
            outcome.finding = self.step()
        return outcome

    def step(self) -> Finding | None:
        """Draw, execute and check the next block. Every exception is a finding."""
        try:
            self._step()
        except (Exception, Endless) as error:  # noqa: BLE001  # guard: it becomes the finding
            block, details = self.block, f"{traceback.format_exc()}\n{self.block}"
            where = self.outcome.seed, block.height, self._check
            return Finding(*where, _sentence(error), details)
        return None

    def _step(self) -> None:
        exchange, self._check = self._exchange, "generator"
        self._resolve_pauses()
        self._give_beacon()
        self.block = block = self._blocks.next()
        self._proven.prepare(block)
        consumed, self._check = exchange.inbox.next_index, "execution"
        result, steps = self._execute(block)
        self._check = "ledger"
        self._ledger.check(block, result)
        self._check = "conservation"
        check_conservation(exchange, self._ledger.supply)
        self._check = "reservations"
        check_reservations(exchange)
        if block.height % HOLDINGS_BLOCKS == 0:
            self._check = "holdings"
            check_holdings(exchange)
        self._check = "atomicity"
        check_atomicity(exchange, block, result)
        self._check = "proven"
        self._proven.check(block, result)
        self._check = "events"
        for event in result.events:
            codec.decode(type(event), codec.encode(event), bytes_max=AMOUNT_MAX)
        if self._proportion is not None:
            self._check = "proportion"
            self._proportion.check(steps, block, result)
        self._check = "rollup"
        self._rollups.check(result)
        self._check = "recorder"
        record = self._recorder.record(block, result, exchange)
        if block.height % OWNER_LEDGER_BLOCKS == 0:
            self._recorder.flush()
            self._check = "export"
            index, left_out = self._recorder.index, self._ledger.ownerless()
            check_owner_ledgers(index, exchange, left_out, self.outcome.seen)
        self._check = "streams"
        self._streams.publish(block, result, record)
        self._check_more(block, result)
        self._follow_with_twin(block, result)
        self.outcome.blocks, self.outcome.root = block.height, result.root
        self._count(block, result, consumed)

    def _execute(self, block: BlockInput) -> tuple[BlockResult, int]:
        return execute(self._exchange, block)

    def _check_more(self, block: BlockInput, result: BlockResult) -> None:
        """Run the checks that another kind of history adds."""

    def _resolve_pauses(self) -> None:
        """End old pauses as a resolution does: random votes seldom reach four fifths."""
        for exchange in filter(None, (self._exchange, self._twin)):
            exchange.pauses.end_with_epoch(exchange.height - PAUSED_BLOCKS)

    def _give_beacon(self) -> None:
        for exchange in filter(None, (self._exchange, self._twin)):
            if exchange.height % BEACON_BLOCKS == 0:
                if exchange.leases is not None:
                    exchange.leases.give_keys(exchange.root)
                exchange.hear_beacon(exchange.root)

    def _follow_with_twin(self, block: BlockInput, result: BlockResult) -> None:
        """Let a twin do the same; now and then audit everything, and restore another twin."""
        exchange, is_last = self._exchange, block.height == HISTORY_BLOCKS
        if self._twin is not None:
            self._check = "twin"
            require(execute(self._twin, block)[0] == result, "the twin has another result")
            if is_last or block.height == self._twin_until:
                require(take(self._twin) == take(exchange), "the twin has another snapshot")
                self._check = "rest"
                self.outcome.seen["rest"] += check_rest(self._twin)
                self._twin = None
        elif is_last or not self._rng.randrange(SNAPSHOT_BLOCKS - TWIN_BLOCKS):
            self._check = "audit"
            exchange.audit()
            self._check = "streams"
            self._streams.publish_states()
            self._check = "snapshot"
            self._twin, self._twin_until = restored(exchange), block.height + TWIN_BLOCKS
            self.outcome.seen["restore"] += 1

    def _count(self, block: BlockInput, result: BlockResult, consumed: int) -> None:
        """Count the events, and the actions, transactions and entries that have succeeded."""
        seen, events = self.outcome.seen, result.events
        seen.update(f"event {type(event).__name__}" for event in events)
        if limits := self._exchange.context.get(OutflowLimits):
            seen["withdrawal held"] += limits.count > self._held_withdrawals
            seen["withdrawal released"] += limits.count < self._held_withdrawals
            self._held_withdrawals = limits.count
        failed = {(one.source, one.position) for one in events if type(one) is ActionRejected}
        undone = {one.source for one in events if type(one) is Rejected} | result.waiting
        for item in block.transactions:
            if not isinstance(item, Admitted):
                seen[type(item).__name__] += 1
            elif item.id not in undone:
                seen[type(item.transaction).__name__] += 1
                actions = enumerate(item.actions)
                seen.update(
                    type(one).__name__ for at, one in actions if (item.id, at) not in failed
                )
        for entry in self._blocks.traffic.inbox.entries[consumed : self._exchange.inbox.next_index]:
            done = (one for one in events if type(one) not in (Rejected, ActionRejected))
            if entry.kind is EntryKind.DEPOSIT:
                effects = (one.index == entry.index for one in done if type(one) is Deposited)
            else:
                effects = (getattr(one, "source", None) == entry.accumulator for one in done)
            seen[f"entry {entry.kind.name}"] += any(effects)


def _sentence(error: BaseException) -> str:
    """One line: what was raised, and for an error of the product in which functions."""
    said = " ".join(str(error).split())[:SENTENCE_CHARS_MAX]
    if isinstance(error, Violation):
        return said
    frames = traceback.extract_tb(error.__traceback__)
    names = [frame.name for frame in frames if "all_features" not in frame.filename]
    return f"{type(error).__name__}: {said} (in {' > '.join(names[-6:])})"
