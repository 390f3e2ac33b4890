"""The interface of features whose state grows without end, and so is kept in buffers."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from typing import Any, ClassVar

from outcry.exchange.feature import Feature
from outcry.primitives.runtime.buffers import Buffer
from outcry.primitives.sections import Form


class BufferedFeature(Feature, ABC):
    """A feature with buffers that are too long to copy; see `ExchangeContext.new_buffer`.

    A snapshot for other nodes has its record and its `attachments`. A local one has a record of the
    `local_form` instead, and leaves the `buffers` in place.
    """

    local_form: ClassVar[Form[Any]]

    @abstractmethod
    def attachments(self) -> dict[str, Buffer]:
        """Return the buffers that a snapshot stores beside the record, by name.

        `restore` finds them in `context.attachments`. Only append to them, because a snapshot reads
        them while later blocks are executed.
        """

    @abstractmethod
    def buffers(self) -> list[Buffer]:
        """Return all buffers, including those that can be rebuilt from the `attachments`."""

    @abstractmethod
    def local_record(self) -> Any:
        """Return the state outside the `buffers`. Nodes may differ in it."""

    @abstractmethod
    def restore_local(self, record: Any, buffers: Sequence[Buffer]) -> None:
        """Load the feature's state from a local snapshot; otherwise like `restore`."""
