"""Tokens are proposed, tried and admitted, and then work like those of the genesis."""

import pytest
from msgspec.structs import replace

from outcry.exchange import BlockInput, EntryKind
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.system_accounts import burn_address
from outcry.exchange.money.withdrawals import WITHDRAWALS_PER_OWNER_MAX
from outcry.exchange.protocol import decode_report
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import CloseAccount, Pay, Transfer, Withdraw
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.scopes import Scope
from outcry.exchange.types.tokens import FIRST_FUND_ID, AdmittedToken, TrialReport
from outcry.features.amm.types.actions import FundReward
from outcry.features.listings.types import OpenMarket
from outcry.features.tokens.rules import admission, perpetuals
from outcry.features.tokens.rules.symbols import check_symbol
from outcry.features.tokens.types.actions import AdmitToken, ListPerpetual, ProposeToken
from outcry.features.tokens.types.errors import (
    SymbolTaken,
    TokenRefused,
    TrialNotPassed,
    UnknownProposal,
)
from outcry.primitives import codec
from outcry.primitives.evm.balances import Balances, ChangesInvalid, encode_changes
from outcry.primitives.evm.pool_commitment import LaterToken, tokens_hash
from tests.exchange.staking.staking_world import STAKE_MIN, VAULT, StakingWorld
from tests.exchange.world import BASE, NETWORK, QUOTE, buy, codes, restored, sell

SHARES, LINK = 2, 3
CONTRACT = b"l" * 20
PROPOSE = ProposeToken("LINK", CONTRACT, 6)
ADMIT = AdmitToken(1, "LINK", CONTRACT, 77)
SOUND, UNSOUND = TrialReport(1, "sound", 100), TrialReport(1, "unsound", reason="it takes fees")
SOL = ListPerpetual("SOL", -1, 1_000)


class Network(StakingWorld):
    """Four operators of equal power; `alice` and `bob` may do everything."""

    def __init__(self, **founded):
        self.founded = {"tokens": [Token("XOM", 6), Token("USD", 6)]} | founded
        super().__init__()
        self.alice, self.bob = self.outsiders[:2]
        self.run(self.alice.authorize(~Scope(0)), self.bob.authorize(~Scope(0)))

    def make_exchange(self, **changes):
        return super().make_exchange(**changes, **self.founded)

    @property
    def tokens(self):
        return self.exchange.context.the(admission.Tokens)

    def report(self, *reports):
        """The reports of the first validators."""
        at = self.exchange.height + 1, self.exchange.time_ms
        return self.carry_out(BlockInput(*at, (), reports=tuple(enumerate(reports))))

    def vote(self, motion, operators=range(4)):
        return self.run(*(self.operators[at].envelope(motion) for at in operators))

    def admit(self):
        self.ask(self.alice, PROPOSE)
        self.report(SOUND, SOUND, SOUND)
        assert codes(self.vote(ADMIT)) == []

    def add_tokens(self, ids):
        for number in ids:
            token, contract = Token(f"T{number}X", 6), bytes([number]) + bytes(19)
            self.exchange.context.add_token(AdmittedToken(number, token, contract, 1, 1))

    def enter(self, trader, token, units, kind=EntryKind.DEPOSIT):
        return self.run(report=[self.chain.add(trader.address, token, units, kind)])

    def leaf(self, trader):
        """The trader's units in a new rollup block."""
        self.begin()
        return self.balances.leaf(self.exchange.accounts.known(trader.address).index)[1]


@pytest.fixture
def world():
    return Network()


