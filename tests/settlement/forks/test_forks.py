"""Founding, payouts and every emergency exit work under the rules of Osaka and of Amsterdam."""

from contextlib import closing
from functools import partial

import pytest
from structlog.testing import capture_logs

from outcry.cli.exits.exit_offer import NOTES_GAS_MAX, PAYMENT_GAS_MAX
from outcry.cli.exits.vault import pay
from outcry.primitives.bls import AnchorKey
from outcry.primitives.evm.gas import EXECUTION_GAS_MAX, gas_limit
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement import Chain, Deployer, Gift, Order, Payouts, dev_key, inspect
from outcry.settlement.faults import GasMoneyMissing, VaultTooLarge
from outcry.settlement.pool import GRACE_S, collect_call, present_call
from outcry.settlement.publication import PublishedWithdrawal
from outcry.settlement.sender import Call
from tests.providers import SEND, Manners, Told
from tests.settlement.books import Books
from tests.settlement.conftest import USD, Bench, evm_here
from tests.settlement.ending import BITCOIN, COIN, DOLLAR, Ending, somebody
from tests.settlement.forks.ethereumjs import delegated, ethereumjs, forks
from tests.settlement.vault.test_pool_loans import LOANS
from tests.sizes import sized

SIGNERS = [(AnchorKey(bytes(32)).public, 1)]
UNITS, FEE = 10, 1
ACCEPTS = b"\x00"  # STOP, as the whole code of a contract


@pytest.fixture(scope="module", params=sized(forks()[1:], forks()))
def evm(request, tmp_path_factory):
    with evm_here(tmp_path_factory, request.param) as chain:
        yield chain


@pytest.fixture(scope="module")
def vault(evm):
    return Ending(partial(Bench, evm.url), [10_000, 0, 10_000])


def contract(bench, code):
    """The address of a new contract of one byte."""
    creation = b"\x60" + code + bytes.fromhex("5f5360015ff3")  # store it, and return it
    return bench.mined(bench.sender.submit(None, creation)).contract


def new_key(name):
    return EvmKey(name.ljust(32, b"."))


# Founding


def test_a_network_is_founded_with_gifts_for_new_accounts(evm, vault):
    new, payer = somebody(), new_key(b"founder")
    gifts = [Gift(new, 7), Gift(new, 5, 0), Gift(contract(vault.bench, ACCEPTS), 1)]
    with Deployer(evm.url, payer.secret) as deployer:
        prepared = deployer.prepare(Order(SIGNERS, [USD], gifts=gifts, version=2))
        quote = deployer.quote(prepared)
        with pytest.raises(GasMoneyMissing):
            quote.check()
        vault.send(b"", payer.address, quote.cost_wei_max)
        deployment = deployer.carry_out(prepared)
    assert inspect([evm.url], deployment.vault_bytes, SIGNERS).is_genuine
    assert vault.bench.web3.eth.get_balance(checksum_address(new)) == 7


class OneInFlight(Manners):
    """Like geth for a delegated account, it takes a transaction only after the one before."""

    is_waiting = False

    def answer(self, chain, method, params):
        if method == SEND and self.is_waiting:
            raise Told(-32000, "in-flight transaction limit reached for delegated accounts")
        if method in (SEND, "eth_getTransactionReceipt"):
            self.is_waiting = method == SEND
        return chain(method, *params)


def test_an_account_with_a_delegation_founds_a_network(vault, served):
    payer, new = delegated(vault.bench, contract(vault.bench, ACCEPTS)), somebody()
    vault.send(b"", payer.address, 10**18)
    with Deployer(served(OneInFlight()), payer.secret) as deployer:
        deployer.carry_out(deployer.prepare(Order(SIGNERS, [USD], gifts=[Gift(new, 7)], version=2)))
        deployer.send_gas([new, new], 1)
    assert vault.bench.web3.eth.get_balance(checksum_address(new)) == 9


@pytest.mark.extras("ethereumjs")
@pytest.mark.parametrize(
    ("limit", "said"),
    [({"block_gas": 45_000_000}, "holds 45,000,000"), ({"call_gas": 20_000_000}, "endpoint")],
)
def test_a_vault_that_ethereumjs_has_no_room_for_is_refused_before_anything_is_paid(limit, said):
    with (
        ethereumjs("amsterdam", **limit) as url,
        Deployer(url, dev_key(0)) as deployer,
        pytest.raises(VaultTooLarge, match=said),
    ):
        deployer.prepare(Order(SIGNERS, [USD], version=2))


