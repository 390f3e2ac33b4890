"""Moves a wallet's money: between its rotating addresses, to others, and into the shielded pool.

    treasury = Treasury(routing)
    for transfer in await treasury.plan_rebalance(usd, each=usd.units(500)):
        await treasury.send(transfer)

A plan signs nothing. After an interruption, plan and send the same again.
"""

from collections import Counter
from collections.abc import Callable, Iterator

from outcry.client.wallet import parse_address
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import EvmBlock
from outcry.routing.faults import BalanceTooLow, LimitExceeded, TradeFailed
from outcry.routing.session import Routing
from outcry.routing.tokens import ChainToken
from outcry.routing.wallets.faults import InvalidTransfer
from outcry.routing.wallets.keys import StealthSigner
from outcry.routing.wallets.signers import LocalSigner
from outcry.routing.wallets.transfers import ChainTransfer, call_name

THRESHOLD_PPM = 100_000  # an address that is nearer to its target stays as it is
COIN_TRANSFER_GAS = 35_000
TOKEN_TRANSFER_GAS = 80_000
CLAIM_GAS = 250_000
DEPOSIT_GAS = 250_000  # with its approval


def levelling(excess: dict[bytes, int], tolerance: int) -> Iterator[tuple[bytes, bytes, int]]:
    """Payments from the richest to the poorest, until all are within a tolerance of 0."""
    excess = dict(excess)
    while max(map(abs, excess.values())) > tolerance:
        richest, poorest = max(excess, key=excess.__getitem__), min(excess, key=excess.__getitem__)
        if (units := min(excess[richest], -excess[poorest])) <= 0:
            return
        excess[richest] -= units
        excess[poorest] += units
        yield richest, poorest, units


