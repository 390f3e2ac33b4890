"""Limits in the texts of faults are those of the program, and each next step stands by itself."""

import re

import pytest

from outcry.exchange.admission import ENVELOPE_BYTES_MAX
from outcry.exchange.exchange import LIFETIME_HEIGHTS_MAX
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.matching.fillability import FOK_MAKERS_MAX
from outcry.exchange.money.accounts import KEYS_PER_ACCOUNT_MAX
from outcry.exchange.money.withdrawals import WITHDRAWALS_PER_OWNER_MAX
from outcry.exchange.orders.commitments import BOND_RATIO
from outcry.exchange.orders.parents import SLICE_MS_MIN
from outcry.exchange.orders.pending_auction import WAITING_ITEMS_MAX, WAITING_OWNER_ITEMS_MAX
from outcry.exchange.orders.places import PLACES_PER_ACCOUNT_MAX, PLACES_PER_MARKET_MAX
from outcry.exchange.orders.switches import SWITCH_MS_MIN
from outcry.exchange.types.actions import MARKETS_EVER_ITEMS_MAX
from outcry.exchange.types.network import NODE_RECORD_BYTES_MAX
from outcry.exchange.types.resolutions import NOTICE_DAYS_MIN
from outcry.exchange.work.meter import ENVELOPE_STEPS_MAX
from outcry.features.amm.types.terms import OWNER_POSITIONS_MAX, SPONSORS_MAX
from outcry.features.leases.rules import LEASES_ITEMS_MAX, LEASES_PER_OWNER_ITEMS_MAX
from outcry.features.marketplace.types.terms import DAY_MS, REVIEW_MS
from outcry.features.names.rules import NAMES_PER_OWNER_ITEMS_MAX, REST_MS
from outcry.features.notes.rules.limits import SECOND_ITEMS_MAX
from outcry.features.rooms.rules import ROOMS_ITEMS_MAX
from outcry.features.staking.rules.registry import VALIDATORS_REGISTERED_MAX
from outcry.primitives.ipfs.dagpb import LINKS_MAX
from outcry.primitives.notes.cover import STANDARD_DIGITS
from outcry.primitives.runtime.installing import EXTRAS
from outcry.primitives.sealing.sealed import PLAIN_BYTES_MAX
from tests.test_faults import ERRORS

PACKAGES = ["primitives", "exchange", "consensus", "settlement"]
NUMBER = re.compile(r"(?<![\w-])\d[\d,]*(?:th|rd)?\b")
REST_DAYS = f"{REST_MS // 86_400_000} days"
LIMITS = {
    "E130": [f"{SECOND_ITEMS_MAX} proofs and {SECOND_ITEMS_MAX} shieldings"],
    "E196": [f"{NOTICE_DAYS_MIN} days"],
    "E004": [f"at most {LINKS_MAX:,} links"],
    "E023": [f"exceed the {PLAIN_BYTES_MAX:,} bytes of a sealed"],
    "E106": [f"more than {ENVELOPE_BYTES_MAX:,} bytes"],
    "E109": [f"has {KEYS_PER_ACCOUNT_MAX} keys", f"there are {KEYS_PER_ACCOUNT_MAX} keys"],
    "E110": [f"than {LIFETIME_HEIGHTS_MAX:,} blocks", f"at most {LIFETIME_HEIGHTS_MAX:,} above"],
    "E206": [f"at most {FOK_MAKERS_MAX} other orders"],
    "E208": [f"at most {OPEN_ORDERS_PER_ACCOUNT_MAX:,} open orders"],
    "E210": [f"at most {WITHDRAWALS_PER_OWNER_MAX} withdrawals"],
    "E221": [f"more than {NODE_RECORD_BYTES_MAX} bytes"],
    "E225": [f"{VALIDATORS_REGISTERED_MAX:,} registered validators"],
    "E234": [f"below a {BOND_RATIO}th of the order"],
    "E236": [
        f"{WAITING_OWNER_ITEMS_MAX:,} actions of one owner",
        f"{WAITING_ITEMS_MAX:,} in a market",
    ],
    "E241": [f"less than {SWITCH_MS_MIN // 1_000} seconds", "5 seconds or more, or 0"],
    "E246": [
        f"{PLACES_PER_ACCOUNT_MAX} orders of an account",
        f"{PLACES_PER_MARKET_MAX:,} in a market",
    ],
    "E265": [f"at least {SLICE_MS_MIN // 1_000} second"],
    "E270": [f"owner's {LEASES_PER_OWNER_ITEMS_MAX} files", f"network's {LEASES_ITEMS_MAX:,}"],
    "E282": [f"in the last {REST_DAYS}"],
    "E283": [f"have {NAMES_PER_OWNER_ITEMS_MAX} names", f"counts for {REST_DAYS}"],
    "E286": [f"at most {ROOMS_ITEMS_MAX} community rooms"],
    "E287": [f"has had {MARKETS_EVER_ITEMS_MAX:,} markets"],
    "E330": [EXTRAS["credentials"]],
    "E368": [f"within {REVIEW_MS // DAY_MS} days"],
    "E670": [f"its {ENVELOPE_STEPS_MAX} steps"],
    "E674": [f"{SPONSORS_MAX} sponsors"],
    "E675": [f"have {OWNER_POSITIONS_MAX} liquidity positions"],
    "E968": ["{}, {} or {} times".format(*sorted(STANDARD_DIGITS))],
}


@pytest.fixture(scope="module")
def faults() -> list[ERRORS.Declared]:
    return [kind for kind in ERRORS.faults() if kind.package in PACKAGES]


def test_limits_are_those_of_the_program(faults: list[ERRORS.Declared]) -> None:
    told = {kind.code: f"{kind.meaning} {kind.next_step}" for kind in faults}
    assert [
        part for code, parts in LIMITS.items() for part in parts if part not in told[code]
    ] == []
    for code, parts in LIMITS.items():
        for part in parts:
            told[code] = told[code].replace(part, "")
    assert {code: NUMBER.findall(text) for code, text in told.items() if NUMBER.search(text)} == {}


def test_a_next_step_can_follow_a_semicolon() -> None:
    """Programs take what follows the last semicolon of a message for its next step."""
    faults = ERRORS.faults()
    assert [kind.name for kind in faults if ";" in kind.advice] == []


def test_a_meaning_can_stand_inside_a_sentence(faults: list[ERRORS.Declared]) -> None:
    """As in "refused when its turn came: the market has halted"."""
    assert [kind.name for kind in faults if ";" in kind.meaning] == []
