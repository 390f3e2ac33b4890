"""Parts of the commands that use the vault contract and no node."""

import time
from collections.abc import Awaitable, Callable, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, TypeVar

import typer

from outcry.cli.exits.tables import TableSources, from_best_table
from outcry.cli.options import EVM_HELP, chain_endpoints
from outcry.cli.output import counted, say
from outcry.primitives.amounts import format_units

if TYPE_CHECKING:
    from outcry.client import Wallet
    from outcry.settlement import Chain, ChainFault, Exits, Payment, TokenDeployment
    from outcry.settlement.pool_exit import LastPool, PoolExit

OPENING_GAS_MAX = 3_000_000  # if somebody else offers the call; enough for 64 funds
TRIES_MAX = 3
TRY_PAUSE_S = 2.0
UNSENT: dict[str, Any] = {"tx": None, "refused": None}  # the outcome of a payment, so far

T = TypeVar("T")

RpcOption = Annotated[
    str,
    typer.Option(
        "--evm",
        envvar="OUTCRY_EVM",
        metavar="URL[,URL]",
        help=EVM_HELP,
    ),
]
VaultOption = Annotated[
    str,
    typer.Option(
        "--vault",
        envvar="OUTCRY_VAULT",
        metavar="ADDRESS",
        help="Address of the vault contract, as outcry status shows it.",
    ),
]
NotesToOption = Annotated[
    str,
    typer.Option(
        "--notes-to",
        metavar="ADDRESS",
        help="Address that gets private notes, collateral and lent money; default: the wallet's.",
    ),
]
KIT_DEFAULT = Path("outcry-exit")
KEYS_FILE = "proving.keys"  # in a kit
POOL_FILE = "pool.bin"
OLD_KITS = (
    "exit kits of release 0.2.0 or earlier cannot read a network with later tokens; every trader "
    "should replace all copies with a new one: outcry exit-kit"
)

KeysOption = Annotated[
    Path | None,
    typer.Option(
        "--keys",
        metavar="FILE",
        help="The network's proving keys, for private notes; default: those on this machine.",
    ),
]


@contextmanager
def open_vault(rpc: str, vault: str, owner: bytes | None = None) -> "Iterator[Exits]":
    """The vault as `owner` sees it. Errors: those of `Exits`, `InvalidKey`."""
    from outcry.cli.running import quiet_logs
    from outcry.client import parse_address
    from outcry.settlement import Exits

    quiet_logs()
    with Exits(chain_endpoints(rpc), parse_address(vault), owner) as exits:
        yield exits


def notes_recipient(exits: "Exits", notes_to: str, wallet: "Wallet") -> bytes:
    """The address that gets the wallet's private notes. Errors: `InvalidKey`, `PaidToNobody`."""
    from outcry.client import parse_address
    from outcry.client.faults import PaidToNobody
    from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address

    address = parse_address(notes_to) if notes_to else wallet.account
    lost = {one.address_bytes: f"the contract of {one.symbol}" for one in exits.deployment.tokens}
    lost[exits.deployment.vault_bytes] = "the exchange's own vault"
    lost[exits.pool.address] = "the vault's own pool"
    lost[bytes(ADDRESS_BYTES)] = "the zero address"
    if address in lost:
        raise PaidToNobody(checksum_address(address), lost[address])
    return address


def follow(exits: "Exits", sources: TableSources | None = None) -> None:
    """Read up to the vault's last rollup block; the first call begins at the best balance table.

    Errors: those of `from_best_table` and `Exits.follow`.
    """
    exits.rebuild.forget_dropped()
    if exits.number:
        return _follow_with_retries(exits)
    with from_best_table(exits.rebuild, sources or TableSources()):
        return _follow_with_retries(exits)


def final_claims(exits: "Exits", sources: TableSources) -> "list[Payment]":
    """The owner's final withdrawals, if the later rollup blocks may be forged and unreadable.

    Errors: those of `follow`.
    """
    from outcry.settlement.exits import claims_of
    from outcry.settlement.rebuild import Rebuild

    if (first := exits.rebuild.finality.first_open()) is None:
        return []
    say(f"rollup blocks from {first} on can still be dropped; reading only the earlier ones")
    rebuild = Rebuild(exits.web3, exits.deployment, exits.owner, until=first - 1)
    with from_best_table(rebuild, sources):
        list(rebuild.follow())
    return list(claims_of(one for one in rebuild.unpaid() if one.number < first))


def _follow_with_retries(exits: "Exits") -> None:
    """Read all new rollup blocks, and continue if an endpoint fails in between.

    Errors: those of `Exits.follow`, after `TRIES_MAX` tries without a new rollup block.
    """
    from outcry.settlement import ChainFault

    tries, known = 0, exits.number
    while True:
        try:
            return _follow(exits)
        except ChainFault as fault:
            tries, known = (1 if exits.number > known else tries + 1), exits.number
            if tries == TRIES_MAX:
                raise
            say(f"{fault.sentence.partition(';')[0]}; trying again")
            time.sleep(TRY_PAUSE_S)


def _follow(exits: "Exits") -> None:
    steps = exits.follow()
    first = next(steps, None)
    if first is not None:
        with counted("reading rollup blocks", first[1]) as advance:
            for read, _ in steps:
                advance(read)


def folder_of(kit: Path) -> Path:
    """That of a kit, which may be named by its file."""
    return kit.parent if kit.is_file() else kit


