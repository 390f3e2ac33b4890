"""Which listed archives a client contacts. Nothing is resolved or contacted here."""

import pytest
import trio

from outcry.client.transport.archives import may_follow

NAMES = {b"public.example": ["93.184.216.34"], b"mixed.example": ["93.184.216.34", "10.0.0.1"]}


@pytest.mark.parametrize(
    ("archive", "is_followed"),
    [
        ("https://public.example/api", True),
        ("http://public.example", False),
        ("https://user:secret@public.example", False),
        ("https://public.example/?", False),
        ("https://public.example:99999", False),
        ("https://mixed.example", False),
        ("https://10.0.0.1", False),
        ("https://[::ffff:10.0.0.1]", False),
        ("https://localhost", False),
    ],
)
async def test_a_remote_node_leads_only_to_public_addresses(archive, is_followed, monkeypatch):
    async def resolve(host, _port):
        return [(0, 0, 0, "", (address, 0)) for address in NAMES.get(host, [host.decode()])]

    monkeypatch.setattr(trio.socket, "getaddrinfo", resolve)
    assert await may_follow(archive, "https://node.example") == is_followed
