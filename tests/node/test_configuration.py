"""Configuration, keys and genesis: what is wrong is named before anything starts."""

import msgspec
import pytest

from outcry.exchange.types.network import NetworkGenesis
from outcry.node.config import load_config, split_listen
from outcry.node.faults import ConfigInvalid, GenesisInvalid, KeysMismatch
from outcry.node.genesis.document import agreement, check_genesis, load_genesis, save_genesis
from outcry.node.keys import create_keys, load_keys, save_keys
from outcry.p2p import Limits
from outcry.primitives import keystore
from outcry.primitives.text import document
from tests.genesis import make_genesis, of_first_release
from tests.saved_files import SAVED

GOOD = """
[node]
name = "v0"
[evm]
endpoints = ["http://127.0.0.1:8545"]
"""


def write(tmp_path, text):
    path = tmp_path / "config.toml"
    path.write_text(text)
    return path


def test_a_short_configuration_gets_sane_defaults(tmp_path):
    config = load_config(write(tmp_path, GOOD))
    assert config.node.role == "validator"
    assert config.path("genesis.json") == tmp_path / "genesis.json"
    assert config.timing.timing().block_interval_ms > 0
    assert config.p2p.strangers == Limits().strangers_max


@pytest.mark.parametrize("save", SAVED.values(), ids=SAVED)
def test_a_configuration_reads_however_it_was_saved(tmp_path, save):
    config = load_config(write(tmp_path, GOOD))
    (tmp_path / "config.toml").write_bytes(save(GOOD))
    assert load_config(tmp_path / "config.toml") == config


@pytest.mark.parametrize(
    "text",
    [
        "not toml [",
        "[node]\nname = 'v0'\n",
        GOOD + "[nodes]\nx = 1\n",
        GOOD.replace('"v0"', "5"),
        GOOD.replace('name = "v0"', 'name = "v0"\nrole = "king"'),
        GOOD + '[api]\nlisten = "127.0.0.1:99999"\n',
        GOOD + '[api]\nlisten = "no port"\n',
        GOOD + "[timing]\nblock_interval_ms = 0\n",
        GOOD + "[p2p]\nstrangers = -1\n",
        GOOD + '[p2p]\nprivate_networks = ["lan"]\n',
        GOOD + '[p2p]\nannounce = ["203.0.113.7:4001"]\n',
        GOOD + '[p2p]\nsentries = ["gateway"]\n',
        "directory = '/'\n" + GOOD,
        "\x00",
        "#" * 70_000,
    ],
)
def test_a_wrong_configuration_is_refused_with_its_name(tmp_path, text):
    with pytest.raises(ConfigInvalid, match=r"config\.toml"):
        load_config(write(tmp_path, text))


@pytest.mark.parametrize(
    ("section", "said"),
    [
        ('[storage]\nkeep = "nonsense"\n', 'line 7: storage.keep has to be "100 GB", "30 days"'),
        ('[storage]\nipfs = "nonsense"\n', 'storage.ipfs has to be "embedded"'),
        ('[p2p]\nlisten = "nonsense"\n', "p2p.listen has to be host and port"),
        ('[api]\nlisten = "nonsense"\n', "api.listen has to be host and port"),
        (
            '[p2p]\nbootstrap = ["127.0.0.1:4001"]\n',
            "7: p2p.bootstrap[0] has to be the address",
        ),
    ],
)
def test_a_text_of_the_wrong_form_is_answered_with_the_right_one(tmp_path, section, said):
    with pytest.raises(ConfigInvalid) as caught:
        load_config(write(tmp_path, GOOD + section))
    assert said in caught.value.sentence


def test_a_node_needs_an_endpoint_of_the_chain(tmp_path):
    with pytest.raises(ConfigInvalid) as caught:
        load_config(write(tmp_path, GOOD.replace('"http://127.0.0.1:8545"', "")))
    assert "line 5: evm.endpoints has to be a list of 1 to 8 items" in caught.value.sentence


def test_a_missing_configuration_says_how_to_make_one(tmp_path):
    with pytest.raises(ConfigInvalid, match="outcry init"):
        load_config(tmp_path / "none.toml")


def test_a_listen_address_may_be_ipv6():
    assert split_listen("[::1]:80") == ("::1", 80)
    assert split_listen("127.0.0.1:0") == ("127.0.0.1", 0)


def test_a_genesis_survives_its_file_and_keeps_its_network(tmp_path):
    genesis = make_genesis()
    save_genesis(tmp_path / "genesis.json", genesis)
    loaded = load_genesis(tmp_path / "genesis.json")
    assert loaded == genesis
    assert loaded.network_id() == genesis.network_id()
    assert len(agreement(loaded).committee) == 4


