"""The file that proves that one key signed two statements where one was allowed.

    text = file_of(view, network)
    found = read_file(text)           # refused unless every byte is as it was written
    check(found)                      # both signatures, and that they contradict each other

The file is JSON in one fixed layout, with a digest over its content. The digest shows that the file
is unaltered; the two signatures show that the holder of the key contradicted itself. A file cannot
show that the key was a validator's: a genesis or a node can.
"""

from typing import TYPE_CHECKING, Any

import msgspec

from outcry.cli.faults import EvidenceInvalid
from outcry.consensus import Committee, Evidence, Slot, Validator, check_evidence
from outcry.consensus.committee import VACANT
from outcry.consensus.faults import BadEvidence, BadVoteSignature
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Malformed, Oversized, Record, Unsigned
from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
from outcry.primitives.hashing import digest
from outcry.primitives.text import document
from outcry.primitives.text.mismatch import complaint
from outcry.primitives.text.text_files import TextUnreadable, parse_json, to_text

if TYPE_CHECKING:
    from outcry.features.staking.types.responses import ContradictionView

FORMAT = "outcry/evidence/1"
FILE_BYTES_MAX = 8_192  # larger: refused with E475
_DIGEST = "outcry/evidence-file/1"
_EVIDENCE_BYTES_MAX = 1_024
_UNUSABLE = (
    "ask its sender for the file again, or export it from a node with: outcry evidence export "
    "--output FILE"
)


class EvidenceFile(Record):
    """The content of an evidence file. `key` is the signer's consensus key, `operator` the account
    that was responsible for it, `height` that of the committed block with the proof."""

    network: Bytes32
    key: Bytes32
    operator: Bytes20
    height: Unsigned
    evidence: Evidence


def file_of(view: "ContradictionView", network: bytes) -> bytes:
    """The file for a proof from a node. Errors: `EvidenceInvalid` if the proof is wrong."""
    try:
        evidence = codec.decode(Evidence, _hex(view.wire), bytes_max=_EVIDENCE_BYTES_MAX)
        found = EvidenceFile(network, _hex(view.key), _hex(view.operator), view.height, evidence)
        text = _rendered(found)
        check(read_file(text))
    except (ValueError, Malformed, Oversized) as error:
        raise EvidenceInvalid(
            f"the node sent no valid proof ({complaint(error)}); ask another node"
        ) from None
    return text


def read_file(data: bytes) -> EvidenceFile:
    """The content of a file that is unaltered. Errors: `EvidenceInvalid`."""
    if len(data) > FILE_BYTES_MAX:
        raise EvidenceInvalid(f"an evidence file has at most {FILE_BYTES_MAX} bytes; {_UNUSABLE}")
    try:
        text = to_text(data)
        decoded: Any = parse_json(text)
    except TextUnreadable as error:
        raise EvidenceInvalid(f"the file is not JSON ({complaint(error)}); {_UNUSABLE}") from None
    if is_later(format_of(text), FORMAT):
        raise EvidenceInvalid(f"the file {WRITTEN_LATER}")
    if not isinstance(decoded, dict) or decoded.pop("format", None) != FORMAT:
        raise EvidenceInvalid(f"the file does not have the format {FORMAT}; {_UNUSABLE}")
    claimed = decoded.pop("digest", None)
    try:
        found = document.parse(EvidenceFile, decoded)
    except Malformed as error:
        raise EvidenceInvalid(
            f"the file is incomplete or wrong: {complaint(error)}; {_UNUSABLE}"
        ) from None
    wanted = _digest(found)
    if claimed != wanted:
        raise EvidenceInvalid(
            f"the file was altered: its content has the digest {wanted}, not {claimed!s:.70}; "
            f"{_UNUSABLE}"
        )
    if text.encode() != _rendered(found):
        raise EvidenceInvalid(f"the file was altered: its layout has changed; {_UNUSABLE}")
    return found


def check(found: EvidenceFile) -> None:
    """Check both signatures, and that the statements contradict each other.

    Errors: `EvidenceInvalid`.
    """
    evidence = found.evidence
    holders = [VACANT] * evidence.signer + [Validator(found.key, 1)]
    committee = Committee(found.network, evidence.epoch, holders)
    key = f"0x{found.key.hex()[:16]}..."
    try:
        check_evidence(evidence, committee)
    except BadEvidence as fault:
        raise EvidenceInvalid(f"the file proves no contradiction: {fault.sentence}") from None
    except BadVoteSignature:
        kind = Slot(evidence.slot).name.lower()
        raise EvidenceInvalid(
            f"the file proves nothing: the key {key} did not sign both of these {kind}s of epoch "
            f"{evidence.epoch}, number {evidence.number}, for this network"
        ) from None


def describe(found: EvidenceFile) -> str:
    """The contradiction that the file proves, in one sentence."""
    evidence = found.evidence
    kind = Slot(evidence.slot).name.lower()
    return (
        f"the holder of key 0x{found.key.hex()} signed two {kind}s for number {evidence.number} "
        f"of epoch {evidence.epoch}"
    )


def _digest(found: EvidenceFile) -> str:
    return "0x" + digest(_DIGEST, found.network, codec.encode(found)).hex()


def _rendered(found: EvidenceFile) -> bytes:
    fields = {"format": FORMAT, **document.render(found), "digest": _digest(found)}
    return msgspec.json.format(msgspec.json.encode(fields), indent=2) + b"\n"


def _hex(text: str) -> bytes:
    return bytes.fromhex(text.removeprefix("0x"))
