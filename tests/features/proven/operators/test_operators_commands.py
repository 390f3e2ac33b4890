"""The commands with which operators open proven markets, against a node and its chain."""

import json
from hashlib import sha256
from pathlib import Path

import pytest
from msgspec.structs import replace

from outcry.client.synchronous import Trader, Viewer
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator_wallet
from outcry.exchange.types.resolutions import MOTION_KINDS
from outcry.features.proven.cli.doctor import check_keys, check_proven
from outcry.features.proven.cli.operators.contracts import open_quorum
from outcry.features.proven.cli.operators.terms_file import TermsFileInvalid
from outcry.features.proven.types.actions import OperateState
from outcry.features.proven.types.queries import STATUS
from outcry.features.proven.types.terms import provers_address
from outcry.features.states.settlement.deployment import StatesDeployment, StatesPlan
from outcry.features.states.types.keys import development_state_keys
from outcry.node.config import load_config
from outcry.settlement import dev_key
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.proven.nodes import proven_copy

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("_verified_once")]

FILE = Path("proven.toml")
TERMS = """
contract = "0x{}"
state = 1
block_s = 5
block_slots = 32
backlog_slots = 100
tokens = [{{symbol = "XOM", fee = "0.5"}}, {{symbol = "USD", fee = "0.25"}}]

[[markets]]
symbol = "XOM-USD"
base = "XOM"
quote = "USD"
lot = "0.1"
tick = "0.001"
maker_ppm = 100
taker_ppm = 200
minimum = "20"
"""


@pytest.fixture(scope="module")
def node(proven_template, tmp_path_factory):
    with proven_copy(proven_template, tmp_path_factory.mktemp("node"), is_resolved=False) as node:
        node.operator = operator_wallet(Cluster(node.layout.root), "v0")
        yield node


@pytest.fixture
def proven(node, outcry, monkeypatch):  # noqa: F811
    """`outcry proven` as the validator's operator; its result, or its refusal."""
    passphrase = node.layout.passphrase.read_text()
    node.operator.save(Path("outcry-wallet.json"), passphrase, light=True)
    for name, value in {"NODE": node.url, "EVM": node.evm, "PASSPHRASE": passphrase}.items():
        monkeypatch.setenv(f"OUTCRY_{name}", value)
    FILE.write_text(TERMS.format(node.terms.location.contract.hex()))

    def run(*words, code=0):
        done = outcry("proven", *map(str, words), "--json")
        assert done.code == code, done.err
        return done.err if code else json.loads(done.out)

    return run


def config_of(node):
    return node.layout.node("v0") / "config.toml"


def operated(node):
    with Viewer.connect(node.url) as viewer:
        return viewer.query(STATUS).operated


def test_sizing_follows_the_benchmarks_and_the_rule_for_bonds(proven):
    busy, quiet = proven("size", 100), proven("size", 1, "--value", 50, "--move", 20)
    assert (busy["cores"], busy["trades_at_risk"]) == (31, 11_321)
    assert (quiet["backlog_s"], quiet["bond"]) == (2_400, 2_400 * 10)
    assert proven("size", "nan", code=2)


def test_a_deployment_happens_once_and_its_draft_opens_markets_like_the_signed(node, proven):
    deploy = "deploy", "0x" + node.terms.location.contract.hex(), "--bond", 7, "--yes"
    assert "exists" in proven(*deploy, code=2)
    FILE.unlink()
    assert proven(*deploy)["state"] == proven(*deploy, "--output", "again.toml")["state"] == 2
    assert "the fee of XOM is empty" in proven("vote", FILE, "--yes", code=1)
    FILE.write_text(FILE.read_text().replace('""', '"1"'))
    proven("vote", FILE, "--yes")
    found = operated(node)
    assert (found.state, found.block_slots) == (2, 32)
    assert [(one.symbol, one.tick_units / one.lot_units) for one in found.markets] == [
        (one.symbol, one.tick_units / one.lot_units) for one in node.genesis.exchange.markets
    ]


def test_a_vote_has_the_files_amounts_in_units(node, proven):
    assert "bond: 1000 stake tokens" in proven("vote", FILE, code=2)
    proven("vote", FILE, "--yes")
    found = operated(node)
    assert proven("bond", "--config", config_of(node))["bond"] == "1000"
    (market,) = found.markets
    assert [token.fee_units for token in found.tokens] == [50_000_000, 250_000]
    assert (market.lot_units, market.tick_units, market.minimum_units) == (10**7, 100, 2 * 10**7)


