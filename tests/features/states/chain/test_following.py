"""A state is rebuilt from logs, through reverts, forks, restarts and endpoints that omit some."""

import pytest

from outcry.features.states.settlement.faults import StateLogsIncomplete
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.types.slots import Target
from tests.features.states.world import HOUR, USD

# These tests count blocks.
pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]


def change_logs(monkeypatch, world, change):
    """Let `change` see each question for logs with its answer."""
    provider = world.chain.web3.provider

    def request(method, params):
        answer = type(provider).make_request(provider, method, params)
        return change(params[0], answer) if method == "eth_getLogs" else answer

    monkeypatch.setattr(provider, "make_request", request)


def test_a_false_block_is_followed_until_its_revert(world):
    world.open(world.alice, USD, 70)
    block = world.build(world.inbox()).block
    world.send(world.state.commit(block._replace(ends=[(1, 1), (2, 2)])))
    history = world.history()
    assert history.committed_ledger().account(1).balances[USD] == 70
    assert (history.consumed, history.finally_consumed, history.ledger.accounts) == (2, 0, {})
    world.advance(HOUR + 1)
    world.send(world.state.revert_blocks())
    world.send(world.state.post_bond())
    first, second = world.commit(world.inbox()), world.commit()
    world.prove(second)
    assert [one.is_proved for one in world.history().pending] == [False, True]
    world.prove(first)
    history = world.history()
    assert (history.reverts, history.final, history.ledger.root) == (1, 2, block.root)


@pytest.mark.endpoint(log_blocks=None)
def test_each_omitted_log_is_noticed_and_read_again(world, monkeypatch):
    world.open(world.alice, USD, 70)
    order = world.order(world.alice, USD, USD, 9, 9, target=Target.WALLET)
    world.settle([*world.inbox(), world.alice.fill(order, 9, 9)])
    world.send(world.state.close())
    follower = StateFollower(world.state)
    for place in range(11):

        def omit(_question, answer, place=place):
            del answer["result"][place]
            return answer

        change_logs(monkeypatch, world, omit)
        with pytest.raises(StateLogsIncomplete):
            follower.sync()
    monkeypatch.undo()
    assert follower.sync().ledger.account(1).balances[USD] == 61


@pytest.mark.endpoint(log_blocks=None)  # it sets a limit of its own
def test_a_new_follower_goes_on_from_a_torn_cache(world, tmp_path, monkeypatch):
    cache, asked, steps = tmp_path / "logs", [], []
    head = StateFollower(world.state, cache).sync().head
    cache.write_bytes(cache.read_bytes() + b'\n{"domain')
    world.open(world.alice, USD, 70)

    def limit(question, answer):
        asked.append(int(question["fromBlock"], 16))
        is_short = question["fromBlock"] == question["toBlock"]
        return answer if is_short else {"error": {"code": -32005, "message": "too many blocks"}}

    change_logs(monkeypatch, world, limit)
    history = StateFollower(world.state, cache).sync(lambda *step: steps.append(step))
    assert history.accounts_of(world.alice.address) == [1]
    assert (min(asked), steps) == (head.number + 1, [(1, 2), (2, 2)])


def test_a_fork_with_the_same_counts_replaces_its_logs(
    world, world_template, tmp_path, monkeypatch
):
    world.history()
    world.open(world.alice)
    assert world.history().owners[1:] == [world.alice.address]
    assert StateFollower(world.state, confirmations=1).sync().owners[1:] == []
    with world_template.copy(tmp_path / "fork") as fork:
        fork.open(fork.bob)
        provider = fork.chain.web3.provider
        monkeypatch.setattr(world.chain.web3.provider, "make_request", provider.make_request)
        assert world.history().owners[1:] == [world.bob.address]
