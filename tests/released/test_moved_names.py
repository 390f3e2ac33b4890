"""Programs and features that were written for 0.3.0 find what has since moved or been renamed."""

import subprocess
import sys
from collections import Counter
from importlib import import_module

import pytest

from outcry.exchange.feature import Feature


@pytest.mark.parametrize(
    ("module", "name"),
    [
        ("cli._connect", "send"),  # the sample feature imported it
        ("client.pending", "Note"),
        ("client.pending", "Notes"),
        ("client.pending", "LockedNotes"),
    ],
)
def test_a_released_name_can_be_imported(module, name):
    assert callable(getattr(import_module(f"outcry.{module}"), name))


def test_the_records_of_routing_keep_their_name_and_format(tmp_path):
    from outcry.routing.records import Records

    Records(tmp_path).put("swaps/a", 7)
    assert Records(tmp_path).get("swaps/a", int) == 7
    assert "outcry/routing-record/1" in (tmp_path / "swaps" / "a.json").read_text()


def test_a_hook_can_call_its_base_by_the_released_name():
    class Released(Feature):
        def in_care(self):
            return super().in_care() + Counter([1])

    class Present(Released):
        def custodied_units(self):
            return super().custodied_units() + Counter([2])

    class Extended(Present):
        def in_care(self):
            return super().in_care() + Counter([3])

    assert Extended(None).custodied_units() == Counter([1, 2, 3])


@pytest.mark.process
def test_a_moved_package_is_an_attribute_of_its_released_parent():
    program = """
import outcry.features.states.holder.holder, outcry.routing
assert outcry.settlement.states.chain.StatesChain
assert outcry.states.holder.holder.StateHolder
assert outcry.routing.records.Records
assert outcry.exchange.states
"""
    subprocess.run([sys.executable, "-c", program], check=True, timeout=60)


@pytest.mark.process
def test_a_moved_module_runs_as_a_program():
    command = [sys.executable, "-m", "outcry.privacy.states.keys", "no-size"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert "'no-size'" in done.stderr
