"""Prometheus itself says when each alert rings, and when it does not."""

import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.conftest import PROMTOOL

RULES = Path(__file__).resolve().parents[3] / "docs" / "operations" / "alerts.yml"
STEP_TIMEOUT_S = 60
SCRAPES = 300  # one in 15 s: 75 minutes
LATE = "75m"
EARLY = "10m"
PATIENT = "OutcryRollupsNotCommitted"  # says that nothing came for an hour

Values = Mapping[str, str]

# By alert: what its metrics show when it rings, and when all is as usual. "7+2" begins with 7 and
# grows by 2 with each scrape.
CASES: dict[str, tuple[Values, Values]] = {
    "OutcryNoCommits": ({"consensus_height": "90+0"}, {"consensus_height": "90+7"}),
    "OutcryRoundsTimeOut": (
        {"consensus_rounds_timed_out_total": "0+2", "consensus_rounds_certified_total": "0+20"},
        {"consensus_rounds_timed_out_total": "0+0", "consensus_rounds_certified_total": "0+20"},
    ),
    "OutcryQuorumSlow": (
        {
            "consensus_rounds_quorum_delay_seconds_total": "0+9",
            "consensus_rounds_certified_timed_total": "0+10",
        },
        {
            "consensus_rounds_quorum_delay_seconds_total": "0+1",
            "consensus_rounds_certified_timed_total": "0+10",
        },
    ),
    "OutcryEvidenceSeen": ({"consensus_evidence": "1+0"}, {"consensus_evidence": "0+0"}),
    "OutcryValidatorAccused": ({"validator_accused": "1+0"}, {"validator_accused": "0+0"}),
    "OutcryValidatorJailed": ({"own_jailed": "1+0"}, {"own_jailed": "0+0"}),
    "OutcryCheckMissed": ({"checks_missed_total": "0+1"}, {"checks_missed_total": "3+0"}),
    "OutcryStakeShort": ({"own_stake_short": "1+0"}, {"own_stake_short": "0+0"}),
    "OutcryScoreLow": ({"own_score": "0.4+0"}, {"own_score": "0.5+0"}),
    "OutcryGasLow": ({"gas_rollups": "9+0"}, {"gas_rollups": "10+0"}),
    "OutcryRollupForged": ({"anchor_forged": "7+0"}, {"anchor_forged": "0+0"}),
    "OutcryRollupUnknown": ({"anchor_unknown": "7+0"}, {"anchor_unknown": "0+0"}),
    "OutcryAlarm": ({"watchdog_undecided": "7+0"}, {"watchdog_undecided": "0+0"}),
    "OutcryDeadlineAnnounced": ({"watchdog_announced": "1+0"}, {"watchdog_announced": "0+0"}),
    "OutcryWatchdogFailing": ({"watchdog_failing": "1+0"}, {"watchdog_failing": "0+0"}),
    "OutcryClockWrong": (
        {"consensus_clock_ahead_seconds": "-61+0"},
        {"consensus_clock_ahead_seconds": "-1.5+0"},
    ),
    "OutcryNodeDown": ({"up": "0+0"}, {"up": "1+0"}),
    "OutcryRestartsOften": (
        {"process_start_time_seconds": "1000+1"},
        {"process_start_time_seconds": "1000+0"},
    ),
    "OutcryFilesRunOut": (
        {"process_open_fds": "900+0", "process_max_fds": "1024+0"},
        {"process_open_fds": "900+0", "process_max_fds": "65536+0"},
    ),
    "OutcryNotSigning": ({"consensus_signing": "0+0"}, {"consensus_signing": "1+0"}),
    "OutcryUpgradeNeeded": (
        {"ledger_protocol_stops_before_epoch": "57+0"},
        {"ledger_protocol_stops_before_epoch": "0+0"},
    ),
    "OutcryUnsafeProtocol": (
        {"ledger_protocol_known_faults": "2+0"},
        {"ledger_protocol_known_faults": "0+0"},
    ),
    "OutcryWithdrawalsHeld": (
        {"exchange_held_withdrawals": "1+0"},
        {"exchange_held_withdrawals": "0+0"},
    ),
    "OutcryPaused": ({"exchange_pauses": "1+0"}, {"exchange_pauses": "0+0"}),
    "OutcryMissesVotes": (
        {"validator_missed_votes_total": "0+5", "consensus_rounds_certified_total": "0+20"},
        {"validator_missed_votes_total": "0+1", "consensus_rounds_certified_total": "0+20"},
    ),
    "OutcryPassedOver": ({"validator_passed_over": "1+0"}, {"validator_passed_over": "0+0"}),
    "OutcryJournalSlow": (
        {"driver_flush_seconds_total": "0+6", "driver_flushes_total": "0+100"},
        {"driver_flush_seconds_total": "0+1", "driver_flushes_total": "0+100"},
    ),
    "OutcryJournalLarge": ({"journal_bytes": "2e9+0"}, {"journal_bytes": "1e7+0"}),
    "OutcryDiskNearlyFull": (
        {"disk_free_bytes": "9e9+0", "disk_size_bytes": "1e11+0", "pruning_reserve_bytes": "0+0"},
        {"disk_free_bytes": "2e10+0", "disk_size_bytes": "1e11+0", "pruning_reserve_bytes": "0+0"},
    ),
    "OutcryPruningInsufficient": (
        {"pruning_missing_bytes": "1e9+0"},
        {"pruning_missing_bytes": "0+0"},
    ),
    "OutcryIndexerBehind": ({"indexer_behind": "1001+25"}, {"indexer_behind": "25+0"}),
    "OutcryPartFails": ({"supervisor_failures_total": "0+1"}, {"supervisor_failures_total": "3+0"}),
    "OutcryIndexerFails": ({"indexer_failures_total": "0+1"}, {"indexer_failures_total": "3+0"}),
    "OutcryPeerLags": ({"validator_rounds_behind": "51+0"}, {"validator_rounds_behind": "3+0"}),
    "OutcryPeerNotLinked": ({"peer_linked": "0+0"}, {"peer_linked": "1+0"}),
    "OutcryPeerQueueGrows": ({"peer_queue_messages": "5000+0"}, {"peer_queue_messages": "0+0"}),
    "OutcryExecutionBehind": (
        {"consensus_height": "100+7", "ledger_height": "40+7"},
        {"consensus_height": "100+7", "ledger_height": "99+7"},
    ),
    "OutcryPricesNotReported": ({"oracle_sources": "0+0"}, {"oracle_sources": "3+0"}),
    "OutcryPriceNotGood": (
        {"perpetual_price_good": "0+0"},
        {"perpetual_price_good": "1+0"},
    ),
    "OutcryChainHeadOld": (
        {"observer_head_age_seconds": "301+15"},
        {"observer_head_age_seconds": "24+0"},
    ),
    "OutcrySettlementFails": ({"settlement_failing": "1+0"}, {"settlement_failing": "0+0"}),
    "OutcryTokenUnpayable": (
        {"settlement_unpayable_tokens": "1+0"},
        {"settlement_unpayable_tokens": "0+0"},
    ),
    "OutcryChainUnreachable": ({"observer_reachable": "0+0"}, {"observer_reachable": "1+0"}),
    "OutcryRollupsNotCommitted": (
        {"rollups_pending": "1+0", "anchor_committed": "5+0"},
        {"rollups_pending": "1+0", "anchor_committed": "5+1"},
    ),
    "OutcryProofsWrong": ({"pool_wrong_proofs": "0+1"}, {"pool_wrong_proofs": "7+0"}),
    "OutcryPoolDrains": ({"pool_hidden_units": "10000-5"}, {"pool_hidden_units": "10000-3"}),
    "OutcryProvenBacklog": (
        {"proven_backlog_seconds": "2101+0"},
        {"proven_backlog_seconds": "60+0"},
    ),
    "OutcryProvenDeadline": (
        {"proven_deadline_seconds": "1799+0"},
        {"proven_deadline_seconds": "3600+0"},
    ),
    "OutcryProvenBondMissing": ({"proven_has_bond": "0+0"}, {"proven_has_bond": "1+0"}),
    "OutcryProvenRevert": ({"proven_reverts": "0+1"}, {"proven_reverts": "2+0"}),
    "OutcryProvenForeignBlock": ({"proven_foreign_block": "1+0"}, {"proven_foreign_block": "0+0"}),
    "OutcryProvenDutiesFail": ({"proven_troubles": "1+0"}, {"proven_troubles": "0+0"}),
    "OutcryTicketsExpire": ({"funds_expired_tickets": "1+0"}, {"funds_expired_tickets": "0+0"}),
    "OutcryFundSizeRare": ({"funds_rare_sizes": "1+0"}, {"funds_rare_sizes": "0+0"}),
    "OutcryFundLimitReached": ({"funds_limit_percent": "90+0"}, {"funds_limit_percent": "89+0"}),
    "OutcryFundDrains": ({"funds_outflow_percent": "10+0"}, {"funds_outflow_percent": "9+0"}),
    "OutcryTreasuryEmpty": ({"funds_treasury_empty": "1+0"}, {"funds_treasury_empty": "0+0"}),
    "OutcryPositionsLate": ({"watch_late": "1+0"}, {"watch_late": "0+0"}),
    "OutcryWatchKeyMissing": (
        {"watch_lacks_key": "1+0", "consensus_signing": "1+0"},
        {"watch_lacks_key": "0+0", "consensus_signing": "1+0"},
    ),
}


