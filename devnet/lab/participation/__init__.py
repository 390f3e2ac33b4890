"""Proof of Participation over many epochs: a whole network on virtual time, by profiles.

    outcome = simulate(epochs=200, seed=1)
    outcome.report.passed, outcome.report.rows, outcome.report.checks
    draw(outcome.history, outcome.cast.calendar, Path("participation.png"))

Each validator is a real replica with a real exchange and a real account of participation of its
own, fed by committed blocks and signed envelopes only; a profile decides what it hears and says,
when it runs, and what its operator asks for (docs/internals/participation.md).
"""

from outcry.devnet.lab.participation.cast import Cast as Cast
from outcry.devnet.lab.participation.cast import full_cast as full_cast
from outcry.devnet.lab.participation.cast import short_cast as short_cast
from outcry.devnet.lab.participation.check import Check as Check
from outcry.devnet.lab.participation.checks import check_all as check_all
from outcry.devnet.lab.participation.history import History as History
from outcry.devnet.lab.participation.plot import draw as draw
from outcry.devnet.lab.participation.plot import require_matplotlib as require_matplotlib
from outcry.devnet.lab.participation.report import Report as Report
from outcry.devnet.lab.participation.report import Row as Row
from outcry.devnet.lab.participation.run import Outcome as Outcome
from outcry.devnet.lab.participation.run import simulate as simulate
