"""Scripts of a lying node that aim at the page."""

from collections import Counter

from outcry.exchange.envelope import ENVELOPE_BYTES_MAX, Authorization, Transaction
from outcry.primitives import codec
from tests.lying.messages import answer, refusal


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


class Denier:
    """Has the key authorized and all executed, but calls the rest rejected and hides purchases."""

    def __init__(self, code):
        self._code, self._names = code, []

    def __call__(self, request):
        if request.envelopes:
            reply = request.forward()
            if "receipt" in reply.json() and not _is_authorization(request.envelopes[0]):
                self._names.append(reply.json()["receipt"]["envelope"])
            return reply
        if request.path.rpartition("/")[2] in self._names:
            return answer(request.forward().json() | {"rejections": [[0, self._code]]})
        if "purchases" in request.path:
            return answer(request.forward().json() | {"purchases": []})
        return None


class Pretender:
    """Calls each envelope executed without a rejection. It holds them back, unless told."""

    def __init__(self, liar, *, is_passed_on=False):
        self._liar, self._is_passed_on = liar, is_passed_on

    def __call__(self, request):
        if request.envelopes and not self._is_passed_on:
            return self._liar.acknowledged(request)
        if request.path.startswith("/v1/envelopes/"):
            told = {"state": "executed", "height": 1, "code": "", "rejections": []}
            return answer(told | {"id": request.path[-66:], "message": "", "next": ""})
        return None


class Hider:
    """Refuses each proof, which it keeps in `held` and may pass on, and hides the log's growth."""

    def __init__(self, *, is_passed_on=True):
        self.held, self._is_passed_on, self._pool = [], is_passed_on, None

    def __call__(self, request):
        if request.path == "/v1/pool":
            self._pool = self._pool or request.forward()
            return self._pool
        if request.path != "/v1/pool/spends":
            return None
        self.held.append(request)
        if self._is_passed_on:
            request.forward()
        return refusal("E105")


def changing(path, change):
    """Return the script of a node that changes its answers at `path` in place."""

    def script(request):
        if request.path != path:
            return None
        change(body := request.forward().json())
        return answer(body)

    return script


def after_authorizing(script):
    """Return a script that tells the truth about authorizations, and otherwise follows `script`."""
    is_begun = False

    def lie(request):
        nonlocal is_begun
        is_begun = is_begun or not all(map(_is_authorization, request.envelopes))
        return script(request) if is_begun else None

    return lie


def _is_authorization(wire):
    return isinstance(codec.decode(Transaction, wire, bytes_max=ENVELOPE_BYTES_MAX), Authorization)
