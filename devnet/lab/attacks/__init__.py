"""The attack lab: how often attackers win races against honest traders, under five ordering rules.

    report = attack(validators=5, trials=100_000, seed=1)
    report.rows, report.figures, report.passed
    draw(report, Path("attacks.png"))

Worlds are drawn from a seed; validators that collude lie in them, choose as leaders and listen at
fast links. Our own order is computed by `consensus.sequencer.Sequencer` itself (docs/fairness.md).
"""

from outcry.devnet.lab.attacks.plot import draw as draw
from outcry.devnet.lab.attacks.report import Figure as Figure
from outcry.devnet.lab.attacks.report import Report as Report
from outcry.devnet.lab.attacks.run import attack as attack
from outcry.devnet.lab.attacks.table import Row as Row
