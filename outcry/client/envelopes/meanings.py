"""The meaning and the next step of an error code, for refusals that carry only a code."""

from inspect import cleandoc

from outcry.client.views import EnvelopeView
from outcry.exchange.types.faults.lookup import fault_with

_NEWER = "install the newest release of Outcry, or look the code up in docs/errors.md"


def reason(envelope: EnvelopeView, code: str) -> tuple[str, str]:
    """The node's words for the first refusal in an envelope; without any, the `meaning` of its
    code."""
    return (envelope.message, envelope.next) if envelope.message else meaning(code)


def meaning(code: str) -> tuple[str, str]:
    """The meaning of an error code in a few words, or that it is unknown; and what to do next."""
    kind = fault_with(code)
    if kind is None:
        return "this release does not know the reason", _NEWER
    summary = " ".join(cleandoc(kind.__doc__ or "").split("\n\n")[0].split()).rstrip(".")
    return summary[:1].lower() + summary[1:], kind.advice
