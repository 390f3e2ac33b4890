"""The vectors of docs/programming/signing.md, computed by the code that traders and validators run.

python -m tests.exchange.signing_vectors        # writes vectors.json anew
"""

import json
import re
from pathlib import Path
from typing import Any

from nacl.bindings import crypto_scalarmult_base

from outcry.exchange import envelope
from outcry.exchange.types.actions import (
    Action,
    Cancel,
    CancelAll,
    CancelClient,
    Lifetime,
    Place,
    Replace,
    SelfTrade,
    Side,
    Together,
    Withdraw,
)
from outcry.exchange.types.network import NodeRecord, group_of
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.sealing import Sealed, allocate, seal
from outcry.primitives.secp256k1 import EvmKey
from outcry.primitives.validator_set import (
    SET_DOMAIN,
    Member,
    SetCertificate,
    SetSignature,
    ValidatorSet,
)

FILE = Path(__file__).with_name("vectors.json")
PAGE = Path(__file__).resolve().parents[2] / "docs" / "programming" / "signing.md"
CHAIN_ID = 31_337
NETWORK = bytes(range(32))
OWNER = EvmKey(b"\x11" * 32)
TRADING_SEED = b"\x22" * 32
TRADING = SigningKey(TRADING_SEED)
BROKER = b"\x33" * 20
POWERS = {0: 400_000, 1: 250_000, 3: 200_000, 4: 150_000}  # by place; place 2 is vacant
EPOCH = 9
RANDOM = [b"\x44" * 32, b"\x55" * 16]  # the ephemeral private key, then the key that is dealt

ORDER = Place(0, Side.BUY, 105, 5, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "first")
PAYLOADS: dict[str, list[Action]] = {
    "buys 5 lots at 105 ticks": [ORDER],
    "renews its quotes": [
        Together(),
        CancelAll(0),
        ORDER,
        Place(0, Side.SELL, 107, 70_000, Lifetime.POST_ONLY, SelfTrade.CANCEL_BOTH, "second/1"),
    ],
    "cancels and changes": [
        Cancel(0, 2**40),
        CancelClient(1, "first"),
        Replace(0, "first", 106, 300, True, SelfTrade.CANCEL_INCOMING),
        Replace(0, 17, 106, 300, False, SelfTrade.CANCEL_RESTING),
    ],
    "withdraws": [Withdraw(0, 1_000_000, b"\x66" * 20, 10_000)],
}
ALLOCATED = [
    [1],
    [1, 1, 1, 1],
    [100] * 7,
    [400_000, 250_000, 0, 200_000, 150_000],
    [999_999, 1],
    [214_285, 214_285, 190_000, 150_000, 120_000, 80_000, 31_430],
]


def shown(value: Any) -> Any:
    """A record's value as JSON: bytes as 0x and hex, records as arrays."""
    if isinstance(value, bytes):
        return "0x" + value.hex()
    if isinstance(value, list | tuple):
        return [shown(item) for item in value]
    return value


def authorizations() -> list[dict[str, Any]]:
    domain = Domain(CHAIN_ID, NETWORK)
    found = []
    for scope, subaccount, broker, sequence in (
        (envelope.Scope.TRADE | envelope.Scope.CHAT, 0, bytes(20), 0),
        (envelope.Scope.TRADE, 3, BROKER, 300),
        (envelope.Scope(0), 0, bytes(20), 2**33),
    ):
        expires_ms = 1_900_000_000_000
        said = OWNER.address, subaccount, TRADING.public, broker, int(scope), expires_ms, sequence
        given = domain, TRADING.public, scope, expires_ms, sequence
        wire = envelope.sign_authorization(OWNER, *given, subaccount=subaccount, broker=broker)
        made = codec.decode(envelope.Authorization, wire, bytes_max=len(wire))
        found.append(
            {
                "subaccount": subaccount,
                "broker": broker,
                "scope": int(scope),
                "expires_ms": expires_ms,
                "sequence": sequence,
                "digest": envelope.AUTHORIZE.digest(domain, *said),
                "signature": made.signature,
                "wire": wire,
                "id": envelope.envelope_id(wire, NETWORK),
            }
        )
    return found


