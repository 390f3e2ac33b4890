"""The exit code of a node says whether starting it again can help."""

import pytest

from outcry.consensus.faults import DoppelgangerSeen
from outcry.node.exits import _EXITS, Exit, exit_of, run_to_end
from outcry.node.faults import ConfigInvalid, PortTaken, VersionUnknown
from outcry.node.signing.faults import SignerUnusable
from outcry.p2p.faults import ListenFailed
from tests.test_faults import ERRORS

BUSY = ListenFailed("127.0.0.1", 4001, "it is in use")
DOUBLE = DoppelgangerSeen("another process signs")


def ended(*errors):
    """How a node ends whose tasks ended with these; and what was told."""
    told = []

    def run():
        raise BaseExceptionGroup("tasks ended", [BaseExceptionGroup("inner", list(errors))])

    return run_to_end(run, told.append), told


@pytest.mark.parametrize(
    ("fault", "code"),
    [
        (BUSY, Exit.FAULT),
        (PortTaken("127.0.0.1", 8001, "it is in use"), Exit.FAULT),
        (ConfigInvalid("no"), Exit.WRONG_USE),
        (VersionUnknown(2, 3, 1), Exit.OUTDATED),
        (DOUBLE, Exit.IN_DOUBT),
    ],
)
def test_each_kind_of_fault_has_its_code(fault, code):
    assert ended(fault) == (code, [fault])


def test_of_several_faults_the_most_dangerous_counts():
    assert exit_of([DOUBLE, BUSY, ConfigInvalid("x")]) == Exit.IN_DOUBT


def test_an_unusable_signer_is_wrong_use():
    assert exit_of([SignerUnusable("x")]) == Exit.WRONG_USE


def test_a_defect_beside_it_does_not_hide_that_a_validator_met_its_double(capsys):
    assert ended(ValueError("a defect"), DOUBLE)[0] == Exit.IN_DOUBT
    assert "a defect" in capsys.readouterr().err


def test_a_defect_alone_comes_out_as_it_is():
    with pytest.raises(BaseExceptionGroup, match="tasks ended"):
        ended(ValueError("a defect"))


@pytest.mark.long
def test_every_code_in_the_table_is_that_of_a_local_fault():
    assert set(_EXITS) <= {fault.code for fault in ERRORS.faults() if fault.is_local}
