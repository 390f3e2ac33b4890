"""A year of elections, checks and pay among many validators (docs/internals/elections.md).

    report = simulate(Settings(validators=1_000, seats=52, days=365, epoch_hours=24, seed=1))
    draw(report, Path("elections.png"))

One real exchange executes all actions, and the real rules judge and elect each set. There is no
consensus and there are no signatures, so the voters' duties are drawn instead of measured.
"""

from outcry.devnet.lab.elections.plot import draw as draw
from outcry.devnet.lab.elections.population import Settings as Settings
from outcry.devnet.lab.elections.report import Report as Report
from outcry.devnet.lab.elections.run import simulate as simulate
