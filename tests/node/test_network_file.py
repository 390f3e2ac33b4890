"""What founders write down becomes a genesis, and what cannot work is refused before it costs."""

import re

import msgspec
import pytest

from outcry.cli.doctor.guard_checks import PERIOD_S_MAX, check_guard, check_protection
from outcry.exchange.types.faults import InvalidGenesis
from outcry.exchange.types.genesis import PoolTerms
from outcry.node.execution.state import State
from outcry.node.faults import GenesisInvalid
from outcry.node.genesis.network_file import DAY_S, FILE_BYTES_MAX, VaultTimes, load_network_file
from outcry.node.keys import create_keys
from outcry.primitives.amounts import parse_units
from outcry.primitives.codec import Malformed
from outcry.primitives.notes.development import development_keys
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.text import document
from outcry.privacy.keys import KeysUnusable, ProvingKeys
from outcry.settlement import Deployment, GuardPlan, TokenDeployment
from outcry.settlement.deploying.block_rate import WindowBlocks
from tests.saved_files import SAVED
from tests.test_tidy import ROOT

PAGE = (ROOT / "docs" / "operations" / "own-network.md").read_text()
NAMES = ("ann", "ben", "cy", "dee")
DEPLOYMENT = Deployment(
    chain_id=5,
    vault="0x" + 40 * "7",
    tokens=[
        TokenDeployment("XOM", "0x" + 40 * "8", 8, 1),
        TokenDeployment("ETH", "0x" + 40 * "0", 8, 1),
    ],
    block=9,
)


@pytest.fixture(scope="module")
def records():
    return {
        name: msgspec.json.encode(document.render(create_keys().public(name, 100)))
        for name in NAMES
    }


@pytest.fixture
def load(tmp_path, records):
    """Loads the page's file with four founders, after replacements in it."""

    def run(*changes, stakes=(10_000,) * 4, thief=None):
        (tmp_path / "thief.json").write_bytes(msgspec.json.encode(thief))
        for name, record in records.items():
            (tmp_path / f"{name}.json").write_bytes(record)
        (told,) = re.findall(r"^```toml\n(.*?)^```$", PAGE, re.M | re.S)
        common, _, founder = told.partition("[[founders]]")
        text = common
        for number, (name, stake) in enumerate(zip(NAMES, stakes, strict=True)):
            one = founder.replace("ann.json", f"{name}.json").replace("10000", str(stake))
            text += "[[founders]]" + re.sub("0x[0-9a-fA-F]{40}", f"0x{number + 1:040x}", one)
        for old, new in changes:
            assert old in text
            text = text.replace(old, new, 1)
        (tmp_path / "network.toml").write_text(text)
        return load_network_file(tmp_path / "network.toml")

    return run


def test_the_page_s_file_becomes_a_genesis(load):
    plan = load()
    genesis = plan.draft.genesis(DEPLOYMENT, 1)
    (market,) = genesis.exchange.markets
    assert (market.base, market.quote, market.lot_units, market.tick_units) == (0, 1, 10**6, 100)
    assert (genesis.exchange.chain_id, genesis.vault_block, genesis.epoch_ms) == (5, 9, 3_600_000)
    assert genesis.exchange.powers == [250_000] * 4
    assert genesis.exchange.staking.operators[3].stake == 10_000 * 10**8
    assert plan.peers[0] == f"/ip4/203.0.113.7/tcp/4001/p2p/{genesis.validators[0].peer_id}"


@pytest.mark.parametrize("chain_id", [1, 8_453, 31_337])
def test_a_new_network_begins_with_the_newest_protocol_on_any_chain(load, chain_id):
    genesis = load().draft.genesis(msgspec.structs.replace(DEPLOYMENT, chain_id=chain_id), 1)
    assert State.first(genesis).upgrades.version_in(1) == PROTOCOL_VERSION


def with_pool(*lines):
    return "[staking]", "\n".join(["[pool]", 'keys = "pool.keys"', *lines, "[staking]"])


@pytest.fixture
def _pool_keys(tmp_path):
    (tmp_path / "pool.keys").write_bytes(ProvingKeys.development().to_bytes())


def test_a_new_network_has_the_third_vault_and_no_pool_yet(load):
    exchange = load().draft.exchange
    assert (exchange.vault_version, exchange.pool) == (3, None)


def with_times(*lines):
    return "window_s = 7200", "\n".join(lines)


def test_the_page_s_times_are_the_defaults(load):
    unstated = load(*((name, "#") for name in ("silence_s", "deadline_s", "window_s")))
    week_s = 7 * DAY_S
    assert unstated.times == VaultTimes(week_s, week_s, 7_200, 3 * DAY_S, week_s, DAY_S, None)
    assert unstated.times == load().times


