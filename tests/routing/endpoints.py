"""An endpoint that a test steers, such as the stand-in for a builder.

builder = Scripted(on_send=lambda raw, forward: None)      # drops all transactions
with tests.providers.provider(world.url, builder) as url: ...
"""

from outcry.primitives.evm.anchors import keccak
from tests.providers import SEND, Manners


class Scripted(Manners):
    """Notes all `calls`, and the different transactions that were `sent`.

    `on_send(raw, forward)` gets each transaction; `forward()` gives it to the chain.
    """

    def __init__(self, on_send=lambda _, forward: forward()):
        super().__init__()
        self.on_send, self.calls, self.sent = on_send, [], []

    def answer(self, chain, method, params):
        self.calls.append((method, params))
        if method != SEND:
            return chain(method, *params)
        raw = bytes.fromhex(params[0][2:])
        if raw not in self.sent:
            self.sent.append(raw)
        self.on_send(raw, lambda: chain(SEND, *params))
        return "0x" + keccak(raw).hex()
