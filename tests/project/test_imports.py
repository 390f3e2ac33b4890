"""Processes that start often do not wait for libraries that they do not use."""

import re
import subprocess
import sys

import pytest

pytestmark = pytest.mark.process

STEP_TIMEOUT_S = 60


UNNEEDED = {
    "outcry": {"outcry.client", "trio"},
    "outcry.chat": {"vodozemac"},
    "outcry.client": {"eth_account", "web3", "libp2p", "starlette", "apsw", "vodozemac"},
    "outcry.node.keys": {"eth_account", "web3", "libp2p", "outcry.consensus"},
    "outcry.devnet.cluster": {
        "eth_account",
        "web3",
        "libp2p",
        "outcry.consensus",
        "outcry.exchange",
    },
    "outcry.node.api.graphql.worker": {"outcry.exchange", "libp2p", "starlette"},
    "outcry.node.process": {"eth_account", "web3"},  # `node.node` imports them once it votes
    "outcry.node.api.server": {"graphql"},
    "outcry.settlement.evm": {"web3"},
}
# The modules that one process imports in turn. None may load what a later one does without.
PROCESSES = [
    ["outcry", "outcry.client", "outcry.chat"],
    ["outcry.devnet.cluster", "outcry.node.keys"],
    ["outcry.node.api.graphql.worker"],
    ["outcry.node.process", "outcry.node.api.server", "outcry.settlement.evm"],
]


def printed(program: str) -> str:
    return subprocess.check_output(
        [sys.executable, "-c", program], text=True, timeout=STEP_TIMEOUT_S
    )


@pytest.mark.parametrize("modules", PROCESSES, ids=lambda modules: modules[-1])
def test_a_process_does_without(modules: list[str]) -> None:
    program = "\n".join(f"import {module}, sys; print(*sys.modules)" for module in modules)
    for module, line in zip(modules, printed(program).splitlines(), strict=True):
        loaded = set(line.split())
        assert module in loaded
        assert loaded & UNNEEDED[module] == set(), module


def test_declarations_load_nothing_of_their_features() -> None:
    program = (
        "from outcry.features.parts import Part; Part.declared(); import sys; print(*sys.modules)"
    )
    loaded = [name for name in printed(program).split() if name.startswith("outcry.")]
    expected = r"outcry\.(features(\.\w+(\.declaration)?|\.parts\.\w+)?|primitives.*)"
    assert "outcry.features.loans.declaration" in loaded
    assert [name for name in loaded if not re.fullmatch(expected, name)] == []
