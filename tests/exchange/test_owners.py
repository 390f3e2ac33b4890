"""An owner's accounts: what is in one, and who may act for it, stays apart from the others."""

import pytest

from outcry.exchange import admit
from outcry.exchange.envelope import NOBODY, Scope, sign_authorization
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import (
    CancelAll,
    Lifetime,
    Pay,
    SelfTrade,
    Transfer,
    Twap,
    Withdraw,
)
from outcry.exchange.types.events import Authorized, Closed, Deposited, Filled, Transferred
from outcry.exchange.types.faults import EnvelopeFault, MalformedEnvelope, StateCorrupt
from outcry.exchange.types.genesis import Market, MarketRules
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.world import ALL, BASE, DOMAIN, FAR_MS, QUOTE, World, buy, codes, sell

KEY = SigningKey(b"k" * 32)

BROKER = b"\xb0" * 20
TRADING = Scope.TRADE | Scope.CHAT


@pytest.fixture
def world() -> World:
    """Alice may move money, and has 1,000 quote units in her second subaccount."""
    world = World()
    world.run(world.alice.authorize(ALL), world.bob.authorize(ALL))
    world.run(world.alice.envelope(Transfer(QUOTE, 1_000, 2)))
    return world


def free(world: World, address: bytes, token: int = QUOTE) -> int:
    view = world.exchange.account(address)
    assert view is not None
    return view.balances[token][0]


def refusal(world: World, admitted) -> str:
    """The code that admission gives, which must be what a block gives."""
    code = ""
    try:
        world.exchange.check(admitted, world.exchange.height + 1)
    except EnvelopeFault as fault:
        code = fault.code
    assert codes(world.run(admitted)) == ([code] if code else [])
    return code


# ---- money ----------------------------------------------------------------------------------


def test_the_first_transfer_opens_a_subaccount_of_its_own(world):
    alice = world.alice
    view = world.exchange.account(alice.at(2))
    assert (view.owner, view.number, view.balances) == (alice.address, 2, ((0, 0), (1_000, 0)))
    assert free(world, alice.address) == 999_000
    numbers = [view.number for view in world.exchange.accounts_of(alice.address)]
    assert numbers == [0, 2]
    assert world.exchange.accounts_of(b"\x01" * 20) == []
    assert len({alice.at(number) for number in range(17)} | {world.bob.at(2)}) == 18


def test_money_moves_between_the_accounts_of_an_owner(world):
    alice = world.alice
    result = world.run(alice.envelope(Transfer(QUOTE, 300, 5), subaccount=2))
    (event,) = result.events
    assert event == Transferred(event.source, alice.at(2), alice.at(5), QUOTE, 300)
    world.run(alice.envelope(Transfer(QUOTE, 700, 0), subaccount=2))
    assert [free(world, alice.at(number)) for number in (0, 2, 5)] == [999_700, 0, 300]


def test_what_an_order_reserves_cannot_be_moved(world):
    alice = world.alice
    world.run(alice.envelope(buy(10, 10), subaccount=2))
    asked = alice.envelope(Transfer(QUOTE, 801, 0), Transfer(QUOTE, 800, 0), subaccount=2)
    assert codes(world.run(asked)) == ["E105"]
    assert world.exchange.account(alice.at(2)).balances[QUOTE] == (0, 200)


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (Transfer(7, 1, 1), "E202"),
        (Transfer(QUOTE, 10**9, 1), "E105"),
        (Transfer(QUOTE, 1, 0), "E252"),  # to itself
        (Pay(QUOTE, 1, b"\x01" * 20), "E252"),
    ],
)
def test_a_transfer_is_refused_and_changes_nothing(world, action, code):
    before = world.exchange.statistics().accounts
    assert codes(world.run(world.alice.envelope(action))) == [code]
    assert world.exchange.statistics().accounts == before
    assert free(world, world.alice.address) == 999_000


def test_nothing_is_opened_when_there_is_no_room(world, monkeypatch):
    monkeypatch.setattr(
        "outcry.exchange.money.accounts.ACCOUNTS_ITEMS_MAX", len(world.exchange.accounts)
    )
    assert codes(world.run(world.alice.envelope(Transfer(QUOTE, 1, 3)))) == ["E252"]


def test_there_are_so_many_numbers_and_no_more(world):
    world.alice.envelope(Transfer(QUOTE, 1, SUBACCOUNTS_PER_OWNER_MAX))
    with pytest.raises(MalformedEnvelope):
        world.alice.envelope(Transfer(QUOTE, 1, SUBACCOUNTS_PER_OWNER_MAX + 1))


def test_others_are_paid_who_have_an_account(world):
    world.run(world.alice.envelope(Pay(QUOTE, 400, world.bob.address), subaccount=2))
    assert free(world, world.bob.address) == 1_000_400
    assert free(world, world.alice.at(2)) == 600


def test_nothing_is_withdrawn_to_an_address_without_a_key(world):
    alice = world.alice
    asked = alice.envelope(Withdraw(QUOTE, 1, alice.at(2)), Withdraw(QUOTE, 1, alice.address))
    assert codes(world.run(asked)) == ["E252"]


