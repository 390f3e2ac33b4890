"""An observer that guesses the owner of a withdrawal, without knowing which clues are true."""

from typing import NamedTuple

from outcry.features.notes.lib.clues import Sign, Trail, Withdrawal


class Suspicion(NamedTuple):
    """An observer's guess: the `accounts` tied for best fit, and their clearest `sign`, if any."""

    accounts: frozenset[bytes]
    sign: Sign | None


def suspect(trail: Trail, withdrawal: Withdrawal) -> Suspicion:
    """The recipient, if it has shielded; else follow each clue in turn that leaves somebody."""
    accounts, followed = trail.able(withdrawal), []
    for clue in trail.clues(withdrawal):
        if clue.sign is Sign.RECIPIENT:
            return Suspicion(clue.accounts, clue.sign)
        if narrowed := accounts & clue.accounts:
            accounts = narrowed
            followed.append(clue.sign)
    return Suspicion(accounts, min(followed, default=None))
