"""Limits and defaults in docs/operations/devnet.md; `tests/devnet/` runs its files of orders and
prices."""

import inspect

from outcry.cli.devnet import commands as cli
from outcry.cli.devnet import crash
from outcry.cli.devnet.participation import participation
from outcry.devnet.aged.size import AgedSize
from outcry.devnet.chains import FINALITY_S
from outcry.devnet.chains.evm import CHAIN_ID
from outcry.devnet.chains.faucet import COINS, DOLLARS
from outcry.devnet.creation import BONDS, STAKE, STAKE_TOKEN, TOKENS
from outcry.devnet.flow.sending import TRADERS_MAX
from outcry.devnet.lab.crash import CrashPlan, crowd
from outcry.devnet.lab.crash.sizes import CROWD_TRADERS, CROWD_TRADERS_MAX
from outcry.devnet.lab.payments.scenario import PEOPLE_ITEMS_MAX
from outcry.devnet.live import bots, perpetuals, quoting, session
from outcry.devnet.live.proven import ProvenTaker
from outcry.devnet.live.shop.samples import SAMPLES
from outcry.devnet.outcomes import TROUBLE_S_MAX
from outcry.devnet.outside.pools import FEES_BPS, PRICES_USD
from outcry.devnet.plan import DAY_S, EPOCH_MS, Plan
from outcry.devnet.proven import opening, starting
from outcry.devnet.traders import FUNDS_TOKENS
from outcry.exchange.types.actions import CLIENT_ID_CHARS_MAX
from outcry.exchange.types.genesis import SEATS_MIN
from outcry.features.notes.cli.devnet.payments import payments
from outcry.primitives.text.tables import ROWS_MAX
from outcry.settlement.embedded import faucet

_NUMBERS = {1: "", 2: "two ", 5: "five "}
_MILLION = {1_000_000: "a million"}
_UP = {name: item.default for name, item in inspect.signature(cli.up).parameters.items()}
_LOAD = {name: item.default for name, item in inspect.signature(cli.load).parameters.items()}
_CRASH = {name: item.default for name, item in inspect.signature(crash.crash).parameters.items()}
_PLAN = Plan()
assert (_CRASH["seconds"], _CRASH["wait_s"]) == (CrashPlan.seconds, CrashPlan.wait_s)
assert _UP["funding_s"] * 1_000 == _PLAN.funding_ms
assert (_UP["validators"], _UP["gateways"], _UP["traders"]) == (
    _PLAN.validators,
    _PLAN.gateways,
    _PLAN.traders,
)
assert _UP["silence_s"] == _UP["deadline_s"] == DAY_S
assert _UP["epoch_seconds"] * 1_000 == EPOCH_MS
assert _LOAD["seconds"] == 30
assert inspect.signature(participation).parameters["epochs"].default == 200
assert TROUBLE_S_MAX == 60

FIGURES = [
    f"at least {SEATS_MIN}, and at least `--validators`; at most {cli.SEATS_MAX}",
    f"{AgedSize.accounts:,} funded accounts, {AgedSize.orders:,} open orders",
    f"{AgedSize.holders:,} holders",
    "A piece has {} or {} slots".format(*starting.PLAN.pieces),
    f"cut after {starting.PLAN.block_s} seconds",
    f"of {opening.BOND // 10**18:,} XOM, and a prover",
    f"every {quoting.TAKEN_S_MEAN * ProvenTaker.slowness:g} seconds on average",
    f"more than {starting.CHAIN_AHEAD_S_MAX // 60} minutes ahead",
    f"with the id {CHAIN_ID}",
    f"final after about {FINALITY_S} seconds",
    f"a bond of {STAKE // 10 ** TOKENS[STAKE_TOKEN].decimals:,} XOM",
    f"wallet {DOLLARS:,} USD in the exchange",
    f"adds {DOLLARS:,} USDC and {COINS} ETH or SOL",
    f"has {len(SAMPLES)} listings",
    *(f"| {venue} | {bps / 100}% |" for venue, bps in FEES_BPS.items()),
    "{ETH:,} USD for ETH, {BTC:,} for BTC and {XOM} for XOM".format(**PRICES_USD),
    f"makes {inspect.signature(payments).parameters['count'].default} [private payments]",
    f"has {BONDS // 10 ** TOKENS[STAKE_TOKEN].decimals} XOM for its bonds",
    f"Up to {PEOPLE_ITEMS_MAX} people shield",
    f"The state is in `{_UP['directory']}`",
    f"from {_LOAD['accounts']} new accounts",
    f"| `--validators` | {_PLAN.validators} | up to {cli.VALIDATORS_MAX} |",
    f"| `--gateways` | {_PLAN.gateways} | nodes without a vote, up to {cli.GATEWAYS_MAX} |",
    f"| `--traders` | {_PLAN.traders} | funded accounts, up to {cli.TRADERS_MAX:,} |",
    f"| `--epoch-seconds` | {EPOCH_MS // 1_000} | length of an epoch, at least "
    f"{cli.EPOCH_SECONDS_MIN} |",
    f"| `--funding-minute` | {_UP['funding_s']} |",
    f"insurance fund begins with {_PLAN.insurance_usd:,} USD",
    f"| a fall of {crash.FALL_PERCENT}% | up to {crash.FALL_PERCENT_MAX}%, or "
    f"{crash.RISE_PERCENT_MAX}% |",
    f"| `--seconds` | {_CRASH['seconds']} |",
    f"| `--crowd` | {CROWD_TRADERS} if nobody",
    f"that will lose, up to {CROWD_TRADERS_MAX};",
    f"| `--wait` | {_CRASH['wait_s']} |",
    f"Each loser holds {crowd.POSITION_DOLLARS:,} USD, with a leverage of "
    f"{', '.join(map(str, crowd.LEVERAGES[:-1]))} or {crowd.LEVERAGES[-1]}",
    f"takes the first {crowd.BACKSTOP_DOLLARS:,} USD",
    f"Each begins with {perpetuals.MARGIN_DOLLARS:,} USD of margin",
    f"A quote is worth {perpetuals.LEVEL_DOLLARS} USD",
    f"stays within {perpetuals.POSITION_DOLLARS_MAX:,} USD",
    f"Every {_NUMBERS[session.PROGRESS_INTERVAL_S]}seconds a line",
    f"starts at {session.START_TOKENS}, moves at random",
    f"replaces {_NUMBERS[quoting.LEVELS]}quotes on each side every {_NUMBERS[bots.UPDATE_S]}second",
    f"worth {bots.LEVEL_TOKENS} quote tokens",
    f"The best are {quoting.HALF_SPREAD_PPM / 10**4:g}% from the price",
    f"at most {quoting.EXCESS_LEVELS_MAX} quotes more or less",
    f"takes offers up to {quoting.TAKEN_BEYOND_PPM / 10**4:g}% from the price, on average every "
    f"{_NUMBERS[quoting.TAKEN_S_MEAN]}seconds",
    f"for at most {TRADERS_MAX} traders",
    f"{_MILLION[FUNDS_TOKENS]} of every token",
    f"of at most {CLIENT_ID_CHARS_MAX} characters",
    f"A file has at most {ROWS_MAX:,} lines",
    f"up to {faucet.TOKENS_GIVEN:,} of each test token and {faucet.GAS_WEI / 10**18} ether",
    f"serves {faucet.SERVINGS_PER_MINUTE_MAX} requests a minute",
]
