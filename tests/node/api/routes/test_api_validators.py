"""Who validates, who comes and goes, and what each miss costs, as a node tells it."""

import itertools

import pytest
import trio
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus.participation import SCORE_ONE, Tally, quality, risen
from outcry.exchange.types.faults import NoStaking
from outcry.features.staking.service import scores
from outcry.features.staking.types.actions import Join, Leave, Unjail
from outcry.node.api.faults import EpochNotKept, EpochTooLong, NoSuchValidator, NotInSet
from outcry.node.config import ApiSection
from outcry.node.execution.recording import set_mark
from outcry.node.faults import TooManyRequests
from outcry.node.keys import create_keys
from outcry.primitives import codec
from outcry.primitives.validator_set import SetCertificate
from tests.node.api.api_client import connected
from tests.node.api.api_world import STAKE_MIN, STAKE_TOKEN, LocalNode, Trader, open_world, operator
from tests.node.api.test_api_stream import serving

BLOCKS = 14
NEWCOMER = Trader(7)


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        for number in range(4):
            made.deposit(operator(number), STAKE_TOKEN, 3 * STAKE_MIN)
        yield made


async def epoch(world, blocks=BLOCKS, agree=True, **told):
    """One more epoch; the world begins in the first."""
    for number in range(blocks):
        agreed = agree and number == 1 and world.epoch > 1
        await world.block(change=world.agreement_on_set() if agreed else None, **told)
    world.next_epoch()


async def joined(world, keys, stake=2 * STAKE_MIN, name="eve"):
    """A newcomer with a key for everything, registered with the next blocks."""
    world.deposit(NEWCOMER, STAKE_TOKEN, 5 * STAKE_MIN)
    await world.block()
    await world.submit(world.authorization(NEWCOMER))
    await world.block()
    world.add_keys(keys.signing())
    proven = keys.prove(world.network, NEWCOMER.address, name, "")
    await world.do(NEWCOMER, Join(proven, stake))


def status_of(found, name):
    items = [*found.in_force, *found.others]
    return next((item.status for item in items if item.name == name), "gone")


# ---- who is who -------------------------------------------------------------------------------


async def test_the_set_in_force_is_listed_with_power_stake_and_keys(world):
    await world.block()
    found = await world.node.validators.listing()
    assert [item.name for item in found.in_force] == ["v0", "v1", "v2", "v3"]
    assert {item.status for item in found.in_force} == {"voting"}
    assert {item.stake for item in found.in_force} == {2 * STAKE_MIN}
    assert sum(item.power for item in found.in_force) == found.power_total
    assert (found.epoch, found.following, found.others) == (1, None, [])
    assert found.began_ms == world.node.genesis.time_ms
    assert found.ends_ms - found.began_ms == world.node.genesis.epoch_ms
    keys = world.node.genesis.validators[2]
    assert found.in_force[2].keys.consensus == "0x" + keys.consensus.hex()
    assert found.in_force[2].keys.peer_id == keys.peer_id


async def test_a_newcomer_is_a_candidate_then_entering_then_voting_and_may_leave(world):
    keys = create_keys()
    await joined(world, keys)
    told = world.node.validators
    found = await told.listing()
    assert status_of(found, "eve") == "candidate"
    assert told.validator("eve").reason == "attests until the ballots elect it"
    await epoch(world)
    await world.block()
    found = await told.listing()
    assert status_of(found, "eve") == "entering"
    assert found.following.epoch == 3
    assert not found.following.agreed
    await world.block(change=world.agreement_on_set())
    assert (await told.listing()).following.agreed
    await epoch(world, agree=False)
    await world.block()
    eve = told.validator("eve")
    assert (eve.status, eve.place, eve.since) == ("voting", 4, 3)
    assert 0 < eve.power < (await told.listing()).power_total // 5
    assert "half of its power" in eve.reason or "two thirds of its power" in eve.reason
    await world.do(NEWCOMER, Leave())
    assert told.validator("eve").status == "leaving"
    for _ in range(2):
        await epoch(world)
    await world.block()
    eve = told.validator("eve")
    assert (eve.status, eve.place, eve.power_next) == ("unbonding", None, 0)
    assert [item.units for item in eve.unbonding] == [2 * STAKE_MIN]
    while world.epoch < eve.unbonding[0].epoch:
        await epoch(world)
    await world.block()
    assert status_of(await told.listing(), "eve") == "gone"


