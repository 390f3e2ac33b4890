"""Print the actions in an archive, sealed ones too, without any of Outcry's code.

    pip install cbor2 msgpack pynacl
    curl -o chain.car 'http://127.0.0.1:8011/v1/export?from=1&to=4'
    python docs/internals/read_archive.py

For a public network, let it skip envelopes that it cannot decode.
"""

from hashlib import sha256
from pathlib import Path

import cbor2
import msgpack
from nacl.bindings import crypto_aead_xchacha20poly1305_ietf_decrypt
from nacl.exceptions import CryptoError


def length(data: bytes, at: int) -> tuple[int, int]:
    """The LEB128 number at this offset, and the offset behind it."""
    value = data[at] & 127
    shift = 7
    while data[at] > 127:
        at += 1
        value |= (data[at] & 127) << shift
        shift += 7
    return value, at + 1


def digest(domain: str, network: bytes, *parts: bytes) -> bytes:
    state = sha256(bytes([len(domain)]) + domain.encode() + network)
    for part in parts:
        state.update(len(part).to_bytes(8, "big") + part)
    return state.digest()


def actions(envelope: bytes, proof: bytes) -> list[object]:
    """The actions in an envelope; the `proof` of a sealed one is its key."""
    kind, network, account, key, nonce, last_valid, *rest = msgpack.unpackb(envelope)
    if kind == 1:
        return msgpack.unpackb(rest[0])
    if kind != 3 or len(proof) != 16:
        return []  # signed by the owner, or sealed wrongly
    epoch, (_, _, _, cipher), _ = rest
    sender = msgpack.packb([epoch, account, key, nonce, last_valid])
    context = digest("outcry/seal-context/1", network, sender)
    secret = sha256(b"outcry/seal/cipher/1" + context + proof).digest()
    try:
        padded = crypto_aead_xchacha20poly1305_ietf_decrypt(cipher, context, bytes(24), secret)
    except CryptoError:
        return []  # sealed wrongly
    return msgpack.unpackb(padded[2 : 2 + int.from_bytes(padded[:2], "big")])


data = Path("chain.car").read_bytes()
size, at = length(data, 0)
root = cbor2.loads(data[at : at + size])["roots"][0].value[1:]
at += size
while at < len(data):
    size, at = length(data, at)
    cid, block = data[at : at + 36], data[at + 36 : at + size]
    at += size
    assert cid[4:] == sha256(block).digest()
    domain, network, *fields = cbor2.loads(block)
    if domain == "outcry/block/4":
        epoch, round_, height, parent, author, time_ms = fields[:6]
        print(f"height {height}: block of round {round_}" + ", the root" * (cid == root))
    if domain == "outcry/batch/3":
        height, _, previous, state_root, envelopes, proofs, seeds = fields[:7]
        print(f"height {height}: batch, envelopes: {len(envelopes)}")
        for envelope, proof in zip(envelopes, proofs, strict=True):
            for action in actions(envelope, proof):
                print("  action", action)