def test_to_pay_others_takes_the_right_to_withdraw(world):
    alice, bob = world.alice, world.bob
    world.run(alice.authorize(Scope.TRANSFER, key=KEY))
    assert refusal(world, alice.envelope(Pay(QUOTE, 1, bob.address), key=KEY)) == "E109"
    assert refusal(world, alice.envelope(Transfer(QUOTE, 1, 1), key=KEY)) == ""
    world.run(alice.authorize(Scope.TRADE | Scope.WITHDRAW))
    assert refusal(world, alice.envelope(Transfer(QUOTE, 1, 1))) == "E109"


def test_a_subaccount_that_was_paid_into_before_takes_its_place(world):
    alice = world.alice
    world.chain.add(alice.at(3), QUOTE, 50)
    (event,) = world.run(report=world.chain.entries[-1:]).events
    assert isinstance(event, Deposited)
    early = world.exchange.account(alice.at(3))
    assert (early.owner, early.number, early.keys) == (alice.at(3), 0, ())
    assert refusal(world, alice.envelope(CancelAll(None), subaccount=3)) == "E109"
    world.run(alice.envelope(Transfer(QUOTE, 7, 3)))
    view = world.exchange.account(alice.at(3))
    assert (view.owner, view.number, view.index) == (alice.address, 3, early.index)
    assert free(world, alice.at(3)) == 57
    assert refusal(world, alice.envelope(CancelAll(None), subaccount=3)) == ""


def test_two_accounts_of_one_owner_trade_like_any_two(world):
    result = world.run(
        world.alice.envelope(sell(10, 1)), world.alice.envelope(buy(10, 1), subaccount=2)
    )
    assert [event.size for event in result.events if isinstance(event, Filled)] == [1]


@pytest.mark.parametrize("rules", [MarketRules(), MarketRules(1_000)], ids=["book", "auction"])
def test_an_order_can_keep_away_from_the_other_accounts_of_its_owner(rules):
    world = World(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, rules)])
    alice, apart = world.alice, {"self_trade": SelfTrade.CANCEL_INCOMING_OWNER}
    world.run(alice.authorize(ALL))
    world.run(alice.envelope(Transfer(QUOTE, 1_000, 2), sell(10, 1)))
    events = world.run(alice.envelope(buy(10, 1, **apart), subaccount=2)).events
    assert [(event.reason, event.account) for event in events if isinstance(event, Closed)] == [
        ("self", alice.at(2))
    ]
    assert len(world.exchange.open_orders(alice.address)) == 1
    world.run(alice.envelope(buy(9, 1, **apart), subaccount=2), world.bob.envelope(buy(8, 1)))
    events = world.run(alice.envelope(sell(8, 2, **apart))).events
    assert not any(isinstance(event, Filled) for event in events)
    if not rules.auction_ms:
        filling = sell(8, 1, lifetime=Lifetime.FOK, **apart)
        assert codes(world.run(alice.envelope(filling))) == ["E206"]


# ---- keys -----------------------------------------------------------------------------------


def test_a_key_of_a_subaccount_acts_for_that_one_alone(world):
    alice = world.alice
    world.run(alice.authorize(ALL, key=KEY, subaccount=2))
    assert refusal(world, alice.envelope(buy(1, 1), key=KEY, subaccount=2, nonce=0)) == ""
    for number in (0, 5):
        world.run(alice.envelope(Transfer(QUOTE, 1, 5)))
        asked = alice.envelope(CancelAll(None), key=KEY, subaccount=number, nonce=1)
        assert refusal(world, asked) == "E109"
    public = KEY.public
    shown = [{key.key for key in view.keys} for view in world.exchange.accounts_of(alice.address)]
    assert [public in keys for keys in shown] == [True, True, False]  # 0, 2, 5
    assert all(alice.key.public in keys for keys in shown)


def test_a_nonce_is_used_up_for_all_accounts_of_an_owner(world):
    first, second = (
        world.alice.envelope(CancelAll(None), subaccount=number, nonce=70) for number in (2, 0)
    )
    assert codes(world.run(first, second)) == ["E104"]


def test_a_key_can_be_authorized_before_its_subaccount_is_there(world):
    alice = world.alice
    world.run(alice.authorize(key=KEY, subaccount=9))
    assert refusal(world, alice.envelope(CancelAll(None), key=KEY, subaccount=9)) == "E108"
    world.run(alice.envelope(Transfer(QUOTE, 5, 9)))
    assert refusal(world, alice.envelope(CancelAll(None), key=KEY, subaccount=9, nonce=1)) == ""


def test_a_key_is_never_moved_to_another_account(world):
    alice = world.alice
    world.run(alice.authorize(key=KEY, subaccount=2))
    for number in (0, 3):
        assert refusal(world, alice.authorize(key=KEY, subaccount=number)) == "E250"
    assert refusal(world, alice.authorize(key=alice.key, subaccount=2)) == "E250"
    (event,) = world.run(alice.authorize(Scope(0), key=KEY)).events
    assert isinstance(event, Authorized)
    assert (event.scope, event.subaccount) == (0, 2)  # to revoke it, nobody needs to know
    assert refusal(world, alice.authorize(key=KEY)) == "E250"


