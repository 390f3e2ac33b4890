"""On request integers come as strings: those that a double would round, or all."""

import json

import httpx
import msgspec
import pytest
import trio
from hypothesis import example, given
from hypothesis import strategies as st
from trio_websocket import ConnectionRejected, open_websocket_url

from outcry.node.api.integers import FORMS, LARGEST_SAFE, written
from outcry.node.api.server import serve_api
from tests.node.api.api_client import WAIT_S
from tests.node.api.api_world import Trader, buy, open_world

RICH = LARGEST_SAFE + 2
LEAVES = (
    st.none()
    | st.booleans()
    | st.integers(-(2**63), 2**63)
    | st.floats(allow_nan=False, allow_infinity=False)
    | st.text('0123456789"\\:,[-.e\né')
)
VALUES = st.recursive(LEAVES, lambda inner: st.lists(inner) | st.dictionaries(st.text(), inner))


def expected(encoded, form):
    """What another parser makes of the same rule."""

    def integer(digits):
        is_text = form == "strings" or (form == "safe" and abs(int(digits)) > LARGEST_SAFE)
        return digits if is_text else int(digits)

    return json.loads(encoded, parse_int=integer)


@given(VALUES, st.sampled_from(FORMS))
@example(
    [LARGEST_SAFE, LARGEST_SAFE + 1, -LARGEST_SAFE, -LARGEST_SAFE - 1, f'":{RICH},', 1e22, 1e15],
    "safe",
)
def test_only_integers_change(value, form):
    encoded = msgspec.json.encode(value)
    assert json.loads(written(encoded, form)) == expected(encoded, form)


@pytest.fixture
async def world(tmp_path, nursery):
    async with open_world(tmp_path) as made:
        made.url = await nursery.start(serve_api, made.node, "127.0.0.1", 0)
        made.alice = Trader(1)
        await made.fund(made.alice)
        made.deposit(made.alice, 0, RICH)
        await made.block()
        yield made


async def test_a_route_answers_in_the_form_that_is_asked_for(world):
    async with httpx.AsyncClient(base_url=world.url) as client:
        path = f"/v1/accounts/{world.alice.hex}"
        plain = (await client.get(path)).content
        for form in FORMS:
            assert (await client.get(f"{path}?integers={form}")).json() == expected(plain, form)
        assert expected(plain, "safe") != expected(plain, "numbers")
        refusal = (await client.get(f"{path}?integers=large")).json()["error"]
    assert (refusal["code"], refusal["next"]) == ("E401", "use numbers, safe, strings")


async def test_a_post_is_answered_in_that_form(world):
    wire = world.alice.sign(world.network, buy(100, 1))
    async with httpx.AsyncClient(base_url=world.url) as client:
        body = {"envelopes": ["0x" + wire.hex()]}
        response = await client.post("/v1/envelopes?integers=strings", json=body)
    assert "receipt" in response.text
    assert response.json() == expected(response.content, "strings")


async def test_streams_of_one_topic_each_have_their_form(world):
    url = world.url.replace("http", "ws") + "/v1/stream?integers="
    heard = {form: [] for form in FORMS}

    async def listen(form, task_status):
        async with open_websocket_url(url + form) as socket:
            request = {"op": "subscribe", "channel": "account", "account": world.alice.hex}
            await socket.send_message(json.dumps(request))
            heard[form].append(await socket.get_message())
            task_status.started()
            heard[form].append(await socket.get_message())

    with trio.fail_after(WAIT_S):
        async with trio.open_nursery() as nursery:
            for form in FORMS:
                await nursery.start(listen, form)
            world.deposit(world.alice, 0, RICH)
            await world.block()
    for form in FORMS:
        assert list(map(json.loads, heard[form])) == [expected(t, form) for t in heard["numbers"]]
    assert f'"{RICH}"' in heard["safe"][1]


async def test_a_stream_with_an_unknown_form_is_refused(world):
    with pytest.raises(ConnectionRejected) as refused:
        async with open_websocket_url(world.url.replace("http", "ws") + "/v1/stream?integers=x"):
            pass
    assert refused.value.status_code == 400
