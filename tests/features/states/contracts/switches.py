"""One build of the contracts in which any guard can be switched off, and the table of lies.

An assert is named by its reason, and a second condition after `and` by "reason (2)". Any other
statement is named by its function and its beginning, as in "exit: self.has_exited".
"""

import re
from functools import cache
from inspect import signature
from pathlib import Path
from tempfile import TemporaryDirectory

from outcry.settlement.compile import compile_contract, source_of
from tests.features.states.contracts.machines import SWITCHES_FROM, Refused

LIES = {}  # by guard: the lie, and the reason with which the true contracts refuse it
NO_GAIN = "no gain"
_ASSERT = re.compile(r'assert (.+), "(.+)"(  #.*)?')
_CHECK = re.compile(r"\w+\._?check\w*")


def lie(guard, reason=None):
    """Note a function that only this guard stops. It takes a `rig`, its state `one`, or both."""

    def note(function):
        def tell(rig):
            given, wanted = {"rig": rig, "one": rig.one}, signature(function).parameters
            function(**{name: given[name] for name in given if name in wanted})

        assert guard not in LIES
        LIES[guard] = tell, guard.removesuffix(" (2)") if reason is None else reason
        return function

    return note


def gained(has_gained):
    """End a lie that the contracts ignore instead of refusing it."""
    if not has_gained:
        raise Refused(NO_GAIN)


@cache
def switched_sources():
    """The guards, from number 1 on, and the sources with a switch for each.

    They are all asserts, all calls of checks, and the other statements that have a lie.
    """
    guards, sources = [], {}

    def is_off(guard):
        guards.append(guard)
        return f"block.gaslimit == {SWITCHES_FROM + len(guards)}"

    def switched(function, code):
        if re.match(r"(assert|raise)\b", code):
            found = _ASSERT.fullmatch(code)
            assert found, f"give it one line and a reason: {code}"
            parts = [
                f"({part} or {is_off(found[2] + (f' ({number})' if number > 1 else ''))})"
                for number, part in enumerate(found[1].split(" and "), 1)
            ]
            return f'assert {" and ".join(parts)}, "{found[2]}"'
        names = [name for name in LIES if ": " in name and f"{function}: {code}".startswith(name)]
        if check := _CHECK.match(code):
            names = [f"{function}: {check[0]}"]
        return f"if not {is_off(*names)}: {code}" if names else code

    for path in sorted(source_of("States").parent.glob("*.vy")):
        function, lines = "", []
        # The loops over seats repeat an assert, which gives the refusal its reason.
        source = path.read_text().replace("bound=CHANGE_MAX", "bound=2 * CHANGE_MAX")
        for line in source.splitlines():
            if found := re.match(r"def (\w+)", line):
                function = found[1]
            lines.append(line.removesuffix(line.lstrip()) + switched(function, line.lstrip()))
        sources[path.name] = "\n".join(lines) + "\n"
    return guards, sources


@cache
def switched_artifact(name):
    with TemporaryDirectory() as folder:
        for file, source in switched_sources()[1].items():
            Path(folder, file).write_text(source)
        return compile_contract(Path(folder, f"{name}.vy"))
