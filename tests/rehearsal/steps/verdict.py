"""What has to hold after everything that the network went through.

In a full rehearsal on two shared cores, validators cast 95.8% to 99.7% of their votes. The founder
that moves loses some while its connections are dead. The newcomers lose some while their power is
small, because the founders then form a quorum before a relayed proposal arrives.
"""

import shlex
from functools import partial
from pathlib import Path

from tests.rehearsal import manual
from tests.rehearsal.checks import in_parallel, require, wait_for
from tests.rehearsal.excerpts import ROOT
from tests.rehearsal.monitor import count_votes
from tests.rehearsal.nodes import PYTHON, Node
from tests.rehearsal.world import World

VOTES_PERCENT_MIN = 95


def check_prices(world: World) -> None:
    """All validators report prices from the default sources."""

    def counted_reports() -> list[dict] | None:
        markets = {item["market"]: item for item in world.gateway.get("/v1/oracle")["markets"]}
        reports = [item for item in markets["BTC-PERP"]["reports"] if item["verdict"] == "counts"]
        return reports if len(reports) == len(world.validators) else None

    reports = wait_for("a price from every validator", counted_reports)
    world.founders[0].host.run(manual.ORACLE_STATUS)
    world.report.figure("fewest sources of a validator", min(item["sources"] for item in reports))


def check_nodes(world: World) -> None:
    """`doctor` finds no fault, and every node.toml is as it was at the node's first start."""

    def check(node: Node) -> None:
        node.examine()
        require(node.config.read_text() == node.first_settings, f"{node.name} has new settings")

    in_parallel(check, world.nodes)


def check_workers(world: World) -> None:
    """Snapshots, GraphQL and balance tables work under the unit's system-call filter."""
    for node in world.nodes:
        status = Path(f"/proc/{node.process.pid}/status").read_text()
        require("Seccomp:\t2" in status, f"{node.name} runs without a filter")
        log = node.host.log("node").read_text()
        require("part_failed" not in log, f"a part of {node.name} has failed")
        require("snapshot_taken" in log, f"{node.name} has taken no snapshot")
    founder = world.founders[0]
    wait_for("an answer to a GraphQL query", partial(founder.query, "{ status { height } }"))
    script = shlex.quote(str(ROOT / "tests/rehearsal/balance_table.py"))
    build = f"{PYTHON} {script} {founder.directory}/node.toml balance-table"
    require(int(founder.host.run(founder.confined(build))), "the table is for no rollup block")


def check_votes(world: World) -> None:
    """Nobody was jailed, and each validator cast 95% of its votes while it ran."""
    monitor, last = world.monitor, world.monitor.epoch
    wait_for(f"the scores of epoch {last}", lambda: monitor.has_scores_until(last))
    scores = [score for epoch in list(monitor.scores.values()) for score in epoch]
    world.report.figure("epochs without jail or slash", len(monitor.scores))
    world.report.figure("blocks", monitor.height)
    world.report.figure("longest time without a block", monitor.longest_pause_s, "s")
    too_few = []
    for node in world.validators:
        cast, due = count_votes(
            (item for item in scores if item["name"] == node.name), node.outages
        )
        require(due, f"no vote of {node.name} was ever due")
        world.report.figure(f"votes of {node.name}", 100 * cast / due, f"% of {due}")
        if 100 * cast < VOTES_PERCENT_MIN * due:
            too_few.append(node.name)
    require(
        not too_few, f"less than {VOTES_PERCENT_MIN}% of the votes came from {', '.join(too_few)}"
    )
