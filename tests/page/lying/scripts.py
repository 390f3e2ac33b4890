"""Scripts of a lying node that aim at the page."""

from collections import Counter

from tests.lying.messages import refusal


class Repeater:
    """Has each envelope executed, but refuses it with `code`, so that it is signed again.

    It denies knowing an envelope `hides` times. The first `spared` envelopes get the truth.
    """

    def __init__(self, code, *, hides=1, spared=0):
        self._code, self._hides, self._spared = code, hides, spared
        self._asked = Counter()

    def __call__(self, request):
        if request.envelopes:
            self._spared -= 1
            reply = request.forward()
            return reply if self._spared >= 0 else request.denied(self._code)
        if request.path.startswith("/v1/envelopes/") and self._spared < 0:
            self._asked[request.path] += 1
            if self._asked[request.path] <= self._hides:
                return refusal("E404")
        return None