def test_the_doctor_compares_the_running_state_with_the_chain(node, proven):
    config = load_config(config_of(node))
    proven("vote", FILE, "--yes")
    assert [one.state for one in check_proven(config, node.genesis)] == ["ok", "ok"]
    with Trader.connect(node.url, node.operator) as operator:
        operator.confirm(operator.validators.authorize_staking())
        operator.confirm(operator.batch([OperateState(replace(node.terms, block_slots=33))]))
    assert [one.what[:4] for one in check_proven(config, node.genesis)] == ["E792"]


def test_the_doctor_finds_a_missing_or_damaged_key(node, tmp_path):
    file, keys = tmp_path / "node.toml", development_state_keys(1, 2)
    file.write_text(config_of(node).read_text().partition("[proven]")[0] + '[proven]\nkeys = "k"')
    config = load_config(file)
    assert [one.state for one in check_proven(config, None)] == ["fail"]
    keys = replace(keys, large=replace(keys.large, file=sha256(b"key").digest()))
    (tmp_path / "k").mkdir()
    for content, state in (b"damaged", "fail"), (b"key", "ok"):
        (tmp_path / "k" / keys.large.file_name).write_bytes(content)
        assert check_keys(config, deployed(keys, 2)).state == state
    keys = replace(keys, exit=replace(keys.exit, file=sha256(b"lost").digest()))
    assert "exit.key is missing" in check_keys(config, deployed(keys, 1)).what
    assert check_keys(config, deployed(keys, 2)).state == "ok"


def deployed(keys, version):
    return StatesDeployment(1, bytes(20), 0, StatesPlan(keys, bytes(20), 0, 0, 0, 0, 0), version)


def test_motions_that_differ_only_in_a_size_read_differently(node):
    one, other = (OperateState(replace(node.terms, block_s=seconds)) for seconds in (1, 2))
    assert one.text() != other.text()
    assert one.kind in MOTION_KINDS


def test_wrong_terms_get_no_vote(proven):
    terms = FILE.read_text()
    for right, wrong, refusal in (
        ("state = 1", "state = 0", "E791"),
        ("block_slots = 32", "block_slots = 33", "E792"),
        ("state = 1", "state =", TermsFileInvalid.code),
        ("minimum", "least", TermsFileInvalid.code),
        ("block_s = 5", "block_s = 601", "block_s"),
        ('"0.001"', '"0.000001"', "tick times lot of XOM-USD"),
        (', {symbol = "USD", fee = "0.25"}', "", "not among the [[tokens]]"),
    ):
        FILE.write_text(terms.replace(right, wrong))
        assert refusal in proven("vote", FILE, "--yes", code=1)


@pytest.mark.long
def test_a_further_token_is_listed_at_the_end(node, proven):
    last = node.genesis.exchange.tokens[-1].symbol
    assert proven("add-token", FILE, last, "--yes") == {"tokens": ["XOM", "USD", last]}


@pytest.mark.long
def test_forwarded_fees_open_the_provers_account(node):
    contract, provers = node.terms.location.contract, provers_address(node.genesis.network_id())
    place = [node.evm], "0x" + contract.hex(), 1
    with open_quorum(node.genesis, *place, dev_key(1)) as quorum:
        node.mint(quorum.address, USD=3)
        quorum.chain.send(quorum.forward(1))
    node.wait_for_vault()
    with Viewer.connect(node.url) as viewer:
        assert [one.free for one in viewer.account(provers).balances if one.free] == [3_000_000]


def test_a_bond_is_withdrawn_to_another_address_and_posted_again(node, proven):
    bond = "bond", "--config", config_of(node), "--terms", FILE
    left = proven(*bond, "--withdraw-to", "0x" + "12" * 20)
    assert (left["bond"], left["free"]) == ("0", "0")
    assert "E771: this takes 1000 XOM" in proven(*bond, "--post", code=1)
    node.mint(node.operator.account, XOM=10_000)
    posted = proven(*bond, "--post")
    assert (posted["bond"], posted["free"]) == ("1000", "9000")
