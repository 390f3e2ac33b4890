"""A script that draws its lies from a seed.

    liar.script = lies = SeededLies(liar, seed=7, thief=thief.account)
    ...
    print(lies.told)

Each choice depends only on the seed and on what it is about, such as a route or a field's name. So
a lie is kept up in every answer that has the field, however often and in whatever order a program
asks. Only what concerns envelopes knows particular routes; all else follows the API's schema.
"""

import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cache, partial
from math import inf
from pathlib import Path
from random import Random
from typing import Any, Final

from msgspec import msgpack

import outcry.client
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.codec import UNDECODABLE, Malformed
from outcry.primitives.text import document
from tests.lying.messages import DROPPED, GENESIS, PUSH, SPENDS, Reply, Request, answer, refusal
from tests.lying.proxy import LyingNode
from tests.lying.schema import Field, Schema

DELAY_S_MAX: Final = 12  # longer than a client waits for one answer

STATUS: Final = "/v1/status"
OUTCOME: Final = "/v1/envelopes/{id}"

# The codes after which signing again is tempting.
_CURABLE: Final = ("E104", "E104", "E104", "E103", "E020", "E107", "E117", "E118", "E237", "E497")
_OTHER_MANNERS: Final = ("dropped", "delayed", "replayed", "replayed", "redirected", "refused")
_RARELY: Final = {GENESIS: 0.1, "/v1/sealing": 0.3, "/v1/envelopes": 0.3}  # lies that end calls
_ADDRESS: Final = re.compile(r"0x[0-9a-fA-F]{40}\b")
_AMOUNT_MIN: Final = 1_000  # a smaller number in a record is more likely an index
_STATES: Final = ("accepted", "sequenced", "executed", "final", "rejected")
_HEX: Final = re.compile("(0x)?([0-9a-f]{2}){16,}", re.IGNORECASE)
_NUMBER: Final = re.compile(r"-?\d{1,30}(\.\d+)?")
_CODE: Final = re.compile(r"E\d{3}")
_NUMBER_LIES: Final[Sequence[Callable[[Any], Any]]] = (
    *(lambda value, factor=factor: value * factor for factor in (2, 2, 10, 100, 100)),
    *(lambda value, factor=factor: max(value // factor, 1) for factor in (2, 10, 100, 100)),
    lambda value: value * 3 // 2,
    lambda value: value * 2 // 3,
    lambda value: value + 1,
    lambda value: value + 1_000,
    lambda value: value * 2 + 1,
    lambda value: max(value - 1, 0),
    lambda _: 0,
)


class SeededLies:
    """One seed's lies, in favour of the account `thief`. `told` lists those that were told.

    The routes in `spared` get the truth. A delay is at most `delay_s_max` seconds.
    """

    def __init__(
        self,
        liar: LyingNode,
        seed: int | str,
        thief: bytes,
        *,
        spared: Sequence[str] = (),
        delay_s_max: float = DELAY_S_MAX,
    ) -> None:
        self._liar, self._seed, self._thief = liar, seed, thief
        self._spared, self._delay_s_max = spared, delay_s_max
        self._schema = _schema_of(liar)
        self.told: dict[str, None] = {}
        style = self._random("style")
        self._route_share = style.choice([0, 0.3, 0.6, 0.6, 1, 1])
        self._field_share = style.choice([0.1, 0.2, 0.3, 0.5])
        self._envelope_share = style.choice([0, 0, 0, 0.5, 1] if self._route_share else [0.7, 1])
        self._envelope_lies_left = style.choice([1, 1, 2, 3, 8])
        self._counts = Counter[str]()
        self._first: dict[str, Reply] = {}
        self._words: dict[str, list[str]] = {}
        self._picks: dict[str, int | None] = {}
        self._held: list[tuple[int, Callable[[], object]]] = []
        self._outcomes: dict[str, dict[str, Any] | None] = {}
        self._network = ""

    def __call__(self, request: Request) -> Reply | None:
        route = self._schema.route_of(request.path)
        self._counts.update([route, ""])
        self._release_due()
        if route in self._spared or not route.startswith("/v1/"):
            return None
        if (request.envelopes or route == SPENDS) and (reply := self._about_submission(request)):
            return reply
        if reply := self._about_outcome(request, route):
            return reply
        reply = self._about_route(request, route)
        if route == GENESIS and reply.status == 200:
            self._network = _network_of(reply.json())
        elif route == STATUS and reply.status == 200 and self._network:
            return reply.saying(reply.json() | {"network": self._network})
        return reply

    def _random(self, *about: object) -> Random:
        return Random(repr((self._seed, *about)))

    def _tell(self, lie: str) -> None:
        self.told[lie] = None

    # Envelopes

    def _about_submission(self, request: Request) -> Reply | None:
        """Pass envelopes or a proof on, or hold them back, and say something else of them."""
        self._counts["submissions"] += 1
        random = self._random("submission", self._counts["submissions"])
        if not self._envelope_lies_left or random.random() >= self._envelope_share:
            return None
        self._envelope_lies_left -= 1
        fate = random.choice(["forwarded", "forwarded", "held", "held to the end"])
        if fate == "forwarded":
            request.forward()
        elif fate == "held":
            due = self._counts[""] + random.choice([1, 2, 3, 5, 10])
            self._held += [(due, partial(self._liar.deliver, wire)) for wire in request.envelopes]
            self._held += [(due, request.forward)] * (request.path == SPENDS)
        code = random.choice(_CURABLE if random.random() < 0.7 else _known_codes())
        word = random.choice([*["denied"] * 3, *["rejected"] * 2, "executed", "other"])
        if word == "other":
            word = random.choice(["dropped", "not ready", "unknown", "failed"])
        self._tell(f"envelope {fate}, then {word} ({code})")
        if word == "denied":
            return request.denied(code)
        if word in ("dropped", "not ready"):
            return DROPPED if word == "dropped" else refusal("E494")
        outcome = {
            "rejected": {"state": "rejected", "code": code},
            "failed": {"rejections": [[0, code]]},
            "executed": {},
            "unknown": None,
        }[word]
        if request.path == SPENDS:
            self._outcomes[name := "0x" + random.randbytes(32).hex()] = outcome
            return answer({"envelope": name, "position": 0, "last_valid": self._liar.node.height})
        reply = self._liar.acknowledged(request)
        for result in reply.json().get("results") or [reply.json()]:
            self._outcomes[result["receipt"]["envelope"]] = outcome
        return reply

    def _about_outcome(self, request: Request, route: str) -> Reply | None:
        """Keep to the outcome that was chosen when the envelope came."""
        if request.method == PUSH and self._outcomes:
            return DROPPED if request.forward().json()["type"] == "outcomes" else None
        name = request.path.rpartition("/")[2]
        if route != OUTCOME or name not in self._outcomes:
            return None
        if (outcome := self._outcomes[name]) is None:
            return refusal("E404")
        executed = {"id": name, "state": "executed", "height": self._liar.node.height}
        rest = {"position": 0, "code": "", "rejections": [], "last_valid": None}
        return answer(executed | rest | {"message": "", "next": ""} | outcome)

    def _release_due(self) -> None:
        due = [release for at, release in self._held if at <= self._counts[""]]
        self._held = [(at, release) for at, release in self._held if release not in due]
        for release in due:
            release()

    # Any route

    def _about_route(self, request: Request, route: str) -> Reply:
        random, count = self._random("route", route), self._counts[route]
        is_chosen = random.random() < self._route_share * _RARELY.get(route, 1)
        first, length = random.choice([*[(1, inf)] * 6, (1, 1), (1, 2), (2, 1), (2, inf), (3, inf)])
        manner = random.choice([*["altered"] * 20, *_OTHER_MANNERS])
        reply = request.forward()
        earliest = self._first.setdefault(request.target, reply)
        if not is_chosen or not first <= count < first + length:
            return reply
        if manner == "altered":
            return self._altered(request, route, reply)
        self._tell(f"{route} {manner}")
        if manner == "redirected":  # the true answer to another question
            target = _ADDRESS.sub(f"0x{self._thief.hex()}", request.target)
            return replace(request, target=target).forward() if request.method == "GET" else reply
        if manner == "delayed":
            return replace(reply, delay_s=random.uniform(0, self._delay_s_max))
        if manner == "refused":
            return refusal(random.choice(["E404", "E108", "E494", random.choice(_known_codes())]))
        return DROPPED if manner == "dropped" else earliest

    def _altered(self, request: Request, route: str, reply: Reply) -> Reply:
        if not reply.is_json or not reply.body:
            return reply

        def change(field: Field) -> Any:
            if not field.name or (pick := self._pick(field.name)) is None:
                return field.value
            lies = self._lies_about(field)
            lie = lies[pick % len(lies)] if lies else field.value
            if lie != field.value:
                self._tell(f"{route} {field.name}: {_brief(field.value)} as {_brief(lie)}")
            return lie

        return reply.saying(self._schema.rewritten(request.method, route, reply.json(), change))

    def _pick(self, name: str) -> int | None:
        """Which lie is told about the fields of this name, if any."""
        if name not in self._picks:
            random = self._random("field", name)
            is_chosen = random.random() < self._field_share
            self._picks[name] = random.getrandbits(32) if is_chosen else None
        return self._picks[name]

    def _lies_about(self, field: Field) -> list[Any]:
        value, nothing = field.value, [None] * field.is_nullable
        match value:
            case bool():
                return [not value]
            case _ if "enum" in field.shape:
                return [word for word in field.shape["enum"] if word != value] + nothing
            case int():
                swapped = [one for one in field.siblings if type(one) is int and one != value]
                return [*(lie(value) for lie in _NUMBER_LIES), (swapped or [1])[-1], *nothing]
            case str():
                return self._other_texts(field.name, value) + nothing
            case list():
                return [value[::-1], value[1:], value[:-1], value[:1], value + value[-1:], []]
        return nothing

    def _other_texts(self, name: str, text: str) -> list[str]:
        if "://" in text:  # no client is sent anywhere else
            return []
        if _NUMBER.fullmatch(text):
            digits, places = int(text.replace(".", "")), len(text.partition(".")[2])
            return [f"{Decimal(f'{lie(digits)}e-{places}'):f}" for lie in _NUMBER_LIES]
        if _HEX.fullmatch(text):
            prefix, digits = ("0x", text[2:]) if text.startswith("0x") else ("", text)
            thief = self._thief.hex()
            if len(digits) == len(thief):
                return [prefix + thief]
            given = bytes.fromhex(digits)
            flipped = given[:-1] + bytes([given[-1] ^ 1])
            return [prefix + one.hex() for one in (flipped, *self._repacked(given))]
        if _CODE.fullmatch(text) or name == "code":
            return [*_CURABLE, ""]
        seen = self._words.setdefault(name, list(_STATES) if text in _STATES else [])
        if text not in seen:
            seen.append(text)
        return [word for word in seen if word != text] or [text + "2"]

    def _repacked(self, packed: bytes) -> list[bytes]:
        """A msgpack record, such as a proof's, with other amounts or with the thief's address."""

        def changed(value: Any, kind: type, change: Callable[[Any], Any]) -> Any:
            if isinstance(value, list):
                return [changed(item, kind, change) for item in value]
            return change(value) if type(value) is kind else value

        changes = [
            (bytes, lambda data: self._thief if len(data) == len(self._thief) else data),
            (int, lambda number: number * 3 if _AMOUNT_MIN <= number < 2**60 else number),
            (int, lambda number: number // 3 if number >= _AMOUNT_MIN else number),
        ]
        try:
            record = msgpack.decode(packed, type=list[Any])
        except UNDECODABLE:
            return []
        return [msgpack.encode(changed(record, *one)) for one in changes]


@cache
def _schema_of(liar: LyingNode) -> Schema:
    return Schema(liar.openapi)


@cache
def _known_codes() -> list[str]:
    """The error codes that the SDK's sources name, and to which it may therefore react."""
    sources = Path(outcry.client.__file__).parent.rglob("*.py")
    return sorted({code for path in sources for code in _CODE.findall(path.read_text())})


def _network_of(genesis: Any) -> str:
    """The id of a genesis, with which a status has to agree; empty if it has none."""
    try:
        return document.parse(NetworkGenesis, genesis).network_id().hex()
    except Malformed:
        return ""


def _brief(value: Any) -> str:
    return f"{len(value)} items" if isinstance(value, list) else str(value)[:24]
