"""The requests and replies that pass through a lying node, and the replies that it makes up."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, Final

import msgspec

from outcry.node.api.refusals import status_of
from outcry.primitives.faults import RemoteFault

GENESIS: Final = "/v1/genesis"
SPENDS: Final = "/v1/pool/spends"  # takes a proof, which the node relays from its own account
STREAM: Final = "/v1/stream"
PUSH: Final = "PUSH"
"""The method of a `Request` that stands for a message which the node pushes on a stream."""


@dataclass(frozen=True)
class Reply:
    """An answer, which is sent after `delay_s` seconds."""

    status: int
    body: bytes = b""
    headers: Mapping[str, str] = field(default_factory=lambda: {"content-type": "application/json"})
    delay_s: float = 0

    @property
    def is_json(self) -> bool:
        return self.headers.get("content-type", "").startswith("application/json")

    def json(self) -> Any:
        return msgspec.json.decode(self.body)

    def saying(self, value: Any) -> "Reply":
        """Return this reply with another JSON value."""
        return replace(self, body=msgspec.json.encode(value))


DROPPED: Final = Reply(0)
"""No answer: the connection breaks, or a stream's message is left out."""


def answer(value: Any) -> Reply:
    """Return a successful reply with this JSON value."""
    return Reply(200).saying(value)


def refusal(code: str, status: int | None = None) -> Reply:
    """Return a refusal, by default with the status that an honest node gives this code."""
    fault = RemoteFault("refused")
    fault.code = code
    usual = {"E404": 404, "E494": 503, "E497": 429, "E498": 429}.get(code, status_of(fault))
    return Reply(status or usual).saying(
        {"error": {"code": code, "message": "refused", "next": ""}}
    )


@dataclass(frozen=True)
class Request:
    """A client's request. `forward` gets the honest node's reply, once it has executed all of it.

    Envelopes that are submitted on a stream come as a POST to `STREAM`, and its reply has the
    `results`. Any other message of the node comes as a `PUSH`, whose reply is that message.
    """

    method: str
    target: str
    body: bytes
    headers: Mapping[str, str]
    upstream: Callable[["Request"], Reply]

    @property
    def path(self) -> str:
        return self.target.partition("?")[0]

    @cached_property
    def envelopes(self) -> list[bytes]:
        """The signed transactions that it submits."""
        if self.method != "POST":
            return []
        try:
            if "msgpack" in self.headers.get("content-type", ""):
                return msgspec.msgpack.decode(self.body, type=list[bytes])
            given = msgspec.json.decode(self.body, type=_Submission)
        except msgspec.DecodeError:
            return []
        texts = [given.envelope] if given.envelope else given.envelopes
        return [bytes.fromhex(text.removeprefix("0x")) for text in texts]

    @property
    def is_batch(self) -> bool:
        """Whether its answer has a result for each envelope."""
        return bool(self.envelopes) and b'"envelope"' not in self.body

    def forward(self) -> Reply:
        return self.upstream(self)

    def denied(self, code: str) -> Reply:
        """Return the reply that refuses each of its envelopes with `code`."""
        if not self.is_batch:
            return refusal(code)
        return answer({"results": [refusal(code).json()] * len(self.envelopes)})


Script = Callable[[Request], Reply | None]
"""What a node does with a request. None means the truth."""


class _Submission(msgspec.Struct):
    envelope: str = ""
    envelopes: list[str] = []
