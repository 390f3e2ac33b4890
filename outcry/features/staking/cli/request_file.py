"""The file that carries a validator's public keys from its node to its operator's wallet.

    request.save(path)                    # on the node's machine
    request = Request.load(path)          # on the wallet's machine; verifies the proofs
    await request.check_current(viewer)

The proofs of possession show that the file's author holds its private keys. They do not identify
that author, so both machines print a fingerprint for the operator to compare.
"""

from pathlib import Path
from typing import TYPE_CHECKING

import msgspec

from outcry.cli.faults import NodeExists, RequestInvalid, RequestMismatch, RequestOutdated
from outcry.exchange.types.faults import BadKeys
from outcry.exchange.types.registration import ValidatorKeys, check_keys
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Malformed, Record, Unsigned
from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
from outcry.primitives.hashing import digest
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text import document
from outcry.primitives.text.mismatch import complaint
from outcry.primitives.text.text_files import TextUnreadable, parse_json, read_text

if TYPE_CHECKING:
    from outcry.client import Viewer

FORMAT = "outcry/validator-request/1"
FILE_BYTES_MAX = 16_384  # larger: refused with E722
AGE_HOURS_MAX = 24  # older: refused with E724, because the node was checked too long ago
_FINGERPRINT_BYTES = 16


class Request(Record):
    """A node's request that `operator` register its `keys`.

    time_ms   the network's time when the request was made
    replaces  in a key rotation, the consensus key that was registered then; None to join
    """

    network: Bytes32
    operator: Bytes20
    time_ms: Unsigned
    replaces: Bytes32 | None
    keys: ValidatorKeys

    @property
    def command(self) -> str:
        """The subcommand of `outcry validator` that submits this request."""
        return "join" if self.replaces is None else "rotate-keys"

    def summary(self) -> dict[str, str]:
        """The facts that the operator compares between the two machines."""
        fingerprint = digest(FORMAT, self.network, codec.encode(self))[:_FINGERPRINT_BYTES]
        return {
            "name": self.keys.name,
            "network": self.network.hex(),
            "operator": checksum_address(self.operator),
            "address": self.keys.address,
            "consensus": "0x" + self.keys.consensus.hex(),
            "evm": checksum_address(self.keys.evm),
            "fingerprint": fingerprint.hex("-", 2),
        }

    def save(self, path: Path) -> None:
        """Write the request, over an earlier one but over no other file. Errors: `NodeExists`."""
        if path.exists():
            try:
                Request.load(path)
            except RequestInvalid:
                raise NodeExists(path, "--output") from None
        fields = {"format": FORMAT, **document.render(self)}
        replace_file(path, msgspec.json.format(msgspec.json.encode(fields), indent=2) + b"\n")

    @classmethod
    def load(cls, path: Path) -> "Request":
        """Read a request, and verify its proofs. Errors: `RequestInvalid`, OSError."""
        try:
            text = read_text(path, bytes_max=FILE_BYTES_MAX)
            fields = parse_json(text)
            if is_later(format_of(text), FORMAT):
                raise RequestInvalid(f"{path} {WRITTEN_LATER}")
            if not isinstance(fields, dict) or fields.pop("format", None) != FORMAT:
                raise RequestInvalid(f"{path} is not a validator's request")
            request = document.parse(cls, fields)
            check_keys(request.keys, request.operator, request.network)
        except (TextUnreadable, Malformed, BadKeys) as error:
            reason = complaint(error).partition(";")[0]
            raise RequestInvalid(f"{path} is damaged or was altered: {reason}") from None
        return request

    def check_submitter(self, command: str, account: bytes) -> None:
        """Check that the request is for this command and account. Errors: `RequestMismatch`."""
        if command != self.command:
            raise RequestMismatch(
                f"this request is not for {command}; submit it with outcry validator {self.command}"
            )
        if account != self.operator:
            raise RequestMismatch(
                f"the request is for the operator {checksum_address(self.operator)}, but this "
                f"wallet is {checksum_address(account)}; name the right wallet with --wallet, or "
                "write a new request with the right --operator"
            )

    async def check_current(self, viewer: "Viewer") -> None:
        """Check the request against the network's present state.

        The network itself would accept an old request, even if its keys were destroyed since.
        Errors: `RequestMismatch`, `RequestOutdated`, `RefusedByNode`.
        """
        network = viewer.genesis.network_id()
        if network != self.network:
            raise RequestMismatch(
                f"the request is for the network {self.network.hex()}, but the node belongs to "
                f"{network.hex()}; name a node of the right network with --node"
            )
        if (await viewer.status()).time_ms - self.time_ms > AGE_HOURS_MAX * 3_600_000:
            raise RequestOutdated(f"the request is more than {AGE_HOURS_MAX} hours old")
        if self.replaces is not None:
            known = await viewer.validators.get("0x" + self.operator.hex())
            registered = bytes.fromhex(known.newest_keys.consensus.removeprefix("0x"))
            if registered not in (self.replaces, self.keys.consensus):
                raise RequestOutdated("other keys were registered after the request was written")
