"""A market crash on demand: moves the prices of a running network fast, and reports the result.

report = await run_crash(cluster, CrashPlan(factor=Fraction(60, 100)), progress, tell)
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:  # they take a while to import, and `sizes` must not
    from outcry.devnet.lab.crash.report import CrashReport as CrashReport
    from outcry.devnet.lab.crash.report import Liquidated as Liquidated
    from outcry.devnet.lab.crash.report import LoanReport as LoanReport
    from outcry.devnet.lab.crash.session import CrashPlan as CrashPlan
    from outcry.devnet.lab.crash.session import run_crash as run_crash
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
