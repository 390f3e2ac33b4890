"""Validators ask each other for the signatures of a commit."""

from types import SimpleNamespace

import pytest

from outcry.features.proven.service.duties.faults import CommitUnsigned
from outcry.features.proven.service.duties.signatures import CommitSignatures
from outcry.primitives import bls

DIGEST = b"d" * 32
*KEYS, NEW_KEY = (bls.AnchorKey(bytes([number]) * 32) for number in range(5))
SIGNERS = [(key.public, 1) for key in KEYS]


class Link:
    """One node's end of a network in memory."""

    def __init__(self, name, handlers):
        self.name, self.handlers = name, handlers

    def serve(self, _protocol, handler, **_limits):
        self.handlers[self.name] = handler

    def peers(self):
        return [SimpleNamespace(peer_id=one, connected=one != self.name) for one in self.handlers]

    async def request(self, peer, _protocol, payload, **_limits):
        return await self.handlers[peer](self.name, payload)


@pytest.fixture
async def nodes():
    """Three of four signers, all with a newer key. The last has left the set."""
    handlers, members = {}, SimpleNamespace(peers=lambda: {"a": 0, "b": 1})
    found = [CommitSignatures(Link(name, handlers), members) for name in "abc"]
    for node, key in zip(found, KEYS, strict=False):
        node.serve()
        await node.sign(DIGEST, [NEW_KEY, key])
    return found


async def test_earlier_keys_and_former_validators_make_the_vaults_quorum(nodes):
    absent, signature = await nodes[0].collect(DIGEST, SIGNERS)
    assert absent == 0b1000
    assert bls.verify_aggregate([key.public for key in KEYS[:3]], DIGEST, signature)


async def test_a_node_outside_the_set_gets_no_signatures(nodes):
    with pytest.raises(CommitUnsigned, match="1 of 4"):
        await nodes[2].collect(DIGEST, SIGNERS)


async def test_two_thirds_are_not_enough(nodes):
    await nodes[1].sign(b"e" * 32, [KEYS[1]])
    with pytest.raises(CommitUnsigned, match="2 of 3"):
        await nodes[0].collect(DIGEST, SIGNERS[:3])


@pytest.mark.parametrize(
    ("sign", "refused"), [(NEW_KEY.sign, 1), (lambda _: b"", 1), (lambda _: bytes(2_000), 0)]
)
async def test_a_wrong_answer_does_not_count(nodes, sign, refused):
    nodes[1].withdraw()
    await nodes[1].sign(DIGEST, [SimpleNamespace(public=KEYS[1].public, sign=sign)])
    with pytest.raises(CommitUnsigned, match="2 of 4"):
        await nodes[0].collect(DIGEST, SIGNERS)
    assert nodes[0].refused == refused
