"""Limits in docs/operations/monitoring.md, and the thresholds of `docs/operations/alerts.yml`."""

import re

import yaml

from outcry.consensus.participation.score import SCORE_ONE, SCORE_START
from outcry.consensus.timing import ROUND_TIMEOUT_MS_MAX, Timing
from outcry.exchange.money.overdue import UNSETTLED_MS_MAX
from outcry.features.funds.service.monitor import OUTFLOW_PERCENT_MIN, SIZE_PURCHASES_MIN
from outcry.features.loans.lib.discovery import LATE_MS
from outcry.node.node import CATCHING_UP_HEIGHTS
from outcry.node.opening import JOURNAL_BYTES_MAX
from outcry.node.orders.backpressure.forecast import WAIT_MS_MAX
from outcry.node.settlement.gas_account import ROLLUPS_MIN
from outcry.node.settlement.health import STOP_TIME_PARTS, THRIFTY_PAUSE_S
from outcry.node.telemetry.pulse import IDLE_INTERVALS_MAX, STALLED_S_MIN
from outcry.p2p import Limits
from tests.test_tidy import ROOT

_GROUPS = yaml.safe_load((ROOT / "docs/operations/alerts.yml").read_text())["groups"]
RULES = {rule["alert"]: rule for group in _GROUPS for rule in group["rules"]}
_NUMBERS = {2: "two", 4: "four", 5: "five", 10: "ten"}
_UNITS = {"m": "min", "s": "s"}
_MIB = 1 << 20


def thresholds(alert: str) -> list[float]:
    """The numbers with which a rule compares."""
    return [float(found) for found in re.findall(r"[<>] ([\d.]+)", RULES[alert]["expr"])]


def row(alert: str, condition: str) -> str:
    """The beginning of an alert's row; `{}` in the condition are its thresholds."""
    lasting = RULES[alert].get("for", "")
    told = condition.format(*thresholds(alert))
    if lasting:
        told += f" ({lasting[:-1]} {_UNITS[lasting[-1]]})"
    return f"| `{alert}` | {told} |"


assert LATE_MS == 60_000
_queue = thresholds("OutcryPeerQueueGrows")
_flush_ms = 1_000 * thresholds("OutcryJournalSlow")[0]
assert thresholds("OutcryExecutionBehind") == [CATCHING_UP_HEIGHTS]
assert thresholds("OutcryGasLow") == [ROLLUPS_MIN]
assert thresholds("OutcryScoreLow") == [SCORE_START / SCORE_ONE]
assert thresholds("OutcryQuorumSlow") == [Timing().round_timeout_ms / 3_000]
assert thresholds("OutcryJournalLarge") == [JOURNAL_BYTES_MAX / 2]
assert _queue == [Limits().outbox_messages_max / 4, Limits().outbox_bytes_max / 4]
_offset_s = int(RULES["OutcryNoCommits"]["expr"].partition("offset ")[2].partition("s ")[0])

