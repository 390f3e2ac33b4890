"""`trader.crosschain` against scripted solvers."""

from functools import partial

import pytest

from outcry.client import NetworkUnnamed, Trader, Wallet, moving
from outcry.client.faults import AmountOffGrid, OrderRejected, RecordUnusable
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.crosschain.client import faults, session
from outcry.features.crosschain.client.chains.faults import AssetNotListed, ChainFundsShort
from outcry.features.crosschain.types.actions import SetSolverBond
from tests.features.crosschain.trader.scene import ONE, moves
from tests.sizes import sized
from tests.wallet_records import damaged, full_disk

long = pytest.mark.long


@pytest.mark.long
async def test_a_wallet_without_an_account_deposits_what_was_quoted(side_of, maker):
    user, heard = await side_of(Wallet.create()), []
    async with maker.answering():
        quote = await user.swaps.quote_deposit("usdc", "100", "solana")
        swap = await user.swaps.swap(quote, on_progress=heard.append)
    assert [*map(str, (quote.gets, quote.cost, swap.received))] == ["99 USD", "1 USD", "99 USD"]
    assert await user.money() == (99, 900)
    assert (await user.client.account(user.client.address)).key(user.client.wallet.trading.public)
    assert (heard[0].state, heard[-1]) == ("requested", swap)
    assert str(swap) == f"deposit 0x{swap.id[:4].hex()} of 100 USDC for 99 USD: completed"
    assert user.journal.entries() == await user.swaps.pending() == []


@long
@pytest.mark.parametrize("state", sized(["paid"], ["requested", "paid"]))
async def test_a_repeated_call_continues_the_interrupted_one(user, maker, state):
    def interrupt(swap):
        if swap.state == state:
            raise InterruptedError

    async with maker.answering() as asked:
        with pytest.raises(InterruptedError):
            await user.swaps.withdraw("USD", 400, "solana", on_progress=interrupt)
        quote = await user.swaps.quote_withdrawal("USD", 400, "solana")
        assert (await user.swaps.swap(quote)).id == quote.continues
        with pytest.raises(faults.SwapJournalInUse):
            await user.swaps.swap(quote)
    assert (len(asked), await user.money()) == (1, (600, 1_399))


@long
async def test_the_next_solver_is_asked_if_the_best_is_silent(node, user, maker, rival):
    async def ignore(_):
        node.advance(70, step=70)

    async with rival.answering(ignore, fee=0) as asked, maker.answering():
        swap = await user.swaps.withdraw("USD", 100, "solana")
    assert (len(asked), swap.terms.solver) == (1, maker.client.address)


@long
async def test_a_refused_quote_is_not_replaced_by_a_worse_one_unseen(user, maker, rival):
    async with rival.answering(rival.refuse, fee=0), maker.answering() as asked:
        with pytest.raises(faults.SwapNotOpened, match="lacks the stock"):
            await user.swaps.swap(await user.swaps.quote_deposit("USDC", 100, "solana"))
    assert asked == await user.swaps.pending() == []
    assert (await user.swaps.quote_deposit("USDC", 100, "solana")).solver == maker.client.address


@pytest.mark.long
async def test_an_unpaid_withdrawal_comes_back_by_itself(node, user, maker):
    async def never_pay(request):
        await maker.open(request)
        node.advance(360, step=60)

    async with maker.answering(never_pay):
        with pytest.raises(faults.SwapUndone, match="100 USD back"):
            await user.swaps.withdraw("USD", 100, "solana")
    assert await user.money() == (1_000, 1_000)


@long
async def test_the_key_alone_finishes_a_swap_and_finds_late_payments(node, solana, user, maker):
    terms = await user.opened("withdrawal", maker)
    payer = maker.runner(terms)
    assert await moves(payer, user.runner(terms), payer) == "pay confirm take"
    assert len(await moving.staying(user.client, user.client.wallet)) == 1
    async with Trader.connect(node.url, Wallet(user.client.wallet.evm.secret, bytes(32))) as new:
        assert [swap.state for swap in await new.crosschain.using([]).resume()] == ["unswept"]
        swaps = new.crosschain.using([solana.settings])
        [swap] = await swaps.resume()
        node.advance(7_200, step=3_600)
        assert await swaps.resume(past=True) == []
        solana.mint(user.chain.address_of(swap.seen.lock.joint_point), user.asset, 5 * ONE)
        [late] = await swaps.resume(past=True)
    assert (str(swap.received), str(late.received)) == ("100 USDC", "5 USDC")


