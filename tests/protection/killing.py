"""A pytest plugin that tries each mutant against the tests that reached its place.

Tests are collected once, and each trial runs in a fork. Tests that share words with the mutant's
path come first, then cheaper ones, until one fails or the mutant's processor time is used up.
"""

import json
import os
import re
import signal
from collections import defaultdict
from contextlib import suppress

import pytest
from _pytest.runner import runtestprotocol

from tests.protection import sharing

# isort: split
from tests.protection.flags import chosen
from tests.protection.records import Measurement
from tests.protection.usage import processor_s

HANG_FACTOR, HANG_S = 3, 20  # a test hangs if it needs so many times its recorded time, and more


def pytest_addoption(parser):
    parser.addoption("--earlier", help="a measurement whose killers are tried first")
    parser.addoption("--mutant-seconds", type=float, default=15)


def words(name):
    return set(re.findall(r"[a-z]{3,}", name)) - {"outcry", "features", "tests", "test", "the"}


def covering_runs(measurement):
    numbers = [number for number, probe in enumerate(measurement.probes) if probe.mutation]
    runs = {number: [] for number in numbers}
    for run in measurement.runs:
        reached = run.reached()
        for number in numbers:
            if reached[number] and run.is_passed and run.test:
                runs[number].append(run)
    return runs


def in_order(runs, probe, earlier_killer):
    """The most promising first. Further cases of a test follow the first cases of all."""
    near, cases, ranks = words(probe.name), defaultdict(int), {}
    for run in sorted(runs, key=lambda run: run.processor_s):
        function = run.test.partition("[")[0]
        cases[function] += 1
        promise = 3 ** len(near & words(function)) / cases[function] / (run.processor_s + 0.05)
        ranks[run.test] = run.test != earlier_killer, -promise
    return sorted(runs, key=lambda run: ranks[run.test])


def first_failure(trials, mutant, seconds):
    """Run pairs of an item and its recorded run in a fork; the run that fails or hangs."""
    reading, writing = os.pipe()
    if not (child := os.fork()):
        try:
            os.setsid()
            os.set_inheritable(writing, False)
            _run(trials, mutant, seconds, writing)
        finally:
            os._exit(0)
    os.close(writing)
    os.waitpid(child, 0)
    with suppress(ProcessLookupError):
        os.killpg(child, signal.SIGKILL)
    chosen[0] = 0
    steps = os.read(reading, 1 << 16)
    os.close(reading)
    return trials[len(steps) // 2][1] if len(steps) % 2 else None


def _run(trials, mutant, seconds, steps):
    """Write a byte before each test, and another if it has passed."""
    chosen[0] = mutant
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    began = processor_s(is_with_programs=True)
    for (item, run), (following, _) in zip(trials, [*trials[1:], (None, None)], strict=True):
        os.write(steps, b"(")
        signal.alarm(round(HANG_FACTOR * run.seconds + HANG_S))
        if any(report.failed for report in runtestprotocol(item, False, following)):
            return
        os.write(steps, b")")
        if processor_s(is_with_programs=True) - began > seconds:
            return


def find_killer(trials, mutant, seconds):
    """The first test that fails with the mutant, and passes without it."""
    while trials and (run := first_failure(trials, mutant, seconds)):
        if not first_failure([trial for trial in trials if trial[1] is run], 0, seconds):
            return run.test
        trials = [trial for trial in trials if trial[1] is not run]
    return None


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    if session.testsfailed:
        raise session.Interrupted("some tests cannot be collected, so mutants would survive")
    options, measurement = session.config.option, Measurement(sharing.FOLDER)
    items = {item.nodeid: item for item in session.items}
    earlier = Measurement(options.earlier).killers if options.earlier else {}
    for number, runs in covering_runs(measurement).items():
        probe = measurement.probes[number]
        try:
            (sharing.FOLDER / f"taken-{number}").touch(exist_ok=False)  # processes share the work
        except FileExistsError:
            continue
        runs = in_order(runs, probe, earlier.get(probe.name))
        trials = [(items[run.test], run) for run in runs if run.test in items]
        killer = find_killer(trials, number, options.mutant_seconds)
        with (sharing.FOLDER / f"mutants-{os.getpid()}.jsonl").open("a") as file:
            print(json.dumps({"mutant": probe.name, "killer": killer}), file=file)
    return True
