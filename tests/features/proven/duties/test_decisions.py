"""What a validator reports, signs and sends, given the exchange and a view of the chain."""

import pytest
import trio

from outcry.exchange.types.scopes import NOBODY
from outcry.features.proven.rules import Proven
from outcry.features.proven.rules.head import ProvenHead
from outcry.features.proven.service.duties import jobs, views, worker
from outcry.features.proven.service.duties.builder import ProvenBuilder
from outcry.features.proven.service.duties.reports import head_reports_due, reports_due
from outcry.features.proven.service.duties.turns import TurnWitness
from outcry.features.proven.types.reports import (
    ProvenBlockReport,
    ProvenConditionReport,
    ProvenHeadReport,
    ProvenTurnReport,
)
from outcry.features.states.settlement.history import LoggedBlock, StateHistory
from outcry.features.states.types.blocks import AGE_S_MAX, PROVING_S
from outcry.features.states.types.keys import development_state_keys
from outcry.features.states.types.slots import Target
from outcry.node.ipc.encoding import encode
from tests.features.proven.rules.world import ALICE, LOCATION, TERMS, ProvenWorld

SENDERS = [bytes([number]) * 20 for number in range(1, 33)]
OWN, OTHER = SENDERS[:2]
BUILT = [views.BuiltHeader(at, at, 0, at - 1, at, bytes([at])) for at in (1, 2, 3)]


class Duties(ProvenWorld):
    """An exchange that has cut two blocks, and a builder."""

    def __init__(self):
        super().__init__()
        self.vote(TERMS)
        self.builder = self.new_builder()
        for units in 1, 2:
            self.enter(self.entry(ALICE, Target.OWN, units=units))
            self.wait(600)
        self.cut = self.build(self.builder)

    def new_builder(self):
        return ProvenBuilder(self.ledger.domain, development_state_keys(1, 2))

    def build(self, builder, final=()):
        drafts = {block.serial: block.draft for block in self.ledger.backlog.cut}
        builder.follow(StateHistory(0), [LoggedBlock(0, block, 0) for block in final], drafts)
        return [built.block for built in builder.built.values()]

    def view(self, *blocks, prover=b"", age_s=0, is_closed=False, entries=()):
        position, time_s = views.LedgerPosition.of(self.ledger), self.cut[0].time_s + age_s
        commits = [views.ConfirmedCommit(block.hash(), OWN, prover) for block in blocks]
        outline, built = views.StateOutline(0, is_closed, 0, (), ()), list(self.builder.built)
        return views.ConfirmedView(position, time_s, outline, built, commits, [*entries], [], 0)

    def due(self, view):
        return reports_due(self.exchange.context.the(Proven), self.exchange.inbox.holders[0], view)

    def agree(self, view, validators=range(3)):
        """Deliver all reports that become due, and return them."""
        sent = []
        while due := self.due(view):
            assert due[0] not in sent
            self.report(due[0], validators)
            sent.append(due[0])
        return sent


@pytest.fixture
def world():
    return Duties()


def condition(name):
    return ProvenConditionReport(LOCATION, name)


def void(serial):
    return ProvenBlockReport(serial, "void", NOBODY)


def head(*roots, final=0, committer=OWN, time_s=0, is_closed=False, has_bond=True):
    """A chain whose pending blocks are all unproved."""
    commits = (views.UnprovedCommit(root, committer, PROVING_S) for root in roots[1:])
    unproved = dict(enumerate(commits, final + 1))
    outline = views.StateOutline(0, is_closed, final, roots, tuple(unproved))
    return views.HeadView(time_s, outline, unproved, bytes(32), has_bond)


def test_commit_and_proof_are_reported_in_order_with_their_senders(world):
    reports = world.agree(world.view(world.cut[0], prover=OTHER))
    assert reports == [
        ProvenBlockReport(1, "committed", OWN),
        ProvenBlockReport(1, "proved", OTHER),
    ]
    assert world.ledger.backlog.final == 1


def test_only_entries_that_the_exchange_lacks_are_reported(world):
    view = world.view(entries=[world.entry(ALICE, Target.OWN, units=at) for at in range(12)])
    reports = world.agree(view, validators=[0])
    assert [(one.first, len(one.entries)) for one in reports] == [(2, 10), (12, 2)]
    world.report(reports[0])
    assert world.due(view) == []