@long
async def test_nothing_is_paid_on_a_real_chain_for_a_network_that_nobody_has_named(
    side_of, maker, monkeypatch
):
    monkeypatch.setattr(session, "DEVELOPMENT_IDS", frozenset())
    user = await side_of(Wallet.create())
    await maker.publish()
    quote = await user.swaps.quote_deposit("USDC", 100, "solana")
    with pytest.raises(NetworkUnnamed):
        await user.swaps.swap(quote)
    assert user.journal.entries() == []


@long
async def test_unusable_quotes_are_ignored(node, solana, user, maker):
    await maker.publish(token=user.client.known_tokens.find("XOM")[0])
    with pytest.raises(faults.NoSolverQuote):
        await user.swaps.quote_deposit("USDC", 100, "solana")
    await maker.publish(gas="1")
    assert (await user.swaps.quote_withdrawal("USD", 100, "solana")).gas.amount
    async with Trader.connect(node.url, Wallet.create()) as gasless:
        with pytest.raises(faults.NoSolverQuote, match="enough gas"):
            await gasless.crosschain.using([solana.settings]).quote_withdrawal("USD", 100, "solana")


@long
async def test_a_solver_is_chosen_by_its_address_as_text(solana, user, maker):
    await maker.publish()
    swaps = user.swaps.using([solana.settings], solver=maker.client.wallet.address)
    assert (await swaps.quote_deposit("USDC", 100, "solana")).solver == maker.client.address


@pytest.mark.long
async def test_wrong_calls_begin_nothing(user, maker):
    await maker.publish()
    swaps, client = user.swaps, user.client
    for fault, call in [
        (faults.SwapTooCostly, swaps.deposit("USDC", 10, "solana")),
        (faults.NoSolverQuote, swaps.deposit("USDC", 6_000, "solana")),
        (AmountOffGrid, swaps.deposit("USDC", "100.0000001", "solana")),
        (ChainFundsShort, swaps.deposit("USDC", 1_001, "solana")),
        (InsufficientFunds, swaps.withdraw("USD", 1_001, "solana")),
        (AssetNotListed, swaps.withdraw("USD", 100, "solana", asset="SOL")),
        (AssetNotListed, swaps.deposit("SOL", 1, "solana")),
        (faults.NoPendingSwap, swaps.cancel(bytes(32))),
        (faults.SwapNeedsOwner, client.subaccount(1).crosschain.resume()),
        (faults.SwapNeedsOwner, client.acting_for(maker.client.address).crosschain.resume()),
    ]:
        with pytest.raises(fault):
            await call
    assert user.journal.entries() == []


async def test_a_bond_beyond_the_balance_names_what_to_deposit(maker):
    with pytest.raises(OrderRejected, match=r"wallet deposit \S+ XOM"):
        await maker.send(SetSolverBond(10**15))


@long
@pytest.mark.parametrize(
    ("method", "token", "money"),
    [("deposit", "USDC", (1_099, 900)), ("withdraw", "USD", (900, 1_099))],
)
async def test_an_unusable_record_stops_a_swap(user, maker, tmp_path, method, token, money):
    def interrupt(swap):
        # The solver may end a confirmed withdrawal before the trader looks again.
        if swap.state == ("confirmed" if method == "deposit" else "paid"):
            raise InterruptedError

    user.client.wallet.save(tmp_path / "wallet", "secret", light=True)
    swap, folder = partial(getattr(user.swaps, method), token, 100, "solana"), user.journal.folder
    async with maker.answering() as asked:
        with full_disk(folder), pytest.raises(faults.SwapJournalUnwritable):
            await swap()
        with pytest.raises(InterruptedError):
            await swap(on_progress=interrupt)
        with damaged(folder), pytest.raises(RecordUnusable, match="crosschain resume"):
            await swap()
        await swap()
    assert (len(asked), await user.money()) == (1, money)
