"""The fixtures `outcry` and `scene`."""

from contextlib import AsyncExitStack

import pytest

from tests.cli.conftest import outcry  # noqa: F401
from tests.features.crosschain.solver.scene import Scene


@pytest.fixture
async def scene(node, base, solver, tmp_path):
    async with AsyncExitStack() as stack:
        yield Scene(node, base, solver, tmp_path, stack)