class Treasury:
    """Plans and sends transfers. `notify` hears what it waits for."""

    def __init__(self, routing: Routing, notify: Callable[[str], None] = lambda _: None) -> None:
        self._routing, self._notify = routing, notify
        self._wallets, self._chain, self._records = routing.wallets, routing.chain, routing.records
        self._addresses, self._sender = routing.wallets.addresses, routing.wallets.sender

    async def plan_rebalance(
        self, token: ChainToken, each: int | None = None, threshold_ppm: int = THRESHOLD_PPM
    ) -> list[ChainTransfer]:
        """Level the rotating addresses among themselves, or bring them to so many units `each`
        from and to the main address. Errors: `BalanceTooLow`.
        """
        head, main = await self._chain.head(), self._wallets.main.address
        balances = await self._addresses.balances(self._addresses.rotating(), [token], head)
        held = {owner: one[token] for owner, one in balances.items()}
        target = sum(held.values()) // len(held) if each is None else each
        excess = {owner: units - target for owner, units in held.items()}
        reserve = await self._gas_wei(token, head) if token == self._wallets.coin else 0
        tolerance = max(target * threshold_ppm // PPM, reserve)
        if each is None:
            moves = list(levelling(excess, tolerance))
        else:
            moves = [(at, main, more - reserve) for at, more in excess.items() if more > tolerance]
            moves += [(main, at, -more) for at, more in excess.items() if -more > tolerance]
        plan = [ChainTransfer(sender, receiver, token, units) for sender, receiver, units in moves]
        await self._check_funds(plan, head)
        for transfer in plan:  # the balances show that no earlier one of these counts
            self._records.remove(_begun(transfer))
        return plan

    async def plan_payment(
        self, sender: bytes, receiver: bytes, token: ChainToken, units: int | None = None
    ) -> ChainTransfer:
        """Pay so many units, or all.

        Errors: `ForeignAddress`, `InvalidTransfer`, `LimitExceeded`, `WouldLink`, `BalanceTooLow`.
        """
        self._addresses.signer(sender)
        head, kind = await self._chain.head(), self._addresses.kind(sender) or "main"
        self._check_receiver(sender, receiver)
        await self._addresses.check_unlinked(kind, receiver, head)
        most = await self._spendable(sender, token, await self._gas_wei(token, head), head)
        transfer = ChainTransfer(sender, receiver, token, most if units is None else units)
        if self._records.get(_begun(transfer), str) is None:
            if not 0 < transfer.units <= most:
                raise _lack(sender, token, most)
            if kind != "stealth":
                await self._check_funds([transfer], head)
        return transfer

    async def plan_shielding(self, owner: bytes, token: ChainToken) -> int:
        """What `shield` would move, before the pool's fee.

        Errors: `ForeignAddress`, `InvalidTransfer`, `NoShieldedFunding`, `BalanceTooLow`.
        """
        self._derived(owner)
        head, pool = await self._chain.head(), self._wallets.stealth.pool
        gas_wei = await self._sender.gas_wei(DEPOSIT_GAS, head)
        deposited = await pool.in_account(owner, token)
        if units := max(deposited, await self._spendable(owner, token, gas_wei, head)):
            return units
        raise _lack(owner, token, 0)

    async def send(self, transfer: ChainTransfer) -> bytes:
        """Send a planned transfer, or finish the same one; the hash of its transaction.

        Errors: `TransferOpen`, `TradeFailed`, and those of `Outbox.send`.
        """
        sender, begun = transfer.sender, _begun(transfer)
        key = self._records.get(begun, str)
        if key is None or self._routing.outbox.find(key) is None:
            gas_wei = await self._gas_wei(transfer.token, await self._chain.head())
            await self._prepare(sender, transfer.token, gas_wei)
            await self._sender.check(transfer, await self._chain.head())
            self._addresses.note_used("rotating", len(self._addresses.rotating()))
            self._records.put(begun, key := await self._sender.key(sender, transfer.call))
        try:
            outcome = await self._sender.send(self._addresses.signer(sender), transfer.call, key)
        except TradeFailed as fault:
            self._records.remove(begun)
            raise TradeFailed(f"{fault.told()[0]}; nothing was paid, so repeat it") from None
        self._records.remove(begun)
        return outcome.tx

    async def shield(self, owner: bytes, token: ChainToken) -> int:
        """Turn all that an address has of a token into a private note; the note's amount."""
        signer, pool = self._derived(owner), self._wallets.stealth.pool
        gas_wei = await self._sender.gas_wei(DEPOSIT_GAS, await self._chain.head())
        await self._prepare(owner, token, gas_wei)
        amount = await self._spendable(owner, token, gas_wei, await self._chain.head())
        return await pool.shield(signer, token, amount)

    async def _prepare(self, owner: bytes, token: ChainToken, gas_wei: int) -> None:
        """Give a stealth address gas and what is under way, and keep swaps from using it."""
        signer = self._addresses.signer(owner)
        if not isinstance(signer, StealthSigner):
            return
        await self._wallets.leases.retire(owner)
        if self._wallets.has_pool:
            stealth, head = self._wallets.stealth, await self._chain.head()
            if await stealth.pool.under_way(owner, token, head):
                gas_wei += await self._sender.gas_wei(CLAIM_GAS, head)
            if token != self._wallets.coin:
                await stealth.fund(signer, token, 0, gas_wei, self._notify)
            await stealth.pool.receive(signer, [token], self._notify)

    async def _spendable(
        self, owner: bytes, token: ChainToken, gas_wei: int, block: EvmBlock
    ) -> int:
        held = await self._chain.balance(block, token.address, owner)
        if self._wallets.has_pool and self._addresses.kind(owner) == "stealth":
            held += await self._wallets.stealth.pool.under_way(owner, token, block)
        return max(0, held - gas_wei) if token == self._wallets.coin else held

    async def _check_funds(self, plan: list[ChainTransfer], block: EvmBlock) -> None:
        needs = Counter[tuple[bytes, ChainToken]]()
        for one in plan:
            needs[one.sender, one.token] += one.units
            needs[one.receiver, one.token] -= one.units
            needs[one.sender, self._wallets.coin] += await self._gas_wei(one.token, block)
        for (owner, token), needed in (+needs).items():
            if (held := await self._chain.balance(block, token.address, owner)) < needed:
                text = checksum_address(owner)
                step = f"send some there: outcry wallet send AMOUNT {token.symbol} --to {text}"
                raise BalanceTooLow(
                    f"{text} has {token.text(held)}, and needs {token.text(needed)}; "
                    + ("move less, or fund it" if owner == self._wallets.main.address else step)
                )

    def _check_receiver(self, sender: bytes, receiver: bytes) -> None:
        routing, text = self._routing, checksum_address(receiver)
        contracts = routing.aggregator.addresses | {token.address for token in routing.tokens}
        if receiver == sender:
            raise InvalidTransfer(f"{text} would pay itself")
        if receiver in contracts or (routing.trader and receiver == routing.trader.genesis.vault):
            raise InvalidTransfer(f"what is sent to {text} is lost")
        allowed = set(map(parse_address, routing.settings.limits.receivers))
        if allowed and receiver not in allowed and not self._addresses.kind(receiver):
            raise LimitExceeded(f"{text} is not in limits.receivers; add it in routing.toml")

    def _derived(self, owner: bytes) -> LocalSigner:
        signer = self._addresses.signer(owner)
        if self._addresses.kind(owner) == "main" or not isinstance(signer, LocalSigner):
            raise InvalidTransfer(
                "this is your main address; run outcry wallet deposit, then outcry private shield"
            )
        return signer

    async def _gas_wei(self, token: ChainToken, block: EvmBlock) -> int:
        gas = COIN_TRANSFER_GAS if token == self._wallets.coin else TOKEN_TRANSFER_GAS
        return await self._sender.gas_wei(gas, block)


def _begun(transfer: ChainTransfer) -> str:
    """The record with the outbox's key for a transfer whose outcome nobody has heard yet."""
    return f"transfers/{call_name(transfer.sender, transfer.call)}"


def _lack(owner: bytes, token: ChainToken, most: int) -> BalanceTooLow:
    return BalanceTooLow(
        f"{checksum_address(owner)} can spend {token.text(most)}; see where your money is: outcry "
        "wallet addresses"
    )
