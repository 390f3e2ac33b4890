"""Limits and defaults in docs/operations/node.md; `tests/node/test_deployment.py` compares the exit
codes."""

from outcry.cli.operating.init import API_DEFAULT, P2P_DEFAULT
from outcry.node.exits import STAYS_DOWN, Exit
from outcry.node.process import STOP_MS_MAX
from outcry.node.telemetry.repetition import SUMMARY_S_MIN
from tests.test_tidy import ROOT

_IMAGE = (ROOT / "docs/operations/deploy/Containerfile").read_text()
assert "--uid 10001" in _IMAGE

FIGURES = [
    f"Open TCP port {P2P_DEFAULT.partition(':')[2]}",
    f"Port {P2P_DEFAULT.partition(':')[2]}, for other nodes",
    f"did not within {STOP_MS_MAX // 1_000} seconds",
    f"`RestartPreventExitStatus={' '.join(str(int(code)) for code in sorted(STAYS_DOWN))}`",
    f"Do not remove the {Exit.IN_DOUBT:d}",
    f"written once in {SUMMARY_S_MIN:.0f} seconds",
]
assert API_DEFAULT == "127.0.0.1:8001"  # in the commands and in nginx's configuration
