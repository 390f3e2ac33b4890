"""What `outcry status` says of a node, and what its operator is told to do next."""

import re
from typing import Any

import pytest
from msgspec import structs

from outcry.answers.node import (
    EvmView,
    GasView,
    OwnView,
    P2pView,
    PauseView,
    PeerView,
    ProtocolView,
    Status,
)
from outcry.cli.doctor.diagnosis import diagnose
from outcry.cli.status import _link_lines, _window_line, paused_line, protocol_line
from outcry.client.synchronous import Trader
from outcry.p2p.faults import AddressNotAllowed

WELL = Status(
    name="eve",
    role="validator",
    version="0",
    network="00",
    pid=1,
    rss_mb=1,
    ready=True,
    signing=True,
    height=9,
    epoch=7,
    round=9,
    time_ms=0,
    root="00",
    checkpoint=None,
    validators=4,
    agreement_faults_max=1,
    fairness_faults_max=0,
    passed_over=[],
    accused=[],
    peers_connected=0,
    peers=[],
    evm=EvmView(True, 1, 0, 0, stopped=False),
    rollup=0,
    mempool=0,
    own=OwnView("voting"),
    gas=GasView("0x0e", 1.0, 1_000),
    clock_ahead_ms=20,
)


def advised(**changed: Any) -> list[tuple[str, str]]:
    """How bad each finding is, and what it advises."""
    return [(item.state, item.advice) for item in diagnose(structs.replace(WELL, **changed))]


def test_a_validator_that_hears_of_nobody_what_it_signed_needs_the_others() -> None:
    ((state, advice),) = advised(signing=False, asking=True)
    assert (state, advice.split()[0]) == ("warn", "connect")


def test_a_pause_is_shown_with_the_vote_that_ends_it() -> None:
    market = PauseView("market", "XOM-USD", None, 48, is_ending=False)
    action = PauseView("action", "Withdraw", "0xa1", 50, is_ending=True)
    assert paused_line([market, action]) == (
        "market XOM-USD since block 48; "
        "action Withdraw of 0xa1 since block 50, until the next epoch"
    )
    ((state, advice),) = advised(paused=[market, action])
    assert (state, advice.rpartition(": ")[2]) == ("warn", "outcry vote resume 48")


def test_old_messages_in_a_standstill_say_nothing_about_the_clock() -> None:
    stalled = structs.replace(WELL, stalled_s=30, signing=False, clock_ahead_ms=11_000)
    assert "clock" not in [finding.check for finding in diagnose(stalled)]


def test_each_missing_link_is_named_with_its_reason() -> None:
    private = AddressNotAllowed("/ip4/10.0.0.1/tcp/1").sentence
    peers = [
        PeerView("a", 0, True, "", "ann"),
        PeerView("b", 1, False, "", "bob", dial_error="no answer at HERE"),
        PeerView("c", 2, False, "", "cat", dial_error=private),
        PeerView("f", 3, True, "", "fay", relay="a", dial_error="no answer at THERE"),
    ]
    status = structs.replace(WELL, peers=peers, unreachable=["bob", "cat"], p2p=P2pView("e", 1, []))
    bob, cat = diagnose(status)
    assert bob.what.startswith("cannot reach bob: no answer at HERE")
    assert "private_networks" in cat.advice
    lines = _link_lines(status)
    assert (lines["relayed"], lines["unreachable"]) == ("fay through ann", "bob, cat")


@pytest.mark.parametrize("field", ["forged_rollup", "unknown_rollup"])
def test_a_rollup_block_that_the_node_has_not_cut_is_the_first_finding(field: str) -> None:
    (state, advice), *_ = advised(evm=structs.replace(WELL.evm, **{field: 7}), stalled_s=30)
    assert state == "fail"
    assert advice.endswith("Forged blocks")


def test_status_says_that_a_theft_cannot_be_stopped_without_a_window() -> None:
    assert "cannot be stopped" in _window_line(0)["disputes"]
    assert "1,800 s" in _window_line(1_800)["disputes"]
    assert _window_line(None) == {}


def test_nothing_is_advised_to_a_node_that_is_well() -> None:
    assert advised() == []
    assert advised(role="gateway", signing=False, own=None, gas=None, clock_ahead_ms=None) == []


@pytest.mark.parametrize(
    ("own", "state", "advice"),
    [
        (OwnView("jailed", jailed_until=9), "fail", "outcry validator unjail"),
        (OwnView("jailed", jailed_until=5), "fail", "outcry validator unjail"),
        (OwnView("jailed", jailed_until=9, asked=True), "warn", "leave it running"),
        (OwnView("unregistered"), "fail", "outcry validator request-join"),
        (OwnView("candidate"), "warn", "outcry validator status"),
        (OwnView("leaving"), "warn", "leave it running until"),
        (OwnView("unbonding", needed=False), "warn", "stop it"),
        (OwnView("voting"), "warn", "leave it running: it signs again by itself"),
        (None, "warn", "leave it running: it signs again by itself"),
    ],
)
def test_a_validator_that_signs_nothing_is_told_why_and_what_to_do(
    own: OwnView | None, state: str, advice: str
) -> None:
    ((found, said),) = advised(own=own, signing=False)
    assert found == state
    assert said.startswith(advice)


