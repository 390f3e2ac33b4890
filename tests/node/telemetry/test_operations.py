"""What operators are given agrees with itself: the dashboard and the alerts."""

import re
from pathlib import Path

import pytest
import yaml

from outcry.consensus.late import LATE_ROUNDS_MAX
from outcry.consensus.leaders import PENALTY_ROUNDS_MAX
from outcry.consensus.participation.score import SCORE_ONE, SCORE_START
from outcry.consensus.replica.watch import WATCH_MARGIN_MS
from outcry.consensus.timing import Timing
from outcry.features.funds.service.monitor import OUTFLOW_PERCENT_MIN
from outcry.node.agreement.driver import UNEXECUTED_BLOCKS_MAX
from outcry.node.node import CATCHING_UP_HEIGHTS
from outcry.node.opening import JOURNAL_BYTES_MAX
from outcry.node.settlement.gas_account import ROLLUPS_MIN
from outcry.node.telemetry.dashboard import dashboard
from outcry.p2p import Limits

FOLDER = Path(__file__).resolve().parents[3] / "docs" / "operations"
DASHBOARD = dashboard()
ALERTS = yaml.safe_load((FOLDER / "alerts.yml").read_text())
PANELS = [panel for panel in DASHBOARD["panels"] if panel["type"] != "row"]
RULES = [rule for group in ALERTS["groups"] for rule in group["rules"]]
ROWS = {
    "Attesters",
    "Agreement",
    "Own validators",
    "Validators",
    "Journal and disk",
    "Network",
    "Execution",
    "Funds",
    "Cross-chain swaps",
    "Proven markets",
}
GRID_WIDTH = 24


def names(panels):
    return [panel["title"] for panel in panels]


def overlap(one, other):
    across = one["x"] < other["x"] + other["w"] and other["x"] < one["x"] + one["w"]
    down = one["y"] < other["y"] + other["h"] and other["y"] < one["y"] + one["h"]
    return across and down


def test_the_dashboard_has_its_rows_and_variables():
    assert {panel["title"] for panel in DASHBOARD["panels"] if panel["type"] == "row"} == ROWS
    variables = {item["name"] for item in DASHBOARD["templating"]["list"]}
    assert {"datasource", "instance"} <= variables
    assert DASHBOARD["schemaVersion"] >= 38


def test_panels_have_their_own_place_and_number():
    places = [panel["gridPos"] for panel in DASHBOARD["panels"]]
    assert all(place["x"] + place["w"] <= GRID_WIDTH for place in places)
    clashes = [
        (one, other)
        for number, one in enumerate(places)
        for other in places[:number]
        if overlap(one, other)
    ]
    assert clashes == []
    numbers = [panel["id"] for panel in DASHBOARD["panels"]]
    assert len(set(numbers)) == len(numbers)


@pytest.mark.parametrize("panel", PANELS, ids=names(PANELS))
def test_a_panel_asks_the_chosen_source_for_the_chosen_nodes(panel):
    assert panel["description"]
    assert panel["targets"]
    for target in panel["targets"]:
        assert target["datasource"]["uid"] == "${datasource}"
        selected = re.findall(r"(?:outcry|process)_\w+(\{[^}]*\})?", target["expr"])
        assert all('instance=~"$instance"' in braces for braces in selected), target["expr"]


@pytest.mark.parametrize("rule", RULES, ids=[rule["alert"] for rule in RULES])
def test_an_alert_says_how_bad_it_is_and_what_to_do_next(rule):
    assert rule["expr"]
    assert rule["labels"]["severity"] in {"warning", "critical"}
    assert rule["annotations"]["summary"]
    assert len(rule["annotations"]["description"].split(".")) >= 2
    assert re.fullmatch(r"\d+[sm]", rule.get("for", "0s"))


def test_alerts_have_names_of_their_own():
    found = [rule["alert"] for rule in RULES]
    assert len(set(found)) == len(found)


def test_texts_of_alerts_have_the_limits_of_the_program():
    """The figures in what an operator reads when an alert rings."""
    texts = {rule["alert"]: rule["annotations"]["description"] for rule in RULES}
    limits = Limits()
    for alert, part in {
        "OutcryQuorumSlow": f"time out after {Timing().round_timeout_ms / 1_000} s",
        "OutcryClockWrong": f"From {WATCH_MARGIN_MS // 1_000} s on",
        "OutcryMissesVotes": f"within {({10: 'ten'})[LATE_ROUNDS_MAX]} rounds",
        "OutcryPassedOver": f"after at most {PENALTY_ROUNDS_MAX:,} rounds",
        "OutcryJournalLarge": f"At {JOURNAL_BYTES_MAX >> 30} GiB",
        "OutcryPeerQueueGrows": f"At {limits.outbox_messages_max:,} messages or "
        f"{limits.outbox_bytes_max >> 20} MiB",
        "OutcryExecutionBehind": f"at {UNEXECUTED_BLOCKS_MAX} blocks",
    }.items():
        assert part in texts[alert]


@pytest.mark.parametrize(
    ("alert", "thresholds"),
    {
        "OutcryExecutionBehind": [CATCHING_UP_HEIGHTS],
        "OutcryGasLow": [ROLLUPS_MIN],
        "OutcryScoreLow": [SCORE_START / SCORE_ONE],
        "OutcryQuorumSlow": [Timing().round_timeout_ms / 3_000],
        "OutcryJournalLarge": [JOURNAL_BYTES_MAX / 2],
        "OutcryPeerQueueGrows": [Limits().outbox_messages_max / 4, Limits().outbox_bytes_max / 4],
        "OutcryFundDrains": [OUTFLOW_PERCENT_MIN],
    }.items(),
)
def test_the_thresholds_of_an_alert_follow_the_limits_of_the_program(alert, thresholds):
    [expression] = [rule["expr"] for rule in RULES if rule["alert"] == alert]
    assert [float(found) for found in re.findall(r"[<>]=? ([\d.]+)", expression)] == thresholds


def test_a_threshold_is_drawn_where_its_alert_rings():
    """The line in a panel is the number in the rule that the panel's description names."""
    by_name = {rule["alert"]: rule["expr"] for rule in RULES}
    checked = 0
    for panel in PANELS:
        named = re.search(r"(Outcry\w+) warns above the line", panel["description"])
        if named is None:
            continue
        line = panel["fieldConfig"]["defaults"]["thresholds"]["steps"][-1]["value"]
        numbers = [float(text) for text in re.findall(r"> ([\d.]+)", by_name[named[1]])]
        assert line in numbers, panel["title"]
        checked += 1
    assert checked > 0
