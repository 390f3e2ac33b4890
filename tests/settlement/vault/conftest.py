"""Without a window and a grace period, the third vault has to pass the tests of the second.

New networks get the third, so CI tests that one, and `make fuzz` both.
"""

import os
from contextlib import ExitStack
from copy import copy
from shutil import copytree

import pytest

from outcry.devnet.outside.chain import DevChain
from outcry.primitives.evm.anchors import keccak
from outcry.settlement import artifacts
from outcry.settlement.evm import local_chain
from tests.settlement.conftest import PLANTED, Bench
from tests.settlement.guard.bench import GuardedBench
from tests.sizes import sized

AHEAD_S = 86_400
VERSIONS = [2] if PLANTED in os.environ else sized([3], [2, 3])


class ThirdBench(GuardedBench):
    def create_vault(self, artifact, *arguments):
        codes = self.plan.codes()
        vault = self.create(artifact, *arguments, 0, 0, b"", *map(keccak, codes))
        self.send("complete", codes[0], contract=vault)
        return vault


@pytest.fixture(scope="module", params=VERSIONS)
def version(request):
    return request.param


def deployed(folder, version, *arguments, **times):
    """A bench whose chain rests in a folder, with a time so far ahead that it stands still."""
    with local_chain(folder) as url, DevChain(url) as chain:
        chain.keep_ahead(AHEAD_S)
        if version == 2:
            return Bench(url, *arguments, **times)
        times = {"window_s": 0, **times}
        return ThirdBench(url, *arguments, stakes=[1], plan={"grace_s": 0}, **times)


@pytest.fixture(scope="module")
def make_bench(version, tmp_path_factory):
    """A maker of fresh vaults, each on a copy of a chain. To deploy takes four times as long."""
    templates = {}

    def make(*arguments, **times):
        if (kind := repr((arguments, times))) not in templates:
            folder = tmp_path_factory.mktemp("template")
            templates[kind] = folder, deployed(folder, version, *arguments, **times)
        folder, template = templates[kind]
        own = copytree(folder, tmp_path_factory.mktemp("chain"), dirs_exist_ok=True)
        bench = copy(template)
        bench.connect(chains.enter_context(local_chain(own)))
        return bench

    with ExitStack() as chains:
        yield make


@pytest.fixture(scope="module")
def vault_artifact(version):
    return artifacts.load(artifacts.VAULTS[version])
