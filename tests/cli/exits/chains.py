"""What the tests of `outcry exit` do to a chain, and ask of it."""

import pytest

from outcry.settlement.faults import ChainContradiction
from tests.sizes import sized

EMBEDDED = pytest.param(None, id="embedded")
# Of the later forks it asks for more gas. `tests.settlement.forks` runs the vault on both.
AMSTERDAM = pytest.param(
    "amsterdam", id="ethereumjs-amsterdam", marks=pytest.mark.extras("ethereumjs")
)
on_amsterdam_too = pytest.mark.parametrize(
    "evm", sized([EMBEDDED], [EMBEDDED, AMSTERDAM]), indirect=True
)


def drop_logs(monkeypatch):
    """Let every reading of the vault's logs fail."""

    def follow(*_):
        raise ChainContradiction("the logs are gone")

    monkeypatch.setattr("outcry.settlement.rebuild.Rebuild.follow", follow)
    monkeypatch.setattr("outcry.cli.exits.vault.TRY_PAUSE_S", 0)


def gas_since(web3, first):
    """The gas of all blocks after this one."""
    numbers = range(first + 1, web3.eth.block_number + 1)
    return sum(web3.eth.get_block(number)["gasUsed"] for number in numbers)