async def test_an_operator_hears_of_its_validator_and_its_stake(tmp_path):
    async with serving(tmp_path, validators=4) as world, connected(world) as stream:
        await stream.subscribe("account", account=NEWCOMER.hex)
        await joined(world, create_keys())
        told = []
        while len(told) < 4:
            told += (await stream.hear())["data"]["events"]
        deposit, key, registration, stake = told
        assert (deposit["type"], key["type"]) == ("deposited", "authorized")
        assert (registration["type"], registration["name"]) == ("joined", "eve")
        assert (stake["type"], stake["change"]) == ("stake_changed", "bonded")
        assert stake["units"] == 2 * STAKE_MIN


async def test_the_least_stake_wins_a_seat_that_is_free(world):
    await joined(world, create_keys(), stake=STAKE_MIN)
    await epoch(world)
    await world.block()
    assert world.node.validators.validator("eve").status == "entering"
    assert (await world.node.validators.listing()).stake_wanted == STAKE_MIN


async def test_in_a_full_registry_a_stake_has_to_be_larger_than_the_smallest(world):
    await joined(world, create_keys(), stake=3 * STAKE_MIN)
    registry = world.node.exchange.staking.registry
    registry.capacity = len(registry)
    assert (await world.node.validators.listing()).stake_wanted == 3 * STAKE_MIN + 1


@pytest.mark.long
async def test_who_does_not_vote_is_jailed_and_may_ask_for_its_release(world):
    for _ in range(3):
        await epoch(world, silent=(3,))
    await world.block()
    lazy = world.node.validators.validator("v3")
    assert (lazy.status, lazy.power_next) == ("jailed", 0)
    assert lazy.jailed_until > world.epoch
    told = await world.node.validators.score("v3", 3)
    assert (told.verdict.reason, told.verdict.jailed) == ("idle", True)
    owner = operator(3)
    await world.submit(world.authorization(owner))
    await world.block()
    await world.do(owner, Unjail())
    while world.epoch < lazy.jailed_until:
        await epoch(world)
    await world.block()
    assert world.node.validators.validator("v3").status == "voting"


async def test_a_node_knows_how_its_own_validator_stands_by_the_key_that_stays(world):
    await world.block()
    told = world.node.validators
    evm = {place: bytes.fromhex(told.validator(f"v{place}").keys.evm[2:]) for place in (0, 3)}
    assert told.own(evm[3]).status == "voting"
    for _ in range(3):
        await epoch(world, silent=(3,))
    await world.block()
    own = told.own(evm[3])
    assert (own.status, own.asked) == ("jailed", False)
    assert own.jailed_until > world.epoch
    assert own.stake == told.validator("v3").stake
    await world.submit(world.authorization(operator(3)))
    await world.block()
    await world.do(operator(3), Unjail())
    assert told.own(evm[3]).asked
    assert told.own(evm[0]).status == "voting"
    assert told.own(bytes(20)).status == "unregistered"


async def test_a_validator_is_found_by_name_and_by_operator(world):
    await world.block()
    told = world.node.validators
    assert told.validator("v1") == told.validator(operator(1).hex)
    assert told.validator("v1") == told.validator("0x" + operator(1).hex[2:].upper())


@given(st.text())
def test_any_other_text_names_nobody(text):
    async def ask():
        with pytest.raises(NoSuchValidator):
            KEPT[0].validator(text)

    trio.run(ask)


KEPT = []


@pytest.fixture(autouse=True, scope="module")
def _kept(tmp_path_factory):
    async def make():
        async with open_world(tmp_path_factory.mktemp("kept"), validators=4) as made:
            await made.block()
            KEPT.append(made.node.validators)

    trio.run(make)
    yield
    KEPT.clear()


# ---- scores -----------------------------------------------------------------------------------


async def test_every_missed_vote_is_listed_with_the_block_that_shows_it(world):
    heights = []
    for number in range(BLOCKS):
        missing = number in (4, 9)
        done = await world.block(silent=(2,) if missing else ())
        if missing:
            heights.append(done.height - 1)  # whose certificate lacks the vote
    world.next_epoch()
    await world.block()
    told = await world.node.validators.score("v2")
    assert (told.epoch, told.closed, told.first, told.last) == (1, True, 1, BLOCKS)
    vote = told.duties[0]
    assert vote.name == "vote"
    assert [item.height for item in vote.missed] == heights
    assert (vote.chances - vote.hits, vote.cut) == (2, False)
    diligent = await world.node.validators.score("v1")
    assert diligent.duties[0].missed == []
    assert diligent.quality > told.quality
    assert diligent.reward > told.reward


