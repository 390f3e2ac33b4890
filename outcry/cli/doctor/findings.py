"""Findings about a node: each is ok, warn or fail, and says what to do about it."""

from dataclasses import dataclass
from typing import Literal

from outcry.primitives.faults import Fault

COLOURS = {"ok": "green", "warn": "yellow", "fail": "red"}


@dataclass(frozen=True)
class Finding:
    """One line: what was checked, the result, and what to do about it (empty if ok)."""

    check: str
    state: Literal["ok", "warn", "fail"]
    what: str
    advice: str = ""


def ok(check: str, what: str) -> Finding:
    return Finding(check, "ok", what)


def warn(check: str, what: str, advice: str) -> Finding:
    return Finding(check, "warn", what, advice)


def fail(check: str, what: str, advice: str) -> Finding:
    return Finding(check, "fail", what, advice)


def blamed(check: str, fault: Fault) -> Finding:
    """A fault as a failure, with what the fault itself advises."""
    what, found, advice = fault.sentence.rpartition("; ")
    text = what if found else fault.sentence
    advice = advice if found else fault.advice or "see docs/errors.md"
    return fail(check, f"{fault.code}: {text}", advice)
