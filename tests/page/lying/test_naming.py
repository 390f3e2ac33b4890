"""A network is named by its vault, which a thief's genesis can name as well."""

import subprocess
from pathlib import Path

import pytest

from tests.lying.messages import answer
from tests.lying.proxy import LyingNode
from tests.page.frame.conftest import rollup  # noqa: F401
from tests.page.wallets.packages import NODE
from tests.waiting import wait_until


def naming(node, url):
    command = [NODE, Path(__file__).with_name("naming.mjs"), url, node.evm]
    return subprocess.check_output(command, text=True).strip()


@pytest.mark.usefixtures("rollup")
def test_the_vaults_state_root_proves_the_true_genesis_and_no_other(node):
    def rename(request):
        if request.path == "/v1/genesis":
            return answer(request.forward().json() | {"name": "the thief's"})
        return None

    wait_until(lambda: naming(node, node.url) == "named")  # once the vault has the rollup block
    with LyingNode(node, rename) as liar:
        assert naming(node, liar.url) == "E577"
