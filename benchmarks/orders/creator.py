"""Creates a network whose genesis is an epoch old: a script that also runs on another release.

python creator.py FOLDER VALIDATORS EPOCH_MS
"""

import sys
from pathlib import Path

from outcry.devnet import creation
from outcry.devnet.layout import Layout
from outcry.devnet.plan import Plan
from outcry.settlement.evm import local_chain

if __name__ == "__main__":
    folder, validators, epoch_ms = sys.argv[1:]
    layout, plan = Layout(Path(folder)), Plan(int(validators), traders=0, epoch_ms=int(epoch_ms))
    with local_chain(layout.evm) as evm:
        layout.save(creation.create(layout, plan, evm, age_ms=plan.epoch_ms))
