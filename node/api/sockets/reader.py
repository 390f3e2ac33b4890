"""Parses the frames that a WebSocket's client sends, and joins them into messages."""

from collections.abc import Iterator
from typing import Any, Final

from wsproto.frame_protocol import CloseReason, FrameProtocol, Opcode, ParseFailed

from outcry.node.api.shares import Held

MESSAGE_BYTES_MAX: Final = 262_144  # larger messages: closed with 1009
SMALL_BYTES_MAX: Final = 16_384  # of a message; further ones count for the client's share


class Reader:
    """The receiving side of a socket, without I/O. `held` counts the bytes of a long message."""

    def __init__(self, held: Held) -> None:
        self._frames = FrameProtocol(client=False, extensions=[])
        self._held = held
        self._message = bytearray()

    def parse(self, data: bytes) -> Iterator[tuple[Opcode, Any]]:
        """The kind and content of each frame; a message is a `CONTINUATION` until it is whole.

        A frame that is refused is a `CLOSE`, with the code and the reason for the client.
        """
        try:
            yield from self._messages(data)
        except ParseFailed as error:
            yield Opcode.CLOSE, (error.code, str(error))

    def _messages(self, data: bytes) -> Iterator[tuple[Opcode, Any]]:
        self._frames.receive_bytes(data)
        for frame in self._frames.received_frames():
            payload: Any = frame.payload
            if frame.opcode.iscontrol() or (frame.message_finished and not self._message):
                yield frame.opcode, payload
                continue
            is_text = frame.opcode is Opcode.TEXT
            self._append(payload.encode() if is_text else payload)
            if frame.message_finished:
                whole, self._message = self._message, bytearray()
                yield frame.opcode, whole.decode() if is_text else whole
                self._held.release()
            else:
                yield Opcode.CONTINUATION, None

    def unparsed(self) -> bytes:
        """The bytes behind the message that `parse` has just given."""
        return bytes(self._frames._frame_decoder.buffer.buffer)

    def _append(self, piece: bytes) -> None:
        self._message += piece
        if len(self._message) > MESSAGE_BYTES_MAX:
            raise ParseFailed("the message is too large", CloseReason.MESSAGE_TOO_BIG)
        if len(self._message) > SMALL_BYTES_MAX and not self._held.more(len(piece)):
            raise ParseFailed("too many long messages are under way", CloseReason.TRY_AGAIN_LATER)