def test_the_margin_does_not_lift_a_limit_above_what_osaka_takes():
    assert gas_limit(EXECUTION_GAS_MAX - 1) == EXECUTION_GAS_MAX


# Payouts


async def pay_out(vault, url, receivers, key=None):
    """Whether each (account, token) is paid. The count and the log must agree with that."""
    withdrawals = [PublishedWithdrawal(*receiver, UNITS, FEE) for receiver in receivers]
    number = Books(vault.bench).commit({}, withdrawals).number
    before = [vault.units(*receiver) for receiver in receivers]
    chain = Chain([url], vault.bench.deployment, key=key or dev_key(1))
    with closing(chain), capture_logs() as logs:
        count = await chain.pay_out(number, Payouts(withdrawals, 2 ** len(receivers) - 1))
        claimed = await chain.claimed_of([number])
    after = [vault.units(*receiver) for receiver in receivers]
    paid = [new - old == UNITS - FEE for old, new in zip(before, after, strict=True)]
    assert count == claimed[number].bit_count() == sum(paid)
    assert sum(line["count"] for line in logs if line["event"] == "withdrawals_paid") == count
    unpaid = [place for line in logs for place in line.get("places", [])]
    assert unpaid == [place for place, is_paid in enumerate(paid) if not is_paid]
    return paid


async def test_a_validator_that_cannot_afford_a_reservoir_pays_new_holders_too(evm, vault):
    validator, holder = new_key(b"validator"), EvmKey(dev_key(3)).address
    vault.send(b"", validator.address, EXECUTION_GAS_MAX * vault.bench.web3.eth.gas_price)
    receivers = [(somebody(), DOLLAR), (holder, COIN), (somebody(), COIN)]
    assert all(await pay_out(vault, evm.url, receivers, validator.secret))


async def test_a_payment_that_fails_only_when_it_is_mined_is_not_counted(vault, served):
    class Hopeful(Manners):
        def answer(self, chain, method, params):
            is_trial = method == "eth_call" and "from" in params[0]
            return f"0x{0b11:064x}" if is_trial else chain(method, *params)

    receivers = [(somebody(), BITCOIN), (somebody(), DOLLAR)]  # the vault has no bitcoin
    assert await pay_out(vault, served(Hopeful()), receivers) == [False, True]


async def test_every_exit_pays_a_new_holder_within_the_gas_that_an_offer_may_take(evm):
    end = Ending(partial(Bench, evm.url), [2_005, 100, 13])
    owner, payee, borrower, lender = (somebody() for _ in range(4))
    accounts = [(owner, (5, 0, 6, 0)), (lender, (0, 0, 0, 60))]
    end.commit([2_000, 100, 7, 0], accounts, loans=LOANS)
    end.provide(BITCOIN, 3)
    with closing(Chain([evm.url], end.bench.deployment, key=dev_key(0))) as chain:

        async def send(gas_max, to, *calls):
            done = await pay(chain, [Call(to, data) for data in calls], gas_max)
            assert [outcome["refused"] for outcome in done.values()] == [None] * len(calls)

        await chain.deposit(BITCOIN, 3, owner)
        end.stop()
        await chain.refund(3, owner, BITCOIN, 3)
        assert end.units(end.me, BITCOIN) == 3

        await send(PAYMENT_GAS_MAX, end.vault, end.exit(0, DOLLAR), end.exit(0, COIN))
        assert (end.units(owner, DOLLAR), end.units(owner, COIN)) == (5, 6)

        notes = end.take(DOLLAR, 5, payee, fee=1), end.take(COIN, 7, payee)
        await send(NOTES_GAS_MAX, end.pool.address, end.opening(), *notes)
        assert (end.units(payee, DOLLAR), end.units(payee, COIN)) == (4, 7)

        end.provide(DOLLAR, 110)
        repaid, unpaid = (end.position([10, 0, 0, 0], 100) for _ in range(2))
        await send(NOTES_GAS_MAX, end.pool.address, end.unlock(repaid, 0, borrower))
        assert end.units(borrower, BITCOIN) == 10

        end.bench.advance(GRACE_S)
        await send(None, end.pool.address, end.settle(unpaid))
        parts = (collect_call(lender, token) for token in (DOLLAR, BITCOIN))
        await send(PAYMENT_GAS_MAX, end.pool.address, present_call(end.balances, 1), *parts)
        assert min(end.units(lender, DOLLAR), end.units(lender, BITCOIN)) > 0