def pool_file(kit: Path) -> Path:
    """The pool's log in a kit, or the file that is named in place of a kit."""
    return kit if kit.is_file() and kit.suffix != ".json" else folder_of(kit) / POOL_FILE


def saved_pool(kit: Path) -> "LastPool":
    """The pool's log in a kit. Errors: `typer.BadParameter`, `PoolOutdated`."""
    from outcry.settlement.pool_exit import POOL_BYTES_MAX, LastPool

    path = pool_file(kit)
    try:
        is_too_long = path.stat().st_size > POOL_BYTES_MAX
        return LastPool.decode(b"" if is_too_long else path.read_bytes())
    except OSError as error:
        raise typer.BadParameter(
            f"cannot read {path}: {error.strerror}; a kit has it only if there are private notes"
        ) from None


def send(exits: "Exits", rpc: str, wallet: "Wallet", work: "Callable[[Chain], Awaitable[T]]") -> T:
    """The result of `work` with the chain on which the wallet pays for what it sends."""
    from outcry.cli.running import run
    from outcry.settlement import Chain

    async def connected() -> T:
        with closing(Chain(chain_endpoints(rpc), exits.deployment, key=wallet.evm.secret)) as chain:
            return await work(chain)

    return run(connected)


def _reraise(fault: "ChainFault") -> None:
    raise fault


async def pay(
    chain: "Chain",
    payments: "Sequence[Payment]",
    gas_max: int | None = None,
    wei: int = 0,
    on_fault: "Callable[[ChainFault], None]" = _reraise,
) -> "dict[Payment, dict[str, Any]]":
    """Send all payments. One that a token's contract refuses, or that needs more than `gas_max`,
    does not stop the others. Each brings the given `wei`.

    `gas_max` is at the prices of Prague, and rises with this chain's price of new state.
    With `on_fault`, other errors go there. After a payment that the wallet cannot afford, the next
    one is tried; after a failure of the chain, the rest stays unsent.
    """
    from outcry.primitives.evm.gas import state_factor
    from outcry.settlement import ChainFault, TransactionReverted
    from outcry.settlement.faults import TransactionRefused

    if gas_max is not None:
        gas_max *= state_factor(await chain.probe_gas())
    done = dict.fromkeys(payments, UNSENT)
    with counted("withdrawing", len(payments)) as advance:
        for count, payment in enumerate(payments, 1):
            try:
                if gas_max is not None and await chain.gas_of(payment.data, payment.to) > gas_max:
                    done[payment] = {"tx": None, "refused": f"it needs more than {gas_max} gas"}
                    continue
                mined = await chain.send(payment.data, payment.to, wei)
                done[payment] = {"tx": "0x" + mined.tx.hex(), "refused": None}
            except TransactionReverted as fault:
                done[payment] = {"tx": None, "refused": fault.sentence}
            except TransactionRefused as fault:  # also if a later token burns all gas
                is_later = payment.token > len(chain.deployment.tokens)
                if not is_later or "insufficient funds" in fault.sentence.lower():
                    on_fault(fault)
                done[payment] = {"tx": None, "refused": fault.sentence}
            except ChainFault as fault:
                on_fault(fault)
                break
            advance(count)
    return done


async def pay_notes(
    chain: "Chain",
    opening: "Payment | None",
    payments: "Sequence[Payment]",
    gas_max: int | None = None,
) -> "dict[Payment, dict[str, Any]]":
    """The same for private notes, after the pool's `opening` if that is still needed."""
    if opening is not None:
        opened = (await pay(chain, [opening], gas_max and OPENING_GAS_MAX))[opening]
        if _keeps_closed(opened):
            return dict.fromkeys(payments, opened)
    return await pay(chain, payments, gas_max)


def open_pool(
    way: "PoolExit", sending: "Callable[..., dict[Payment, dict[str, Any]]]"
) -> dict[str, Any] | None:
    """Open the pool if that is still needed; the outcome if it stays closed."""
    if (opening := way.opening()) is None:
        return None
    opened = sending(partial(pay, payments=[opening]))[opening]
    return opened if _keeps_closed(opened) else None


def _keeps_closed(opened: dict[str, Any]) -> bool:
    return bool(opened["refused"]) and "open already" not in opened["refused"]


def paid_tokens(
    exits: "Exits", last: "LastPool | None", payments: "Iterable[Payment]"
) -> "dict[int, TokenDeployment]":
    """What these payments can be in, by id: the vault's tokens, and all shares."""
    from msgspec.structs import replace

    from outcry.exchange.types.tokens import FIRST_FUND_ID
    from outcry.primitives.notes.operations import SHARES_SYMBOL

    tokens, loans = exits.tokens(one.token for one in payments), last and last.annex.loans
    if loans:
        tokens[loans.shares] = replace(tokens[loans.token], symbol=SHARES_SYMBOL)
    for fund in range(FIRST_FUND_ID, len(last.annex.hidden)) if last else ():
        tokens[fund] = replace(tokens[0], symbol=f"FUND{fund}", decimals=0)
    return tokens


def money_text(units: int, token: "TokenDeployment") -> str:
    """Exchange units as an amount with its symbol."""
    return f"{amount_text(units, token)} {token.symbol}"


def amount_text(units: int, token: "TokenDeployment") -> str:
    """Exchange units as a decimal amount."""
    return format_units(units, token.decimals)
