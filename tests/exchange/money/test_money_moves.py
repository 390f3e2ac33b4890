"""Only those move money who say so: everybody else asks `exchange.money.money`."""

import ast
from pathlib import Path

import pytest

from tests.exchange.sources import FILES

MOVERS = {
    "exchange/money/money.py": "the one function that all others call",
    "exchange/money/wallets.py": "an empty wallet",
    "exchange/matching/engine.py": "a call for each fill would cost a tenth of its speed",
    "exchange/core_state.py": "a wallet as it was in a snapshot",
    "features/states/rules/accounts.py": "a wallet of a proven state as it was stored",
    "features/states/rules/sequencer.py": "wallets whose sums a proven state's contract checks",
}


def writes_balance(module: Path) -> bool:
    targets = []
    for node in ast.walk(ast.parse(module.read_text())):
        if isinstance(node, ast.Assign):
            targets += [part for target in node.targets for part in ast.walk(target)]
        elif isinstance(node, ast.AugAssign | ast.AnnAssign):
            targets.append(node.target)
    return any(
        isinstance(target, ast.Attribute) and target.attr in {"free", "reserved"}
        for target in targets
    )


@pytest.mark.long
def test_nobody_else_touches_what_is_free_and_reserved():
    found = {name for name, path in FILES.items() if writes_balance(path)}
    assert found == set(MOVERS)
