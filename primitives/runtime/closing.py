"""What has to be closed, and closes itself at the end of a `with`."""

from abc import ABC, abstractmethod
from types import TracebackType
from typing import Self


class Closing(ABC):
    """Whoever has a `close` gets the `with` from here."""

    @abstractmethod
    def close(self) -> None:
        """Let go of what is held; again: nothing happens."""

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        self.close()
