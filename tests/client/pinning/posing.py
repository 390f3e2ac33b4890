"""Scripts for a lying node that shows another genesis than its own."""

from outcry.primitives.text import document
from tests.lying.messages import answer


def showing(genesis):
    def script(request):
        if request.path == "/v1/genesis":
            return answer(document.render(genesis))
        if request.path == "/v1/status":
            return answer(request.forward().json() | {"network": genesis.network_id().hex()})
        return None

    return script
