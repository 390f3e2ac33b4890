"""What the SDK's HTTP requests tell a node."""

from contextlib import aclosing

import trio

from outcry.client.background import beside
from outcry.client.transport.http import Nodes

ANSWER = b"HTTP/1.1 200 OK\r\nSet-Cookie: visitor=7\r\nContent-Length: 1\r\n\r\n1"


async def test_a_node_gets_the_password_of_its_address_and_never_its_cookie_back(caplog):
    caplog.set_level("DEBUG")
    (listener,) = await trio.open_tcp_listeners(0, host="127.0.0.1")
    nodes = Nodes([f"http://ann:p%40ss@127.0.0.1:{listener.socket.getsockname()[1]}/secret"])
    requests = []

    async def serve():
        async with await listener.accept() as stream:
            async for request in stream:
                requests.append(request.lower())
                await stream.send_all(ANSWER)

    async with listener, aclosing(nodes), beside(serve):
        assert [await nodes.get("/v1/status", int, page=page) for page in (None, 2)] == [1, 1]
    assert requests[1].startswith(b"get /secret/v1/status?page=2 ")
    assert b"authorization: basic yw5uonbac3m=" in requests[1]
    assert b"cookie" not in requests[1]
    assert "secret" not in caplog.text
