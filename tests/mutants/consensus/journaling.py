"""What several mistakes have in common: something is said, and not written down before."""

from contextlib import AbstractContextManager

from outcry.consensus import Entry
from outcry.consensus.replica.pending import PendingEffects
from tests.mutants.registry import patched


def not_journaled(*kinds: str) -> AbstractContextManager[None]:
    """What is said leaves without entries of these kinds in the journal."""
    say = PendingEffects.say

    def say_without(self, entries: tuple[Entry, ...], message):
        said_kinds = {entry.kind for entry in entries}
        kept = entries
        if said_kinds & set(kinds):
            kept = tuple(entry for entry in entries if entry.kind not in (*kinds, "safety"))
        say(self, kept, message)

    return patched((PendingEffects, "say", say_without))