FIGURES = [
    f"more than {WAIT_MS_MAX // 1_000} seconds, `outcry_intake_refused_total`",
    f"No block came for {STALLED_S_MIN:.0f} seconds, or for {_NUMBERS[IDLE_INTERVALS_MAX]} times",
    f"at most {_offset_s // 2} seconds, because `OutcryNoCommits` looks {_offset_s} seconds back",
    row("OutcryNoCommits", f"no block came for {_offset_s} s"),
    f"No leader has more than {ROUND_TIMEOUT_MS_MAX // 1_000} s for a block, and an idle network "
    f"commits blocks at least every {Timing().rest_ms // 1_000} s",
    row("OutcryRoundsTimeOut", "more than {:.0%} of the rounds time out"),
    row("OutcryQuorumSlow", "a certificate takes more than {} s"),
    row("OutcryEvidenceSeen", "a node has proof that a validator signed twice"),
    row("OutcryValidatorAccused", "final blocks have such a proof"),
    row("OutcryValidatorJailed", "your validator is jailed"),
    row(
        "OutcryCheckMissed", "your attester has missed a [check](../internals/elections.md#checks)"
    ),
    row("OutcryStakeShort", "an election found your stake too small"),
    row("OutcryScoreLow", "the score is below {}"),
    f"A newcomer has a score of {SCORE_START / SCORE_ONE}",
    row("OutcryGasLow", "the gas pays for fewer than {:.0f} rollup blocks"),
    row("OutcryRollupForged", "the vault has a [forged rollup block](keys.md#forged-blocks)"),
    row("OutcryRollupUnknown", "the vault has a rollup block whose blocks a node does not get"),
    row(
        "OutcryAlarm",
        "a rollup block is suspect or has an [alarm](alarms.md), and you have not declined it",
    ),
    row("OutcryDeadlineAnnounced", "somebody has announced a missed deadline to the vault"),
    row("OutcryWatchdogFailing", "a node cannot check the vault, or cannot send its alarm"),
    row("OutcryClockWrong", "the clock is wrong by more than {:.0f} s"),
    row("OutcryNodeDown", "a node does not answer"),
    row("OutcryRestartsOften", "a node was started more than {:.0f} times in 30 minutes"),
    row("OutcryFilesRunOut", "more than {:.0%} of the file descriptors are in use"),
    row("OutcryNotSigning", "a validator signs nothing"),
    row("OutcryUpgradeNeeded", "the node does not know a version that will start"),
    row(
        "OutcryUnsafeProtocol",
        "the version in force has a [known theft](upgrading.md#unsafe-versions)",
    ),
    row("OutcryWithdrawalsHeld", "withdrawals exceed a token's daily limit"),
    row("OutcryFundLimitReached", "90% of a fund's daily limit on redemptions is used"),
    row("OutcryPaused", "a part of the exchange is paused after a block has failed"),
    row("OutcryMissesVotes", "a validator misses more than {:.0%} of the certified rounds"),
    row("OutcryPassedOver", "a leader is passed over"),
    row("OutcryJournalSlow", f"a flush takes more than {_flush_ms:.0f} ms"),
    row("OutcryJournalLarge", f"the journal has more than {JOURNAL_BYTES_MAX // 2 >> 30} GiB"),
    row("OutcryDiskNearlyFull", "less than {:.0%} of an archive's disk is free"),
    row("OutcryPruningInsufficient", "pruning cannot keep the disk's reserve free"),
    row("OutcryIndexerBehind", "the history is more than {:,.0f} blocks behind"),
    row("OutcryIndexerFails", "the history cannot be written"),
    row(
        "OutcryPartFails",
        "a [part of the node](node.md#exit-codes), such as chat, has failed in the last 10 minutes",
    ),
    row("OutcryPeerLags", "a validator is more than {:.0f} rounds behind"),
    row("OutcryPeerNotLinked", "a link to a validator is missing"),
    row(
        "OutcryPeerQueueGrows",
        f"more than {{:,.0f}} messages or {_queue[1] / _MIB:.0f} MiB wait for a validator",
    ),
    row("OutcryExecutionBehind", "execution is more than {:.0f} blocks behind"),
    row("OutcryPricesNotReported", "your validator has too few sources for a price"),
    row("OutcryPriceNotGood", "a perpetual market has no good price"),
    row("OutcryChainHeadOld", "the EVM endpoint's newest block is over {:.0f} seconds old"),
    row("OutcrySettlementFails", "a rollup block is overdue or refused"),
    row("OutcryTokenUnpayable", "the vault cannot pay a token"),
    f"has not confirmed it in the vault {UNSETTLED_MS_MAX // 60_000} minutes after its cut",
    f"after 1/{STOP_TIME_PARTS} of its",
    f"one token every {THRIFTY_PAUSE_S:.0f} seconds",
    row("OutcryChainUnreachable", "the EVM chain does not answer"),
    row(
        "OutcryRollupsNotCommitted",
        "rollup blocks wait, and the vault received none for 1 h",
    ),
    row(
        "OutcryProofsWrong", "a block had a wrong proof of a private payment in the last 10 minutes"
    ),
    row(
        "OutcryPoolDrains",
        "the pool of private notes holds less than {:.0%} of the most that it had of a token in "
        "the last hour",
    ),
    row(
        "OutcryPositionsLate",
        "a private position has been weak for a minute, and nobody has liquidated it",
    ),
    row("OutcryWatchKeyMissing", "the validator signs, and cannot read private positions"),
    row(
        "OutcryProvenBacklog",
        "the backlog of proven markets is over {:.0%} full, or older than {:,.0f} s",
    ),
    row("OutcryProvenDeadline", "a committed block has less than {:,.0f} s left for its proof"),
    row("OutcryProvenBondMissing", "a validator with provers has no bond"),
    row("OutcryProvenRevert", "blocks of proven markets were reverted in the last hour"),
    row("OutcryProvenForeignBlock", "the proven state has a block that the exchange has not made"),
    row("OutcryProvenDutiesFail", "a node's duties in proven markets fail"),
    row("OutcryTicketsExpire", "a ticket of a fund expired in the last hour"),
    row(
        "OutcryFundSizeRare",
        f"a size of a fund was bought, but fewer than {SIZE_PURCHASES_MIN} times",
    ),
    row(
        "OutcryFundDrains",
        f"{OUTFLOW_PERCENT_MIN}% of a fund's shares were redeemed in the last hour",
    ),
    row("OutcryTreasuryEmpty", "the treasury cannot pay one fee, or has no dollars"),
]
assert RULES["OutcryFundDrains"]["expr"].endswith(f">= {OUTFLOW_PERCENT_MIN}")
assert {found.split("`")[1] for found in FIGURES if found.startswith("| `")} == RULES.keys()
