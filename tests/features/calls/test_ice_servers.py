"""The STUN and TURN servers that a node names."""

import hmac
from base64 import b64decode
from types import SimpleNamespace

import pytest

from outcry.features.calls.service.servers import CallServers
from outcry.node.config import load_config
from outcry.node.faults import ConfigInvalid

SECRET = "0123456789abcdef" * 4
TURN = 'turn = ["turn:127.0.0.1:3478"]'


def configured(folder, settings, secret=SECRET):
    head = '[node]\nname = "v0"\n[evm]\nendpoints = ["http://127.0.0.1:1"]\n[calls]\n'
    (folder / "node.toml").write_text(head + settings)
    (folder / "turn.secret").write_text(secret + "\n")
    return CallServers(SimpleNamespace(config=load_config(folder / "node.toml")))


def test_there_is_no_default_server(tmp_path):
    assert configured(tmp_path, "", secret="").for_client("ann", 0).servers == []


def test_a_credential_is_the_signed_time_of_its_end(tmp_path):
    servers = configured(tmp_path, f'stun = ["stun:[::1]"]\n{TURN}')
    stun, turn = servers.for_client("ann", 1_000).servers
    assert (stun.urls, stun.credential) == (["stun:[::1]"], "")
    assert turn.username.startswith("1600:")
    signature = hmac.digest(SECRET.encode(), turn.username.encode(), "sha1")
    assert b64decode(turn.credential) == signature


def test_asking_again_gives_a_client_no_further_quota(tmp_path):
    servers = configured(tmp_path, TURN)
    first, again, other = (
        servers.for_client(client, now_s).servers[0].username.partition(":")[2]
        for now_s, client in enumerate(["ann", "ann", "bob"])
    )
    assert first == again != other


@pytest.mark.parametrize(
    ("settings", "secret", "complaint"),
    [
        ('stun = ["127.0.0.1:3478"]', SECRET, "stun:HOST"),
        (TURN, "short", "fewer than 32 bytes"),
        (f'{TURN}\nturn_secret = "missing"', SECRET, "cannot read"),
    ],
)
def test_a_node_does_not_start_with_wrong_settings(tmp_path, settings, secret, complaint):
    with pytest.raises(ConfigInvalid, match=complaint):
        configured(tmp_path, settings, secret)
