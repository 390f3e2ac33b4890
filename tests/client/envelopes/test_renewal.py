"""A trading key that has ended goes on by itself, as before and no more, whatever a node says."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pytest
import trio
from msgspec.structs import replace

from outcry.client import AccountUnproven, OutcomeUnknown, RefusedByNode, Scope, Wallet
from outcry.client.envelopes.expiry import BLOCK_TIME_AHEAD_MS_MAX, bounded_time_ms
from outcry.client.synchronous import Trader
from outcry.client.trader import Trader as AsyncTrader
from outcry.connector.keys import Profile
from outcry.exchange.types.faults import KeyNotAuthorized
from outcry.testing import local_node
from tests.lying.messages import answer, refusal
from tests.lying.proxy import LyingNode, honest

DAY_MS = 86_400_000
EVERYTHING = 31


@pytest.fixture(scope="module")
def proxy():
    with local_node() as node, LyingNode(node) as liar:
        yield liar


@pytest.fixture
def liar(proxy):
    proxy.script = honest
    return proxy


@pytest.fixture
def trader(liar):
    """Its key could trade, and has expired."""
    with Trader.connect(liar.url, liar.node.wallet(USD=100)) as trader:
        trader.confirm(trader.authorize(Scope.TRADE, valid_s=1))
        liar.node.advance(2)
        yield trader


def copy_of(trader):
    """The wallet on another machine, without its records."""
    return Wallet(trader.wallet.evm.secret, trader.wallet.trading_seed)


def account(liar, trader):
    return liar.truth(f"/v1/accounts/{trader.wallet.address}")


def scopes(liar, trader):
    return [key["scope"] for key in account(liar, trader)["keys"]]


def showing_account(trader, change):
    def script(request):
        if request.path == f"/v1/accounts/{trader.wallet.address}":
            return answer(change(request.forward().json()))
        return None

    return script


def showing_key(trader, **fields):
    return showing_account(trader, lambda it: it | {"keys": [it["keys"][0] | fields]})


def holding_back(liar):
    """A node that calls envelopes executed, and passes none on."""

    def script(request):
        if request.envelopes:
            return liar.acknowledged(request)
        if request.path.startswith("/v1/envelopes/"):
            done = {"state": "executed", "height": 1, "position": 0, "code": "", "rejections": []}
            return answer(done | {"id": request.path.rpartition("/")[2]})
        return None

    return script


@pytest.mark.long
def test_many_tasks_renew_a_key_once_with_the_scope_that_it_had(liar, trader):
    liar.script = showing_key(trader, scope=EVERYTHING)
    with ThreadPoolExecutor(5) as threads:
        list(threads.map(lambda _: trader.confirm(trader.cancel_all()), range(5)))
    found = account(liar, trader)
    assert (trader.key_renewals, found["authorization_sequence"]) == (1, 1)
    assert scopes(liar, trader) == [Scope.TRADE]
    assert found["keys"][0]["expires_ms"] == liar.node.time_ms + 30 * DAY_MS


def test_a_wallet_without_records_renews_the_scope_that_is_proven(liar, trader):
    liar.script = showing_key(trader, scope=EVERYTHING)
    with Trader.connect(liar.url, copy_of(trader)) as elsewhere:
        elsewhere.confirm(elsewhere.cancel_all())
    assert scopes(liar, trader) == [Scope.TRADE]


@pytest.mark.parametrize("has_records", [True, False])
def test_no_outdated_proof_brings_a_revoked_key_back(liar, trader, has_records):
    path = f"/v1/accounts/{trader.wallet.address}"
    outdated = {one: liar.truth(one) for one in (path, f"{path}/signed-proof")}
    trader.confirm(trader.authorize(Scope(0)))
    liar.script = lambda request: (
        answer(outdated[request.path]) if request.path in outdated else None
    )
    with (
        Trader.connect(liar.url, trader.wallet if has_records else copy_of(trader)) as later,
        pytest.raises((RefusedByNode, AccountUnproven)),
    ):
        later.cancel_all()
    liar.deliver_all()
    assert scopes(liar, trader) == [0]


def test_a_key_is_not_renewed_that_lacks_a_scope(liar, trader):
    trader.confirm(trader.authorize(Scope.CHAT))
    liar.script = showing_key(trader, scope=EVERYTHING, expires_ms=1)
    with pytest.raises(RefusedByNode, match="only chat"):
        trader.cancel_all()
    assert trader.key_renewals == 0


def test_a_broker_renews_no_key(liar, trader):
    with pytest.raises(RefusedByNode):
        trader.acting_for(liar.node.wallet(USD=1).account).cancel_all()
    assert account(liar, trader)["authorization_sequence"] == 0


@pytest.mark.parametrize("false_sequence", [1_000, 2**63 - 2])
def test_no_node_chooses_the_sequence_of_an_authorization(liar, trader, false_sequence):
    """With a high one, it could hold the authorization back, and undo later revocations."""
    liar.script = showing_account(
        trader, lambda it: it | {"authorization_sequence": false_sequence}
    )
    trader.confirm(trader.authorize(Scope.TRADE))
    assert account(liar, trader)["authorization_sequence"] == 1


@pytest.mark.parametrize("has_records", [True, False])
def test_a_revocation_voids_the_authorizations_that_a_node_holds_back(liar, trader, has_records):
    for told in range(3):
        showing = showing_account(trader, lambda it, n=told: it | {"authorization_sequence": n})
        liar.script = lambda request, showing=showing: (
            refusal("E105") if request.envelopes else showing(request)
        )
        with pytest.raises(RefusedByNode):
            trader.authorize()
    liar.script = honest
    with Trader.connect(liar.url, trader.wallet if has_records else copy_of(trader)) as later:
        later.confirm(later.authorize(Scope(0)))
    liar.deliver_all()
    assert scopes(liar, trader) == [0]


@pytest.mark.long
@pytest.mark.parametrize(
    "take_away",
    [
        lambda trader: trader.authorize(Scope(0)),
        lambda trader: trader.authorize(Scope.CHAT),
        lambda trader: trader.close_account(),
    ],
)
def test_a_right_is_taken_away_only_once_a_proof_shows_it(liar, trader, take_away):
    trader.confirm(trader.authorize())
    liar.script = holding_back(liar)
    with pytest.raises(OutcomeUnknown, match="does not show it"):
        trader.confirm(take_away(trader))


@pytest.mark.long
def test_a_repeated_narrowing_needs_a_proof_too(liar, trader):
    trader.confirm(trader.authorize())
    holding, showing = holding_back(liar), showing_key(trader, scope=Scope.CHAT)
    liar.script = lambda request: holding(request) or showing(request)
    for _ in range(2):
        with pytest.raises(OutcomeUnknown, match="does not show it"):
            trader.confirm(trader.authorize(Scope.CHAT))


@pytest.mark.long
def test_no_outdated_proof_brings_the_connector_s_revoked_key_back(liar, trader):
    profile = Profile(trader.wallet.store("connector"), trader.network, "0", lambda _: "secret")

    async def authorize():
        async with AsyncTrader.connect(liar.url, trader.wallet) as owner:
            return await profile.authorize(owner, 60)

    public = trio.run(authorize).wallet().trading.public
    path = f"/v1/accounts/{trader.wallet.address}/signed-proof"
    outdated = [answer(liar.truth(path))]
    with Trader.connect(liar.url, copy_of(trader)) as elsewhere:
        elsewhere.confirm(elsewhere.authorize(Scope(0), key=public))
    liar.script = lambda request: outdated.pop() if outdated and request.path == path else None
    with suppress(RefusedByNode):
        trio.run(authorize)
    assert not trader.account(trader.address).key(public).scope


@pytest.mark.long
def test_a_proof_from_before_a_grant_does_not_show_its_revocation(liar, trader):
    path, stolen = f"/v1/accounts/{trader.wallet.address}", Wallet.create().trading.public
    outdated = {f"{path}/signed-proof": liar.truth(f"{path}/signed-proof")}
    outdated[path] = liar.truth(path) | {"authorization_sequence": -1}
    trader.confirm(trader.authorize(key=stolen))

    def script(request):
        if request.envelopes:
            return liar.acknowledged(request)
        if request.path.startswith("/v1/envelopes/"):
            done = {"state": "executed", "height": 1, "position": 0, "code": "", "rejections": []}
            return answer(done | {"id": request.path.rpartition("/")[2]})
        return answer(outdated[request.path]) if request.path in outdated else None

    liar.script = script
    with Trader.connect(liar.url, copy_of(trader)) as recovered, pytest.raises(OutcomeUnknown):
        recovered.confirm(recovered.authorize(Scope(0), key=stolen))


@pytest.mark.parametrize("has_records", [True, False])
def test_neither_a_deposit_nor_staking_restores_a_revoked_key(liar, trader, has_records):
    trader.confirm(trader.authorize(Scope(0)))
    liar.script = showing_account(trader, lambda it: it | {"keys": []})
    with Trader.connect(liar.url, trader.wallet if has_records else copy_of(trader)) as later:
        assert later.authorize_if_new() is None
        with pytest.raises(KeyNotAuthorized, match="new-key"):
            later.validators.authorize_staking()


def test_staking_adds_only_its_own_scope(liar, trader):
    liar.script = showing_key(trader, scope=EVERYTHING - Scope.STAKE)
    trader.confirm(trader.validators.authorize_staking())
    assert scopes(liar, trader) == [Scope.TRADE | Scope.STAKE]


def test_the_machine_s_clock_bounds_an_expiry_except_on_development_chains(genesis):
    now_ms = time.time_ns() // 1_000_000
    real = replace(genesis, exchange=replace(genesis.exchange, chain_id=1))
    assert bounded_time_ms(real, now_ms - 5) == now_ms - 5
    assert bounded_time_ms(real, 2 * now_ms) < now_ms + BLOCK_TIME_AHEAD_MS_MAX + DAY_MS
    assert bounded_time_ms(genesis, 2 * now_ms) == 2 * now_ms
