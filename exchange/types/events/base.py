"""The base of all events, which are the exchange's only output besides its state root."""

from outcry.primitives.codec import Record


class Event(Record):
    """Something that happened in a block. Its tag is unique among all events."""
