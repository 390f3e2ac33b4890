"""The steps of the rehearsal, in their order. `__main__` runs this module in its sandbox.

A step is a function of the `World` that leaves all nodes running, until `kill_all_nodes`. The
`ALARMS` then return to the image with which the `FOUNDING` ends. The first line of a step's
docstring is shown as progress.

The hosts are three founders, two newcomers behind NATs, a machine for each operator's wallet, a
gateway behind nginx, two traders, a chain with a provider's limits, and the price sources. None has
a route to the machine's network. All nodes keep their default settings, but for their proving keys.

The rehearsal passes if trading goes on through all disturbances, `steps.verdict` holds, and the
exits leave the vault, the fund and the proven state empty but for rounding. A thief may get no more
than the allowance, and each holder has to get its balance less its share of that loss.

It differs from a real network in these ways:

- Times are shorter (`manual.Durations`). The vault has its default times, and the chain's clock is
  moved on. `blocks_min` is 50, because the chain is too young to be measured.
- `apt-get` is not run, and all hosts share one installation.
- No systemd runs. Every node has the unit's system-call filter, and the gateway also its command,
  user and credential. The rest of the unit's sandbox is missing.
- The rehearsal starts the worker for balance tables itself, which a node does after ten minutes.
- It has its own certificate authority, mints tokens and coins, and holds no ceremony. Proven blocks
  are cut after 5 seconds, and have pieces of one slot.
- There is no second chain and no later token, and links neither delay nor lose packets.
"""

import os
import sys
import traceback
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from tests.rehearsal import manual
from tests.rehearsal.checks import POLL_S, Failure
from tests.rehearsal.internet import require_isolation
from tests.rehearsal.report import Report
from tests.rehearsal.steps import (
    alarms,
    disturbances,
    ending,
    founding,
    investing,
    joining,
    thefts,
    trading,
    verdict,
)
from tests.rehearsal.world import World

FOUNDING = (
    founding.deploy_vault,
    founding.start_founders,
    founding.deposit_stakes,
    joining.start_gateway,
    joining.start_newcomers,
    alarms.fund_operators,
    joining.register,
    trading.deposit,
    alarms.save_image,
)
ALARMS = (thefts.stop_thefts, alarms.survive_outage, alarms.survive_false_alarm)
STEPS = (
    *FOUNDING,
    joining.join,
    trading.trade,
    trading.chat,
    trading.withdraw,
    trading.start_bot,
    verdict.check_prices,
    disturbances.rotate_keys,
    disturbances.change_address,
    disturbances.stop_each_validator,
    disturbances.kill_relay,
    trading.stop_bot,
    verdict.check_nodes,
    verdict.check_workers,
    verdict.check_votes,
    investing.open_pool,
    investing.open_proven_markets,
    investing.fund_traders,
    investing.invest_in_public,
    investing.invest_in_private,
    investing.wait_until_settled,
    ending.save_kit,
    ending.cause_light_blocks,
    ending.kill_all_nodes,
    ending.announce,
    ending.leave,
    ending.pay_the_rest,
    ending.check_contracts,
    *ALARMS,
)


def run(report: Report, folder: Path, installation: Path, machine_namespace: int) -> None:
    """Run each step in a thread, while this one watches the network."""
    with report.step("create hosts", "Create proving keys, hosts, the chain and price sources."):
        require_isolation(machine_namespace)
        durations = manual.SHORT if report.size == "short" else manual.FULL
        world = World(folder, installation, durations, report)
    worker = ThreadPoolExecutor(1)
    steps = (*FOUNDING, *ALARMS) if report.only_alarms else STEPS
    for number, step in enumerate(steps, 1):
        description = f"[{number}/{len(steps)}] {step.__doc__.splitlines()[0]}"
        with report.step(step.__name__.replace("_", " "), description):
            running = worker.submit(step, world)
            while wait([running], POLL_S).not_done:
                world.monitor.look()
            running.result()
        if step.__name__ == report.until:
            break


def main(folder: Path, installation: Path, machine_namespace: int) -> None:
    report = Report.load(folder)
    try:
        run(report, folder, installation, machine_namespace)
        report.passed = True
    except Failure as failure:
        report.failure = str(failure)
    except Exception:  # noqa: BLE001  # guard: the report shows defects of the rehearsal, too
        report.failure = traceback.format_exc()
    report.save(folder)
    os._exit(0)  # a step may still be waiting; the kernel ends all processes of the sandbox


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]), int(sys.argv[3]))