@pytest.mark.parametrize(
    ("window_s", "warnings"),
    [(0, ["window"]), (7_200, []), (7 * DAY_S, []), (30 * DAY_S, ["unbonding"])],
)
def test_every_window_of_an_earlier_file_works_and_a_risky_one_is_named(load, window_s, warnings):
    plan = load(with_times(f"window_s = {window_s}"))
    genesis, times = plan.draft.genesis(DEPLOYMENT, 1), plan.times
    assert times.window_s < times.extension_s < times.tree_age_s <= PERIOD_S_MAX
    assert [one.check for one in check_protection(genesis, window_s, times.tree_age_s)] == warnings


@pytest.mark.parametrize(
    ("change", "complaints"),
    [
        ({}, []),
        ({"blocks_min": 150}, [("blocks_min", "warn")]),
        ({"blocks_min": 601}, [("blocks_min", "warn")]),
        ({"blocks_min": 701}, [("blocks_min", "fail")]),
        ({"extension_s": 7_200}, [("guard", "fail")]),
        ({"tree_age_s": 864_001}, [("guard", "warn")]),
        ({"grace_s": 2**255}, [("guard", "fail")]),
    ],
)
def test_founders_hear_of_a_deployer_s_unsafe_times(load, change, complaints):
    guard = GuardPlan(bytes(32), {0: 1}, **{"blocks_min": 450} | change)
    found = check_guard(load().draft.genesis(DEPLOYMENT, 1), 7_200, guard, WindowBlocks(600, 700))
    assert [(one.check, one.state) for one in found if one.state != "ok"] == complaints


def test_a_network_can_have_64_seats(load):
    plan = load(("[staking]", "[staking]\nseats = 64"))
    assert plan.draft.genesis(DEPLOYMENT, 1).exchange.staking.seats == 64


@pytest.mark.usefixtures("_pool_keys")
def test_a_pool_has_the_keys_of_its_file_and_amounts_that_follow_from_void_bonds(load):
    plan = load(with_pool('fees = { eth = "0.002" }', "daily = { XOM = 7 }"))
    terms = plan.draft.genesis(msgspec.structs.replace(DEPLOYMENT, chain_id=31_337), 1).exchange
    assert terms.pool == PoolTerms(development_keys(), [10**6, 200_000], [7 * 10**8, 10**8])
    with pytest.raises(InvalidGenesis, match="keys of a ceremony"):
        plan.draft.genesis(DEPLOYMENT, 1)


def test_a_pool_without_its_file_or_with_another_token_is_refused(load):
    with pytest.raises(KeysUnusable, match=r"pool\.keys"):
        load(with_pool())
    with pytest.raises(GenesisInvalid, match="there is no token BTC, only XOM, ETH"):
        load(with_pool("fees = { BTC = 1 }"))


def test_an_amount_may_stand_there_without_quotes(load):
    assert load(('lot = "0.01"', "lot = 0.01")).draft == load().draft


@pytest.mark.parametrize("save", SAVED.values(), ids=SAVED)
def test_the_files_of_founders_read_however_they_were_saved(load, tmp_path, save):
    plan = load()
    for name in ("network.toml", "ann.json"):
        (tmp_path / name).write_bytes(save((tmp_path / name).read_text()))
    assert load_network_file(tmp_path / "network.toml") == plan


def test_more_stake_is_more_power(load):
    powers = load(stakes=(10_000, 10_000, 10_500, 11_000)).draft.exchange.powers
    assert sum(powers) == 1_000_000
    assert powers[0] == powers[1] < powers[2] < powers[3]


@pytest.mark.parametrize(
    ("change", "why"),
    [
        (
            ("decimals = 8 ", "decimals = 12 "),
            "line 13: tokens[0].decimals has to be",
        ),
        (('"harbour"', '"Harbour"'), "line 1: name has to be 1 to 32 lower-case letters"),
        (('symbol = "ETH"', 'symbol = "eth"'), "tokens[1].symbol has to be up to 12 capitals"),
        (('"coin"', '"0x12"'), "contract has to be an address"),
        (('operator = "0x', 'operator = "'), "operator has to be an address"),
        (('tick = "0.0001"', 'tick = "0.0000000001"'), "is not an amount"),
        (('tick = "0.0001"', 'tick = "cheap"'), "is not a price"),
        (('lot = "0.01"', 'lot = "0.000001"'), "set lot to 0.00001 XOM or more"),
        (('lot = "0.01"', 'lot = "0,01"'), "write a point, and no comma"),
        (('lot = "0.01"', "lot = true"), "lot has to be an amount of whole tokens"),
        (('quote = "ETH"', 'quote = "BTC"'), "there is no token BTC"),
        (('void_bond = "0.01"', ""), "void_bond"),
        (("[staking]", "[fees]\nfund_pct = 3\n[staking]"), "exactly the fields"),
        (("ann.json", "zoe.json"), "cannot read"),
        (("silence_s = 604800", "silence_s = 3600"), "set silence_s and deadline_s"),
        (with_times("extension_s = 7200"), "set extension_s above 7200"),
        (with_times("tree_age_s = 259200"), "set tree_age_s above 259200"),
        (with_times("tree_age_s = 864001"), "at most 1123200 together"),
        (with_times("grace_s = 0"), "set grace_s to 7200 or more"),
        (with_times("blocks_min = -1"), "blocks_min has to be"),
        (("[staking]", "[staking"), "own-network"),
    ],
)
def test_a_mistake_is_named(load, change, why):
    with pytest.raises(GenesisInvalid, match=re.escape(why)):
        load(change)


