"""Every fault as an HTTP status and a JSON body: the one place where that is decided.

    {"error": {"code": "E404", "message": "there is no market XX", "next": "see /v1/markets"}}

What to do next becomes `next`: the part of a fault's sentence after the last semicolon, or else its
`advice`.
"""

from typing import Final

from outcry.answers.node import Refusal
from outcry.exchange.types.faults.lookup import fault_with
from outcry.node.api.meanings import meaning_of
from outcry.node.faults import RequestFault
from outcry.primitives.faults import RemoteFault
from outcry.settlement.faults import ChainFault

RETRY_AFTER_S: Final = 1  # what a refusal that will pass advises, unless it knows better

_BY_CODE: Final = {
    "E002": 413,
    "E031": 404,
    "E032": 409,
    "E102": 400,
    "E103": 409,
    "E104": 409,
    "E105": 409,
    "E106": 413,
    "E107": 403,
    "E108": 404,
    "E109": 403,
    "E110": 400,
    "E111": 409,
    "E113": 400,
    "E114": 409,
    "E115": 409,
    "E116": 400,
    "E117": 429,
    "E118": 429,
    "E120": 409,
    "E122": 409,
    "E124": 409,
    "E125": 409,
    "E126": 409,
    "E127": 409,
    "E128": 409,
    "E130": 503,
    "E201": 404,
    "E202": 404,
    "E203": 404,
    "E204": 409,
    "E205": 409,
    "E206": 409,
    "E207": 400,
    "E208": 409,
    "E209": 409,
    "E210": 409,
    "E215": 409,
    "E219": 404,
    "E222": 409,
    "E223": 409,
    "E224": 409,
    "E225": 409,
    "E226": 404,
    "E227": 409,
    "E228": 409,
    "E230": 409,
    "E231": 404,
    "E247": 409,
    "E254": 409,
    "E333": 409,
    "E341": 409,
    "E992": 409,
    "E344": 402,
    "E361": 404,
    "E366": 404,
    "E641": 413,
    "E605": 503,
    "E643": 503,
    "E644": 503,
    "E720": 503,
    "E735": 503,
    "E736": 503,
    "E737": 503,
    "E750": 503,
    "E751": 503,
    "E803": 413,
    "E805": 403,
    "E806": 404,
    "E807": 403,
    "E808": 429,
    "E809": 409,
    "E811": 404,
    "E814": 409,
    "E815": 409,
    "E816": 403,
}
_MALFORMED: Final = 400
_PASSING: Final = frozenset({429, 503})
_NEXT: Final = "look the code up in docs/errors.md"  # for a fault that does not say what to do


def status_of(fault: RemoteFault) -> int:
    """The HTTP status of a fault. A feature's fault can declare its `http_status`."""
    if isinstance(fault, RequestFault):
        return fault.status
    if isinstance(fault, ChainFault):  # the EVM chain did not do its part
        return 503
    return _BY_CODE.get(fault.code, fault.http_status or _MALFORMED)


def refusal_of(fault: RemoteFault) -> Refusal:
    """Code, message and next step of a fault."""
    return _refusal(fault.code, fault.sentence, fault.advice)


def action_refusal(code: str, sentence: str) -> Refusal:
    """Code, message and next step of an error of which only the code and the sentence are known."""
    kind = fault_with(code)
    return _refusal(code, sentence, meaning_of(code).next if kind is None else kind.advice)


def _refusal(code: str, sentence: str, advice: str) -> Refusal:
    message, found, step = sentence.rpartition(";")
    if not found:
        message, step = sentence, advice or _NEXT
    return Refusal(code, message.strip(), step.strip())


def headers_of(fault: RemoteFault) -> dict[str, str]:
    """Headers that go with the refusal."""
    if status_of(fault) not in _PASSING:
        return {}
    return {"retry-after": str(getattr(fault, "retry_after_s", RETRY_AFTER_S))}
