"""What Python makes of fixed inputs in private rooms, for the tests of `@outcry/protocol/private`.

What involves chance, such as Olm, is not here: `test_private.py` has both sides talk.
"""

from typing import Any

from outcry.chat.private._credentials import Credentials
from outcry.chat.private._rooms import inbox_of
from outcry.chat.private.shapes import Card, id_of
from outcry.chat.sealed import sign_sealed
from outcry.exchange.envelope import NOBODY, Scope
from outcry.exchange.money.accounts import KeyRecord, leaf_of
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import to_text
from outcry.primitives.merkle import MerkleTree
from outcry.primitives.statement import statement
from outcry.primitives.validator_set import CHECKPOINT_DOMAIN

NETWORK, ACCOUNT, SEED = b"n" * 32, b"a" * 20, b"s" * 32
GROUP = ACCOUNT + b"g" * 12
TIME_MS = 1_800_000_000_000
EPOCH, HEIGHT, INDEX = 3, 900, 37


def hexed(data: bytes) -> str:
    return "0x" + data.hex()


def vectors() -> dict[str, Any]:
    key = SigningKey(SEED)
    me = Credentials(NETWORK, ACCOUNT, key, lambda *_: True)
    ticket = me.sign_ticket(GROUP, ACCOUNT, 129)
    card = Card(ACCOUNT, key.public, b"i" * 32, b"f" * 32, TIME_MS, False, ticket, bytes(64))
    return {
        "network": hexed(NETWORK),
        "account": hexed(ACCOUNT),
        "seed": hexed(SEED),
        "group": hexed(GROUP),
        "timeMs": TIME_MS,
        "inbox": hexed(inbox_of(NETWORK, key.public).id),
        "ids": {str(size): to_text(id_of(bytes(size))) for size in (0, 23, 24, 255, 256, 3_000)},
        "card": hexed(codec.encode(me.sign_card(GROUP, card))),
        "sealed": hexed(sign_sealed(key, NETWORK, bytes(512), TIME_MS, TIME_MS + 1)),
        **proven_account(),
    }


def proven_account() -> dict[str, Any]:
    """An account of whose four keys only the first decides who reads, and three validators."""
    rights = [
        (Scope.TRADE | Scope.CHAT, 0, NOBODY),
        (Scope.TRADE, 0, NOBODY),
        (Scope.CHAT, 1, NOBODY),
        (Scope.CHAT, 0, b"b" * 20),
    ]
    keys = [
        KeyRecord(bytes([at]) * 32, int(scope), TIME_MS, 0, 0, 0, b"", subaccount, broker)
        for at, (scope, subaccount, broker) in enumerate(rights, 1)
    ]
    content = codec.encode([ACCOUNT, INDEX, ACCOUNT, 0, [2**62], [0], 1, 0, keys])
    tree, history, counters = MerkleTree(), b"h" * 32, b"counters"
    tree.update({0: b"o" * 32, INDEX: leaf_of(NETWORK, content)})
    root = digest("outcry/state/1", NETWORK, tree.root, history, counters)
    signed = digest(CHECKPOINT_DOMAIN, NETWORK, statement(EPOCH, HEIGHT, root))
    validators = [SigningKey(bytes([place]) * 32) for place in range(3)]
    proof = {
        "height": HEIGHT,
        "root": hexed(root),
        "accounts_root": hexed(tree.root),
        "history": hexed(history),
        "counters": hexed(counters),
        "index": INDEX,
        "leaf": hexed(tree.leaf(INDEX)),
        "content": hexed(content),
        "path": [[hexed(sibling) for sibling in level] for level in tree.proof(INDEX)],
    }
    signatures = [
        {"place": place, "signature": hexed(key.sign(signed))}
        for place, key in enumerate(validators)
    ]
    return {
        "validators": [hexed(key.public) for key in validators],
        "signedProof": {"proof": proof, "epoch": EPOCH, "signatures": signatures},
    }