def test_a_proposal_burns_its_fee_for_an_address_without_a_key(world):
    world.ask(world.alice, PROPOSE)
    world.begin()
    (index,) = world.balances.of_owner(burn_address(NETWORK))
    assert world.balances.leaf(index)[1] == (STAKE_MIN // 10, 0)


@pytest.mark.parametrize("contract", [CONTRACT, VAULT, bytes(20)])
def test_a_contract_that_is_no_new_token_is_refused_for_free(world, contract):
    world.admit()
    before = world.balance(world.bob, BASE)
    assert codes(world.ask(world.bob, ProposeToken("UNI", contract, 6))) == [TokenRefused.code]
    assert world.balance(world.bob, BASE) == before


def test_the_first_vault_takes_no_token():
    world = Network(vault_version=1)
    assert codes(world.ask(world.alice, PROPOSE)) == [TokenRefused.code]


@pytest.mark.parametrize(
    "symbol", ["USD", "U5D", "USD2", "X0M", "X0M3", "VVETH", "API", "PERP", "100"]
)
def test_a_symbol_cannot_pose_as_another(symbol):
    with pytest.raises(SymbolTaken):
        check_symbol(symbol, ["USD", "XOM", "WETH", "API3"])


@pytest.mark.parametrize("symbol", ["USDC", "1INCH", "WBTC"])
def test_a_symbol_that_differs_clearly_is_taken(symbol):
    check_symbol(symbol, ["USD", "BTC"])


@pytest.mark.parametrize(
    ("reports", "state"),
    [
        ([SOUND, SOUND], "waiting"),
        ([SOUND, SOUND, replace(SOUND, scale=1)], "waiting"),
        ([UNSOUND], "waiting"),
        ([UNSOUND, SOUND, UNSOUND, SOUND], "refused"),
        ([UNSOUND, SOUND, SOUND, SOUND], "passed"),
    ],
)
def test_operators_can_admit_only_what_two_thirds_found_sound(world, reports, state):
    world.ask(world.alice, PROPOSE)
    world.report(*reports)
    assert world.tokens.outcome(world.tokens.proposals()[1]).state == state
    assert codes(world.vote(ADMIT, [0])) == ([] if state == "passed" else [TrialNotPassed.code])


def test_repeated_and_stray_reports_say_nothing(world):
    world.ask(world.alice, PROPOSE)
    world.report(*[SOUND] * 4)
    assert world.report(replace(SOUND, proposal=9), *[SOUND] * 5).events == ()
    assert decode_report(codec.encode(replace(UNSOUND, reason="\x1b[2J"))) is None


def test_four_fifths_have_to_agree_on_the_size(world):
    world.ask(world.alice, PROPOSE)
    world.report(SOUND, SOUND, SOUND)
    world.vote(ADMIT, range(3))
    world.vote(replace(ADMIT, size_units=1), [3])
    assert codes(world.ask(world.alice, ADMIT)) == ["E195"]
    world.exchange = restored(world.exchange)
    assert not world.exchange.context.later_tokens
    world.vote(ADMIT, [3])
    assert world.exchange.context.size_units(LINK) == ADMIT.size_units


def test_a_vote_needs_an_open_proposal_for_its_contract(world):
    world.ask(world.alice, PROPOSE)
    assert codes(world.vote(replace(ADMIT, contract=b"x" * 20), [0])) == [UnknownProposal.code]
    world.run(time_ms=world.exchange.time_ms + admission.PROPOSAL_DAYS_MAX * DAY_MS)
    assert codes(world.vote(ADMIT, [0])) == [UnknownProposal.code]


def test_of_two_proposals_for_a_symbol_only_one_is_admitted(world):
    world.ask(world.bob, PROPOSE, replace(PROPOSE, contract=b"x" * 20))
    world.admit()
    assert codes(world.vote(AdmitToken(2, "LINK", b"x" * 20, 1), [0])) == [SymbolTaken.code]


def test_a_flood_of_proposals_displaces_none_that_has_a_vote(world):
    world.ask(world.alice, PROPOSE)
    world.report(SOUND, SOUND, SOUND)
    world.vote(ADMIT, [0])
    world.ask(world.bob, *[PROPOSE] * admission.PROPOSALS_ITEMS_MAX)
    assert list(world.tokens.proposals()) == [1, *range(3, admission.PROPOSALS_ITEMS_MAX + 2)]


def test_a_rollup_block_names_a_new_token_soon(world):
    world.admit()
    world.run(time_ms=world.exchange.time_ms + 1_000)
    assert world.balances.annex.tokens == tokens_hash([LaterToken(LINK, CONTRACT, 100)])


def test_a_leaf_is_longer_only_while_its_account_holds_a_later_token(world):
    world.admit()
    world.enter(world.alice, LINK, 9)
    assert (world.leaf(world.alice)[2:], world.leaf(world.bob)[2:]) == ((0, 9), ())
    world.ask(world.alice, Pay(LINK, 9, world.bob.address))
    assert (world.leaf(world.alice)[2:], world.leaf(world.bob)[2:]) == ((), (0, 9))


def test_a_later_token_is_traded_pays_fees_and_leaves(world):
    world.admit()
    world.enter(world.alice, LINK, 10**6)
    market = len(world.exchange.markets)
    world.ask(world.alice, OpenMarket("LINK-USD", LINK, QUOTE, 1_000, 1, 1_000, 2_000))
    world.ask(world.alice, sell(5, 200, market=market))
    world.exchange = restored(world.exchange)
    world.ask(world.bob, buy(5, 100, market=market), Transfer(LINK, 5, 1))
    assert world.exchange.fees.statistics().collected[LINK] == 200
    world.ask(world.bob, CloseAccount())
    world.enter(world.alice, LINK, 0, EntryKind.WITHDRAW)
    assert world.exchange.context.supply[LINK] == 200
    assert take(restored(world.exchange)) == take(world.exchange)


def test_the_id_of_lenders_shares_is_no_token(world):
    world.admit()
    world.enter(world.alice, SHARES, 9)
    assert world.exchange.context.supply[SHARES] == 0
    to = world.bob.address
    moves = Withdraw(SHARES, 1, to), Pay(SHARES, 1, to), FundReward(0, SHARES, 10**9, 1)
    assert codes(world.ask(world.alice, *moves)) == ["E202"] * 3
    assert codes(world.ask(world.alice, OpenMarket("LINK-USD", SHARES, QUOTE, 1_000, 1, 0, 0)))


def test_the_last_id_before_those_of_funds_works_and_no_further_one_is_given(world):
    world.add_tokens(range(LINK, FIRST_FUND_ID - 1))
    world.admit()
    world.enter(world.alice, FIRST_FUND_ID - 1, 9)
    world.ask(world.alice, Pay(FIRST_FUND_ID - 1, 4, world.bob.address))
    assert world.leaf(world.bob)[FIRST_FUND_ID - 1 :] == (4,)
    assert codes(world.ask(world.bob, ProposeToken("UNI", b"u" * 20, 6))) == [TokenRefused.code]


def test_gifts_of_many_tokens_do_not_keep_an_account_from_closing(world):
    ids, bob = range(LINK, LINK + WITHDRAWALS_PER_OWNER_MAX), world.bob
    world.add_tokens(ids)
    world.run(report=[world.chain.add(bob.address, token, 1) for token in ids])
    assert codes(world.ask(bob, Withdraw(BASE, 1, bob.address), CloseAccount())) == ["E210"]
    world.begin()
    assert codes(world.ask(bob, CloseAccount())) == []
    assert not any(world.leaf(bob))


@pytest.mark.parametrize("later", [[0], [1, 3, 0], [1, 0, 5], [2, 4, 1, 3, 1], [1, 128, 2, 1], [9]])
def test_changes_of_later_tokens_have_one_encoding(later):
    changes = encode_changes([(0, (b"", (0, 0)), (VAULT, (0, 0, 0, 7)))], 2)
    assert changes.endswith(bytes([1, 3, 7]))
    with pytest.raises(ChangesInvalid):
        Balances(2).apply(changes[:-3] + bytes(later))


def test_operators_list_a_perpetual_market_with_the_stricter_margin(world):
    world.vote(SOL, range(3))
    world.exchange = restored(world.exchange)
    world.vote(SOL, [3])
    terms = restored(world.exchange).perpetuals.markets()[-1].terms
    assert (terms.market.symbol, terms.leverage_max, terms.tick * 100) == ("SOL-PERP", 10, 1)


@pytest.mark.parametrize("asset", ["BTC", "8TC", "U5D"])
def test_a_perpetual_market_cannot_pose_as_another(world, asset):
    assert codes(world.vote(replace(SOL, asset=asset), [0])) == [SymbolTaken.code]


def test_listed_perpetual_markets_are_limited(world, monkeypatch):
    monkeypatch.setattr(perpetuals, "LISTED_ITEMS_MAX", 0)
    assert codes(world.vote(SOL, [0])) == ["E196"]
