"""The form of everything that a validator may sign once per slot."""

from outcry.primitives import codec


def statement(epoch: int, number: int, content: bytes) -> bytes:
    """What is signed for slot `number` of `epoch`, under the domain of its kind; `content` names
    what is said."""
    return codec.encode([epoch, number, content])