def envelopes() -> list[dict[str, Any]]:
    found = []
    for nonce, (name, actions) in enumerate(PAYLOADS.items(), 126):  # msgpack's lengths change here
        last_valid = 65_000 + 300 * nonce
        wire = envelope.sign_envelope(TRADING, NETWORK, OWNER.address, nonce, last_valid, actions)
        made = codec.decode(envelope.Envelope, wire, bytes_max=len(wire))
        found.append(
            {
                "about": name,
                "actions": codec.decode(list[Any], made.payload, bytes_max=len(wire)),
                "nonce": nonce,
                "last_valid": last_valid,
                "payload": made.payload,
                "signed": made.signed,
                "signature": made.signature,
                "wire": wire,
                "id": envelope.envelope_id(wire, NETWORK),
            }
        )
    return found


def certificate() -> SetCertificate:
    """The set of `EPOCH`, signed by all who decided before: the same ones."""
    members = []
    for place, power in POWERS.items():
        sealing = crypto_scalarmult_base(bytes([place + 1]) * 32)
        node = NodeRecord(f"validator{place}", "peer", "", sealing, bytes(48), bytes(20))
        consensus = SigningKey(bytes([place + 1]) * 32).public
        members.append(Member(bytes([place]) * 20, place, consensus, power, 1, codec.encode(node)))
    chosen = ValidatorSet(EPOCH, members, b"\x77" * 32)
    unsigned = SetCertificate(EPOCH - 1, codec.encode(chosen), [])
    body = unsigned.body(NETWORK)
    signatures = [
        SetSignature(place, SigningKey(bytes([place + 1]) * 32).sign_as(SET_DOMAIN, NETWORK, body))
        for place in POWERS
    ]
    return SetCertificate(EPOCH - 1, unsigned.members, signatures)


def sealed_envelopes() -> list[dict[str, Any]]:
    group = group_of(certificate().following())
    found = []
    for one in envelopes():
        head = NETWORK, OWNER.address, TRADING.public, one["nonce"], one["last_valid"], group.epoch
        empty = Sealed(bytes(32), b"", b"", b"")
        context = envelope.SealedEnvelope(*head, empty, bytes(64)).context
        random = iter(RANDOM)
        made = seal(one["payload"], context, group, lambda _, random=random: next(random))
        signed = envelope.SealedEnvelope(*head, made, bytes(64)).signed
        wire = codec.encode(envelope.SealedEnvelope(*head, made, TRADING.sign(signed)))
        found.append(
            {
                "about": one["about"],
                "context": context,
                "ephemeral": made.ephemeral,
                "commitments": made.commitments,
                "boxes": made.boxes,
                "cipher": made.cipher,
                "signed": signed,
                "wire": wire,
                "id": envelope.envelope_id(wire, NETWORK),
            }
        )
    return found


def vectors() -> dict[str, Any]:
    """Everything that the file has."""
    group = group_of(certificate().following())
    return {
        "network": NETWORK,
        "chain_id": CHAIN_ID,
        "owner_secret": OWNER.secret,
        "account": OWNER.address,
        "trading_seed": TRADING_SEED,
        "trading_key": TRADING.public,
        "authorizations": authorizations(),
        "envelopes": envelopes(),
        "allocations": [
            {"powers": powers, "shares": made.shares, "threshold": made.threshold}
            for powers in ALLOCATED
            for made in [allocate(powers)]
        ],
        "group": {
            "certificate": codec.encode(certificate()),
            "epoch": group.epoch,
            "keys": group.keys,
            "shares": group.allocation.shares,
            "threshold": group.allocation.threshold,
        },
        "random": {"private": RANDOM[0], "key": RANDOM[1]},
        "sealed_envelopes": sealed_envelopes(),
    }


def client_on_the_page() -> dict[str, Any]:
    """The functions of the small client in docs/programming/signing.md, which imports nothing of
    ours."""
    source = "\n".join(re.findall(r"```python\n(.*?)```", PAGE.read_text(), re.DOTALL))
    assert "outcry" not in re.findall(r"^(?:from|import) (\w+)", source, re.MULTILINE)
    found: dict[str, Any] = {}
    exec(compile(source, str(PAGE), "exec"), found)  # noqa: S102  # it is our own page
    return found


def document() -> str:
    """`vectors.json` as it has to be."""
    return json.dumps(vectors(), default=shown, indent=1, ensure_ascii=False) + "\n"


if __name__ == "__main__":
    FILE.write_text(document())
