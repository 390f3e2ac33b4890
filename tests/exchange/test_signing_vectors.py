"""What docs/programming/signing.md says is what Outcry signs: its code gives the same bytes, on its
own."""

import json
from typing import Any

import pytest
from nacl.signing import SigningKey

from outcry.exchange import Admitted, admit
from outcry.exchange.envelope import sign_withdrawal
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.secp256k1 import EvmKey
from tests.exchange import signing_vectors


def read(value: Any) -> Any:
    """A value of the file with its bytes."""
    if isinstance(value, str) and value.startswith("0x"):
        return bytes.fromhex(value[2:])
    if isinstance(value, list):
        return [read(item) for item in value]
    return {name: read(item) for name, item in value.items()} if isinstance(value, dict) else value


VECTORS = read(json.loads(signing_vectors.FILE.read_text()))
NETWORK, ACCOUNT = VECTORS["network"], VECTORS["account"]
SIGNER = SigningKey(VECTORS["trading_seed"])


@pytest.fixture(scope="module")
def page() -> dict[str, Any]:
    return signing_vectors.client_on_the_page()


def test_the_vectors_are_those_of_the_code() -> None:
    assert signing_vectors.FILE.read_text() == signing_vectors.document(), (
        "signed bytes have changed: released programs would be refused"
    )


def test_nodes_take_every_vector() -> None:
    domain = Domain(VECTORS["chain_id"], NETWORK)
    wires = [
        one for kind in ("authorizations", "envelopes", "sealed_envelopes") for one in VECTORS[kind]
    ]
    assert len(wires) > 10
    for one in wires:
        admitted = admit(one["wire"], domain)
        assert isinstance(admitted, Admitted)
        assert admitted.id == one["id"]


@pytest.mark.parametrize("one", VECTORS["authorizations"], ids=lambda one: str(one["sequence"]))
def test_the_page_authorizes_a_key_with_the_same_bytes(page, one) -> None:
    fields = [one[name] for name in ("subaccount", "broker", "scope", "expires_ms", "sequence")]
    given = VECTORS["owner_secret"], VECTORS["chain_id"], NETWORK, VECTORS["trading_key"]
    assert page["authorize"](*given, *fields) == one["wire"]
    assert page["digest"]("outcry/envelope-id/1", NETWORK, one["wire"]) == one["id"]


def test_the_page_signs_a_withdrawal_with_the_same_bytes(page) -> None:
    secret, chain_id, terms = VECTORS["owner_secret"], VECTORS["chain_id"], ("USD", "2.5", ACCOUNT)
    until = {"nonce": 2**60, "expires_ms": 2**40, "last_valid": 9}
    ours = sign_withdrawal(EvmKey(secret), Domain(chain_id, NETWORK), *terms, "0", **until)
    assert page["withdrawal"](secret, chain_id, NETWORK, 0, *terms, "0", *until.values()) == ours


@pytest.mark.parametrize("one", VECTORS["envelopes"], ids=lambda one: one["about"])
def test_the_page_signs_an_order_with_the_same_bytes(page, one) -> None:
    payload = page["record"](*one["actions"])
    assert payload == one["payload"]
    given = SIGNER, NETWORK, ACCOUNT, one["nonce"], one["last_valid"], payload
    assert page["envelope"](*given) == one["wire"]


@pytest.mark.parametrize("one", VECTORS["allocations"], ids=lambda one: str(one["powers"]))
def test_the_page_gives_validators_the_same_shares(page, one) -> None:
    assert page["allocate"](one["powers"]) == (one["shares"], one["threshold"])


def test_the_page_seals_an_order_with_the_same_bytes(page) -> None:
    wanted = VECTORS["group"]
    known = {
        place: (power, bytes(SigningKey(bytes([place + 1]) * 32).verify_key))
        for place, power in signing_vectors.POWERS.items()
    }
    epoch, powers, keys = page["validators"](wanted["certificate"], NETWORK, known)
    group = epoch, keys, *page["allocate"](powers)
    assert group == tuple(wanted[name] or b"" for name in ("epoch", "keys", "shares", "threshold"))
    random = VECTORS["random"].values()
    for plain, one in zip(VECTORS["envelopes"], VECTORS["sealed_envelopes"], strict=True):
        given = SIGNER, NETWORK, ACCOUNT, plain["nonce"], plain["last_valid"], plain["payload"]
        assert page["sealed_envelope"](*given, group, *random) == one["wire"]


def test_the_page_knows_validators_of_whom_one_has_changed_its_key(page) -> None:
    known = {place: (1, bytes(SigningKey(bytes([place + 1]) * 32).verify_key)) for place in (0, 1)}
    known[3] = 1, bytes(SigningKey(b"\x99" * 32).verify_key)
    assert page["validators"](VECTORS["group"]["certificate"], NETWORK, known)[0] == 9


def test_the_page_refuses_validators_whom_nobody_known_has_signed(page) -> None:
    strangers = {place: (1, bytes(SigningKey(b"\x01" * 32).verify_key)) for place in (7, 8)}
    with pytest.raises(AssertionError):
        page["validators"](VECTORS["group"]["certificate"], NETWORK, strangers)
