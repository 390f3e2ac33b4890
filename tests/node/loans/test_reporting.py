"""A validator sends each duty as soon as it has it, also if no further block comes by itself."""

from types import SimpleNamespace

from trio.testing import wait_all_tasks_blocked

from outcry.features.loans.service.blocks import Blocks
from outcry.features.loans.service.reporting import report
from outcry.node.execution.feed import BlockUpdate, Feed


async def test_a_duty_that_follows_from_the_last_one_needs_no_further_block(nursery):
    duties, sent, executed, feed = ["enlist", "propose", "vouch"], [], [], Feed()

    async def announce(actions):
        sent.extend(actions)
        return actions[0]

    keeper = SimpleNamespace(duties=lambda _: duties[len(executed) :][:1])
    account = SimpleNamespace(announce=announce, is_over=executed.__contains__)
    blocks, loans = Blocks(feed), SimpleNamespace(watch=None)
    nursery.start_soon(blocks.run)
    nursery.start_soon(report, loans, keeper, account, blocks, list, lambda: True)
    await wait_all_tasks_blocked()
    while executed != sent:
        executed[:] = sent
        feed.publish(BlockUpdate(len(executed), b"", 0, None, ()))
        await wait_all_tasks_blocked()
    assert executed == duties