@pytest.mark.parametrize("changed", [{}, {"stalled_s": 60}, {"ready": True}])
def test_a_signer_that_is_away_is_named_first(changed: dict[str, Any]) -> None:
    told = {"ready": False, "signing": False, "signer_trouble": "its signer does not answer"}
    found, *others = diagnose(structs.replace(WELL, **told | changed))
    assert (found.check, found.what) == ("signer", "signs nothing: its signer does not answer")
    assert [other.check for other in others] == ["blocks"] * ("stalled_s" in changed)


def test_a_stake_that_became_too_small_is_told_before_it_costs_the_place() -> None:
    assert advised(own=OwnView("voting", short=1)) == [("fail", "outcry validator top-up AMOUNT")]


def test_a_node_that_catches_up_is_not_judged_by_old_blocks() -> None:
    own = OwnView("jailed", jailed_until=9)
    assert advised(own=own, ready=False, signing=False) == [("warn", "leave it running")]


@pytest.mark.parametrize(
    ("linked", "said"), [(1, "connected to 1 other validators"), (3, "no block for 60 s")]
)
def test_while_no_block_comes_it_says_whether_the_node_is_cut_off(linked: int, said: str) -> None:
    peers = [PeerView(f"p{place}", place, True, "") for place in range(linked)]
    changed = {"stalled_s": 60, "ready": False, "signing": False, "peers": peers}
    (finding,) = diagnose(structs.replace(WELL, **changed))
    assert (finding.check, finding.state) == ("blocks", "fail")
    assert said in finding.what


def test_a_silent_validator_of_a_network_that_stands_still_is_told_of_the_joint_restart() -> None:
    peers = [PeerView(f"p{place}", place, True, "") for place in range(3)]
    ((_, advice),) = advised(stalled_s=60, ready=False, signing=False, peers=peers)
    assert advice.endswith("Joint restart")


@pytest.mark.parametrize(("rollups", "state"), [(0, "fail"), (9, "warn")])
def test_who_runs_out_of_gas_is_told_which_account_needs_it(rollups: int, state: str) -> None:
    (finding,) = diagnose(structs.replace(WELL, gas=GasView("0x0e", 0.1, rollups)))
    assert (finding.check, finding.state) == ("gas", state)
    assert "0x0e" in finding.what


@pytest.mark.parametrize(
    ("ahead_ms", "state", "said"),
    [(2_500, "warn", "2.5 s ahead of"), (-61_000, "fail", "61.0 s behind")],
)
def test_a_wrong_clock_is_told_with_how_wrong_it_is(ahead_ms: int, state: str, said: str) -> None:
    (finding,) = diagnose(structs.replace(WELL, clock_ahead_ms=ahead_ms))
    assert (finding.check, finding.state) == ("clock", state)
    assert said in finding.what


@pytest.mark.parametrize(
    ("told", "said"),
    [
        (None, ["version 1"]),
        (ProtocolView(1, 1), ["version 1", "this node supports up to 1"]),
        (ProtocolView(1, 2, 2, 0, 0, 600_000), ["60.0% of the power has announced version 2"]),
        (ProtocolView(1, 2, 2, 57, 10**12, 850_000), ["version 2 starts with epoch 57", "85.0%"]),
        (ProtocolView(1, 1, 2, 57, 10**12, 850_000, 57), ["STOPS before epoch 57: install"]),
    ],
)
def test_the_line_says_what_is_in_force_and_what_comes(
    told: ProtocolView | None, said: list[str]
) -> None:
    line = protocol_line(told)
    assert [part for part in said if part not in line] == []
    assert ("STOPS" in line) == (told is not None and told.stops_before_epoch > 0)


@pytest.mark.long
def test_the_cost_of_a_third_stands_beside_the_value_of_the_vault(outcry, outcry_node):
    url = outcry_node.url
    with (
        Trader.connect(url, outcry_node.wallet(XOM=100)) as seller,
        Trader.connect(url, outcry_node.wallet(USD=1_000)) as buyer,
    ):
        before = buyer.validators.takeover()
        assert (before.stake_value, "XOM" in before.unpriced) == (None, True)
        for trader, place in ((seller, seller.sell), (buyer, buyer.buy)):
            trader.confirm(trader.authorize())
            trader.confirm(place("XOM-USD", 10, 2))
        priced = buyer.validators.takeover()
        outcry_node.wallet(XOM=50, USD=7)
        assert buyer.validators.takeover().vault_value - priced.vault_value == 107 * 10**6
    shown = outcry("status", "--node", url).out
    assert re.search(r"costs about [34],[\d.]+ XOM \([78],[\d.]+ USD\); the vault holds", shown)
    # Its score gives the founder a weight of 8,750 to 10,000, and the cap lifts others by a tenth.
    assert 8_750 / 2.3 < priced.stake / 10**8 < 10_010 / 2.3
    assert priced.stake_value == 2 * priced.stake // 100
