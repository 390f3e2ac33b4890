"""A move deposits what the old vault has paid, whatever a node says of that."""

from types import SimpleNamespace

import pytest

from outcry.answers.markets import LaterTokenView
from outcry.answers.settlement import ClaimView
from outcry.client import moving
from outcry.client.evm.chain import COIN
from outcry.client.faults import RecordUnusable, Reverted
from outcry.client.markets.known_tokens import KnownTokens
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.network import TokenContract
from outcry.exchange.types.successor import Moving
from tests.wallet_records import damaged, full_disk

NETWORK, VAULT = b"n" * 32, b"v" * 20
USD, ETH, LINK = 0, 1, 3
SAVINGS = 1_000


class Both:
    """The old network and its successor. Closing brings the wallet `gains`, and a node `tells`."""

    network, address = NETWORK, b"a" * 20
    genesis = SimpleNamespace(
        vault=VAULT,
        contracts=[TokenContract(b"u" * 20, 1), TokenContract(COIN, 1)],
        exchange=SimpleNamespace(tokens=[Token("USD", 0), Token("ETH", 0)]),
    )

    def __init__(self, tells, gains):
        self.chain, self.tells, self.gains = self, tells, gains
        self.is_closed, self.deposits = False, []
        self.known_tokens = KnownTokens(self.genesis)

    async def token_balance(self, token):
        return SAVINGS + self.is_closed * self.gains.get(token, 0)

    async def withdrawals(self, **_which):
        told = enumerate(self.tells if self.is_closed else [])
        return [ClaimView(1, index, "", *paid, 0, [], "paid") for index, paid in told]

    async def close_account(self):
        self.is_closed = True

    async def account(self, _address):
        return SimpleNamespace(waiting_withdrawals=0)

    async def deposit(self, *wanted, **_how):
        self.deposits.append(wanted)
        return wanted

    async def _nothing(self, *_, **_how):
        return []

    async def _with_scope(self, _scope):
        return self

    accounts = confirm = claim = is_claimed = wait_credited = _nothing
    _prepare_closing = _nothing


@pytest.fixture(autouse=True)
def _named(monkeypatch):
    async def successor(_old):
        return Moving(NETWORK, VAULT, "http://new", 0)

    monkeypatch.setattr(moving, "successor", successor)


async def test_a_node_cannot_have_other_money_of_the_wallet_deposited(tmp_path):
    both = Both(tells=[(USD, SAVINGS)], gains={USD: 5})
    with pytest.raises(moving.MoveUnpaid, match="paid 1000 USD, and the wallet has gained 5"):
        await moving.move(both, both, tmp_path / "move")
    assert not both.deposits


async def test_each_token_takes_one_deposit_and_gas_comes_out_of_the_coin(tmp_path):
    both = Both(tells=[(USD, 5), (ETH, 9), (USD, 1), (USD, 1)], gains={USD: 8, ETH: 7})
    await moving.move(both, both, tmp_path / "move")
    assert both.deposits == [("USD", "7"), ("ETH", "7")]


async def test_a_move_that_goes_on_tells_all_that_was_deposited(tmp_path):
    both = Both(tells=[(USD, 5)], gains={USD: 5})

    async def die(_sent):
        raise InterruptedError

    both.wait_credited = die
    with pytest.raises(InterruptedError):
        await moving.move(both, both, tmp_path / "move")
    assert await moving.move(both, both, tmp_path / "move") == [moving.Moved("USD", "5", "")]
    assert len(both.deposits) == 1


@pytest.mark.parametrize("shows_balances", [True, False])
async def test_a_broken_later_token_keeps_no_other_from_moving(tmp_path, shows_balances):
    class Broken(Both):
        async def token_balance(self, token):
            if token == LINK and not shows_balances:
                raise Reverted("eth_call", "paused")
            return await super().token_balance(token)

        async def claim(self, *, later=False):
            if later:
                raise Reverted("the claim", "paused")

    both, steps = Broken(tells=[(USD, 5), (LINK, 1)], gains={USD: 5}), []
    both.known_tokens.learn([LaterTokenView(LINK, "LINK", 0, "0x" + "11" * 20, 1, 1, None)])
    await moving.move(both, both, tmp_path / "move", steps.append)
    assert both.deposits == [("USD", "5")]
    assert "outcry wallet claim" in str(steps)


async def test_an_unusable_record_stops_a_move(tmp_path):
    async def die(_sent):
        raise InterruptedError

    both = Both(tells=[(USD, 5)], gains={USD: 5})
    both.wait_credited = die
    with full_disk(tmp_path), pytest.raises(RecordUnusable):
        await moving.move(both, both, tmp_path / "move")
    assert not both.is_closed
    with pytest.raises(InterruptedError):
        await moving.move(both, both, tmp_path / "move")
    with damaged(tmp_path, "move"), pytest.raises(moving.MoveUnreadable):
        await moving.move(both, both, tmp_path / "move")
    await moving.move(both, both, tmp_path / "move")
    assert both.deposits == [("USD", "5")]


async def test_an_unusable_record_can_be_overridden(tmp_path):
    both = Both(tells=[(USD, 5)], gains={USD: 5})
    with full_disk(tmp_path):
        await moving.move(both, both, tmp_path / "move", allow_unrecorded=True)
    assert both.deposits == [("USD", "5")]
