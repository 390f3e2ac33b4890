"""The network of the image survives an outage of the chain, and a false alarm."""

import json
import time
from functools import partial
from typing import Any

from outcry.node.alarms.raising import CATCH_UP_TURNS, TURN_S_MAX, TURNS
from outcry.node.alarms.records import ALARM_FILE
from outcry.node.execution.marks import stored_stakers
from outcry.primitives.evm.calldata import calldata
from outcry.settlement._posted import COMMITTED
from tests.endpoint_limits import ORDINARY
from tests.rehearsal import manual
from tests.rehearsal.checks import in_parallel, require, wait_for
from tests.rehearsal.image import open_index
from tests.rehearsal.monitor import Monitor
from tests.rehearsal.nodes import Validator
from tests.rehearsal.steps import trading
from tests.rehearsal.world import XOM_UNITS, World

LARGE_TOKENS = 5_000  # above a tenth of the allowance, so such a withdrawal waits
HOUR_S, DAY_S = 3_600, 86_400
DELAY_S_MAX = 3 * DAY_S
FAR_FUTURE_S = 2**63


def fund_operators(world: World) -> None:
    """Two operators are given enough for a large withdrawal."""
    owners = [bytes.fromhex(world.accounts[one.wallet_host][2:]) for one in world.founders[1:]]
    units = dict.fromkeys(owners, LARGE_TOKENS * XOM_UNITS)
    world.chain.deposit(world.vault, world.tokens["XOM"], units)


def save_image(world: World) -> None:
    """The vault learns of the attesters, and the chain and all hosts are copied."""
    chain, image, founder = world.chain, world.image, world.founders[0]
    entries = world.ask_vault("entry_count")

    def is_up_to_date() -> bool:
        root = chain.view(world.guard, "tree_at(uint256)(bytes32)", FAR_FUTURE_S)
        with open_index(founder.folder, world.network_id) as index:
            knows_all = len(stored_stakers(index, root) or ()) == len(world.validators)
        return knows_all and chain.last_rollup(world.vault).entries == entries

    wait_for("the vault to know all validators and deposits", is_up_to_date)
    with chain.outage():  # so that attesters have a true rollup block to compare a forged one with
        first = chain.last_rollup(world.vault).number + 1
        number = _withdraw_much(world, world.founders[1])
        in_parallel(lambda node: node.get(f"/v1/rollups/{number}"), world.validators)
        wait_for("a copy with all validators in step", lambda: image.save(world.network_id))
    image.commits = [
        chain.call_that_logged(world.vault, COMMITTED.topic, f"0x{number:064x}")
        for number in range(first, image.newest + 1)
    ]


def survive_outage(world: World) -> None:
    """The chain stands still for a whole grace period, and then all goes on."""
    chain, stop = world.chain, calldata("stop(uint256)", 0)
    rewind(world)
    pass_week(world)
    chain.send(world.vault, calldata("announce(uint256)", 0))
    with chain.outage():
        chain.pass_time(world.ask_vault("grace_s") + 60, blocks=1)
        refusal = chain.refusal(world.vault, stop)
        require("in grace period" in refusal, f"the outage has used up the grace period: {refusal}")
        in_parallel(_resume, world.founders)
        number = _withdraw_much(world, world.founders[2])
    with world.report.timed("until the vault has caught up"):
        wait_for("the rollup blocks of the outage", lambda: world.ask_vault("committed_at", number))
    require("not due" in chain.refusal(world.vault, stop), "the announcement still counts")


