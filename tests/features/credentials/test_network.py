"""Credentials on running nodes, by command and SDK."""

import json
import re
from contextlib import suppress
from functools import partial
from hashlib import sha256
from pathlib import Path
from types import SimpleNamespace

import httpx
import pytest

from outcry.chat.faults import RoomRestricted
from outcry.client import RefusedByNode
from outcry.client.synchronous import Trader
from outcry.exchange.types.scopes import Scope
from outcry.features.credentials.cli.doctor import check_credentials
from outcry.features.credentials.lib import scheme
from outcry.features.credentials.lib.holder import HeldCredential
from outcry.features.credentials.lib.issuer import IssuerKeys
from outcry.features.credentials.types.actions import AdmitIssuer
from outcry.features.credentials.types.errors import ShowingRefused
from outcry.primitives import keystore
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.credentials.world import BORN, ISSUER, KEYS, NAME, credential
from tests.features.tokens.journey import operators
from tests.waiting import wait_until


def personal_data_in(data):
    """The forms of the name and the date of birth that occur: as text, number, or hash."""
    born = scheme.date_number(BORN)
    forms = [*NAME.encode().split(), BORN.isoformat().encode(), b"\xce" + born.to_bytes(4)]
    for text in (NAME, str(born)):
        hashed = sha256(text.encode()).digest()
        forms += [hashed, str(int.from_bytes(hashed)).encode()]
    forms += [form.hex().encode() for form in forms]
    return [form for form in forms if form in data] + re.findall(rb"%d(?!\w)" % born, data)


def stored(folder):
    """The bytes of all files of a running node, which may delete some meanwhile."""
    found = []
    for path in folder.rglob("*"):
        with suppress(OSError):
            found.append(path.read_bytes())
    assert found
    return b"\n".join(found)


def resolve(url, folder, motion):
    """Let the operators of a development network vote until a motion is resolved."""
    for wallet in operators(folder):
        with Trader.connect(url, wallet) as operator:
            operator.confirm(operator.authorize(~Scope(0)))
            operator.confirm(operator.batch([motion]))
            if all(it.kind != motion.kind for it in operator.validators.resolutions().motions):
                return


@pytest.fixture
def scene(tmp_path):
    """A node in `folder`, and the traders alice and bob."""
    with (
        local_node(folder := tmp_path / "network", realtime=True) as node,
        Trader.connect(node.url, node.wallet(XOM=500, USD=500)) as alice,
        Trader.connect(node.url, node.wallet(XOM=5_000)) as bob,
    ):
        for trader in (alice, bob):
            trader.confirm(trader.authorize())
        yield SimpleNamespace(node=node, folder=folder, alice=alice, bob=bob)


@pytest.mark.long
def test_a_credential_opens_a_market_and_a_room_and_leaves_no_personal_data(
    scene,
    outcry,  # noqa: F811
    monkeypatch,
):
    def run(line, *more, code=0):
        done = outcry(*line.split(), *more)
        assert done.code == code, done.err
        return json.loads(done.out) if "--json" in line else done.out + done.err

    node, alice = scene.node, scene.alice
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    monkeypatch.setattr(IssuerKeys, "generate", lambda *_: KEYS)
    monkeypatch.setattr(keystore, "write", partial(keystore.write, scrypt_n=2**12))
    wallets = {"alice": alice.wallet, "bob": scene.bob.wallet, "op": operators(scene.folder)[0]}
    for name, wallet in wallets.items():
        wallet.save(name, "secret", light=True)
    assert run("issuer new Notary DE AT --json")["fingerprint"] == ISSUER.fingerprint
    assert "already exists" in run("issuer new Notary DE", code=2)
    run("credential request issuer.json")
    run("issuer issue request.json --json", NAME, str(BORN), "de")
    run("credential accept issued.json")
    show = "credential show --age 18 --country --yes --wallet alice"
    assert "E324" in run(show, code=1)
    run("vote issuer issuer.json --wallet op")
    assert ISSUER.name in run("issuer list")

    required = "--require age=18 --require country=de,at --wallet bob"
    run(f"market open XOM-USD2 --price-step 0.01 --size-step 0.1 --pool-fee 1 {required}")
    run(f"room open adults {required}")
    assert run("credential required").count("18 or more in DE or AT") == 2
    run("terms accept XOM-USD2 --yes --wallet alice")
    order = "order place XOM-USD2 buy 10 1 --wallet alice"
    assert "18 or more in DE or AT" in run(order, code=1)
    scene.bob.say("#adults", "the owner needs no claim")
    with pytest.raises(RefusedByNode) as refusal:
        alice.say("#adults", "hello")
    assert refusal.value.code == RoomRestricted.code

    (claim,) = run(f"{show} --json")["claims"]
    assert (claim["age"], claim["country"]) == (18, "DE")
    assert "nothing is paid" in run(show)
    run(order)
    alice.say("#adults", "hello")

    (file,) = alice.files().files
    paths = f"files/{file.cid}", f"accounts/{alice.wallet.address}/credentials"
    public = [httpx.get(f"{node.url}/v1/{path}").raise_for_status().content for path in paths]
    assert b"a_prime" in stored(scene.folder)
    assert len(personal_data_in(Path("issued.json").read_bytes())) >= 4
    for data in (*public, stored(scene.folder), Path("credential.keys").read_bytes()):
        assert personal_data_in(data) == []

    run("vote remove-issuer 1 --wallet op")
    assert "no valid claim" in run("credential claims --wallet alice")


@pytest.mark.long
def test_holder_and_operator_learn_why_a_showing_fails_or_waits(scene, monkeypatch):
    alice, held = scene.alice, credential()
    resolve(scene.node.url, scene.folder, AdmitIssuer(ISSUER))
    monkeypatch.setattr(HeldCredential, "prove", lambda *_: b"no proof")
    alice.confirm(alice.credentials.show(held))
    with pytest.raises(ShowingRefused, match="invalid"):
        alice.credentials.wait_checked()

    monkeypatch.setattr(scheme, "is_installed", lambda: False)
    alice.confirm(alice.credentials.show(held))
    wait_until(lambda: "anoncreds" in alice.credentials.wait_checked(0).showing.reason)
    assert "anoncreds>=" in scene.node.log.read_text()
    config = SimpleNamespace(node=SimpleNamespace(role="validator"))
    assert "anoncreds>=" in str(*check_credentials(config, scene.node.genesis))