def test_what_a_subaccount_does_changes_the_leaf_of_its_owner(world):
    """The nonce is kept there; the audit after each block compares all leaves."""
    _, before, _ = world.exchange.account_proof(world.alice.address)
    world.run(world.alice.envelope(CancelAll(None), subaccount=2))
    _, after, _ = world.exchange.account_proof(world.alice.address)
    assert before != after


# ---- brokers --------------------------------------------------------------------------------


def test_a_broker_trades_and_takes_nothing_out(world):
    alice = world.alice
    world.run(alice.authorize(TRADING, key=KEY, broker=BROKER, subaccount=2))
    assert refusal(world, alice.envelope(buy(1, 1), key=KEY, subaccount=2, nonce=0)) == ""
    taking = Withdraw(QUOTE, 1, BROKER), Transfer(QUOTE, 1, 0), Pay(QUOTE, 1, world.bob.address)
    for action in taking:
        asked = alice.envelope(action, key=KEY, subaccount=2, nonce=1)
        assert refusal(world, asked) == "E109"
    (key,) = (key for key in world.exchange.account(alice.at(2)).keys if key.key == KEY.public)
    assert (key.broker, key.subaccount, key.scope) == (BROKER, 2, TRADING)


@pytest.mark.parametrize("scope", [Scope.TRANSFER, Scope.WITHDRAW, Scope.STAKE, ALL])
def test_no_signature_of_the_owner_gives_a_broker_more(world, scope):
    alice = world.alice
    assert refusal(world, alice.authorize(scope, key=KEY, broker=BROKER)) == "E250"
    world.run(alice.authorize(TRADING, key=KEY, broker=BROKER))
    for broker in (BROKER, NOBODY, b"\xb1" * 20):
        assert refusal(world, alice.authorize(scope, key=KEY, broker=broker)) == "E250"
    world.run(alice.authorize(Scope(0), key=KEY))
    assert refusal(world, alice.authorize(scope, key=KEY)) == "E250"


def test_what_a_broker_has_placed_outlives_his_key(world):
    alice = world.alice
    world.run(alice.authorize(TRADING, key=KEY, broker=BROKER, subaccount=2))
    slices = Twap(buy(10, 10, lifetime=Lifetime.IOC), 2, 1_000)
    world.run(alice.envelope(slices, key=KEY, subaccount=2))
    world.run(alice.authorize(Scope(0), key=KEY), world.bob.envelope(sell(10, 10)))
    world.run(time_ms=world.exchange.time_ms + 1_000)
    assert free(world, alice.at(2), BASE) > 0


def test_what_a_broker_can_ask_for_is_known():
    """An action needs the scope TRADE unless its class says more, which a new one may have to."""
    open_to_brokers = {kind for kind in FEATURE_OF if kind.scope is Scope.TRADE}
    assert {kind.__name__ for kind in open_to_brokers} == {
        *("Place", "PlaceUntil", "Conditional", "Replace", "Commit", "Reveal", "Together"),
        *("Reduce", "Bracket", "Iceberg", "Twap", "Participate", "AllOrNone"),
        *("Cancel", "CancelClient", "CancelAll", "CancelAfter", "Fence"),
        *("AddMargin", "RemoveMargin", "SetLeverage", "Leveraged", "Backstop", "Bid"),
        *("AddLiquidity", "RemoveLiquidity", "Collect", "Convert", "FlashLoan"),
        *("IncreaseLiquidity", "DecreaseLiquidity"),
        *("StepLock", "TakeLock"),  # these need a key share, which only the wallet can derive
        *("AnswerCheck", "ShowPiece"),  # only a right answer has any effect
        *("PlaceOutcome", "CancelOutcome"),
        *("PlaceProven", "CancelProven"),  # an order also needs the proven account's key
    }


def test_the_owner_signs_whose_key_it_is(world):
    alice = world.alice
    wire = sign_authorization(alice.owner, DOMAIN, KEY.public, ALL, FAR_MS, 99)
    shown = admit(wire, DOMAIN).transaction
    assert (shown.subaccount, shown.broker) == (0, NOBODY)


# ---- audit ----------------------------------------------------------------------------------


def test_an_account_that_its_owner_does_not_know_stops_everything(world):
    del world.exchange.accounts.known(world.alice.address).subaccounts[2]
    with pytest.raises(StateCorrupt, match="where its owner looks"):
        world.exchange.audit()


def test_a_broker_with_too_much_power_stops_everything(world):
    alice = world.alice
    world.run(alice.authorize(TRADING, key=KEY, broker=BROKER))
    account = world.exchange.accounts.known(alice.address)
    account.keys[KEY.public].scope = int(ALL)
    world.exchange._tree.update({account.index: world.exchange.accounts.leaf(account)})
    with pytest.raises(StateCorrupt, match="too much"):
        world.exchange.audit()