def test_who_would_have_no_vote_is_no_founder(load):
    with pytest.raises(GenesisInvalid, match="ben stakes"):
        load(stakes=(10_000, 8_000, 10_000, 10_000))
    with pytest.raises(GenesisInvalid, match="same operator"):
        load((f"0x{2:040x}", f"0x{1:040x}"))


def test_founders_prove_that_their_anchor_keys_are_theirs(load, records):
    ann, ben = (msgspec.json.decode(records[name]) for name in ("ann", "ben"))
    plan = load((f'"{NAMES[0]}.json"', '"thief.json"'), thief=ann | {"anchor": ben["anchor"]})
    with pytest.raises(GenesisInvalid, match="anchor"):
        plan.draft.genesis(DEPLOYMENT, 1)


def test_what_the_records_do_not_allow_is_refused_before_a_vault_is_paid_for(load):
    with pytest.raises(GenesisInvalid, match="taker_ppm has to be a whole number, 0 to 100000"):
        load(("taker_ppm = 2000", "taker_ppm = 200000")).draft.genesis(DEPLOYMENT, 1)


def test_a_file_has_a_size(tmp_path):
    (tmp_path / "network.toml").write_bytes(b"#" * (FILE_BYTES_MAX + 1))
    with pytest.raises(GenesisInvalid, match="longer"):
        load_network_file(tmp_path / "network.toml")


@pytest.mark.parametrize("amount", ["-1", "nan", "inf", "1e99", "0.123", "x"])
def test_an_amount_fits_its_token(amount):
    assert parse_units("1.23", 2) == 123
    with pytest.raises(Malformed):
        parse_units(amount, 2)


def test_only_an_unusual_pool_fee_is_in_the_genesis(load):
    usual = "pool_fee_ppm = 3000"
    assert load().draft.exchange.pool_fees_ppm is None
    assert load((usual, "pool_fee_ppm = 500")).draft.exchange.pool_fees_ppm == [500]
    with pytest.raises(GenesisInvalid, match="pool_fee_ppm is one of 100, 500"):
        load((usual, "pool_fee_ppm = 7"))


def test_a_file_can_name_prices_and_budgets(load):
    budget = f'{{ name = "reserve", share = "company", account = "0x{"fd" * 20}", ppm = 50000 }}'
    named = f"service_prices = {{ storage = 7 }}\nbudgets = [{budget}]\nfee_account ="
    exchange, usual = load(("fee_account =", named)).draft.exchange, load().draft.exchange
    assert (exchange.prices.storage, exchange.budgets[0].ppm) == (7, 50_000)
    assert (usual.service_prices, usual.budgets) == (None, None)


@pytest.mark.parametrize(
    ("chain_id", "line", "day_ms"),
    [(5, "", 86_400_000), (31_337, "", 0), (5, "day_s = 60", 60_000), (31_337, "day_s = 9", 9_000)],
)
def test_the_day_of_the_validators_limits_depends_on_the_chain(load, chain_id, line, day_ms):
    plan = load(("[staking]", f"[staking]\n{line}"))
    genesis = plan.draft.genesis(msgspec.structs.replace(DEPLOYMENT, chain_id=chain_id), 1)
    assert genesis.exchange.validator_day_ms == day_ms


@pytest.mark.parametrize(
    ("chain_id", "line", "is_required"),
    [
        (5, "", True),
        (1_337, "", False),
        (5, "admission = false", False),
        (1_337, "admission = true", True),
    ],
)
def test_a_network_on_a_real_chain_begins_with_admission(load, chain_id, line, is_required):
    plan = load(("[staking]", f"[staking]\n{line}"))
    genesis = plan.draft.genesis(msgspec.structs.replace(DEPLOYMENT, chain_id=chain_id), 1)
    assert genesis.exchange.staking.admission is is_required


@pytest.mark.long
def test_a_new_network_has_sixteen_seats_unless_its_file_says_otherwise(load):
    assert load().draft.exchange.staking.seats == 16
    assert load(("[staking]", "[staking]\nseats = 32")).draft.exchange.staking.seats == 32
    with pytest.raises(GenesisInvalid, match="seats"):
        load(("[staking]", "[staking]\nseats = 65"))
