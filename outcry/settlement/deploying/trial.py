"""Whether a token can be in a vault: a transfer is tried on the chain's state, and nothing is sent.

    untried = try_token(web3, token, [payer])      # empty, or why it could not be tried

A vault owes what it was given. It refuses a deposit of which a part gets lost on the way, so nobody
could deposit such a token; and what loses value by itself in the vault would be missing there.
"""

from collections.abc import Iterator, Sequence

from web3 import Web3

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.deploying.discovery import token_at
from outcry.settlement.deployment import Deployment, TokenDeployment
from outcry.settlement.faults import ChainContradiction, TokenUnsound
from outcry.settlement.reading import (
    Event,
    LogReader,
    RpcRefused,
    ask,
    decoded,
    read_block,
    view,
    view_if_there,
)

AMOUNT = 1_000_000  # smallest units that are moved: a fee of a millionth shows
AMOUNT_LEAST = 1_000  # who has fewer is no help
SPANS_BLOCKS = 64, 4_096, 65_536  # looked back for somebody who has some; then it stays untried
OWNERS_CHECKED_MAX = 16

MOVE = "move(address,address,uint256)"  # of contracts/Trial.vy
BALANCE = "balanceOf(address)(uint256)"
TRANSFER = Event("Transfer(address indexed,address indexed,uint256)")
_RECEIVER = keccak(b"outcry/trial")[12:]  # has no tokens, and will never have any

# Tokens that count something else, and turn it into balances by a rate that moves.
_SHARES = (
    "sharesOf(address)(uint256)",
    "scaledBalanceOf(address)(uint256)",
    "creditsBalanceOf(address)(uint256)",
    "gonsForBalance(uint256)(uint256)",
)


def try_token(web3: Web3, token: TokenDeployment, owners: Sequence[bytes] = ()) -> str:
    """Simulate a transfer of a token, from one of the `owners`, or from a recent recipient.

    Says why, if that is not possible: nobody was found who has some, or the endpoint cannot do it.
    Errors: `TokenUnsound`, `ChainUnreachable`.
    """
    if token.is_coin:
        return ""
    _check_counted(web3, token)
    untried = "no owner of this token was found; send a little to your wallet, and repeat this"
    for owner in _owners(web3, token, owners):
        try:
            amount = min(AMOUNT, view(web3, token.address, BALANCE, owner))
            if amount < AMOUNT_LEAST:
                continue
            got, lost = _moved(web3, token, owner, amount)
        except (RpcRefused, ChainContradiction) as fault:
            untried = f"the endpoint cannot try it, or the token refuses to be moved ({fault})"
            continue
        if got < amount or lost > amount:
            missing = max(amount - got, lost - amount)
            raise TokenUnsound(
                token.symbol,
                f"{missing} of {amount} units were taken in a transfer, and a vault refuses a "
                "deposit that does not arrive whole",
            )
        return ""
    return untried


def try_proposed(
    web3: Web3, symbol: str, address: bytes, decimals: int, proposer: bytes
) -> tuple[int, str]:
    """Try a token for a running network; its scale, and what `try_token` says.

    Wallets and the emergency exit show the contract's own symbol, so it must be the proposed one.
    Errors: `TokenUnsound`, `TokenUnfit`, `ChainContradiction`, `ChainUnreachable`.
    """
    contract = checksum_address(address)
    if view_if_there(web3, contract, "decimals()(uint8)", None) is None:
        raise TokenUnsound(symbol, "no ERC-20 contract with decimals is at this address")
    token = token_at(web3, symbol, address, decimals)
    untried = try_token(web3, token, [proposer])
    own = view_if_there(web3, token.address, "symbol()(string)", "")
    if own and "".join(filter(str.isalnum, own)).upper() != symbol:
        raise TokenUnsound(symbol, f"its contract has the symbol {own[:32]!a}")
    return token.scale, untried


def unsound_tokens(web3: Web3, deployment: Deployment) -> dict[str, str]:
    """Why a vault cannot hold some of its tokens, by symbol. Errors: `ChainUnreachable`."""
    found = {}
    for token in deployment.tokens:
        try:
            try_token(web3, token)
        except TokenUnsound as fault:
            found[token.symbol] = fault.why
    return found


def _check_counted(web3: Web3, token: TokenDeployment) -> None:
    """Raise `TokenUnsound` for a rebasing token, whose balances change without transfers."""
    for function in _SHARES:
        argument = 1 if "(uint256)(" in function else checksum_address(_RECEIVER)
        try:
            view(web3, token.address, function, argument)
        except ChainContradiction:
            continue
        raise TokenUnsound(
            token.symbol,
            f"its balances change by themselves (it knows {function.partition('(')[0]}), so the "
            "vault would owe another sum than it has",
        )


def _owners(web3: Web3, token: TokenDeployment, known: Sequence[bytes]) -> Iterator[str]:
    """The addresses that may hold some of a token."""
    yield from map(checksum_address, known)
    logs, last = LogReader(web3, token.address), read_block(web3).number
    for blocks in SPANS_BLOCKS:
        checked: set[str] = set()
        try:
            for _, found in logs.spans([TRANSFER.topic], max(0, last - blocks + 1), last):
                for log in found[:OWNERS_CHECKED_MAX]:
                    sender, receiver, _ = TRANSFER.read(log)
                    checked |= {sender, receiver}
                if len(checked) >= OWNERS_CHECKED_MAX:
                    break
        except ChainContradiction:
            return  # no logs, or of another shape
        # The token itself cannot have other code while it is tried.
        found_now = sorted(set(map(Web3.to_checksum_address, checked)) - {token.address})
        if found_now:
            yield from found_now[:OWNERS_CHECKED_MAX]
            return


def _moved(web3: Web3, token: TokenDeployment, owner: str, amount: int) -> tuple[int, int]:
    """What a receiver would get, and `owner` lose, of a transfer by contract code at its address.

    Errors: `RpcRefused`, `ChainContradiction`.
    """
    creation = {"data": artifacts.load("Trial").bytecode}
    code = ask(web3, "eth_call", [creation, "latest"], str)  # what the creation would leave
    data = calldata(MOVE, token.address, checksum_address(_RECEIVER), amount)
    question = {"to": owner, "data": "0x" + data.hex()}
    answer = ask(web3, "eth_call", [question, "latest", {owner: {"code": code}}], str)
    got, lost = decoded(["uint256", "uint256"], answer)
    return got, lost
