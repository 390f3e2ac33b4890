"""A validator's check of one proof, in a process of its own."""

import subprocess
import sys
from typing import Final

import msgspec
import structlog
import trio

from outcry.features.credentials.lib import scheme, verifier
from outcry.features.credentials.lib.presentations import presentation_of
from outcry.features.credentials.rules.showings import Showing
from outcry.features.credentials.types.reports import ShowingVerdict
from outcry.primitives.runtime.children import worker_environment

log = structlog.get_logger(__name__)

CHECK_S_MAX: Final = 30.0  # then the process is ended, and the proof is invalid
COMMAND: Final = (sys.executable, "-P", "-m", verifier.__name__)


async def check_proof(network: bytes, key: bytes, showing: Showing, proof: bytes) -> ShowingVerdict:
    """The verdict on a showing's proof, by its issuer's key."""
    if (presentation := presentation_of(proof, showing.claim)) is None:
        return "invalid"
    request = scheme.presentation_request(network, showing.owner, showing.claim)
    definitions = {scheme.DEFINITION_ID: scheme.definition_of(key)}
    question = presentation, request, {scheme.SCHEMA_ID: scheme.SCHEMA}, definitions
    try:
        done = await _run(msgspec.json.encode(question))
    except trio.TooSlowError:
        return "invalid"
    except OSError as error:
        log.warning("showing_unchecked", reason=str(error))
        return "unchecked"
    if not (words := done.stdout.split()):
        log.warning("showing_unchecked", reason=done.stderr.decode(errors="replace")[-200:])
        return "unchecked"
    return "valid" if words[-1] == b"valid" else "invalid"


async def _run(question: bytes) -> subprocess.CompletedProcess[bytes]:
    with trio.fail_after(CHECK_S_MAX):
        return await trio.run_process(
            COMMAND,
            stdin=question,
            capture_stdout=True,
            capture_stderr=True,
            check=False,
            env=worker_environment(),
            start_new_session=True,
        )
