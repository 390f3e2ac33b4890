"""A list that can drop its oldest items, while the others keep their indexes."""

from collections.abc import Iterable, Sequence
from typing import TypeVar, overload

T = TypeVar("T")


class PrunedList(Sequence[T]):
    """The `items` from index `first` on. The length includes dropped items.

    Reading a dropped item raises `LookupError`, also in a slice or a loop.
    """

    def __init__(self, first: int = 0, items: Iterable[T] = ()) -> None:
        self.kept = first, list(items)  # one attribute, as other threads read during `drop_before`

    def __len__(self) -> int:
        first, items = self.kept
        return first + len(items)

    @overload
    def __getitem__(self, index: int) -> T: ...

    @overload
    def __getitem__(self, index: slice) -> list[T]: ...

    def __getitem__(self, index: int | slice) -> T | list[T]:
        first, items = self.kept
        indexes = range(first + len(items))
        if isinstance(index, slice):
            return [self[at] for at in indexes[index]]
        if indexes[index] < first:
            raise LookupError(f"item {index} was dropped; the first one is {first}")
        return items[indexes[index] - first]

    def append(self, item: T) -> None:
        """Add an item at the end."""
        self.kept[1].append(item)

    def truncate(self, length: int) -> None:
        """Remove the items from this index on, of which none may have been dropped."""
        first, items = self.kept
        del items[length - first :]

    def drop_before(self, index: int) -> None:
        """Forget the items before an index, which is at most the length."""
        first, items = self.kept
        if index > first:
            self.kept = index, items[index - first :]