def test_a_block_that_the_chain_lacks_is_void_only_once_it_is_too_old(world):
    world.agree(world.view(*world.cut))
    assert world.due(world.view(age_s=AGE_S_MAX - 1)) == []
    assert world.due(world.view(*world.cut, age_s=2 * AGE_S_MAX)) == []
    assert world.agree(world.view(age_s=AGE_S_MAX)) == [void(1)]


def test_the_same_words_with_another_root_are_foreign_until_their_revert(world):
    first, second = world.cut
    false = first._replace(ends=[(1, first.ends[0][1])])
    assert world.agree(world.view(false, second)) == [condition("foreign_block")]
    assert world.agree(world.view(age_s=AGE_S_MAX)) == [condition("running"), void(1)]


def test_a_validator_takes_back_a_report_that_a_reorganisation_made_false(world):
    view = world.view(*world.cut, world.cut[0])
    assert condition("foreign_block") in world.agree(view, validators=[0])
    assert world.due(world.view(*world.cut)) == [condition("running")]


def test_a_block_is_not_called_foreign_if_the_exchange_has_cut_one_since(world):
    view = world.view(*world.cut, world.cut[0])
    world.enter(world.entry(ALICE, Target.OWN, units=3))
    world.wait(600)
    assert condition("foreign_block") not in world.due(view)


def test_a_closing_comes_first_and_voids_only_what_is_not_committed(world):
    view = world.view(world.cut[0], is_closed=True, entries=[world.entry(ALICE, Target.OWN)])
    assert void(2) not in world.due(view)
    committed = ProvenBlockReport(1, "committed", OWN)
    assert world.agree(view) == [condition("closed"), committed, void(2)]


@pytest.mark.parametrize("states", [["void"], ["committed"], ["committed", "proved"]])
def test_a_restarted_builder_makes_the_same_blocks(world, states):
    world.reach(1, "committed", "proved")
    world.reach(2, *states)
    world.enter(world.entry(ALICE, Target.OWN, units=3))
    world.wait(600)
    final = world.cut[: world.ledger.backlog.final]
    blocks = world.build(world.builder, final)
    assert blocks == world.build(world.new_builder(), final)
    assert blocks[0].parent == final[-1].root


@pytest.mark.parametrize(
    ("chain", "number"),
    [
        pytest.param(head(0), 1, id="also after a reorganisation"),
        pytest.param(head(0, 1), 2, id="after a pending one"),
        pytest.param(head(0, 9), None, id="foreign parent"),
        pytest.param(head(0, time_s=AGE_S_MAX), None, id="too old"),
        pytest.param(head(0, is_closed=True), None, id="closed"),
        pytest.param(head(1, 1), None, id="a revert would keep the parent's root"),
        pytest.param(head(1, final=1), 2, id="that parent is final"),
    ],
)
def test_only_the_chains_next_block_is_signed(chain, number):
    job = jobs.next_commit(chain, BUILT)
    assert (job and job.block.number) == number


@pytest.mark.parametrize(
    ("chain", "kinds"),
    [
        (head(0, 1), [jobs.ProveJob, jobs.CommitJob]),
        (head(0, 1, has_bond=False), [jobs.ProveJob]),
        (head(0, 1, is_closed=True), [jobs.ProveJob]),
        (head(0, 1, 2), [jobs.ProveJob] * 2),
        (head(0, 1, 2, committer=OTHER), [*[jobs.ProveJob] * 2, jobs.CommitJob]),
        (head(0, 9), []),
    ],
)
def test_a_validator_commits_only_with_a_bond_and_few_unproved_blocks(chain, kinds):
    assert [*map(type, jobs.proving_jobs(chain, BUILT, OWN))] == kinds


def test_a_block_is_reverted_only_after_its_deadline(world):
    due = [[*jobs.upkeep_jobs(head(0, 9, time_s=PROVING_S + at), world.view())] for at in (0, 1)]
    assert due == [[], [jobs.RevertJob(1)]]