async def test_costs_are_those_of_the_real_formulas(world):
    for number in range(BLOCKS):
        await world.block(silent=(2,) if number % 3 == 0 else ())
    world.next_epoch()
    await world.block()
    told = await world.node.validators.score("v2", 1)
    tallies = {item.name: Tally(item.hits, item.chances) for item in told.duties}
    assert told.quality == quality(tallies)
    assert told.score_after == risen(told.score_before, told.quality)
    vote = tallies["vote"]
    better = quality({**tallies, "vote": Tally(vote.hits + 1, vote.chances)})
    cost = told.duties[0].cost_each
    assert cost.quality == better - told.quality > 0
    factor = [(3 * SCORE_ONE + risen(told.score_before, q)) // 4 for q in (better, told.quality)]
    assert cost.power == factor[0] - factor[1]
    all_done = quality({**tallies, "vote": Tally(vote.chances, vote.chances)})
    assert told.duties[0].cost_all.quality == all_done - told.quality
    assert told.duties[0].cost_all.reward > cost.reward > 0


async def test_a_skipped_round_and_the_turns_lost_by_it_are_held_against_its_leader(world):
    for number in range(BLOCKS):
        await world.block(skipped=1 if number == 5 else 0)
    world.next_epoch()
    await world.block()
    found = [await world.node.validators.score(f"v{number}") for number in range(4)]
    (missed,) = [one.duties[1].missed for one in found if one.duties[1].missed]
    assert (missed[0].height, missed[0].round) == (6, 6)
    assert all(item.round == item.height + 1 for item in missed[1:]), "led by another since"


@pytest.mark.long
async def test_scores_chain_from_epoch_to_epoch(world):
    for _ in range(4):
        await epoch(world, silent=(1,) if world.epoch == 2 else ())
    await world.block()
    told = [await world.node.validators.score("v1", number) for number in (1, 2, 3, 4)]
    for before, after in itertools.pairwise(told):
        assert after.score_before == before.score_after
    assert told[1].score_after < told[1].score_before
    assert world.node.validators.validator("v1").score == told[-1].score_after


async def test_the_running_epoch_is_judged_as_if_it_ended_now(world):
    for _ in range(6):
        await world.block(silent=(0,))
    told = await world.node.validators.score("v0")
    assert (told.epoch, told.closed, told.last) == (1, False, 6)
    assert "has not ended" in told.note
    assert told.duties[0].hits == 0
    assert told.quality < (await world.node.validators.score("v1")).quality


async def test_rewards_follow_stake_and_quality_and_nobody_gains_from_misses(world):
    await epoch(world, silent=(2,))
    await world.block()
    electorate = world.node.validators.electorate()
    found = [await world.node.validators.score(f"v{number}") for number in range(4)]
    for number, told in enumerate(found):
        share = electorate.full_share(operator(number).address)
        assert told.reward == share * told.quality // SCORE_ONE <= SCORE_ONE // 4
    assert [told.reward > SCORE_ONE // 5 for told in found] == [True, True, False, True]


async def test_a_proved_contradiction_is_shown_with_its_verdict_and_costs_nothing_more(world):
    await world.block()
    evidence = world.contradiction(1)
    await world.block(evidence=(evidence,))
    await epoch(world)
    await world.block()
    told = await world.node.validators.score("v1", 1)
    (conviction,) = told.convictions
    assert (conviction.kind, conviction.epoch, conviction.height) == ("vote", 1, 2)
    assert (told.verdict.reason, told.verdict.slash_ppm) == ("contradiction", 50_000)
    assert told.reward == 0
    assert {item.cost_all.reward for item in told.duties} == {0}
    (proof,) = world.node.validators.proofs()
    assert (proof.kind, proof.name, proof.height, proof.signer) == ("vote", "v1", 2, 1)
    assert proof.wire == "0x" + codec.encode(evidence).hex()
    assert world.node.validators.validator("v1").status == "jailed"


async def test_lists_are_cut_and_say_so(world, monkeypatch):
    monkeypatch.setattr(scores, "MISSES_ITEMS_MAX", 2)
    await epoch(world, silent=(2,))
    await world.block()
    vote = (await world.node.validators.score("v2", 1)).duties[0]
    assert (len(vote.missed), vote.cut) == (2, True)


async def test_a_long_epoch_is_counted_but_not_listed(world, monkeypatch):
    await epoch(world, silent=(2,))
    for _ in range(6):
        await world.block()
    monkeypatch.setattr(scores, "BLOCKS_MAX", 5)
    told = await world.node.validators.score("v2", 1)
    assert told.duties[0].chances > 5
    assert (told.duties[0].missed, told.duties[0].cut) == ([], True)
    assert "only counted" in told.note
    with pytest.raises(EpochTooLong):
        await world.node.validators.score("v2", 2)


@pytest.mark.long
async def test_an_epoch_is_read_once_and_not_too_often(world, monkeypatch):
    monkeypatch.setattr(scores, "LOOKS_PER_MINUTE_MAX", 2)
    for _ in range(3):
        await epoch(world)
    await world.block()
    told = world.node.validators
    for _ in range(3):
        for name in ("v0", "v1"):
            await told.score(name, 1)
            await told.score(name, 2)
    assert told.statistics().looks == 2
    with pytest.raises(TooManyRequests):
        await told.score("v0", 3)
    assert told.statistics().refused == 1


async def test_questions_side_by_side_share_one_look(world):
    await epoch(world)
    await world.block()
    async with trio.open_nursery() as nursery:
        for number in range(4):
            nursery.start_soon(world.node.validators.score, f"v{number}", 1)
    assert world.node.validators.statistics().looks == 1


async def test_a_question_that_nobody_waits_for_ends_its_look(world, monkeypatch):
    await epoch(world)
    await world.block()
    monkeypatch.setattr(scores, "BLOCKS_PER_READ", 1)
    monkeypatch.setattr(scores, "READ_PAUSE_S", 0.02)
    with trio.move_on_after(0.03) as waiting:
        await world.node.validators.score("v0", 1)
    assert waiting.cancelled_caught
    assert world.node.validators.statistics().kept == 0
    monkeypatch.undo()
    assert (await world.node.validators.score("v0", 1)).last == BLOCKS


async def test_looking_again_leaves_executions_own_leaders_alone(world):
    await epoch(world)
    await world.block()
    opening = world.node.participation.opening(1)
    opening.committee.leaders._rotations.clear()
    await world.node.validators.score("v0", 1)
    assert not opening.committee.leaders._rotations


@pytest.mark.parametrize("number", [0, 3, 2**63 - 1])
async def test_an_epoch_that_is_not_known_is_refused(world, number):
    await epoch(world)
    await world.block()
    with pytest.raises(EpochNotKept, match="from 1 to 2"):
        await world.node.validators.score("v0", number)


async def test_who_was_not_in_the_set_owed_nothing(world):
    await joined(world, create_keys())
    with pytest.raises(NotInSet):
        await world.node.validators.score("eve", 1)


# ---- to whom orders are sealed ----------------------------------------------------------------


def certified(view):
    """The set that a certificate is about, and who signed it."""
    found = codec.decode(SetCertificate, bytes.fromhex(view.certificate[2:]), bytes_max=10**5)
    return found.following(), [item.voter for item in found.signatures]


@pytest.mark.long
async def test_each_set_is_shown_with_its_certificate_also_old_ones_and_after_a_restart(world):
    told = world.node.validators
    for number in (1, 2):
        await epoch(world)
        assert (await told.sealing(number)).certificate == ""
    await epoch(world)
    await epoch(world, agree=False)
    await world.block()
    for number, since in ((3, 3), (4, 4), (5, 4), (99, 4)):
        view = await told.sealing(number)
        found, signers = certified(view)
        assert (view.epoch, found.epoch, signers) == (since, since, [0, 1, 2, 3])
    again = LocalNode(world.node.genesis, [create_keys()], world.node.index, ApiSection())
    again.ledger.replay()
    assert await again.validators.sealing(3) == await told.sealing(3)


@pytest.mark.long
async def test_where_a_certificate_was_never_here_the_one_before_it_is_shown(world):
    for _ in range(4):
        await epoch(world)
    await world.block()
    with world.node.index._writer.transaction() as connection:  # as on a node that joined lately
        connection.execute("DELETE FROM marks WHERE name = ?", (set_mark(4),))
    view = await world.node.validators.sealing(4)
    assert (view.epoch, certified(view)[0].epoch) == (3, 3)


@pytest.mark.long
async def test_a_set_that_stays_without_agreement_keeps_its_certificate(world):
    told = world.node.validators
    for number in range(4):
        await epoch(world, agree=number == 1)
        await world.block()
    found, _ = certified(await told.sealing())
    assert (world.epoch, found.epoch) == (5, 3)
    assert found.members == world.node.participation.in_force.members


async def test_a_network_without_staking_says_so(tmp_path):
    async with open_world(tmp_path, staked=False) as world:
        await world.block()
        told = world.node.validators
        with pytest.raises(NoStaking):
            await told.listing()
        with pytest.raises(NoStaking):
            told.validator("solo")
        with pytest.raises(NoStaking):
            await told.score("solo")
        with pytest.raises(NoStaking):
            told.proofs()
        with pytest.raises(NoStaking):
            await told.sealing()