@pytest.mark.parametrize("save", SAVED.values(), ids=SAVED)
def test_a_genesis_reads_however_it_was_saved(tmp_path, save):
    path, genesis = tmp_path / "genesis.json", make_genesis()
    save_genesis(path, genesis)
    path.write_bytes(save(path.read_text()))
    assert load_genesis(path) == genesis


def test_a_genesis_names_the_field_that_is_wrong(tmp_path):
    value = document.render(make_genesis())
    value["exchange"]["tokens"][1]["decimals"] = "8"
    (tmp_path / "genesis.json").write_bytes(msgspec.json.encode(value))
    with pytest.raises(GenesisInvalid) as caught:
        load_genesis(tmp_path / "genesis.json")
    assert "exchange.tokens[1].decimals has to be a whole number, 0 to 9" in caught.value.sentence


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (lambda value: value.pop("vault"), "the document has no vault; write an object"),
        (lambda value: value.update(remarks=1), "has an unknown field remarks; write an object"),
        (lambda value: value.update(exchange=[]), "exchange is not an object; write an object"),
    ],
)
def test_a_genesis_with_other_fields_names_the_first(tmp_path, change, said):
    value = document.render(make_genesis())
    change(value)
    (tmp_path / "genesis.json").write_bytes(msgspec.json.encode(value))
    with pytest.raises(GenesisInvalid) as caught:
        load_genesis(tmp_path / "genesis.json")
    assert said in caught.value.sentence


def test_any_change_of_the_genesis_is_another_network():
    genesis = make_genesis()
    other = msgspec.structs.replace(genesis, time_ms=2)
    assert other.network_id() != genesis.network_id()


def bad_geneses():
    good = make_genesis()
    first, second = good.validators[:2]
    thief = msgspec.structs.replace(second, anchor_proof=first.anchor_proof)
    twin = msgspec.structs.replace(second, consensus=first.consensus)
    market = good.exchange.markets[0]
    lost = msgspec.structs.replace(market, quote=5)
    for name, genesis in {
        "possession": msgspec.structs.replace(good, validators=[first, thief]),
        "twin": msgspec.structs.replace(good, validators=[first, twin]),
        "powers": msgspec.structs.replace(good, validators=[first, second]),
        "contracts": msgspec.structs.replace(good, contracts=[]),
        "market": msgspec.structs.replace(
            good, exchange=msgspec.structs.replace(good.exchange, markets=[lost])
        ),
        "symbol": msgspec.structs.replace(
            good, exchange=msgspec.structs.replace(good.exchange, markets=[market, market])
        ),
    }.items():
        yield pytest.param(genesis, id=name)


@pytest.mark.parametrize("genesis", list(bad_geneses()))
def test_a_genesis_that_does_not_hold_together_is_refused(genesis):
    with pytest.raises(GenesisInvalid):
        check_genesis(genesis)


@pytest.mark.parametrize(
    "data",
    [b"", b"{}", b"[1]", b"\xff", b'{"name": "x"}', b" " * 2_000_000, b"[" * 4_000 + b"]" * 4_000],
)
def test_a_file_that_is_no_genesis_is_refused(tmp_path, data):
    (tmp_path / "genesis.json").write_bytes(data)
    with pytest.raises(GenesisInvalid):
        load_genesis(tmp_path / "genesis.json")


def test_a_document_names_the_field_that_is_wrong():
    value = document.render(make_genesis())
    value["validators"][1]["evm"] = "0xzz"
    with pytest.raises(Exception, match=r"validators\[1\]\.evm") as caught:
        document.parse(NetworkGenesis, value)
    assert caught.value.code == "E001"


def test_keys_survive_their_keystore(tmp_path):
    keys = create_keys()
    save_keys(tmp_path / "keys.json", keys, "pass", scrypt_n=16)
    assert load_keys(tmp_path / "keys.json", "pass") == keys
    assert keys.peer_id().startswith("12D3KooW")


def test_a_keystore_of_something_else_is_refused(tmp_path):
    keystore.write(tmp_path / "keys.json", {"wallet": b"x"}, "pass", scrypt_n=16)
    with pytest.raises(KeysMismatch, match="outcry init"):
        load_keys(tmp_path / "keys.json", "pass")


def test_a_genesis_of_the_first_version_does_not_name_it():
    later = make_genesis()
    first = of_first_release(later)
    assert "version" not in document.render(first)
    assert document.parse(NetworkGenesis, document.render(later)) == later
    assert document.parse(NetworkGenesis, document.render(first)) == first
    assert msgspec.structs.replace(first, version=later.version).network_id() != first.network_id()


def test_a_genesis_of_an_unknown_version_asks_for_a_newer_release(tmp_path):
    unknown = make_genesis().version + 1
    save_genesis(tmp_path / "genesis.json", make_genesis(version=unknown))
    with pytest.raises(GenesisInvalid, match=f"install a release that knows version {unknown}"):
        load_genesis(tmp_path / "genesis.json")
