"""A solver quotes only on chains where it could see a payment become final."""

import pytest
from msgspec.structs import replace

from tests.providers import Manners, Told, provider

pytestmark = pytest.mark.long


class Pruned(Manners):
    message = ""

    def answer(self, chain, method, params):
        if self.message and "finalized" in params:
            raise Told(-32000, self.message)
        return chain(method, *params)


@pytest.mark.parametrize("message", ["missing trie node", "required historical state unavailable"])
async def test_a_solver_quotes_only_once_two_endpoints_have_the_final_state(scene, base, message):
    sound, manners = base.settings.endpoints[0], Pruned()
    manners.message = message
    with provider(sound, manners) as url:
        scene.listed = replace(base.settings, endpoints=(sound, url))
        solver = await scene.start()
        assert scene.sheet.quotes == []
        wanted = f"E697: the EVM endpoint {url} cannot read the state of the final block"
        assert any(wanted in report.text for report in scene.reports)
        manners.message = ""
        assert (await solver.publish()).quotes