def test_an_overdue_block_is_announced_and_then_left_alone_for_its_grace_period(world):
    late = head(0, 9, time_s=PROVING_S + 1)
    ends = None, late.time_s + 1, late.time_s
    due = [[*jobs.upkeep_jobs(late._replace(grace_end_s=end), world.view())] for end in ends]
    assert due == [[jobs.AnnounceJob(1)], [], [jobs.RevertJob(1)]]


def test_the_head_is_reported_once_and_taken_back_after_a_reorganisation(world):
    def due(chain):
        rules, operator = world.exchange.context.the(ProvenHead), world.exchange.inbox.holders[0]
        return head_reports_due(rules, operator, chain, list(world.builder.built), [])

    first, second = (block.root for block in world.cut)
    assert due(head(0, first, second)) == due(head(9, final=2)) == []
    assert due(head(second, final=2)) == [ProvenHeadReport(2)]
    world.report(ProvenHeadReport(2), [0])
    assert due(head(second, final=2)) == []
    assert due(head(first, second, final=1)) == [ProvenHeadReport(1)]
    assert due(head(0)) == [ProvenHeadReport(0)]


def witnessed(before, after, mined_s):
    """The reports about block 1 among four validators, of whom the last has no bond."""
    witness = TurnWitness(60, 600, 4)
    for chain, now_s in (before, 0), (before, mined_s - 4), (after, mined_s):
        reports = witness.observe(chain, BUILT[:1], now_s)
        if witness.is_new_call:
            witness.schedule(chain, SENDERS[:4], SENDERS[:3], now_s)
    assert witness.observe(after, [], mined_s) == []
    return reports


@pytest.mark.parametrize(
    ("mined_s", "places"), [(12, [1]), (72, [2]), (58, []), (62, []), (200, [])]
)
def test_a_commit_belongs_to_the_turn_in_which_it_is_mined_whoever_sends_it(mined_s, places):
    reports = witnessed(head(0), head(0, 1, committer=OWN), mined_s)
    assert reports == [ProvenTurnReport(1, "commit", SENDERS[at]) for at in places]


@pytest.mark.parametrize(("mined_s", "places"), [(400, [0]), (550, [1]), (1_800, [])])
def test_the_turns_at_a_proof_count_from_its_commit(mined_s, places):
    reports = witnessed(head(0, 1, time_s=100), head(1, final=1), mined_s)
    assert reports == [ProvenTurnReport(1, "prove", SENDERS[at]) for at in places]


def test_a_commit_that_is_undone_is_not_taken_for_a_proof():
    assert witnessed(head(0, 1), head(0), 12) == []


def test_a_validator_with_a_bond_checks_blocks_before_their_commits_are_due():
    assert [job.block.number for job in jobs.checks_due(head(0, 1), BUILT)] == [2, 3]
    assert not [*jobs.checks_due(head(0, has_bond=False), BUILT)]


def test_turns_rotate():
    three = SENDERS[:3]
    waits = [[jobs.turn_wait_s(three, own, number, 60) for own in three] for number in (3, 4)]
    assert waits == [[0, 60, 120], [120, 0, 60]]


@pytest.mark.parametrize("committer", [OTHER, b"a stranger"])
def test_each_of_many_validators_steps_in_alone_and_in_time(committer):
    commit = views.UnprovedCommit(1, committer, PROVING_S)
    waits = {jobs.takeover_wait_s(SENDERS, own, commit, 600, 0) for own in SENDERS}
    assert (len(waits), max(waits)) == (32, pytest.approx(PROVING_S / 2))
    assert min(waits - {0}) == 600
    assert (0 in waits) == (committer in SENDERS)
    assert jobs.takeover_wait_s(SENDERS, OWN, commit, 600, PROVING_S) == 0
    assert max(jobs.turn_wait_s(SENDERS, own, 1, 60) for own in SENDERS) < jobs.TURNS_S_MAX


async def test_a_worker_has_more_time_to_replay_a_longer_history(mock_clock):
    class SlowChild:
        async def call(self, *_):
            mock_clock.jump(2 * worker.ANSWER_S_MAX)
            await trio.lowlevel.checkpoint()
            return encode(None)

    slow = worker.MirrorWorker(SlowChild(), ())
    await slow.look(views.LedgerPosition(100_000, 0, ()), {})
    with pytest.raises(trio.TooSlowError):
        await slow.look(views.LedgerPosition(1, 0, ()), {})
