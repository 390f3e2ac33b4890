"""A solver: it quotes from its stock, answers requests, and carries their swaps through.

    solver = Solver(trader, [open_chain(one, wallet) for one in load_chains()], report=print)
    await solver.run()

settings  its file
quoting   prices, fees and stock
checks    what a request has to pass, and the limits of risk
ledger    its answers, and how their swaps ended
hedging   the trade that offsets a swap of different assets
solver    its tasks
"""

from outcry.features.crosschain.client.solver.settings import SolverPair as SolverPair
from outcry.features.crosschain.client.solver.settings import SolverSettings as SolverSettings
from outcry.features.crosschain.client.solver.settings import load_solver as load_solver
from outcry.features.crosschain.client.solver.solver import Solver as Solver
from outcry.features.crosschain.client.solver.solver import SolverReport as SolverReport