def survive_false_alarm(world: World) -> None:
    """An attester without peers raises the alarm. Only a large withdrawal waits, for three days."""
    chain, founder, attester = world.chain, world.founders[0], world.newcomers[0]
    doubted, waiting = world.image.newest + 1, _last_with_withdrawal(world)
    holding = world.tokens["XOM"], world.accounts[world.founders[2].wallet_host]
    before, window_s = chain.balance(*holding), world.ask_vault("window_s")
    for node in world.founders:
        attester.host.run(f"ip route add unreachable {node.host.values['ip']}")
    world.pass_period(window_s // 2)
    await_alarm(world, doubted, attester)
    world.pass_period(window_s)

    def decline() -> None:
        require(review(founder, doubted)["verdict"] == "same", f"{founder.name} has doubts too")
        founder.host.run(manual.DECLINE)

    in_parallel(lambda work: work(), [decline, partial(trading.withdraw, world)])
    left_s = world.ask_vault("payable_from", waiting) - chain.time_s()
    require(left_s > 0 and chain.balance(*holding) == before, "the alarm has held nothing back")
    last = chain.last_rollup(world.vault).number
    world.pass_period(world.ask_vault("committed_at", waiting) + DELAY_S_MAX - chain.time_s())
    paid = wait_for("validators to pay the withdrawal", lambda: chain.balance(*holding) - before)
    require(paid == LARGE_TOKENS - trading.PAYOUT_FEE, f"the vault paid {paid} of {LARGE_TOKENS}")
    delay_s = world.ask_vault("payable_from", waiting) - world.ask_vault("committed_at", waiting)
    require(delay_s <= DELAY_S_MAX, f"the withdrawal had to wait for {delay_s} s")
    world.report.figure("wait of the large withdrawal", delay_s / HOUR_S, "h")
    wait_for("the next rollup block", lambda: chain.last_rollup(world.vault).number > last)


def rewind(world: World) -> None:
    """Return to the image, with all nodes off. There the newcomers are still attesters."""
    world.monitor = Monitor([])
    for node in world.nodes:
        if node.process:
            node.kill()
    world.image.restore()
    for host in world.people:
        host.remember(f"export OUTCRY_VAULT={world.vault} OUTCRY_NODE={world.founders[0].url}")


def pass_week(world: World) -> None:
    """Let the attesters' stakes count. With the default times, all deadlines are missed by then."""
    age_s = world.chain.view(world.guard, "tree_age_s()(uint256)")
    world.chain.pass_time(age_s + 60, blocks=ORDINARY.states + 1)


def await_alarm(world: World, number: int, *attesters: Validator) -> None:
    """Launch the attesters, and wait until they have extended the window of a rollup block."""
    for node in attesters:
        node.launch()
    files = [node.folder / "data" / ALARM_FILE for node in attesters]
    wait_for("a signed alarm", lambda: any(file.exists() for file in files))
    world.chain.pass_time((TURNS + CATCH_UP_TURNS) * TURN_S_MAX, blocks=1)  # to any node's turn
    question = world.guard, "is_extended(uint256)(bool)", number
    wait_for(f"the alarm against rollup block {number}", lambda: world.chain.view(*question))


def review(node: Validator, number: int) -> dict[str, Any]:
    """Return what an operator is shown of a rollup block. Later commands are about that block."""
    node.host.values |= {"config": f"{node.directory}/node.toml", "rollup": number}
    listed = json.loads(node.host.run(f"{node.host.text(manual.SHOW_ALARMS)} --json"))["alarms"]
    shown = {alarm["number"]: alarm for alarm in listed}
    require(number in shown, f"{node.name} is not shown rollup block {number}: {listed}")
    return shown[number]


def _resume(node: Validator) -> None:
    """Start a node of the image, and wait until its block time has reached the present.

    A node is ready before its first new block. Until then it has the block time of the image, and
    a withdrawal whose expiry counts from that time would be refused.
    """
    now_ms = time.time() * 1_000
    node.start()
    wait_for(f"a new block at {node.name}", lambda: node.status()["time_ms"] >= now_ms)


def _withdraw_much(world: World, operator: Validator) -> int:
    """Withdraw more than is paid at once, and return the number of its rollup block."""
    before = _last_with_withdrawal(world)
    operator.wallet_host.run(f"outcry withdraw {LARGE_TOKENS} XOM")
    wait_for("the withdrawal's rollup block", lambda: _last_with_withdrawal(world) > before)
    return _last_with_withdrawal(world)


def _last_with_withdrawal(world: World) -> int:
    rollups = world.founders[0].get("/v1/rollups")["rollups"]
    return next((one["number"] for one in rollups if int(one["withdrawal_root"], 16)), 0)