def series(alert: str, name: str, values: str) -> dict[str, str]:
    """A metric as each scrape finds it, on a node that has nothing but what `alert` looks at."""
    labels = {"job": "outcry", "instance": alert}
    if name.startswith(("validator_", "peer_")):
        labels["validator"] = alert
    if not name.startswith(("up", "process_")):
        name = f"outcry_{name}"
    text = ", ".join(f'{label}="{value}"' for label, value in labels.items())
    return {"series": f"{name}{{{text}}}", "values": f"{values}x{SCRAPES}"}


def case(cases: Mapping[str, Values], *, rings: bool, at: str = LATE) -> dict[str, Any]:
    """What promtool is to find when Prometheus has seen these values for so long."""
    return {
        "interval": "15s",
        "input_series": [
            series(alert, *item) for alert, values in cases.items() for item in values.items()
        ],
        "promql_expr_test": [
            {
                "expr": 'count by (alertname) (ALERTS{alertstate="firing"})',
                "eval_time": at,
                "exp_samples": [
                    {"labels": f'{{alertname="{alert}"}}', "value": 1} for alert in cases if rings
                ],
            }
        ],
    }


def test_every_alert_has_a_case() -> None:
    groups = yaml.safe_load(RULES.read_text())["groups"]
    assert {rule["alert"] for group in groups for rule in group["rules"]} == CASES.keys()


@pytest.mark.extras("promtool")
def test_each_alert_rings_when_it_should_and_only_then(tmp_path: Path) -> None:
    tests = [
        case({alert: both[0] for alert, both in CASES.items()}, rings=True),
        case({alert: both[1] for alert, both in CASES.items()}, rings=False),
        case({PATIENT: CASES[PATIENT][0]}, rings=False, at=EARLY),
    ]
    file = tmp_path / "alerts_test.yml"
    file.write_text(yaml.safe_dump({"rule_files": [str(RULES)], "tests": tests}))
    done = subprocess.run(
        [PROMTOOL, "test", "rules", file],
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
